//go:build unix

package deskcmd

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/hack/testing/tlstest"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const token = "token-of-the-clerk"

var account = chain.Address{1}.String()

var must = require.NoError

func write(t *testing.T, path string, content []byte) string {
	t.Helper()
	must(t, os.WriteFile(path, content, 0o600))
	return path
}

// running is the command in this process.
type running struct {
	t               *testing.T
	public, private string // URLs
	client          *http.Client
	// stop ends the command, and returns what it has written.
	stop func() (stdout, log string)
}

func start(t *testing.T, args ...string) *running {
	port := process.Ports(t, 2)
	public, private := process.Loopback(port), process.Loopback(port+1)
	r := &running{t: t, public: "http://" + public, private: "http://" + private, client: new(http.Client)}

	var stdout, log strings.Builder
	cmd := NewCommand()
	cmd.SetArgs(append(args, "--listen", public, "--metrics-address", private))
	cmd.SetOut(&stdout)
	cmd.SetErr(&log)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- cmd.ExecuteContext(ctx) }()

	r.stop = func() (string, string) {
		cancel()
		must(t, <-ended)
		return stdout.String(), log.String()
	}
	return r
}

// answers waits until a URL has a status and some words.
func (r *running) answers(url, secret string, status int, says string) {
	r.t.Helper()
	must(r.t, process.Poll(r.t.Context(), process.Patience, func(ctx context.Context) error {
		req, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		req.SetBasicAuth("any", secret)
		req.Close = true
		res, err := r.client.Do(req)
		if err != nil {
			return err
		}
		defer res.Body.Close()

		body, _ := io.ReadAll(res.Body)
		if res.StatusCode != status || !strings.Contains(string(body), says) {
			return fmt.Errorf("%s answers %s, want %d with %q: %.500s", url, res.Status, status, says, body)
		}
		return nil
	}))
}

func TestANewcomerGetsATokenThatOutlastsARestart(t *testing.T) {
	t.Parallel()
	solo, node, faucet := clitest.Served(t)
	dir := filepath.Join(t.TempDir(), "new", "desk")

	var secret string
	for range 2 {
		r := start(t, "--node", node, "--accounts", faucet, "--data-dir", dir)
		r.answers(r.public+"/", "", 401, "token")
		if secret == "" {
			secret, _ = tokenfile.ReadFirst(filepath.Join(dir, "tokens"))
		}
		r.answers(r.public+"/api/requests", secret, 200, solo.GenesisHash().String())
		r.answers(r.private+"/metrics", "", 200, `posnet_desk_open_requests{status="incomplete"} 0`)
		r.answers(r.private+"/readyz", "", 200, "ok")

		stdout, log := r.stop()
		clitest.Shows(t, log, strings.Replace(r.public, "127.0.0.1", "localhost", 1), filepath.Join(dir, "tokens"))
		if strings.Contains(stdout+log, secret) {
			t.Errorf("the output has the token:\n%s", stdout+log)
		}
	}
}

func TestADeskServesACertificateWithAByteOrderMark(t *testing.T) {
	t.Parallel()
	_, node, _ := clitest.Served(t)
	dir, issued := t.TempDir(), tlstest.New(t, tlstest.Options{})
	tokens := write(t, filepath.Join(dir, "tokens"), []byte(token))
	cert := write(t, filepath.Join(dir, "tls.crt"), append([]byte("\ufeff"), issued.Chain...))
	key := write(t, filepath.Join(dir, "tls.key"), append([]byte("\ufeff"), issued.Key...))

	r := start(t, "--node", node, "--accounts", account, "--data-dir", dir, "--token-file", tokens,
		"--tls-cert-file", cert, "--tls-key-file", key)
	r.client.Transport = &http.Transport{TLSClientConfig: issued.Client()}
	r.answers(strings.Replace(r.public, "http", "https", 1)+"/api/requests", token, 200, "requests")
}

func TestADeskFollowsItsTokensAndItsCertificate(t *testing.T) {
	t.Parallel()
	_, node, _ := clitest.Served(t)
	dir, old, renewed := t.TempDir(), tlstest.New(t, tlstest.Options{}), tlstest.New(t, tlstest.Options{})
	tokens := write(t, filepath.Join(dir, "tokens"), []byte(token))
	cert, key := write(t, filepath.Join(dir, "tls.crt"), old.Chain), write(t, filepath.Join(dir, "tls.key"), old.Key)

	r := start(t, "--node", node, "--accounts", account, "--data-dir", dir, "--token-file", tokens,
		"--tls-cert-file", cert, "--tls-key-file", key)
	list := strings.Replace(r.public, "http", "https", 1) + "/api/requests"
	r.client.Transport = &http.Transport{TLSClientConfig: old.Client()}
	r.answers(list, token, 200, "requests")

	write(t, cert, renewed.Chain) // its key is still missing
	r.answers(list, token, 200, "requests")
	write(t, key, renewed.Key)
	r.client.Transport = &http.Transport{TLSClientConfig: renewed.Client()}

	write(t, tokens, []byte("short\nanother-"+token))
	r.answers(list, token, 401, "")
	r.answers(list, "another-"+token, 200, "requests")
	must(t, os.Remove(tokens))
	r.answers(list, "another-"+token, 401, "")

	stdout, log := r.stop()
	if strings.Contains(stdout+log, token) {
		t.Errorf("the output has a token:\n%s%s", stdout, log)
	}
	if strings.Count(log, "file reloaded") != 2 || strings.Count(log, "file reload failed") != 2 {
		t.Errorf("the log should have one change and one error each of the certificate and the tokens:\n%s", log)
	}
}

