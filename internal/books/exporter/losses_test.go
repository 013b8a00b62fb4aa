package exporter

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

// moveTo replaces the fixture's chain by one with this story.
func (f *fixture) moveTo(story string) {
	f.t.Helper()
	f.node = newNode(f.t, httpapi.Options{})
	f.node.tell(story)
	f.urls = []string{f.node.url}
}

// newShopFixture returns a fixture that exports only the account that stories pay, so that an empty block has no entry.
func newShopFixture(t *testing.T) *fixture {
	f := newFixture(t)
	f.scope.Accounts = []chain.Address{addressOf(1)}
	return f
}

// waits fails unless a step ends with an error that has all these texts, and after which the exporter tries again.
func (f *fixture) waits(texts ...string) error {
	f.t.Helper()
	s := f.session()
	defer s.books.Close()

	err := s.step(f.t.Context())
	for _, text := range texts {
		if err == nil || !strings.Contains(err.Error(), text) || f.isFatal(err) {
			f.t.Fatalf("got %v, want a temporary error with %q", err, text)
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
				f := newShopFixture(t)
				f.moveTo(c.exported)
				f.settle()
				if writer == "0.5.0" {
					f.db.Must(t, asRelease5)
				}

				f.moveTo(c.recovered)
				for range 2 { // the second session finds no damage, and nothing more to undo
					f.settle()
					f.matchesChain(1)
					f.shows(completeSQL, "t")
					f.shows(lostSQL, c.lost...)
				}
			})
		}
	}
}

func TestLostEntriesKeepAllTheirColumns(t *testing.T) {
	pgtest.AlsoInShort(t)
	t.Parallel()
	f := newFixture(t)
	var log strings.Builder
	f.log = slog.New(slog.NewTextHandler(&log, nil))
	f.moveTo("a b c")
	f.settle()
	exported := f.db.Must(t, `SELECT to_jsonb(e) FROM posnet.entries e WHERE height >= 2 ORDER BY id`)

	f.moveTo("a LOSS - - -")
	f.settle()
	f.matchesChain(1)
	f.shows(`SELECT to_jsonb(l) - '{recovery,first_lost_height,noticed_at,final_again}'::text[]
		FROM posnet.lost_entries l ORDER BY id`, exported...)
	want := fmt.Sprintf("first_lost_height=2 recovery=%s entries=%d", chain.Hash{2}, len(exported))
	if !strings.Contains(log.String(), want) {
		t.Errorf("the log lacks %q:\n%s", want, &log)
	}
}

func TestARestoreFromBeforeALossUndoesTheBlocksAfterThatLoss(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	for _, story := range []string{"a b c", "a LOSS - x", "a b LOSS - -"} {
		f.moveTo(story)
		f.settle()
	}
	f.matchesChain(1)
	lost := []string{"b|02|2|t", "c|02|2|f", "x|03|2|f"}
	f.shows(lostSQL, lost...)

	f.moveTo("a LOSS - x")
	f.node.isHalted = true
	f.waits("waiting for a node that has recovery")
	f.shows(lostSQL, lost...)
}

func TestBooksThatBeganInALostBlockOpenAgain(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.scope.From = 4
	f.moveTo("a b c d")
	f.settle()

	f.moveTo("a LOSS -")
	f.waits("the first lost height is 2", "waiting for block 4")
	f.shows(completeSQL, "f")

	f.node.tell("- - e")
	f.settle()
	f.matchesChain(4)
	f.shows(`SELECT amount, time = (SELECT opening_time FROM posnet.export), time > '2026-01-01 00:03:00+00'
		FROM posnet.entries WHERE kind = 'opening'`, "1.000000|t|t")
	f.shows(`SELECT kind, amount FROM posnet.lost_entries ORDER BY height`, "opening|3.000000", "received|1.000000")
}

func TestBooksThatBeganAfterALossKeepTheirOpenings(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.scope.From = 4
	f.moveTo("a LOSS - b - c")
	f.settle()
	f.db.Must(t, asRelease5)

	f.moveTo("a LOSS - b - LOSS - -")
	f.settle()
	f.matchesChain(4)
	f.shows(`SELECT kind, first_lost_height FROM posnet.lost_entries`, "received|5")
}

