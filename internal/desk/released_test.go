package desk_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// A desk of release 0.6.0 wrote this directory, for the chain of these tests. It paid "rent" and cancelled "wrong", and
// a recovery undid both. Then "mistake" was rejected, and "waiting" was entered. Never change it.
const releasedAfterLoss = "testdata/0.6.0"

var releasedLoss = api.Loss{Recovery: chain.Hash{1}, FirstHeight: 12, EmptyUntil: 14}

func TestTheLostRequestsOfRelease060AreSentOnlyWhenAPersonAsks(t *testing.T) {
	t.Parallel()
	o := newOfficeOfVersion3(t)
	for o.solo.Tip() < releasedLoss.EmptyUntil {
		o.solo.Forge()
	}
	o.solo.UpgradeToVersion4()
	o.useNode(recovered{o.solo, api.Losses{releasedLoss}})
	o.must(os.CopyFS(o.dir, os.DirFS(releasedAfterLoss)))

	o.restart()
	o.SetClockAhead(90 * day) // past every period of the desk, whatever the age of the fixture
	o.settle()
	o.hasPaid(0)
	o.hasHistory("name=mistake", "mistake Rejected 1")
	list := o.listsLost("wrong wrong rent")

	o.entry(o.Resend(o.ctx, list.Lost[2].ID))
	o.settle()
	o.hasPaid(100)
}

// openReleased opens a copy of a desk's directory, all of whose records must be readable.
func openReleased(t *testing.T, fixture string) *store.Store {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(fixture)))
	chains, err := os.ReadDir(dir)
	require.NoError(t, err)
	var genesis chain.Hash
	require.NoError(t, genesis.UnmarshalText([]byte(chains[0].Name())))
	s, err := store.Open(vfs.Default, dir, genesis)
	require.NoError(t, err)
	require.NoError(t, history.New(s).Scan(func(err error) { t.Error(err) }))
	return s
}

// A desk replaces the marks that it cannot read, so this test reads them without one.
func TestTheRecordsAndLossMarksOfRelease060Open(t *testing.T) {
	t.Parallel()
	s := openReleased(t, releasedAfterLoss)

	want := api.Losses{releasedLoss}
	if got, err := s.Losses(); err != nil || !slices.Equal(got, want) {
		t.Errorf("got the losses %v, %v; want %v", got, err, want)
	}

	ids, err := s.IDs()
	require.NoError(t, err)
	var lost, cancelled int
	for _, id := range ids {
		record, err := s.Load(id)
		require.NoError(t, err)
		if !slices.Equal(record.Seen(), want) {
			t.Errorf("request %s has seen the losses %v, want %v", id, record.Seen(), want)
		}
		if record.IsLost() && record.Checked.FirstHeight == releasedLoss.FirstHeight {
			lost++
		}
		if record.IsNameCancelled() {
			cancelled++
		}
	}
	if len(ids) != 4 || lost != 3 || cancelled != 2 {
		t.Errorf("of %d requests, %d are lost and %d have a cancelled name; want 4, 3 and 2", len(ids), lost, cancelled)
	}
}

// A desk of release 0.7.0 has paid one run with a control total, whose second row is a credit note. Never change it.
func TestTheWarningsAndTheControlTotalOfRelease070Open(t *testing.T) {
	t.Parallel()
	s := openReleased(t, "testdata/0.7.0")
	ids, err := s.IDs()
	require.NoError(t, err)
	stored, err := s.Load(ids[0])
	require.NoError(t, err)
	record, err := history.New(s).Load(ids[0])
	require.NoError(t, err)
	notes := s.CopyNotes(stored)

	isCreditNote := func(w review.Warning) bool {
		return strings.Contains(w.Text, "credit note") && w.Rows == review.RangesOf([]int{2})
	}
	for place, warnings := range map[string][]review.Warning{
		"the report of the file": stored.Origin.Warnings(),
		"the last note":          notes[len(notes)-1].Warnings,
		"the record":             record.Warnings,
	} {
		if !slices.ContainsFunc(warnings, isCreditNote) {
			t.Errorf("%s has the warnings %+v, want one of a credit note in row 2", place, warnings)
		}
	}

	groups := []string{"Type: Invoice, 1 row, 3.00; Credit note, 1 row, 1.00"}
	for _, origin := range []store.Origin{stored.Origin, record.Origin} {
		if origin.ControlTotal != "4.00 in 2 payments" || !slices.Equal(origin.Groups, groups) {
			t.Errorf("got the control total %q and the groups %q", origin.ControlTotal, origin.Groups)
		}
	}
}

// A desk of release 0.9.0 has paid one run, whose file has the unused columns Status and Note. Never change it.
func TestTheUnusedColumnsOfRelease090Open(t *testing.T) {
	t.Parallel()
	s := openReleased(t, "testdata/0.9.0")
	ids, err := s.IDs()
	require.NoError(t, err)

	for file, want := range map[store.Unused][]string{
		store.UnusedColumns: {
			"Status, Note: the desk shows the values below each row",
			"Status: Open, 2 rows, 8.00; on hold, in hospital, 1 row, 1.00",
			"Note: urgent, 1 row, 3.00; paid by check, 1 row, 1.00; (empty), 1 row, 5.00",
		},
		store.UnusedByRow: {"Status: Open · Note: urgent", "Status: on hold, in hospital · Note: paid by check", "Status: Open"},
	} {
		if got := s.ReadUnused(ids[0], file); !slices.Equal(got, want) {
			t.Errorf("%s has the lines %q, want %q", file, got, want)
		}
	}
}

