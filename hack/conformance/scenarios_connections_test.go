//go:build unix

package conformance

import (
	"crypto/rand"
	"net/http"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/node/httpapi/api"
)

var connectionScenarios = []scenario{
	{"a connection directory leads over TLS to its chain, and to no other", allClients, func(s *scene) {
		private, token := s.privatelySigned(), rand.Text()
		asked := newEvent()
		foreign := s.secureGateway(private, firing(asked, shared.foreign.serve))
		own := s.secureGateway(private, s.requiring(token, s.honest))
		dir := s.connectionDirectory(foreign.gateway)
		dir.write("ca.crt", private.authority)
		dir.write("token", token)

		s.expect(s.payShortly(asked, s.order("order-1"), dir.only), refused, unknown)
		s.expectNothingSent()

		dir.write("url", foreign.url+","+own.url+"\r\n")
		s.expect(s.caller(dir.only).pay(s.order("order-1")), paid)
	}},

	{"the token and the authority are replaced during a payment and after it", allClients, func(s *scene) {
		old, renewed := s.selfSigned(), s.selfSigned()
		secure := s.secureGateway(old, nil)
		s.front = secure.gateway
		dir := s.connectionDirectory(s.front)
		dir.write("ca.crt", old.authority)
		dir.write("token", rand.Text())

		c := s.caller(dir.only)
		waiting := s.withheldTicket(c, s.order("order-1"))

		// The authorities overlap, as those of the operator do. The old token is revoked before the file has the new one.
		dir.write("ca.crt", old.authority+renewed.authority)
		secure.served.Store(renewed.served)
		token, denied := rand.Text(), newEvent()
		denying := s.chain.refusing(api.CodeUnauthorized)
		s.front.become(on(bearing(token), s.honest, on(first(2, everything), denying, firing(denied, denying))))
		s.await(denied, waiting)
		dir.write("token", token)
		s.expect(waiting, paid)

		private, token := s.privatelySigned(), rand.Text()
		dir.write("ca.crt", private.authority)
		dir.write("token", token)
		secure.served.Store(private.served)
		s.front.become(s.requiring(token, s.honest))
		s.expect(c.pay(s.order("order-2")), paid)
	}},

	{"a proxy loses its route while a payment is pending", allClients, func(s *scene) {
		dir := s.connectionDirectory(s.front)
		waiting := s.withheldTicket(s.caller(dir.only), s.order("order-1"))

		notFound := proxyError(http.StatusNotFound)
		pages := inTurn(notFound, notFound, proxyError(http.StatusForbidden), proxyError(http.StatusOK), notFound)
		restored := newEvent()
		s.front.become(on(first(5, everything), pages, firing(restored, s.honest)))
		s.await(restored, waiting)
		s.expect(waiting, paid)
	}},

	{"a proxy loses its route during a lookup", []string{"typescript"}, func(s *scene) {
		c := s.machine()
		s.expect(c.pay(s.order("order-1")), paid)
		inJSON := func(*request) *answer {
			return &answer{status: http.StatusNotFound, header: http.Header{}, body: []byte(`{"error":{"code":"no_route"}}`)}
		}
		s.front.become(on(first(2, everything), proxyError(http.StatusNotFound), on(first(2, everything), inJSON, s.honest)))
		s.expectStatus(c.lookUp("order-1"), paid)
	}},
}

func everything(*request) bool { return true }

// bearing selects the requests that have a token.
func bearing(token string) func(*request) bool {
	return func(r *request) bool { return r.header.Get("Authorization") == "Bearer "+token }
}

// requiring answers as a node that accepts only one token.
func (s *scene) requiring(token string, b behaviour) behaviour {
	return on(bearing(token), b, s.chain.refusing(api.CodeUnauthorized))
}

// connectionDirectory is what POSNET_CONNECTION_DIR names.
type connectionDirectory struct {
	scene *scene
	path  string
}

// connectionDirectory has the URL of a gateway, and the scene's genesis hash.
func (s *scene) connectionDirectory(g *gateway) connectionDirectory {
	dir := connectionDirectory{scene: s, path: s.t.TempDir()}
	dir.write("url", g.url)
	dir.write("genesis-hash", s.genesis.String())
	return dir
}

// write replaces a file atomically, as Kubernetes does.
func (d connectionDirectory) write(name, text string) {
	next := filepath.Join(d.path, ".next")
	d.scene.must(os.WriteFile(next, []byte(text), 0o600))
	d.scene.must(os.Rename(next, filepath.Join(d.path, name)))
}

// only is the option for a caller that is given nothing but the directory.
func (d connectionDirectory) only(to *settings) {
	to.Nodes = []string{}
	to.env = []string{"POSNET_CONNECTION_DIR=" + d.path}
}
