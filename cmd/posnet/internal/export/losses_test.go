package export

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	lostSQL = `
		SELECT memo, left(recovery, 2), first_lost_height, final_again FROM posnet.lost_entries
		WHERE kind = 'received' ORDER BY noticed_at, height`
	completeSQL = `SELECT complete FROM posnet.export`

	// asRelease5 leaves the schema as release 0.5.0 has it.
	asRelease5 = `DROP TABLE posnet.lost_rows CASCADE; ALTER TABLE posnet.export_state DROP COLUMN losses`
)

// Words of a story. Any other word is a block with a payment that has this memo.
const (
	emptyBlock = "-"
	lossHere   = "LOSS"    // a recovery has replaced the blocks from here on
	mayCarry   = "CARRIED" // the same, but it has carried the next block
)

// tell forges a block for each word of a story. Chains whose stories begin alike share those blocks, and those after a loss
// are later than all lost ones. A recovery's fingerprint begins with its first lost height.
func (n *node) tell(story string) {
	n.t.Helper()
	isCarried := false
	for word := range strings.FieldsSeq(story) {
		if word == lossHere || word == mayCarry {
			first := n.View().Height + 1
			n.losses = append(n.losses, api.Loss{Recovery: chain.Hash{byte(first)}, FirstHeight: first, EmptyUntil: first})
			isCarried = word == mayCarry
			if !isCarried {
				n.Pace *= 100
			}
			continue
		}

		if word != emptyBlock {
			n.pay(addressOf(1), pos, word)
		}
		n.Forge()
		if isCarried {
			n.Pace *= 100
			isCarried = false
		}
	}
}

// moveTo replaces the world's chain by one with this story.
func (w *world) moveTo(story string) {
	w.t.Helper()
	w.node = newNode(w.t, httpapi.Options{})
	w.node.tell(story)
	w.urls = []string{w.node.url}
}

// newShopWorld returns a world that exports only the account that stories pay, so that an empty block has no entry.
func newShopWorld(t *testing.T) *world {
	w := newWorld(t)
	w.scope.Accounts = []chain.Address{addressOf(1)}
	return w
}

// waits fails unless a step ends with an error that has all these texts, and after which the exporter tries again.
func (w *world) waits(texts ...string) error {
	w.t.Helper()
	s := w.session()
	defer s.books.Close()

	err := s.step(w.t.Context())
	for _, text := range texts {
		if err == nil || !strings.Contains(err.Error(), text) || w.needsPerson(err) {
			w.t.Fatalf("got %v, want a temporary error with %q", err, text)
		}
	}
	return err
}

func TestLostEntriesLeaveTheBooksAndStayReadable(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		exported, recovered string
		lost                []string
	}{
		"a payment is lost":             {"a b -", "a LOSS - - - c", []string{"b|02|2|f"}},
		"all payments are lost":         {"- a", "- LOSS - -", []string{"a|02|2|f"}},
		"only empty blocks are lost":    {"a - -", "a LOSS - - - c", nil},
		"the books end before the loss": {"a", "a b LOSS - c", nil},
		"a transaction is final again":  {"a b c", "a LOSS - - - b", []string{"b|02|2|t", "c|02|2|f"}},
		"the cursor is above the tip":   {"a b - - - c", "a LOSS -", []string{"b|02|2|f", "c|02|2|f"}},
		"an id is used again":           {"a - b", "a LOSS - c", []string{"b|02|2|f"}},
		"a carried block is the same":   {"a b c", "a CARRIED b - - -", []string{"c|02|2|f"}},
		"a carried block is the last":   {"a b", "a CARRIED b - - -", nil},
		"a carried block is another":    {"a b c", "a CARRIED x - - -", []string{"b|02|2|f", "c|02|2|f"}},
		"two losses pass unseen":        {"a b - - c", "a LOSS - x LOSS - - y", []string{"b|02|2|f", "c|02|2|f"}},
		"no row is between two losses":  {"a - - - c", "a LOSS - x LOSS - - y", []string{"c|02|2|f"}},
		"an old loss undoes nothing":    {"a LOSS - b c", "a LOSS - b c d", nil},
		"a second loss follows":         {"a LOSS - b c", "a LOSS - b LOSS - -", []string{"c|04|4|f"}},
		"it follows empty blocks":       {"a LOSS - - c", "a LOSS - - LOSS - -", []string{"c|04|4|f"}},
	} {
		for _, writer := range []string{"this release", "0.5.0"} {
			t.Run(name+", in books of "+writer, func(t *testing.T) {
				t.Parallel()
				w := newShopWorld(t)
				w.moveTo(c.exported)
				w.settle()
				if writer == "0.5.0" {
					w.db.Must(t, asRelease5)
				}

				w.moveTo(c.recovered)
				for range 2 { // the second session finds no damage, and nothing more to undo
					w.settle()
					w.matchesChain(1)
					w.shows(completeSQL, "t")
					w.shows(lostSQL, c.lost...)
				}
			})
		}
	}
}

