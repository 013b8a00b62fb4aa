package fakecluster

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
)

const RecoveryConfigMap = "demo-recovery"

// Recoverable is a cluster whose nodes report the height of the ledger, and adopt the record of their live settings.
type Recoverable struct {
	*Cluster
	R       *controllers.Reconciler
	offered *recovery.List                    // what the nodes have read
	Refuse  bool                              // they refuse it
	Unheard []chain.Address                   // the members that they do not hear
	Reports map[int32]func(*chainclient.Node) // changes to what they report, by ordinal
}

func NewRecoverable(t *testing.T, spec string) *Recoverable {
	t.Helper()
	return RecoverableOf(New(t, spec))
}

func RecoverableOf(cluster *Cluster) *Recoverable {
	cluster.T.Helper()
	w := &Recoverable{Cluster: cluster, Reports: map[int32]func(*chainclient.Node){}}
	w.RestartOperator()
	w.UntilReady(w.R)
	w.Run(2, controllers.HeightInterval)
	return w
}

func (w *Recoverable) RestartOperator() {
	w.R = w.Operator()
	w.R.Nodes = w
}

// Run reconciles, and lets the nodes read their live settings.
func (w *Recoverable) Run(times int, step time.Duration) {
	w.T.Helper()
	for range times {
		w.RunFor(w.R, 1, step)
		w.offered, _ = recovery.Parse([]byte(w.Setting(desired.RecoveryKey)))
	}
}

func (w *Recoverable) Tip() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.Ledger.Last.System.Height
}

func HashOfBlock(height uint64) chain.Hash { return chain.Sum(fmt.Appendf(nil, "block %d", height)) }

func (w *Recoverable) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.Cluster.Node(ctx, host)
	if err != nil || n.GenesisHash == "" {
		return n, err
	}
	n.Height = w.Tip()

	switch record := w.offered.Newest(); {
	case record == nil:
	case w.Refuse:
		n.RefusedRecovery = &api.RefusedRecovery{Fingerprint: record.ID.String(), Message: "it is locked on another block"}
	case n.Height < record.BlockHeight():
		n.Recovery = &api.RecoveryStatus{Fingerprint: record.ID, BlockHeight: record.BlockHeight(), Pending: true, WaitingFor: w.Unheard}
		n.Reason = api.ReasonRecovering
	default:
		n.Recovery = &api.RecoveryStatus{Fingerprint: record.ID, BlockHeight: record.BlockHeight()}
	}
	if change := w.Reports[int32(n.Ordinal)]; change != nil {
		change(&n)
	}
	return n, nil
}

func (w *Recoverable) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	s, err := w.Cluster.Status(ctx, host, token)
	s.Height, s.BlockHash = w.Tip(), HashOfBlock(w.Tip())
	return s, err
}

func (w *Recoverable) BlockHash(_ context.Context, _, _ string, height uint64) (chain.Hash, error) {
	return HashOfBlock(height), nil
}

// Plan returns a record that removes these validators of the genesis at the end of the ledger.
func (w *Recoverable) Plan(lost ...chain.Address) chain.Recovery {
	height := w.Tip() + 1
	r := chain.Recovery{
		Genesis: w.Ledger.Hash, Height: height, Parent: HashOfBlock(height - 1), Round: 2, EmptyUntil: height, Reason: "a fire",
	}
	for _, v := range w.Nodes()[0].StartedFrom.Validators {
		i, _ := w.Ledger.Last.Next.Index(v.Address)
		one := chain.RecoveryValidator{Address: v.Address, Keys: v.Keys, Stake: w.Ledger.Last.Next.At(i).Stake}
		if slices.Contains(lost, v.Address) {
			r.Removed = append(r.Removed, one)
		} else {
			r.Members = append(r.Members, one)
		}
	}
	return r
}