func TestTheNameOfALostAssetMayBeIssuedAgain(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	issue := func(story string, decimals uint64) string {
		f.moveTo("")
		f.node.Upgrade()
		f.node.tell(story)
		id, name := f.node.Issue(f.node.Faucet, "EURB", decimals, chain.Control(0))
		issuer, holder := httpapitest.Party{Key: f.node.Faucet, Address: f.node.Faucet.Public()}, httpapitest.Party{Address: addressOf(1)}
		f.node.Commit(f.node.Approve(httpapitest.Deal(issuer.Gives(holder, 500, id, "")), issuer.Own()))
		f.settle()
		return name
	}

	if lost, again := issue("-", 2), issue("LOSS -", 1); lost != again {
		t.Fatalf("the assets are %s and %s, want one name", lost, again)
	}
	f.hasAllBalances()
	const received = `SELECT amount FROM posnet.%s WHERE asset <> 'POS' AND units > 0`
	f.shows(fmt.Sprintf(received, "entries"), "50.0")
	f.shows(fmt.Sprintf(received, "lost_entries"), "5.00")
}

func TestAnExporterWaitsForTheRecoveryOfARestoredChain(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b -")
	f.settle()
	exported := f.node.entries(1, addressOf(1))

	f.moveTo("a")
	f.node.isHalted = true
	f.waits("waiting for a recovery", "the first lost height may be 2")
	f.shows(completeSQL, "f")
	f.shows(entriesSQL, exported...)

	f.moveTo("a LOSS - - -")
	exporter := f.start()
	exporter.exportsAPayment(1)
	exporter.until("it is current", func() bool {
		status := exporter.metrics.status()
		return status.Problem == "" && status.CurrentAt.After(status.StartedAt)
	})
}

func TestALossDuringAStepDoesNotEndTheExport(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b")
	f.settle()

	f.moveTo("a LOSS - -")
	s := f.session()
	refusal := s.exportTo(t.Context(), 2, s.books.State().ExportedUntil)
	if !f.isFatal(refusal) {
		t.Fatalf("got %v, want a refusal of the cursor", refusal)
	}
	must(t, s.handleOtherBlock(t.Context(), refusal))
	f.shows(lostSQL, "b|02|2|f")
}

func TestATimeoutLeavesTheBooksCompleteOnlyIfTheChainHasTheirBlock(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b")
	f.settle()

	for _, c := range []struct{ story, complete string }{{"a b c", "t"}, {"a x c", "f"}} {
		f.moveTo(c.story)
		s := f.session()
		status := f.node.Status()
		if err := s.handleTimeout(t.Context(), &status, client.ErrCallTimeout); err == nil || f.isFatal(err) {
			t.Errorf("%s: got %v, want a temporary error", c.story, err)
		}
		s.books.Close()
		f.shows(completeSQL, c.complete)
	}
}

func TestAStaleNodeBringsNoLostEntryBack(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b c - - -")
	f.settle()
	stale := f.node.url

	// The exporter ends right after it has set the cursor back, to a block that both nodes have.
	f.moveTo("a LOSS - x")
	s := f.session()
	status := f.node.Status()
	must(t, s.followLosses(t.Context(), &status))
	s.books.Close()

	f.urls = []string{stale}
	f.waits("waiting for a node that has recovery", "first lost height is 2")
	f.shows(`SELECT memo FROM posnet.entries`, "a")

	f.urls = []string{stale, f.node.url}
	f.settle()
	f.matchesChain(1)
	f.shows(lostSQL, "b|02|2|f", "c|02|2|f")
}

func TestAnOldLossExplainsNeitherALagNorAnotherBlock(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a LOSS - b c")
	f.settle()
	exported := f.node.entries(1, addressOf(1))
	f.db.Must(t, asRelease5)

	f.moveTo("a LOSS -")
	f.waits(errNodeBehind.Error())

	f.node.tell("b x")
	f.stops("the nodes list no loss that explains it")
	f.shows(completeSQL, "f")
	f.shows(entriesSQL, exported...)
	f.shows(lostSQL)
}