func TestLostEntriesKeepAllTheirColumns(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	w := newWorld(t)
	var log strings.Builder
	w.log = slog.New(slog.NewTextHandler(&log, nil))
	w.moveTo("a b c")
	w.settle()
	exported := w.db.Must(t, `SELECT to_jsonb(e) FROM posnet.entries e WHERE height >= 2 ORDER BY id`)

	w.moveTo("a LOSS - - -")
	w.settle()
	w.matchesChain(1)
	w.shows(`SELECT to_jsonb(l) - '{recovery,first_lost_height,noticed_at,final_again}'::text[]
		FROM posnet.lost_entries l ORDER BY id`, exported...)
	want := fmt.Sprintf("first_lost_height=2 recovery=%s entries=%d", chain.Hash{2}, len(exported))
	if !strings.Contains(log.String(), want) {
		t.Errorf("the log lacks %q:\n%s", want, &log)
	}
}

func TestARestoreFromBeforeALossUndoesTheBlocksAfterThatLoss(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	for _, story := range []string{"a b c", "a LOSS - x", "a b LOSS - -"} {
		w.moveTo(story)
		w.settle()
	}
	w.matchesChain(1)
	lost := []string{"b|02|2|t", "c|02|2|f", "x|03|2|f"}
	w.shows(lostSQL, lost...)

	w.moveTo("a LOSS - x")
	w.node.isHalted = true
	w.waits("waiting for a node that has recovery")
	w.shows(lostSQL, lost...)
}

func TestBooksThatBeganInALostBlockOpenAgain(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.scope.From = 4
	w.moveTo("a b c d")
	w.settle()

	w.moveTo("a LOSS -")
	w.waits("the first lost height is 2", "waiting for block 4")
	w.shows(completeSQL, "f")

	w.node.tell("- - e")
	w.settle()
	w.matchesChain(4)
	w.shows(`SELECT amount, time = (SELECT opening_time FROM posnet.export), time > '2026-01-01 00:03:00+00'
		FROM posnet.entries WHERE kind = 'opening'`, "1.000000|t|t")
	w.shows(`SELECT kind, amount FROM posnet.lost_entries ORDER BY height`, "opening|3.000000", "received|1.000000")
}

func TestBooksThatBeganAfterALossKeepTheirOpenings(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.scope.From = 4
	w.moveTo("a LOSS - b - c")
	w.settle()
	w.db.Must(t, asRelease5)

	w.moveTo("a LOSS - b - LOSS - -")
	w.settle()
	w.matchesChain(4)
	w.shows(`SELECT kind, first_lost_height FROM posnet.lost_entries`, "received|5")
}

