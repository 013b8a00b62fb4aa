package controllers

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
)

const recoveryConfigMap = "demo-recovery"

// recoverable is a cluster whose nodes report the height of the ledger, and adopt the record of their live settings.
type recoverable struct {
	*fakeCluster
	r       *Reconciler
	offered *recovery.List                    // what the nodes have read
	refuse  bool                              // they refuse it
	unheard []chain.Address                   // the members that they do not hear
	reports map[int32]func(*chainclient.Node) // changes to what they report, by ordinal
}

func newRecoverable(t *testing.T, spec string) *recoverable {
	t.Helper()
	return recoverableOf(newFakeCluster(t, spec))
}

func recoverableOf(cluster *fakeCluster) *recoverable {
	cluster.t.Helper()
	w := &recoverable{fakeCluster: cluster, reports: map[int32]func(*chainclient.Node){}}
	w.restartOperator()
	w.untilReady(w.r)
	w.run(2, HeightInterval)
	return w
}

func (w *recoverable) restartOperator() {
	w.r = w.operator()
	w.r.Nodes = w
}

// run reconciles, and lets the nodes read their live settings.
func (w *recoverable) run(times int, step time.Duration) {
	w.t.Helper()
	for range times {
		w.runFor(w.r, 1, step)
		w.offered, _ = recovery.Parse([]byte(w.setting(desired.RecoveryKey)))
	}
}

func (w *recoverable) tip() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ledger.last.System.Height
}

func hashOfBlock(height uint64) chain.Hash { return chain.Sum(fmt.Appendf(nil, "block %d", height)) }

func (w *recoverable) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.fakeCluster.Node(ctx, host)
	if err != nil || n.GenesisHash == "" {
		return n, err
	}
	n.Height = w.tip()

	switch record := w.offered.Newest(); {
	case record == nil:
	case w.refuse:
		n.RefusedRecovery = &api.RefusedRecovery{Fingerprint: record.ID.String(), Message: "it is locked on another block"}
	case n.Height < record.BlockHeight():
		n.Recovery = &api.RecoveryStatus{Fingerprint: record.ID, BlockHeight: record.BlockHeight(), Pending: true, WaitingFor: w.unheard}
		n.Reason = api.ReasonRecovering
	default:
		n.Recovery = &api.RecoveryStatus{Fingerprint: record.ID, BlockHeight: record.BlockHeight()}
	}
	if change := w.reports[int32(n.Ordinal)]; change != nil {
		change(&n)
	}
	return n, nil
}

func (w *recoverable) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := w.fakeCluster.Status(ctx, host, token)
	s.Height, s.BlockHash = w.tip(), hashOfBlock(w.tip())
	return s, err
}

func (w *recoverable) BlockHash(_ context.Context, _, _ string, height uint64) (chain.Hash, error) {
	return hashOfBlock(height), nil
}

// plan returns a record that removes these validators of the genesis at the end of the ledger.
func (w *recoverable) plan(lost ...chain.Address) chain.Recovery {
	height := w.tip() + 1
	r := chain.Recovery{
		Genesis: w.ledger.hash, Height: height, Parent: hashOfBlock(height - 1), Round: 2, EmptyUntil: height, Reason: "a fire",
	}
	for _, v := range w.nodes()[0].genesis.Validators {
		i, _ := w.ledger.last.Next.Index(v.Address)
		one := chain.RecoveryValidator{Address: v.Address, Keys: v.Keys, Stake: w.ledger.last.Next.At(i).Stake}
		if slices.Contains(lost, v.Address) {
			r.Removed = append(r.Removed, one)
		} else {
			r.Members = append(r.Members, one)
		}
	}
	return r
}

// declare does what the owner does: it creates the ConfigMap, and names it in the spec.
func (w *recoverable) declare(records ...chain.Recovery) *recovery.List {
	w.t.Helper()
	list, err := recovery.NewList(records)
	w.must(err)
	w.applyConfigMap(recoveryConfigMap, map[string]string{v1alpha1.RecoveryFileKey: string(list.MarshalFile())})
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Recovery = &v1alpha1.RecoverySpec{ConfigMap: recoveryConfigMap, Fingerprint: list.Fingerprint().String()}
	})
	return list
}

// finish makes the block of the record that the nodes have read.
func (w *recoverable) finish() {
	w.t.Helper()
	l, record := w.ledger, w.offered.Newest()
	if record == nil {
		w.t.Fatalf("the nodes have no record: %+v", w.network().Status.Conditions)
	}
	out, err := ledger.Apply(l, l.tree, ledger.Input{
		Genesis: l.hash, Height: record.Height, Round: record.Round, Time: l.last.System.Time + 1000, Seed: l.last.System.Seed,
		Forger: record.Members[0].Address, Sets: &l.sets,
		Recovery: &record.Recovery, Evidence: [][]byte{chain.Encode(&record.Recovery)},
	})
	w.must(err)
	w.must(l.store(out))
}

// loseVolumes resets pods, and returns the validators that they had.
func (w *recoverable) loseVolumes(ordinals ...int32) (lost []chain.Address) {
	for _, ordinal := range ordinals {
		lost = append(lost, w.validatorOf(ordinal))
		w.loseVolume(ordinal)
	}
	w.run(4, time.Minute)
	return lost
}

func (w *recoverable) untilStable() {
	w.t.Helper()
	for range 30 {
		w.run(1, 10*time.Second)
		if w.network().Status.Reason == v1alpha1.ReasonStable {
			return
		}
	}
	w.t.Fatalf("the network does not become Stable: %+v", w.network().Status.Conditions)
}

func (w *recoverable) wantOffered(want *recovery.List) {
	w.t.Helper()
	if got := w.offered.Fingerprint(); got != want.Fingerprint() {
		w.t.Errorf("the pods get the record %s, want %s", got, want.Fingerprint())
	}
}
