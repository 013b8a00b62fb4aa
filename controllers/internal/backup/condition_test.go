package backup

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/archive/progress"
)

func TestTheConditionNamesTheMostUrgentFault(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_700_000_000, 0)
	gap := &progress.Gap{First: 3, Last: 4}

	for name, x := range map[string]struct {
		change       func(*Input, *facts)
		reason, text string
	}{
		"none":            {func(*Input, *facts) {}, "BackedUp", "blocks 1 to 9"},
		"no genesis":      {func(in *Input, _ *facts) { in.Genesis = "" }, "NotYetKnown", "genesis"},
		"no listing":      {func(_ *Input, f *facts) { f.report.Listed = false }, "NotYetKnown", "comparing"},
		"a lag":           {func(in *Input, _ *facts) { in.Now = now.Add(11 * time.Minute) }, "Behind", "10 minutes"},
		"an old snapshot": {func(_ *Input, f *facts) { f.report.SnapshotDueAt = now.Add(-25 * time.Hour) }, "Behind", "more than a day"},
		"a snapshot that is old by design": {func(_ *Input, f *facts) {
			f.report.SnapshotTime = now.AddDate(-1, 0, 0)
		}, "BackedUp", "blocks 1 to 9"},
		"a gap being filled": {func(_ *Input, f *facts) { f.report.Gap, f.report.Filling = gap, true }, "Gap", "is storing"},
		"cold storage":       {func(_ *Input, f *facts) { f.report.ColdObject = "segment" }, "Gap", "cannot be read"},
		"no beginning":       {func(_ *Input, f *facts) { f.report.FirstHeight = 0 }, "Gap", "no restore can begin"},
		"an end of encryption": {func(_ *Input, f *facts) {
			f.writer.Problem = "posnet: give --recipient, or accept with --unencrypted"
		}, "Failing", "spec.backup.unencrypted"},
		"a gap":                      {func(_ *Input, f *facts) { f.report.Gap, f.unverified = gap, "missing" }, "Gap", "blocks 3 to 4"},
		"a broken bucket":            {func(_ *Input, f *facts) { f.report.Gap, f.report.Problem = gap, "denied" }, "Failing", "denied"},
		"a damaged object":           {func(_ *Input, f *facts) { f.unverified = "damaged" }, "VerificationFailed", "damaged"},
		"missing records":            {func(_ *Input, f *facts) { f.recordsMissing = "no records" }, "RecordsMissing", "stored, but no records"},
		"a gap, and missing records": {func(_ *Input, f *facts) { f.report.Gap, f.recordsMissing = gap, "no records" }, "Gap", "blocks 3 to 4"},
	} {
		in := &Input{Network: &v1alpha1.PoSNetwork{}, Genesis: "g", Now: now}
		f := &facts{
			report: &progress.Status{Listed: true, FirstHeight: 1, Height: 9, Time: now, SnapshotHeight: 1, SnapshotTime: now, CompleteAt: now},
			extent: &v1alpha1.BackupStatus{FirstHeight: 1, Height: 9},
		}
		x.change(in, f)
		if got := evaluate(in, f); got.Reason != x.reason || !strings.Contains(got.Message, x.text) {
			t.Errorf("%s: the condition is %s: %q; want %s: %q", name, got.Reason, got.Message, x.reason, x.text)
		}
	}
}
