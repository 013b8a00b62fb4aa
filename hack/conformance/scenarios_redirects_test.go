//go:build unix

package conformance

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
)

var redirectScenarios = []scenario{
	{"a 308 is followed, or ends a payment with its target", allClients, redirectedBy(http.StatusPermanentRedirect, "cli", "go", "typescript")},
	{"a 301 is followed, or ends a payment with its target", allClients, redirectedBy(http.StatusMovedPermanently, "typescript")},
	{"a 303 ends a payment with its target", allClients, redirectedBy(http.StatusSeeOther)},

	{"an endless redirect ends a read with its target", allClients, func(s *scene) {
		loop := s.gateway(nil)
		loop.become(redirecting(http.StatusFound, loop))
		s.front.become(on(accountReads, redirecting(http.StatusFound, loop), s.honest))
		s.expectMention(s.expect(s.caller().balance(s.payee), errored), loop.url)
	}},

	{"a redirect that drops the token names its target", allClients, func(s *scene) {
		target := s.gateway(s.chain.refusing("unauthorized"))
		target = &gateway{url: strings.Replace(target.url, "127.0.0.1", "localhost", 1)} // Go ignores the port
		s.front.become(on(accountReads, redirecting(http.StatusPermanentRedirect, target), s.honest))

		c := s.caller(func(to *settings) { to.Token = "secret-of-the-shop" })
		s.expectMention(s.expect(c.balance(s.payee), errored), target.url)
	}},

	{"a token does not follow a redirect from https to http", allClients, func(s *scene) {
		s.redirectFromTLS(func(dir connectionDirectory, _ string) { dir.write("token", "secret-of-the-shop") })
	}},

	{"a password does not follow a redirect from https to http", allClients, func(s *scene) {
		s.redirectFromTLS(func(dir connectionDirectory, url string) {
			dir.write("url", strings.Replace(url, "://", "://shop:secret-of-the-shop@", 1))
		})
	}},

	{"a proxy's 413 for one payment is not retried", allClients, func(s *scene) {
		var count atomic.Int64
		s.front.become(on(submissions, thenDoing(proxyError(http.StatusRequestEntityTooLarge), func(*request) { count.Add(1) }), s.honest))

		s.expectMention(s.expect(s.caller().pay(s.order("order-1")), unknown), "413")
		if got := count.Load(); got > 2 { // Go tries POST after PUT
			s.t.Errorf("the payment was sent %d times", got)
		}
	}},
}

// redirectFromTLS redirects a read to plain HTTP on the same host. logIn writes the credentials for a URL.
func (s *scene) redirectFromTLS(logIn func(dir connectionDirectory, url string)) {
	hasCredentials := func(r *request) bool { return r.header.Get("Authorization") != "" }
	leaked, sent := newEvent(), newEvent()
	plain := s.gateway(on(hasCredentials, firing(leaked, s.honest), s.honest))
	redirect := redirecting(http.StatusTemporaryRedirect, plain)
	certificate := s.selfSigned()
	secure := s.secureGateway(certificate, on(hasCredentials, firing(sent, redirect), redirect))

	dir := s.connectionDirectory(secure.gateway)
	dir.write("ca.crt", certificate.authority)
	logIn(dir, secure.url)
	s.finish(s.caller(dir.only).balance(s.payee))
	if !isClosed(sent.done) || isClosed(leaked.done) {
		s.t.Errorf("credentials were sent with TLS: %t, and without: %t", isClosed(sent.done), isClosed(leaked.done))
	}
}

// redirecting sends each request to the same path of another gateway.
func redirecting(status int, to *gateway) behaviour {
	return func(r *request) *answer {
		return &answer{status: status, header: http.Header{"Location": {to.url + apiPath + r.path + "?" + r.query.Encode()}}}
	}
}

// redirectedBy redirects all requests. Some clients pay, and the others must not send the payment again.
func redirectedBy(status int, paying ...string) func(*scene) {
	return func(s *scene) {
		var count atomic.Int64
		target := s.gateway(s.honest)
		redirect := redirecting(status, target)
		s.front.become(on(submissions, thenDoing(redirect, func(*request) { count.Add(1) }), redirect))

		payment := s.caller().pay(s.order("order-1"))
		if slices.Contains(paying, s.client.name) {
			s.expect(payment, paid)
			return
		}
		s.expectMention(s.expect(payment, unknown), target.url)
		if got := count.Load(); got != 1 {
			s.t.Errorf("the payment was sent %d times, want once", got)
		}
	}
}
