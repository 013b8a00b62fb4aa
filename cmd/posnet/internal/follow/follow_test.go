package follow

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/terminal"
	"github.com/posnet/posnet/pkg/program/termination"
)

const started = "following from position"

func TestASenderWithoutACursorFileNeedsAHeight(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1)

	start(t, s.posting()).expectFailure("--from 2 ", "fixed")
	start(t, s.posting("--from", "now")).expectFailure("--from")
	if _, err := os.Stat(s.cursor); err == nil {
		t.Error("a cursor was stored")
	}
}

func TestASenderWithAFixedHeightSkipsNothingWhenItsCursorFileIsLost(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1)
	shop := []string{"--accounts", s.chain.Spare.String()}

	s.begin(shop...).stop()
	if s.stored().BlockHash != s.chain.View().Hash {
		t.Errorf("%+v does not have the hash of the last block", s.stored())
	}

	s.chain.block(t, 2)
	second := start(t, s.posting(shop...))
	s.receiver.accept(s.chain.entries(t, s.chain.Spare)[1])
	second.stop()

	must(t, os.Remove(s.cursor))
	s.chain.block(t, 3)
	start(t, s.posting(append(shop, "--from", "2")...))
	s.receiver.accept(s.chain.entries(t, s.chain.Spare)[1:]...)
}

func TestTheCursorAdvancesBehindWholeTransactions(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1, 2)
	entries := s.chain.entries(t)
	second := entries[3:6]

	first := start(t, s.posting("--from", "1"))
	s.receiver.accept(entries[:5]...)
	s.receiver.expect(second[2]).status <- http.StatusGone
	first.expectFailure("410 Gone", second[2].ID)
	if got := s.stored().Cursor; got != second[0].Position {
		t.Errorf("the cursor is %s, want %s", got, second[0].Position)
	}

	start(t, s.posting("--from", "1"))
	s.receiver.accept(entries[3:]...)
}

func TestAnotherBlockAtTheCursorStopsTheCommand(t *testing.T) {
	t.Parallel()
	for name, readFirstBlock := range map[string]func(*scene){
		"between two pages": func(s *scene) {
			s.begin().stop()
		},
		"within the first transaction of a page": func(s *scene) {
			run := start(s.t, s.posting("--from", "1"))
			s.receiver.accept(s.chain.entries(s.t)[0])
			s.receiver.next()
			run.stop()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t)
			s.chain.block(t, 1)
			readFirstBlock(s)
			before := s.stored()

			restored := newChain(t, httpapi.Options{})
			restored.block(t, 7)
			restored.block(t, 8)
			s.serve(restored)

			run := start(t, s.posting("--from", "1"))
			select {
			case d := <-s.receiver.requests:
				t.Fatalf("entry %s of the restored chain was posted", d.id)
			case <-run.ended:
			}
			run.expectReason(termination.CursorLost, 0, "another block", api.CodeCursorAhead, "--from")
			if !reflect.DeepEqual(s.stored(), before) {
				t.Errorf("the cursor has changed from %+v to %+v", before, s.stored())
			}
		})
	}
}

func TestARunningCommandNoticesARestore(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1)
	restored := newChain(t, httpapi.Options{})
	restored.block(t, 7)
	restored.block(t, 8)

	run := start(t, s.posting("--from", "1", "--accounts", s.chain.Spare.String()))
	held := s.receiver.next()
	s.serve(restored)
	held.status <- http.StatusOK
	run.expectFailure("another block")
}

func TestARunningCommandNoticesARestoreWhileTheChainIsShorter(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits for --timeout, which must be longer than the node waits for a missing block")
	}
	s := newScene(t)
	s.chain.block(t, 1)
	restored := newChain(t, httpapi.Options{})

	run := start(t, s.posting("--from", "1", "--accounts", s.chain.Spare.String(), "--timeout", "5s"))
	held := s.receiver.next()
	s.serve(restored)
	held.status <- http.StatusOK
	run.expectFailure("the chain lacks blocks that were read before")
}

func TestPrunedBlocksComeFromAnotherNodeOrStopTheCommand(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	pruned := newChain(t, httpapi.Options{})
	for _, c := range []*testChain{s.chain, pruned} {
		c.block(t, 1)
		c.block(t, 2)
		c.block(t, 3)
	}
	pruned.Prune(3)
	s.serve(pruned)
	start(t, s.posting("--from", "1")).expectReason(termination.BlocksPruned, 0, api.CodePruned, "no entry is skipped")

	archive := httptest.NewServer(s.chain)
	t.Cleanup(archive.Close)
	start(t, s.posting("--from", "1", "--node", archive.URL))
	s.receiver.accept(s.chain.entries(t)...)
}