// releasedRuns are directories that the desk of a release wrote in an [office], each with two runs. The node failed after
// the first deal of "april", which is in the stored block. "may" has Alice's approval. Each has a withheld column. Never
// change these files.
var releasedRuns = map[string]struct {
	april, may string // the IDs
	entered    string
}{
	"0.10.0": {
		april:   "70b407b2764ae9c0e9affec53fe45e1048fc28011c64794097750b62635ce6d3",
		may:     "c6daccc6891f8f56ee4fc9c08ec536d943666053e0a4f84404e57604d262f29e",
		entered: "Entered 2027-01-05 12:15 UTC by clerk",
	},
	"0.11.0": {
		april:   "aa756d124bb4d1ea133e1e772891d2ddabc1544d3d1f6a053544fae0c2b88eda",
		may:     "77d2b82c49a3e02d64035831037a5047f63defc088771cf5715fe25dcf4e2f91",
		entered: "Entered 2027-01-09 01:33 UTC by clerk",
	},
}

// openReleasedRun starts a desk on one of the [releasedRuns], and returns one of its runs.
func openReleasedRun(t *testing.T, release, id string) (*office, *desk.Entry) {
	t.Helper()
	o := newOfficeOfVersion3(t)
	blocks, err := os.ReadFile("testdata/" + release + "-blocks.txt")
	o.must(err)
	o.solo.ForgeStored(blocks)
	o.solo.UpgradeToVersion4()
	o.must(os.CopyFS(o.dir, os.DirFS("testdata/"+release)))
	o.restart()
	o.SetClockAhead(90 * day) // past every period of the desk, whatever the age of the fixture

	var hash chain.Hash
	o.must(hash.UnmarshalText([]byte(id)))
	e := o.entry(o.Get(o.ctx, hash))
	if e.Damaged {
		t.Errorf("%s is damaged", e.Name)
	}
	return o, e
}

// hasRows checks the payments of a run to the worker, each as its cents and its memo.
func (o *office) hasRows(e *desk.Entry, want ...string) {
	o.t.Helper()
	var got []string
	for _, file := range e.Opened.Request().Files() {
		for _, part := range file.Tx.Payments() {
			if part.From != o.Acme.Address || part.To != o.Worker.Address || part.Asset != o.EuroID {
				o.t.Errorf("%+v does not pay Acme's euros to the worker", part)
			}
			got = append(got, fmt.Sprintf("%d %s", part.Amount, part.Memo))
		}
	}
	if !slices.Equal(got, want) {
		o.t.Errorf("%s has the rows %q, want %q", e.Name, got, want)
	}
}

func TestAHalfPaidRunOfAReleaseIsFinishedWithItsStoredApprovals(t *testing.T) {
	t.Parallel()
	for release, runs := range releasedRuns {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			o, e := openReleasedRun(t, release, runs.april)
			if e.Name != "april" || e.Status != request.Complete || e.PaidRows != 100 {
				t.Errorf("got %+v, want april with all approvals and 100 paid rows", e.Item)
			}
			var rows []string
			for row := range 101 {
				rows = append(rows, fmt.Sprint("1 row ", row+1))
			}
			o.hasRows(e, rows...)
			o.reads(e.Link, runs.entered, "Bank withheld by the author",
				"Approved by "+o.Alice.Address.String(), "Approved by "+o.Bob.Address.String())
			o.hasPaid(100)

			o.settle()
			o.is(e, request.Final)
			o.hasPaid(101)
			o.lists("may", "april")
		})
	}
}

func TestAWaitingRunOfAReleaseKeepsItsColumnsAndIsPaidAfterOneMoreApproval(t *testing.T) {
	t.Parallel()
	for release, runs := range releasedRuns {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			o, e := openReleasedRun(t, release, runs.may)
			if e.Name != "may" || e.Status != request.Incomplete || e.PaidRows != 0 {
				t.Errorf("got %+v, want may without all approvals", e.Item)
			}
			o.hasRows(e, "300 invoice 1", "100 invoice 2", "500 invoice 3")
			o.reads(e.Link, runs.entered, "Approved by "+o.Alice.Address.String(),
				"Matches: 9.00 in 3 payments", `the column "Status" is not used`, "Go to row 2", "Status withheld by the author",
				"Note urgent 1 3.00 by Friday 1 1.00 (empty) 1 5.00", "From the file: Note: urgent", "From the file: Note: by Friday")

			o.approve(e, o.Bob)
			o.settle()
			o.is(e, request.Final)
			o.hasPaid(101 + 900) // the desk has also finished april
		})
	}
}
