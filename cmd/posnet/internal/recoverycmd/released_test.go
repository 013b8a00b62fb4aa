package recoverycmd

import (
	"testing"
)

// Release 0.5.0 wrote this report of a halted chain, and planned the recovery file from it. Never change them.
const (
	releasedReport   = "testdata/0.5.0/report.json"
	releasedRecovery = "testdata/0.5.0/recovery.json"
)

// Owners who recover together may run different releases.
func TestAReleasedReportGivesTheRecoveryThatTheReleasePlanned(t *testing.T) {
	t.Setenv("POSNET_NODE", "")
	const lost = "pos1mhwudjqex4d22vc0cqxzfej2ctyd3255lc4jj6nw4cjtq7zattfs0enr0l"

	planned := newPath(t)
	run(t, "plan", "--report", releasedReport, "--drop", lost, "--reason", "fire", "--out", planned)

	if got, want := textOf(t, planned), textOf(t, releasedRecovery); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