func TestADeskWaitsForANodeOfItsChainAndSaysSo(t *testing.T) {
	t.Parallel()
	_, node, _ := clitest.Served(t)
	dir := t.TempDir()
	r := start(t, "--node", node, "--genesis-hash", chain.Hash{1}.String(), "--accounts", account, "--data-dir", dir,
		"--token-file", write(t, filepath.Join(dir, "tokens"), []byte(token)), "--timeout", "1s")

	r.answers(r.public+"/api/requests", token, 503, "no node has answered")
	r.answers(r.private+"/status", "", 200, "belongs to chain")
	r.answers(r.private+"/healthz", "", 200, "ok")
	r.stop()
}

func TestADeskLogsTheEndOfAnOutage(t *testing.T) {
	t.Parallel()
	_, node, _ := clitest.Served(t)
	target, err := url.Parse(node)
	must(t, err)
	var isUp atomic.Bool
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !isUp.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)

	r := start(t, "--node", front.URL, "--accounts", account, "--data-dir", t.TempDir())
	r.answers(r.private+"/logs", "", 200, "no node is reachable")
	isUp.Store(true)
	r.answers(r.private+"/logs", "", 200, "a node is reachable again")
	r.stop()
}

func TestAnInvalidAddressBookLeavesTheLastValidOne(t *testing.T) {
	t.Parallel()
	path := write(t, filepath.Join(t.TempDir(), "book.csv"), []byte("name,address\nThe mill,"+account))
	current, err := loadBook(path, slog.New(slog.DiscardHandler))
	must(t, err)

	write(t, path, []byte("name,address\nThe mill,pos1"))
	if book, err := current(); err == nil || book.Name(chain.Address{1}) != "The mill" {
		t.Errorf("got %v, %v", book.Entries(), err)
	}
	write(t, path, []byte("name,address\nThe bakery,"+account))
	if book, err := current(); err != nil || book.Name(chain.Address{1}) != "The bakery" {
		t.Errorf("got %v, %v", book.Entries(), err)
	}
}

func TestWrongFlagsEndTheCommandAtOnce(t *testing.T) {
	t.Parallel()
	_, node, _ := clitest.Served(t)
	dir := t.TempDir()
	junk, tokens := write(t, filepath.Join(dir, "junk"), []byte("junk")), write(t, filepath.Join(dir, "given"), []byte(token))

	clitest.Refused(t, NewCommand(), "--accounts is required", "--data-dir", dir, "--node", node)
	for says, args := range map[string][]string{
		"--token-file is required": {"--listen", ":0"},
		"--listen: write it like":  {"--listen", "8060"},
		"--listen: listen tcp":     {"--listen", strings.TrimPrefix(node, "http://")},
		"--accounts (2 of 2): ":    {"--accounts", "acme"},
		"--token-file: line 1":     {"--token-file", junk},
		"--address-book: ":         {"--address-book", junk},
		"--genesis-hash: ":         {"--genesis-hash", "abc"},
		"--data-dir: ":             {"--data-dir", junk, "--token-file", tokens},
		"give both":                {"--tls-cert-file", junk},
		"--tls-key-file: ":         {"--tls-cert-file", junk, "--tls-key-file", junk},
		"--timeout must be":        {"--timeout", "0"},
	} {
		usual := []string{"--node", node, "--accounts", account, "--data-dir", dir, "--listen", "127.0.0.1:0"}
		clitest.Refused(t, NewCommand(), says, append(usual, args...)...)
	}
}

// docs/metrics.md is made from this list.
func TestEachFaultHasItsGaugeUntilItIsRepaired(t *testing.T) {
	t.Parallel()
	m := newMetrics(health.NewMonitor(slog.New(slog.DiscardHandler)))
	for _, want := range []desk.Faults{{Unwritable: true}, {ChatFailing: true}, {StaleBook: true}, {}} {
		m.record(desk.Round{}, want)
		got := desk.Faults{
			StaleBook:   testutil.ToFloat64(m.staleBook) == 1,
			Unwritable:  testutil.ToFloat64(m.unwritable) == 1,
			ChatFailing: testutil.ToFloat64(m.chatFailing) == 1,
		}
		if got != want {
			t.Errorf("the gauges say %+v, want %+v", got, want)
		}
	}
}

func TestTheListOfMetricsIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	m := newMetrics(health.NewMonitor(slog.New(slog.DiscardHandler)))
	m.record(desk.Round{}, desk.Faults{})
	m.answers.WithLabelValues("200")
	families, err := m.registry.Gather()
	must(t, err)

	var list strings.Builder
	var names []string
	for _, f := range families {
		if !strings.HasPrefix(f.GetName(), "posnet_") {
			continue
		}
		var labels []string
		for _, label := range f.GetMetric()[0].GetLabel() {
			labels = append(labels, label.GetName())
		}
		names = append(names, f.GetName())
		fmt.Fprintf(&list, "%s{%s} %s\n    %s\n", f.GetName(), strings.Join(labels, ","), strings.ToLower(f.GetType().String()), f.GetHelp())
	}
	if problems, err := testutil.GatherAndLint(m.registry, names...); err != nil || len(problems) > 0 {
		t.Errorf("the metrics break conventions: %v %v", problems, err)
	}

	golden.Check(t, "testdata/metrics.golden", list.String())
}
