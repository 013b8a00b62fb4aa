package follow

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/pem"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
)

func TestOnlyAMemoThatReceiversRefuseBecomesHex(t *testing.T) {
	t.Parallel()
	for memo, isText := range map[string]bool{
		"": true, "order-1": true, "a\tb\r\n\x1b": true, `\u0000`: true, "€ 🙂 \ufffd\u2028": true,
		"hi\x00": false, "\uffff": false, "\ufdd0": false, "\U0010fffe": false,
	} {
		entry := anEntry
		entry.Memo = memo
		sent := storable(&entry)

		hasText, hasHex := sent.Memo == memo, len(sent.MemoHex) > 0
		if hasText != isText || hasHex == isText || string(sent.MemoBytes()) != memo || entry.Memo != memo {
			t.Errorf("the memo %q is sent as %q and %x", memo, sent.Memo, sent.MemoHex)
		}
	}
}

func TestAMemoWithNULIsPostedAsHex(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	tx := chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: s.chain.Spare, Amount: 1, Fee: 1000, Memo: []byte("hi\x00")}
	_, err := s.chain.Submit(t.Context(), s.chain.Sign(s.chain.Faucet, tx))
	must(t, err)
	s.chain.Forge()

	start(t, s.posting("--from", "1"))
	if got := s.receiver.next().body.Data; got.Memo != "" || !bytes.Equal(got.MemoHex, tx.Memo) {
		t.Errorf("got the memo %q and the memoHex %x", got.Memo, got.MemoHex)
	}
}

func TestSkippedEntriesAreLoggedAndCounted(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1, 2)
	entries := s.chain.entries(t)
	const foreign = "1-0-0-00000000"

	skips := entries[1].ID + ", " + entries[3].ID + "," + foreign
	run := observe(t, s.posting("--from", "1", "--skip", skips, "--log-format", "json"))
	s.receiver.accept(entries[0], entries[2])
	s.receiver.expect(entries[4])

	clitest.Shows(t, run.get("/metrics"), "posnet_follow_skipped_total 2\n", "posnet_follow_entries_total 2\n")
	log := run.stderr.String()
	clitest.Shows(t, log, "entry "+entries[1].ID+" is not delivered", "--skip "+foreign+" has no effect")
	for line := range strings.Lines(log) {
		if !json.Valid([]byte(line)) {
			t.Errorf("this line of the log is not JSON: %s", line)
		}
	}
}

func TestADiskThatFailsKeepsThePosition(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1, 2)
	entries := s.chain.entries(t, s.chain.Spare)

	run := start(t, s.posting("--from", "1", "--accounts", s.chain.Spare.String()))
	first := s.receiver.expect(entries[0])
	before := s.stored()
	must(t, os.MkdirAll(filepath.Join(s.cursor+".tmp", "in the way"), 0o700))
	first.status <- http.StatusOK

	run.await(run.stderr, "the file keeps its position")
	if !reflect.DeepEqual(s.stored(), before) {
		t.Errorf("the cursor has changed from %+v to %+v", before, s.stored())
	}
	must(t, os.RemoveAll(s.cursor+".tmp"))
	s.receiver.accept(entries[1])
}

func TestACursorFileOutranksAnyFrom(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	first := start(t, s.posting())
	first.await(first.stderr, started)
	first.stop()

	s.chain.block(t, 1)
	start(t, s.posting("--from", "900"))
	s.receiver.accept(s.chain.entries(t)...)
}

func TestRetryAfterMayBeADateByTheReceiversClock(t *testing.T) {
	t.Parallel()
	until := func(date string) http.HandlerFunc {
		return respond(http.StatusServiceUnavailable, "Date", "Sun, 01 Mar 2026 12:00:00 GMT", "Retry-After", date)
	}
	delays, _ := deliverTo(t, secretOf("a"),
		until("Sun, 01 Mar 2026 12:00:45 GMT"), until("Sun, 01 Mar 2026 11:00:00 GMT"), until("Fri, 31 Dec 9999 23:59:59 GMT"),
		until("soon"), respond(200))
	expectSeconds(t, delays, 45, 2, 300, 8)
}

func TestAMalformedResponseCannotShowTheURL(t *testing.T) {
	t.Parallel()
	_, warnings := deliverTo(t, secretOf("a"), respond(http.StatusFound, "Location", "/sesame/%zz"), respond(200))
	if !strings.Contains(warnings, "Location") || strings.Contains(warnings, "sesame") {
		t.Errorf("got %q, want the cause without the path", warnings)
	}
}

// stepper is a webhook that calls a function in place of each delay.
type stepper struct {
	*webhook
	said string
}

