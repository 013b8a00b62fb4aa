//go:build unix

package conformance

import (
	"crypto/rand"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

var accessScenarios = []scenario{
	{"a node requires a token", allClients, func(s *scene) {
		s.ownChain()
		token := s.requireToken()
		o := s.order("order-1")
		cursor := s.cursor()
		s.expect(s.caller().pay(o), unknown) // it cannot read whether another machine has paid
		s.expectNothingSent()

		c := s.caller(func(to *settings) { to.Token = token })
		s.expect(c.pay(o), paid)
		tx := s.lastSent()
		s.expectFollowed(c.follow(s.payee, cursor, 1), tx.ID())

		c = s.caller(func(to *settings) { to.env = []string{"POSNET_API_TOKEN=" + token} })
		s.expectBalance(c.balance(o.to), o.amount)
	}},

	{"a token comes from a file, and a read-only one pays nothing", allClients, func(s *scene) {
		s.ownChain()
		s.requireToken()
		o := s.order("order-1")
		s.expect(s.caller(func(to *settings) { to.Token = readOnlyToken }).pay(o), refused)

		c := s.caller(func(to *settings) { to.env = []string{"POSNET_API_TOKEN_FILE=" + s.tokenFile()} })
		s.expect(c.pay(o), paid)
	}},

	{"a password goes to its own URL in place of the token", allClients, func(s *scene) {
		token := rand.Text()
		proxy := s.gateway(on(hasPassword, on(submissions, s.chain.withholding, s.honest), func(r *request) *answer {
			s.t.Errorf("%s has no password", r.path)
			return proxyError(http.StatusUnauthorized)(r)
		}))
		s.front.become(func(r *request) *answer {
			if got := r.header.Get("Authorization"); got != "Bearer "+token {
				s.t.Errorf("the node without a password got the authorization %q", got)
			}
			return s.honest(r)
		})

		c := s.caller(via(withPassword(proxy), s.front), func(to *settings) { to.Token = token })
		s.expect(c.pay(s.order("order-1")), paid)
	}},

	{"each node gets the token in its own URL", allClients, func(s *scene) {
		var nodes []*gateway
		for _, behaviour := range []func(*request) *answer{on(submissions, s.chain.withholding, s.honest), s.honest} {
			token := rand.Text() + "/+="
			node := s.gateway(func(r *request) *answer {
				if got := r.header.Get("Authorization"); got != "Bearer "+token {
					s.t.Errorf("%s has the authorization %q", r.path, got)
				}
				return behaviour(r)
			})
			nodes = append(nodes, &gateway{url: strings.Replace(node.url, "//", "//"+url.UserPassword("bearer", token).String()+"@", 1)})
		}

		c := s.caller(via(nodes...), func(to *settings) { to.Token = rand.Text() })
		s.expect(c.pay(s.order("order-1")), paid)
	}},

	{"an error does not show the password", allClients, func(s *scene) {
		sent := newEvent()
		s.front.become(on(submissions, firing(sent, inTurn(reset, proxyError(http.StatusBadGateway))), s.honest))
		told := s.payShortly(sent, s.order("order-1"), via(withPassword(s.front), withPassword(s.down())))

		if strings.Contains(s.expect(told, unknown).Message, "sesame") {
			s.t.Errorf("the error has the password: %s", told.Message)
		}
	}},
}

const user, password = "shop", "sesame@:/% ü"

func withPassword(g *gateway) *gateway {
	credentials := url.UserPassword(user, password).String()
	return &gateway{url: strings.Replace(g.url, "//", "//"+credentials+"@", 1)}
}

func hasPassword(r *request) bool {
	gotUser, gotPassword, _ := (&http.Request{Header: r.header}).BasicAuth()
	return gotUser == user && gotPassword == password
}

const readOnlyToken = "secret-of-the-auditor"

func (s *scene) tokenFile() string { return filepath.Join(s.dir, "tokens") }

// requireToken restarts the scene's own chain with [readOnlyToken] and a token that may submit, which it returns.
func (s *scene) requireToken() string {
	n := s.chain
	n.stop()
	n.token = rand.Text() + rand.Text()
	lines := "# the first token may not submit\n" + readOnlyToken + " auditor read-only\n" + n.token + " shop # until May\n"
	s.must(os.WriteFile(s.tokenFile(), []byte(lines), 0o600))

	n.flags = append(n.flags, "--api-token-file", s.tokenFile())
	s.must(n.start())
	s.must(n.reach(1))
	return n.token
}
