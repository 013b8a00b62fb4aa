package client_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/httpapi/connection"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/pause"
)

// These tests run under a fake clock, with nodes that are functions.

var ownChain = chain.Hash{7}

// behaviour is what an address does with a request.
type behaviour func(*http.Request) (*http.Response, error)

// hosts are behaviours by the host of the URL.
type hosts map[string]behaviour

func (h hosts) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	return h[r.URL.Host](r)
}

func proxy(status int, body string) behaviour {
	return func(r *http.Request) (*http.Response, error) {
		return &http.Response{
			StatusCode: status, Status: http.StatusText(status), Request: r,
			Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body)),
		}, nil
	}
}

func node(status int, body string) behaviour {
	return func(r *http.Request) (*http.Response, error) {
		res, err := proxy(status, body)(r)
		res.Header.Set(api.HeaderGenesisHash, ownChain.String())
		res.Header.Set(api.HeaderLosses, "0")
		return res, err
	}
}

func refusing(code string) behaviour {
	return node(api.StatusOf(code), fmt.Sprintf(`{"error":{"code":%q,"message":"no"}}`, code))
}

func failing(err error) behaviour {
	return func(*http.Request) (*http.Response, error) { return nil, err }
}

// healthy answers with what is a page of entries, and a final transaction.
var healthy = node(http.StatusOK, `{"next":"position","status":"final"}`)

var (
	down      = failing(&net.OpError{Op: "dial", Err: syscall.ECONNREFUSED})
	untrusted = failing(&tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}})
)

// during is one behaviour for a time from now, and then another.
func during(d time.Duration, first, then behaviour) behaviour {
	end := time.Now().Add(d)
	return func(r *http.Request) (*http.Response, error) {
		if time.Now().Before(end) {
			return first(r)
		}
		return then(r)
	}
}

// requiring is a healthy node for one token.
func requiring(token string) behaviour {
	return func(r *http.Request) (*http.Response, error) {
		if r.Header.Get("Authorization") != "Bearer "+token && !strings.HasSuffix(r.URL.Path, "/status") {
			return refusing(api.CodeUnauthorized)(r)
		}
		return healthy(r)
	}
}

// outages end the call of a new client.
var outages = map[string]behaviour{
	"a proxy without a route":    proxy(http.StatusNotFound, "404 page not found"),
	"a proxy that forbids":       proxy(http.StatusForbidden, "<html>"),
	"a proxy that wants a login": proxy(http.StatusUnauthorized, "<html>"),
	"a page for people":          proxy(http.StatusOK, "<html>"),
	"an unknown authority":       untrusted,
	"a refused token":            refusing(api.CodeUnauthorized),
	"a missing route":            refusing(api.CodeNotFound),
}

// scene is a client whose token comes from a file.
type scene struct {
	*client.Client
	t     *testing.T
	hosts hosts
	dir   string
}

// inScene runs a test with a client of healthy nodes. Without names, it is a client of New for the host a.
func inScene(t *testing.T, names []string, test func(*scene)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := &scene{t: t, hosts: hosts{"a": healthy, "b": healthy}, dir: t.TempDir()}
		s.writeToken("first")

		opts := client.Options{ConnectionDir: s.dir, HTTP: &http.Client{Transport: s.hosts}}
		var err error
		if len(names) == 0 {
			s.Client, err = opts.New("a")
		} else {
			s.Client, err = opts.NewFailover(names...)
		}
		s.must(err)
		test(s)
		pause.For(t.Context(), time.Minute) // late requests end
	})
}

var single, one, two []string = nil, []string{"a"}, []string{"a", "b"}

func (s *scene) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scene) writeToken(token string) {
	s.must(os.WriteFile(filepath.Join(s.dir, "token"), []byte(token), 0o600))
}

// read is a long poll. It returns how long it took.
func (s *scene) read() (time.Duration, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Hour)
	defer cancel()

	began := time.Now()
	page, err := s.WaitEntries(ctx, api.EntryQuery{}, client.LongPoll)
	if err == nil && page.Next != "position" {
		s.t.Errorf("the page %+v is not a node's", page)
	}
	return time.Since(began), err
}

