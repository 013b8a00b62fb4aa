package backup

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/archive/progress"
)

func TestBlocksThatARecoveryHasGivenUpAreNotLostFromTheBackup(t *testing.T) {
	t.Parallel()
	for recovery, want := range map[string]int64{"": 6, "a record": 0} {
		n := &v1alpha1.PoSNetwork{Spec: v1alpha1.PoSNetworkSpec{Backup: &v1alpha1.BackupSpec{}}}
		in := &Input{Network: n, Archived: desired.Archived{Value: "20:HASH", Location: "here"}}
		var memory Memory
		memory.record(in, &progress.Status{Listed: true, FirstHeight: 1, Height: 20})
		n.Status.Backup = memory.extent(in)

		in.Recovery = recovery
		n.Status.Backup = memory.extent(in) // the writer restarts
		memory.record(in, &progress.Status{Listed: true, FirstHeight: 1, Height: 14})
		if got := LostBlocks(memory.extent(in)); got != want {
			t.Errorf("with the recovery %q, %d blocks are lost, want %d", recovery, got, want)
		}
	}
}