func TestTheNameOfALostAssetMayBeIssuedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	issue := func(story string, decimals uint64) string {
		w.moveTo("")
		w.node.Upgrade()
		w.node.tell(story)
		id, name := w.node.Issue(w.node.Faucet, "EURB", decimals, chain.Control(0))
		issuer, holder := httpapitest.Party{Key: w.node.Faucet, Address: w.node.Faucet.Public()}, httpapitest.Party{Address: addressOf(1)}
		w.node.Commit(w.node.Approve(httpapitest.Deal(issuer.Gives(holder, 500, id, "")), issuer.Own()))
		w.settle()
		return name
	}

	if lost, again := issue("-", 2), issue("LOSS -", 1); lost != again {
		t.Fatalf("the assets are %s and %s, want one name", lost, again)
	}
	w.hasAllBalances()
	const received = `SELECT amount FROM posnet.%s WHERE asset <> 'POS' AND units > 0`
	w.shows(fmt.Sprintf(received, "entries"), "50.0")
	w.shows(fmt.Sprintf(received, "lost_entries"), "5.00")
}

func TestAnExporterWaitsForTheRecoveryOfARestoredChain(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("a b -")
	w.settle()
	exported := w.node.entries(1, addressOf(1))

	w.moveTo("a")
	w.node.isHalted = true
	w.waits("waiting for a recovery", "the first lost height may be 2")
	w.shows(completeSQL, "f")
	w.shows(entriesSQL, exported...)

	w.moveTo("a LOSS - - -")
	exporter := w.start()
	exporter.exportsAPayment(1)
	exporter.until("it is current", func() bool {
		status := exporter.metrics.status()
		return status.Problem == "" && status.CurrentAt.After(status.StartedAt)
	})
}

func TestALossDuringAStepDoesNotEndTheExport(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("a b")
	w.settle()

	w.moveTo("a LOSS - -")
	s := w.session()
	refusal := s.exportTo(t.Context(), 2, s.books.State().ExportedUntil)
	if !w.needsPerson(refusal) {
		t.Fatalf("got %v, want a refusal of the cursor", refusal)
	}
	must(t, s.handleOtherBlock(t.Context(), refusal))
	w.shows(lostSQL, "b|02|2|f")
}

func TestATimeoutLeavesTheBooksCompleteOnlyIfTheChainHasTheirBlock(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("a b")
	w.settle()

	for _, c := range []struct{ story, complete string }{{"a b c", "t"}, {"a x c", "f"}} {
		w.moveTo(c.story)
		s := w.session()
		status := w.node.Status()
		if err := s.handleTimeout(t.Context(), &status, client.ErrCallTimeout); err == nil || w.needsPerson(err) {
			t.Errorf("%s: got %v, want a temporary error", c.story, err)
		}
		s.books.Close()
		w.shows(completeSQL, c.complete)
	}
}

func TestAStaleNodeBringsNoLostEntryBack(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("a b c - - -")
	w.settle()
	stale := w.node.url

	// The exporter ends right after it has set the cursor back, to a block that both nodes have.
	w.moveTo("a LOSS - x")
	s := w.session()
	status := w.node.Status()
	must(t, s.followLosses(t.Context(), &status))
	s.books.Close()

	w.urls = []string{stale}
	w.waits("waiting for a node that has recovery", "first lost height is 2")
	w.shows(`SELECT memo FROM posnet.entries`, "a")

	w.urls = []string{stale, w.node.url}
	w.settle()
	w.matchesChain(1)
	w.shows(lostSQL, "b|02|2|f", "c|02|2|f")
}

func TestAnOldLossExplainsNeitherALagNorAnotherBlock(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("a LOSS - b c")
	w.settle()
	exported := w.node.entries(1, addressOf(1))
	w.db.Must(t, asRelease5)

	w.moveTo("a LOSS -")
	w.waits(errNodeBehind.Error())

	w.node.tell("b x")
	w.stops("the nodes list no loss that explains it")
	w.shows(completeSQL, "f")
	w.shows(entriesSQL, exported...)
	w.shows(lostSQL)
}

