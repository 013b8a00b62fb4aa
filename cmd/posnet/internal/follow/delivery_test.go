package follow

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
)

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
	s.begin().stop()

	s.chain.block(t, 1)
	start(t, s.posting("--from", "900"))
	s.receiver.accept(s.chain.entries(t)...)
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