func (s *scene) mustRead() {
	s.t.Helper()
	_, err := s.read()
	s.must(err)
}

func TestAnOutageIsAPromptErrorForANewClient(t *testing.T) {
	t.Parallel()
	for name, outage := range outages {
		inScene(t, one, func(s *scene) {
			s.hosts["a"] = outage
			if took, err := s.read(); err == nil || took > 0 {
				t.Errorf("%s: got %v after %s", name, err, took)
			}
		})
	}
}

func TestANewClientWithoutADirectoryWaitsForACertificate(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := &http.Client{Transport: hosts{"a": during(time.Minute, untrusted, healthy)}}
		c, err := client.Options{Isolated: true, HTTP: h}.NewFailover("a")
		s := &scene{Client: c, t: t}
		s.must(err)
		s.mustRead()
	})
}

func TestAClientThatHasWorkedOutlastsAnOutage(t *testing.T) {
	t.Parallel()
	all := map[string]behaviour{
		"JSON of a proxy":       proxy(http.StatusOK, `{"status":"ok"}`),
		"an error of a gateway": proxy(http.StatusForbidden, `{"error":{"code":"Forbidden","message":"no"}}`),
	}
	maps.Copy(all, outages)

	for name, outage := range all {
		inScene(t, one, func(s *scene) {
			s.mustRead()
			s.Close()
			s.ForgetHeight()

			s.hosts["a"] = during(time.Minute, outage, healthy)
			if _, err := s.read(); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

func TestACallThatTimesOutNamesTheLastCause(t *testing.T) {
	t.Parallel()
	inScene(t, one, func(s *scene) {
		s.CallTimeout = time.Minute
		s.mustRead()

		s.hosts["a"] = during(time.Second, down, refusing(api.CodeUnauthorized))
		took, err := s.read()
		if !errors.Is(err, client.ErrCallTimeout) || client.Code(err) != api.CodeUnauthorized || took != time.Minute {
			t.Errorf("got %v after %s", err, took)
		}
	})
}

func TestANodeThatCannotAnswerDoesNotOutrankTheOutageOfOneThatCan(t *testing.T) {
	t.Parallel()
	for name, unable := range map[string]behaviour{"pruned": refusing(api.CodePruned), "not_found": refusing(api.CodeNotFound)} {
		for _, outage := range []behaviour{down, outages["a proxy without a route"], untrusted} {
			inScene(t, two, func(s *scene) {
				_, err := s.Status(s.t.Context())
				s.must(err)

				s.hosts["a"], s.hosts["b"] = during(time.Minute, outage, healthy), unable
				if _, err := s.read(); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			})
		}
	}
}

func TestAClientThatFallsBackDoesNotWaitForANodeThatMayBeNewer(t *testing.T) {
	t.Parallel()
	inScene(t, two, func(s *scene) {
		s.FallsBack = true
		s.hosts["a"], s.hosts["b"] = down, refusing(api.CodeNotFound)
		if took, err := s.read(); client.Code(err) != api.CodeNotFound || took > 0 {
			t.Errorf("got %v after %s", err, took)
		}

		s.hosts["a"], s.hosts["b"] = during(time.Minute, down, healthy), refusing(api.CodePruned)
		s.mustRead()
	})
}

func TestWhatNoNodeHasIsAPromptErrorAlsoForAClientThatHasWorked(t *testing.T) {
	t.Parallel()
	inScene(t, two, func(s *scene) {
		_, err := s.Status(s.t.Context())
		s.must(err)

		s.hosts["a"], s.hosts["b"] = refusing(api.CodeNotFound), refusing(api.CodePruned)
		if took, err := s.read(); client.Code(err) != api.CodePruned || took > 0 {
			t.Errorf("got %v after %s", err, took)
		}

		s.hosts["a"] = node(http.StatusOK, `{"entries":"of a later release"}`)
		if took, err := s.read(); err == nil || took > 0 {
			t.Errorf("an answer that this release cannot read: got %v after %s", err, took)
		}
	})
}

func TestARequestThatAProxyWillNeverPassOnIsAPromptErrorAlsoForAClientThatHasWorked(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusMovedPermanently, http.StatusRequestEntityTooLarge} {
		inScene(t, one, func(s *scene) {
			s.mustRead()

			s.hosts["a"] = proxy(status, "<html>no</html>")
			if took, err := s.read(); err == nil || took > 0 {
				t.Errorf("status %d: got %v after %s", status, err, took)
			}
		})
	}
}

func TestARefusedRequestIsRepeatedWithTheNewTokenOfTheFile(t *testing.T) {
	t.Parallel()
	for _, names := range [][]string{single, one} {
		inScene(t, names, func(s *scene) {
			s.hosts["a"] = requiring("second")
			s.writeToken("second")
			if took, err := s.read(); err != nil || took > 0 {
				t.Errorf("got %v after %s", err, took)
			}
			if s.Token != "first" || s.CurrentToken() != "second" {
				t.Errorf("the field is %q, and the current token %q", s.Token, s.CurrentToken())
			}
		})
	}
}

func TestATokenThatTheProgramHasSetIsNeverReplaced(t *testing.T) {
	t.Parallel()
	inScene(t, one, func(s *scene) {
		s.Token = "own"
		s.hosts["a"] = requiring("own")
		s.mustRead()

		s.hosts["a"] = requiring("second")
		s.writeToken("second")
		if took, err := s.read(); client.Code(err) != api.CodeUnauthorized || took > 0 {
			t.Errorf("got %v after %s", err, took)
		}
	})
}

func TestAnAnswerThatNeedsNoTokenDoesNotMakeACommandWaitWithAWrongOne(t *testing.T) {
	t.Parallel()
	inScene(t, one, func(s *scene) {
		s.hosts["a"] = requiring("second")
		_, err := s.Status(s.t.Context())
		s.must(err)
		took, err := s.read()
		if client.Code(err) != api.CodeUnauthorized || took > 0 {
			t.Fatalf("got %v after %s", err, took)
		}
		if !strings.Contains(err.Error(), s.dir) || !strings.Contains(err.Error(), "rotated or revoked") {
			t.Errorf("the error names no file or no cause: %v", err)
		}

		time.Sleep(time.Minute) // a program that has connected, and has had nothing to do
		s.hosts["a"] = during(time.Minute, requiring("second"), healthy)
		s.mustRead()
	})
}

func TestATokenThatCannotBeSentIsAPromptErrorThatDoesNotShowIt(t *testing.T) {
	t.Parallel()
	inScene(t, one, func(s *scene) {
		s.mustRead()
		s.Token = "sesame\nsesame"
		raw, _ := payment(s)

		took, readErr := s.read()
		_, settleErr := s.Settle(s.t.Context(), raw)
		for _, err := range []error{readErr, settleErr} {
			if err == nil || strings.Contains(err.Error(), "sesame") || took > 0 {
				t.Errorf("got %v after %s", err, took)
			}
		}
	})
}

// payment returns a signed transfer, and a node that reports an outcome for it.
func payment(s *scene) (raw []byte, reporting func(status string) behaviour) {
	key, err := keys.Generate(nil)
	s.must(err)
	tx := &chain.Tx{Kind: chain.TxTransfer, From: key.Public(), To: key.Public(), Nonce: 1, Amount: 5, Fee: 1000}

	return chain.SignTx(ownChain, tx, key.Sign), func(status string) behaviour {
		expired := status == api.OutcomeExpired
		return node(http.StatusOK, fmt.Sprintf(`{"id":%q,"status":%q,"payAgain":%t}`, tx.ID(), status, expired))
	}
}

func TestAPaymentThatWaitsOutlastsAnOutage(t *testing.T) {
	t.Parallel()
	for name, outage := range outages {
		if name == "a missing route" { // it gets a POST instead
			continue
		}
		for _, names := range [][]string{single, one} {
			inScene(t, names, func(s *scene) {
				raw, reporting := payment(s)
				s.hosts["a"] = during(time.Second, reporting(api.OutcomePending), during(time.Minute, outage, reporting(api.OutcomeExpired)))
				if out, err := s.Settle(s.t.Context(), raw); err != nil || out.Status != api.OutcomeExpired {
					t.Errorf("%s at %v: Settle gives %+v and %v", name, names, out, err)
				}

				s.hosts["a"] = during(time.Second, down, during(time.Minute, outage, healthy))
				if tx, err := s.WaitFinal(s.t.Context(), chain.Hash{1}); err != nil || tx.Status != api.Final {
					t.Errorf("%s at %v: WaitFinal gives %+v and %v", name, names, tx, err)
				}
			})
		}
	}
}

func TestNoRefusalDecidesAPaymentThatMayHaveBeenSent(t *testing.T) {
	t.Parallel()
	lost := failing(io.ErrUnexpectedEOF)
	noFunds, noToken := refusing(string(chain.RefusedBalance)), refusing(api.CodeUnauthorized)

	for name, answers := range map[string][2]behaviour{
		"a refused token after a lost answer": {lost, noToken},
		"no funds after a proxy's 404":        {outages["a proxy without a route"], noFunds},
		"no funds after a proxy's 401":        {outages["a proxy that wants a login"], noFunds},
		"a refused token after a proxy's 403": {outages["a proxy that forbids"], noToken},
	} {
		for _, names := range [][]string{single, one} {
			inScene(t, names, func(s *scene) {
				s.mustRead()
				raw, _ := payment(s)
				s.hosts["a"] = func(r *http.Request) (*http.Response, error) {
					s.writeToken("second")
					s.hosts["a"] = answers[1]
					return answers[0](r)
				}

				ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
				defer cancel()
				if out, err := s.Settle(ctx, raw); err == nil || client.Refused(err) {
					t.Errorf("%s at %v: got %+v and %v", name, names, out, err)
				}
			})
		}
	}
}

func TestARefusalStillCountsAfterACertificateError(t *testing.T) {
	t.Parallel()
	inScene(t, one, func(s *scene) {
		s.mustRead()
		raw, _ := payment(s)

		s.hosts["a"] = during(time.Minute, untrusted, refusing(string(chain.RefusedBalance)))
		if _, err := s.Put(s.t.Context(), raw, 0); !client.NotAccepted(err) {
			t.Errorf("got %v", err)
		}
	})
}

// stalledBody gives nothing until its request ends.
type stalledBody struct{ ctx context.Context }

func (b stalledBody) Read([]byte) (int, error) {
	<-b.ctx.Done()
	return 0, b.ctx.Err()
}

func TestARequestWithoutADeadlineGetsOne(t *testing.T) {
	t.Parallel()
	silent := func(r *http.Request) (*http.Response, error) {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	stalled := func(r *http.Request) (*http.Response, error) {
		res, err := healthy(r)
		res.Body = io.NopCloser(stalledBody{r.Context()})
		return res, err
	}

	for _, hanging := range []behaviour{silent, stalled} {
		inScene(t, single, func(s *scene) {
			s.hosts["a"] = hanging
			began := time.Now()
			_, err := s.Events(context.Background(), nil, "position", client.LongPoll)
			if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took != client.LongPoll+time.Minute {
				t.Errorf("a client of one node: got %v after %s", err, took)
			}
		})
		inScene(t, one, func(s *scene) {
			s.hosts["a"] = during(time.Minute, hanging, healthy)
			_, err := s.Events(context.Background(), nil, "position", client.LongPoll)
			s.must(err)
		})
	}
}

func TestATokenThatIsNotASCIIFailsOnlyWhereItIsRefused(t *testing.T) {
	t.Setenv(connection.DirVariable, "")
	t.Setenv("POSNET_API_TOKEN", "sesame\u200b")
	ask := func(b behaviour) error {
		c, err := client.New("node", &http.Client{Transport: hosts{"node": b}})
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Transaction(t.Context(), chain.Hash{})
		return err
	}

	if err := ask(healthy); err != nil {
		t.Errorf("at an open API: %v", err)
	}
	if err := ask(requiring("sesame")); client.Code(err) != api.CodeUnauthorized || !strings.Contains(err.Error(), "not ASCII") {
		t.Errorf("got %v, want a refusal that names the cause", err)
	}
}