func newStepper(t *testing.T, target, secretFile string, timeout time.Duration, steps ...func()) *stepper {
	t.Helper()
	s := &stepper{}
	hook, err := newWebhook(target, secretFile, timeout, func(text string) { s.said += text + "\n" })
	must(t, err)
	t.Cleanup(hook.close)

	hook.reloaded = func(flag string, err error) {
		if err != nil {
			s.said += flag + ": " + err.Error() + "\n"
		}
	}
	hook.pause = func(context.Context, time.Duration) bool {
		if len(steps) == 0 {
			t.Fatalf("the entry is still not delivered:\n%s", s.said)
		}
		steps[0]()
		steps = steps[1:]
		return true
	}
	s.webhook = hook
	return s
}

func TestTheSecretIsReadAgainAndTheLastValidOneStays(t *testing.T) {
	t.Parallel()
	library, err := standardwebhooks.NewWebhook(secretOf("b"))
	must(t, err)
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); library.Verify(body, r.Header) != nil {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	t.Cleanup(web.Close)

	file := writeFile(t, secretOf("a"))
	write := func(text string) { must(t, os.WriteFile(file, []byte(text), 0o600)) }
	hook := newStepper(t, web.URL, file, patience, func() { write(secretOf("b")) })
	must(t, hook.deliver(t.Context(), &anEntry))

	write("whsec_c2hvcnQ=")
	must(t, hook.deliver(t.Context(), &anEntry))
	must(t, hook.deliver(t.Context(), &anEntry))
	must(t, os.Remove(file))
	must(t, hook.deliver(t.Context(), &anEntry))

	if strings.Count(hook.said, "line 1: a secret is") != 1 || strings.Count(hook.said, "--secret-file: ") != 2 {
		t.Errorf("want one warning for each fault of the file, got:\n%s", hook.said)
	}
}

func TestTheAuthorityOfTheReceiverIsReadAgain(t *testing.T) {
	t.Parallel()
	web := httptest.NewUnstartedServer(respond(http.StatusOK))
	web.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	web.StartTLS()
	t.Cleanup(web.Close)

	encode := func(der []byte) []byte { return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}) }
	other := bytes.Clone(web.Certificate().Raw)
	other[bytes.Index(other, web.Certificate().RawSubjectPublicKeyInfo)+60]++ // another key

	file := writeFile(t, string(encode(other)))
	renew := func() { must(t, os.WriteFile(file, encode(web.Certificate().Raw), 0o600)) }
	hook := newStepper(t, web.URL, writeFile(t, secretOf("a")), patience, renew)
	must(t, hook.trust(file))
	must(t, hook.deliver(t.Context(), &anEntry))

	must(t, os.WriteFile(file, nil, 0o600))
	hook.close()
	must(t, hook.deliver(t.Context(), &anEntry))

	clitest.Shows(t, hook.said, "unknown authority", "--post-ca-file names", "has no certificate")
	if strings.Contains(hook.said, "--skip") {
		t.Errorf("the entry is blamed for the certificate:\n%s", hook.said)
	}
}

func TestAReceiverThatStallsHasADeadline(t *testing.T) {
	t.Parallel()
	var isCured atomic.Bool
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if isCured.Load() {
			http.NewResponseController(w).Flush() // the status arrives, and the body never ends
		}
		<-r.Context().Done()
	}))
	t.Cleanup(web.Close)

	var hook *stepper
	hook = newStepper(t, web.URL, writeFile(t, secretOf("a")), 50*time.Millisecond, func() {
		isCured.Store(true)
		hook.http.Timeout = 0
	})
	must(t, hook.deliver(t.Context(), &anEntry))
	clitest.Shows(t, hook.said, "Timeout")
}

func TestMistakesInTheFlagsForOperationsAreRefused(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	for says, args := range map[string][]string{
		`--skip: "812" is not the id`:            s.printing("--skip", "812"),
		`"812.3.c1571854" is not the id`:         s.printing("--skip", "812-3-1-c1571854,812.3.c1571854"),
		`"812-03-1-c1571854" is not the id`:      s.printing("--skip", "812-03-1-c1571854"),
		"use plain, json, text or auto":          s.printing("--log-format", "xml"),
		"--metrics-address: ":                    s.printing("--metrics-address", "9464"),
		"--post-ca-file needs --post":            s.printing("--post-ca-file", s.secret),
		"--post-ca-file is empty":                s.posting("--post-ca-file", ""),
		"a --post URL that begins with https://": s.posting("--post-ca-file", s.secret),
		"has no certificate in PEM":              s.posting("--post", "https://127.0.0.1:1", "--post-ca-file", s.secret),
	} {
		clitest.Refused(t, newRoot(), says, args...)
	}
}