func TestADumpFromBeforeALossIsCorrectedAgain(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("a b")
	w.settle()
	before := w.dump()
	w.moveTo("a LOSS - - c")
	w.settle()

	for _, dump := range []string{before, w.dump()} {
		w.load(dump, "--single-transaction", "--set", "ON_ERROR_STOP=1", "--command", dropBooks)
		w.settle()
		w.matchesChain(1)
		w.shows(lostSQL, "b|02|2|f")
	}
}

func TestBooksAreNotCompleteIfTheFirstLostHeightIsPruned(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("a b - -")
	w.settle()

	w.moveTo("a LOSS - - - -")
	w.node.Prune(4)
	w.stops("the first lost height is 2: no node has the blocks")
	w.shows(completeSQL, "f")
}

func TestARoleThatCannotMoveLostEntriesLearnsWhatItNeeds(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("a b -")
	w.settle()
	_, _ = w.db.Query(t.Context(), `CREATE ROLE appender LOGIN`) // an earlier run of this test may have created them
	_, _ = w.db.Query(t.Context(), `CREATE ROLE reader`)
	w.db.Must(t, asRelease5+`;
		GRANT USAGE ON SCHEMA posnet TO appender;
		GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA posnet TO appender;
		GRANT SELECT ON posnet.entries TO reader`)
	asOwner, asAppender := w.db.URL(), w.db.URL()+"&user=appender"

	// A loss of empty blocks needs nothing.
	w.connectTo(asAppender)
	w.moveTo("a b LOSS - c d")
	w.settle()
	w.matchesChain(1)

	w.moveTo("a b LOSS - c LOSS - -")
	w.waits("the first lost height is 5", "start it once with the role that owns the tables")
	w.shows(completeSQL, "f")

	w.connectTo(asOwner)
	w.session().books.Close()
	const mayRead = `SELECT has_table_privilege('reader', 'posnet.%s', 'SELECT')`
	w.shows(fmt.Sprintf(mayRead, "lost_entries"), "t")
	w.shows(fmt.Sprintf(mayRead, "lost_rows"), "f")

	w.connectTo(asAppender)
	_, grants, _ := strings.Cut(w.waits("the first lost height is 5", "GRANT DELETE").Error(), "must run: ")
	w.shows(completeSQL, "f")
	w.shows(lostSQL)

	w.db.Must(t, grants)
	w.settle()
	w.matchesChain(1)
	w.shows(lostSQL, "d|05|5|f")
}

func TestAForeignKeyOnALostEntryIsNamed(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("a b")
	w.settle()
	w.db.Must(t, `
		CREATE VIEW own_view AS TABLE posnet.entries;
		CREATE TABLE shipped AS SELECT account, asset, height, index, line FROM posnet.entry_rows;
		ALTER TABLE shipped ADD CONSTRAINT paid_by FOREIGN KEY (account, asset, height, index, line) REFERENCES posnet.entry_rows`)

	w.moveTo("a LOSS - -")
	w.waits("the first lost height is 2", "paid_by", "drop that constraint")
	w.shows(completeSQL, "f")
	w.shows(lostSQL)

	w.db.Must(t, `DELETE FROM shipped WHERE height >= 2`)
	w.settle()
	w.shows(`SELECT memo FROM own_view`, "a")
}

func TestTheManualFindsLostPaymentsThatWereNotRepeated(t *testing.T) {
	t.Parallel()
	w := newShopWorld(t)
	w.moveTo("kept same forgotten resigned")
	w.settle()
	w.moveTo("kept LOSS - - - same resigned")
	w.settle()
	w.hireAccountant()

	w.shows(lostSQL, "same|02|2|t", "forgotten|02|2|f", "resigned|02|2|f")
	query := strings.TrimSuffix(queriesOf(t, "losses.md", "Lost payments that were not repeated")[0], ";")
	equalLines(t, w.asAccountant(`SELECT first_lost_height, kind, amount, memo FROM (`+query+`) AS lost`), "2|received|1.000000|forgotten")
}