func TestADumpFromBeforeALossIsCorrectedAgain(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b")
	f.settle()
	before := f.dump()
	f.moveTo("a LOSS - - c")
	f.settle()

	for _, dump := range []string{before, f.dump()} {
		f.load(dump, "--single-transaction", "--set", "ON_ERROR_STOP=1", "--command", dropBooks)
		f.settle()
		f.matchesChain(1)
		f.shows(lostSQL, "b|02|2|f")
	}
}

func TestBooksAreNotCompleteIfTheFirstLostHeightIsPruned(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b - -")
	f.settle()

	f.moveTo("a LOSS - - - -")
	f.node.Prune(4)
	f.stops("the first lost height is 2: no node has the blocks")
	f.shows(completeSQL, "f")
}

func TestARoleThatCannotMoveLostEntriesLearnsWhatItNeeds(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b -")
	f.settle()
	_, _ = f.db.Query(t.Context(), `CREATE ROLE appender LOGIN`) // an earlier run of this test may have created them
	_, _ = f.db.Query(t.Context(), `CREATE ROLE reader`)
	f.db.Must(t, asRelease5+`;
		GRANT USAGE ON SCHEMA posnet TO appender;
		GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA posnet TO appender;
		GRANT SELECT ON posnet.entries TO reader`)
	asOwner, asAppender := f.db.URL(), f.db.URL()+"&user=appender"

	// A loss of empty blocks needs nothing.
	f.connectTo(asAppender)
	f.moveTo("a b LOSS - c d")
	f.settle()
	f.matchesChain(1)

	f.moveTo("a b LOSS - c LOSS - -")
	f.waits("the first lost height is 5", "start it once with the role that owns the tables")
	f.shows(completeSQL, "f")

	f.connectTo(asOwner)
	f.session().books.Close()
	const mayRead = `SELECT has_table_privilege('reader', 'posnet.%s', 'SELECT')`
	f.shows(fmt.Sprintf(mayRead, "lost_entries"), "t")
	f.shows(fmt.Sprintf(mayRead, "lost_rows"), "f")

	f.connectTo(asAppender)
	_, grants, _ := strings.Cut(f.waits("the first lost height is 5", "GRANT DELETE").Error(), "must run: ")
	f.shows(completeSQL, "f")
	f.shows(lostSQL)

	f.db.Must(t, grants)
	f.settle()
	f.matchesChain(1)
	f.shows(lostSQL, "d|05|5|f")
}

func TestAForeignKeyOnALostEntryIsNamed(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("a b")
	f.settle()
	f.db.Must(t, `
		CREATE VIEW own_view AS TABLE posnet.entries;
		CREATE TABLE shipped AS SELECT account, asset, height, index, line FROM posnet.entry_rows;
		ALTER TABLE shipped ADD CONSTRAINT paid_by FOREIGN KEY (account, asset, height, index, line) REFERENCES posnet.entry_rows`)

	f.moveTo("a LOSS - -")
	f.waits("the first lost height is 2", "paid_by", "drop that constraint")
	f.shows(completeSQL, "f")
	f.shows(lostSQL)

	f.db.Must(t, `DELETE FROM shipped WHERE height >= 2`)
	f.settle()
	f.shows(`SELECT memo FROM own_view`, "a")
}

func TestTheManualFindsLostPaymentsThatWereNotRepeated(t *testing.T) {
	t.Parallel()
	f := newShopFixture(t)
	f.moveTo("kept same forgotten resigned")
	f.settle()
	f.moveTo("kept LOSS - - - same resigned")
	f.settle()
	f.hireAccountant()

	f.shows(lostSQL, "same|02|2|t", "forgotten|02|2|f", "resigned|02|2|f")
	query := strings.TrimSuffix(queriesOf(t, "export.md", "Lost payments that were not repeated")[0], ";")
	equalLines(t, f.asAccountant(`SELECT first_lost_height, kind, amount, memo FROM (`+query+`) AS lost`), "2|received|1.000000|forgotten")
}