func TestACursorFileKeepsToItsChain(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	run := s.begin()
	start(t, s.posting()).expectFailure("another 'posnet follow' is using")
	run.stop()

	other := newChain(t, httpapi.Options{}, func(g *chain.Genesis) { g.ChainID = "other" })
	s.serve(other)
	start(t, s.posting()).expectFailure("belongs to chain " + other.GenesisHash().Short())
	start(t, s.posting("--genesis-hash", other.GenesisHash().String())).expectFailure("--genesis-hash names chain")
}

func TestANodeThatIsDownIsAskedAgain(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.block(t, 1)
	s.serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))

	run := start(t, s.printing("--from", "1", "--timeout", "500ms"))
	run.await(run.stderr, "--timeout sets the limit of each request; trying again")
	s.serve(s.chain)
	run.await(run.stdout, s.chain.entries(t)[0].ID)
}

func TestANodeOfAnEarlierReleaseIsNamedAsTheCause(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path = strings.Replace(r.URL.Path, "/entries", "/unknown", 1)
		s.chain.ServeHTTP(w, r)
	}))

	start(t, s.posting("--from", "1")).expectFailure("too old for this command")
	if _, err := os.Stat(s.cursor); err == nil {
		t.Error("a cursor was stored")
	}
}

func TestTheTokenGoesToTheNodeOnly(t *testing.T) {
	const token = "the-token-of-the-follower-for-its-node"
	t.Setenv("POSNET_API_TOKEN", token)
	s := newScene(t)
	s.chain = newChain(t, httpapi.Options{Tokens: httpapitest.Tokens(token)})
	s.chain.block(t, 1)
	s.serve(s.chain)

	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("Authorization"); got != "" {
			t.Errorf("the receiver got the authorization %q", got)
		}
		w.WriteHeader(http.StatusGone)
	}))
	t.Cleanup(receiver.Close)
	start(t, s.posting("--from", "1", "--post", receiver.URL)).expectFailure("410 Gone")
}

func TestEachEntryIsPrintedAsOneHarmlessLine(t *testing.T) {
	t.Parallel()
	const memo = "x\nforged\x00\x1b[8m\u009b2J\u202e"
	s := newScene(t)
	tx := chain.Tx{Kind: chain.TxTransfer, Nonce: 1, To: s.chain.Spare, Amount: 1_500_000, Fee: 1000, Memo: []byte(memo)}
	_, err := s.chain.Submit(t.Context(), s.chain.Sign(s.chain.Faucet, tx))
	must(t, err)
	s.chain.Forge()
	entries := s.chain.entries(t)

	printed := map[string]string{}
	for _, format := range []string{"table", "json"} {
		run := start(t, s.printing("--from", "1", "-o", format))
		run.await(run.stdout, entries[len(entries)-1].ID)
		run.stop()

		out := run.stdout.String()
		if terminal.Lines(out) != out || strings.Count(out, "\n") != len(entries) {
			t.Errorf("%d entries are printed as %q", len(entries), out)
		}
		printed[format] = out
	}

	clitest.Shows(t, printed["table"], "sent", "-1.5 POS", "received", "+1.5 POS", "fee", "-0.001 POS")
	var first api.Entry
	must(t, json.NewDecoder(strings.NewReader(printed["json"])).Decode(&first))
	if !bytes.Equal(first.MemoBytes(), []byte(memo)) {
		t.Errorf("JSON has the memo %q, want %q", first.MemoBytes(), memo)
	}
}

func TestMistakesAreRefusedWithAdvice(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	for says, args := range map[string][]string{
		"--accounts is empty":        s.printing("--accounts", ""),
		"nor is it a key file here":  s.printing("--accounts", "shop"),
		"--asset is empty":           s.printing("--asset", ""),
		"first block has height 1":   s.printing("--from", "0"),
		"the chain ends at block 0":  s.printing("--from", "9"),
		"--timeout must be above 0":  s.printing("--timeout", "0s"),
		"use stop or notify":         s.printing("--on-loss", "ignore"),
		"give the first lost height": s.printing("--undone", "0"),
		"--post is empty":            s.posting("--post", ""),
		"--post is not a URL":        s.posting("--post", "/posnet"),
		"--post needs --secret-file": s.posting("--secret-file", ""),
		"--post needs --cursor-file": s.printing("--post", s.receiver.url, "--secret-file", s.secret),
		"--secret-file needs --post": s.printing("--secret-file", s.secret),
		"--cursor-file is empty":     s.printing("--cursor-file", ""),
		"has no secret":              s.posting("--secret-file", writeFile(t, "\n")),
		"line 1: a secret is whsec_": s.posting("--secret-file", writeFile(t, "whsec_c2hvcnQ=")),
		"is damaged":                 s.posting("--cursor-file", writeFile(t, "")),
		"is not a cursor file":       s.posting("--cursor-file", writeFile(t, `{"cursor":"1.0.00000000"}`)),
	} {
		clitest.Refused(t, newRoot(), says, args...)
	}
}
