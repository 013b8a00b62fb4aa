package replica_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/disktest"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/sim/disk"
)

// docs/protocol.md#the-syncs-of-a-block says why each of them is needed.
func TestAForgerSyncsSixTimesForABlock(t *testing.T) {
	t.Parallel()
	d := disk.New()
	must(t, signer.Create(d, keep, consensusKey, vrfKey))
	m, err := boot(d, newRecorder(), true)
	must(t, err)
	defer m.close()
	must(t, m.reach(1))

	var synced []string
	d.Watch(disktest.BeforeEach(func(_ int, op disk.Op) error {
		place, _, _ := strings.Cut(op.Path, "/")
		isBackground := place == "db" && !strings.HasSuffix(op.Path, ".log")
		if op.Kind == disk.Sync && !isBackground {
			synced = append(synced, place)
		}
		return nil
	}))
	must(t, m.reach(2))
	d.Watch(nil)

	if want := []string{keep, "wal", keep, "wal", keep, "db"}; !slices.Equal(synced, want) {
		t.Errorf("got syncs in %v, want %v", synced, want)
	}
}

func TestOnlyAPowerLossRightAfterAProposalCostsItsRound(t *testing.T) {
	t.Parallel()
	d, w := disk.New(), newRecorder()
	must(t, signer.Create(d, keep, consensusKey, vrfKey))
	m, err := boot(d, w, true)
	must(t, err)
	defer m.close()

	// The disks at the first operation after the proposal has left, by the round in which block 1 must be proposed.
	var left map[uint64]*disk.Disk
	var then *recorder
	d.Watch(disktest.BeforeEach(func(_ int, op disk.Op) error {
		if strings.HasPrefix(op.Path, "wal/") && left == nil && w.proposed.Height == 1 {
			left = map[uint64]*disk.Disk{0: d.Crash(disk.None()), 1: d.Crash(disk.All())}
			then = w.fork()
		}
		return nil
	}))
	must(t, m.reach(1))
	d.Watch(nil)

	if left == nil {
		t.Fatal("the log was not written after the proposal")
	}
	for round, on := range left {
		w := then.fork()
		next, err := boot(on, w, true)
		must(t, err)
		must(t, next.reach(1))
		must(t, next.close())

		_, proposedAgain := w.slots[slot{'p', 1, 1}]
		if len(w.violations) > 0 || proposedAgain != (round == 1) {
			t.Errorf("want a decision in round %d: proposed in round 1: %v; violations: %v", round, proposedAgain, w.violations)
		}
	}
}