// Declare does what the owner does: it creates the ConfigMap, and names it in the spec.
func (w *Recoverable) Declare(records ...chain.Recovery) *recovery.List {
	w.T.Helper()
	list, err := recovery.NewList(records)
	w.Must(err)
	w.ApplyConfigMap(RecoveryConfigMap, map[string]string{v1alpha1.RecoveryFileKey: string(list.MarshalFile())})
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Recovery = &v1alpha1.RecoverySpec{ConfigMap: RecoveryConfigMap, Fingerprint: list.Fingerprint().String()}
	})
	return list
}

// Finish makes the block of the record that the nodes have read.
func (w *Recoverable) Finish() {
	w.T.Helper()
	l, record := w.Ledger, w.offered.Newest()
	if record == nil {
		w.T.Fatalf("the nodes have no record: %+v", w.Network().Status.Conditions)
	}
	out, err := ledger.Apply(l, l.tree, ledger.Input{
		Genesis: l.Hash, Height: record.Height, Round: record.Round, Time: l.Last.System.Time + 1000, Seed: l.Last.System.Seed,
		Forger: record.Members[0].Address, Sets: &l.Sets,
		Recovery: &record.Recovery, Evidence: [][]byte{chain.Encode(&record.Recovery)},
	})
	w.Must(err)
	w.Must(l.store(out))
}

// LoseVolumes resets pods, and returns the validators that they had.
func (w *Recoverable) LoseVolumes(ordinals ...int32) (lost []chain.Address) {
	for _, ordinal := range ordinals {
		lost = append(lost, w.ValidatorOf(ordinal))
		w.LoseVolume(ordinal)
	}
	w.Run(4, time.Minute)
	return lost
}

func (w *Recoverable) UntilStable() {
	w.T.Helper()
	for range 30 {
		w.Run(1, 10*time.Second)
		if w.Network().Status.Reason == v1alpha1.ReasonStable {
			return
		}
	}
	w.T.Fatalf("the network does not become Stable: %+v", w.Network().Status.Conditions)
}

func (w *Recoverable) WantOffered(want *recovery.List) {
	w.T.Helper()
	if got := w.offered.Fingerprint(); got != want.Fingerprint() {
		w.T.Errorf("the pods get the record %s, want %s", got, want.Fingerprint())
	}
}

func (w *Cluster) WantNotReady(reason string, texts ...string) {
	w.T.Helper()
	for _, text := range texts {
		w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, reason, text)
	}
	if got := w.Network().Status.Reason; got != reason {
		w.T.Errorf("the reason is %s, want %s", got, reason)
	}
}

// HalfOfTheOwnersGone is a network of a chain of four equal owners, two of which are gone.
func HalfOfTheOwnersGone(t *testing.T) (_ *Recoverable, lost []chain.Address) {
	t.Helper()
	cluster, _, _ := Joined(t)
	w := &Recoverable{Cluster: cluster, Reports: map[int32]func(*chainclient.Node){}}
	for _, other := range w.Others[:2] {
		other.Away = true
		lost = append(lost, other.AccountKey.Public())
	}

	n := w.Network() // its nodes have reported the clock as their height
	n.Status.Height, n.Status.HighestBlock = 0, nil
	w.Must(w.API.Status().Update(t.Context(), n))
	w.RestartOperator()
	w.Run(2, time.Minute)
	return w, lost
}

// KeepUnready lets the pods of an image wait for a quorum since their start.
func (w *Recoverable) KeepUnready(image string) {
	for i, p := range w.Pods() {
		if p.Spec.Containers[0].Image != image {
			continue
		}
		if p.Status.StartTime == nil {
			p.Status.StartTime = new(metav1.NewTime(w.Clock))
		}
		p.Status.Conditions = nil
		SetPodCondition(&p, corev1.PodReady, false, p.Status.StartTime.Time, "", "")
		w.Must(w.API.Status().Update(w.T.Context(), &p))
		w.Reports[int32(i)] = func(n *chainclient.Node) { n.Reason = api.ReasonListening }
	}
}
