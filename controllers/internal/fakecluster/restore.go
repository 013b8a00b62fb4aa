package fakecluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/clients"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// Restorable is a cluster with the backup of a lost chain. Its init containers run until the test ends them.
type Restorable struct {
	*Recoverable
	ChainGenesis *chain.Genesis
	Treasury     *corev1.Secret
	Private      bool // the backup is that of a private chain

	Filled map[chain.Address]bool // the volumes that have blocks, by their validator
}

// LostCluster returns an empty cluster with a network whose spec names the backup of another cluster's chain.
func LostCluster(t *testing.T) *Restorable {
	t.Helper()
	return LostClusterWith(t, `{}`)
}

func LostClusterWith(t *testing.T, spec string) *Restorable {
	t.Helper()
	return LostClusterOf(t, NewRecoverable(t, `{}`), spec)
}

func LostClusterOf(t *testing.T, old *Recoverable, spec string) *Restorable {
	t.Helper()
	w := RestorableOf(&Recoverable{Cluster: New(t, spec)}, old)
	w.Ledger = old.Ledger
	w.Must(w.API.Create(t.Context(), &corev1.PersistentVolumeClaim{Namespace: Namespace, Name: "books"}))
	w.SetRestore(w.ChainGenesis.Hash().String())
	return w
}

func RestorableOf(cluster, old *Recoverable) *Restorable {
	w := &Restorable{Recoverable: cluster, ChainGenesis: old.Nodes()[0].StartedFrom, Treasury: &corev1.Secret{}, Filled: map[chain.Address]bool{}}
	old.Get(desired.TreasuryName(Name), w.Treasury)
	w.RestartOperator()
	return w
}

func (w *Restorable) RestartOperator() {
	w.R = w.Operator()
	w.R.Nodes = w
}

func (w *Restorable) SetRestore(genesisHash string) {
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Restore = &v1alpha1.RestoreSpec{ClaimName: "books", GenesisHash: genesisHash}
	})
}

func (w *Restorable) RestoreTreasury() {
	named := metav1.ObjectMeta{Name: w.Treasury.Name, Namespace: Namespace}
	w.Must(w.API.Create(w.T.Context(), &corev1.Secret{ObjectMeta: named, Data: w.Treasury.Data}))
}

func (w *Restorable) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.Recoverable.Node(ctx, host)
	switch {
	case err != nil || n.GenesisHash == "":
	case !w.Filled[n.Address]:
		n.Height, n.Reason = 0, api.ReasonAwaitingChain
	case n.Reason == "" && (n.Recovery == nil || n.Recovery.Pending):
		n.Reason = api.ReasonListening
	}
	n.Private = w.Private && w.Filled[n.Address]
	list, parseErr := tokenfile.ParseClients(w.Setting(clients.SettingKey))
	n.ClientsHash = tokenfile.ClientsHash(list)
	return n, errors.Join(err, parseErr)
}

// InitContainers gives every init container a state. One that has succeeded has filled its volume.
func (w *Restorable) InitContainers(state corev1.ContainerState) {
	w.T.Helper()
	succeeded := state.Terminated != nil && state.Terminated.ExitCode == 0
	for ordinal, pod := range w.Pods() {
		if !desired.Restores(&pod.Spec) {
			w.T.Fatalf("pod %s has no init container: %+v", pod.Name, w.Network().Status.Conditions)
		}
		pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: desired.RestoreContainer, State: state}}
		w.Must(w.API.Status().Update(w.T.Context(), &pod))

		w.Down[pod.Status.PodIP] = !succeeded
		if d := w.Disks[desired.ClaimName(Name, int32(ordinal))]; succeeded {
			d.StartedFrom, d.Hash = w.ChainGenesis, w.ChainGenesis.Hash()
			w.Filled[d.AccountKey.Public()] = true
		}
	}
}

func (w *Restorable) UntilRestored() {
	w.T.Helper()
	w.InitContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.Run(10, time.Second)
	w.WantNotReady(v1alpha1.ReasonRestored, fmt.Sprintf("up to block %d", w.Tip()), "plan demo --accept-loss --replace-all --skip", "--adopt")
	if got := w.Condition(v1alpha1.ConditionAvailable).Message; !strings.HasSuffix(got, "continues only with a recovery") {
		w.T.Errorf("Available says %q", got)
	}
	w.WantInitContainer(false)
}

func (w *Restorable) WantInitContainer(want bool) {
	w.T.Helper()
	for _, pod := range append(w.Pods(), corev1.Pod{Spec: w.Set().Spec.Template.Spec}) {
		if desired.Restores(&pod.Spec) != want {
			w.T.Errorf("the pod or template %q has the init containers %v", pod.Name, pod.Spec.InitContainers)
		}
	}
}

// ReplaceAll adopts a record in which the pods inherit from the validators of the genesis, and makes its block.
func (w *Restorable) ReplaceAll() {
	w.T.Helper()
	w.AdoptHeirs(0)
	w.Finish()
	w.UntilStable()
	w.WantNoProblem()
	if got := w.Stakes(); got != "1000 1000 1000 1000" || w.Ledger.Last.Next.Total() != 4000*OnePOS {
		w.T.Errorf("the pods have %s of %d", got, w.Ledger.Last.Next.Total())
	}
}

// AdoptHeirs adopts that record, with a number of empty blocks after its own.
func (w *Restorable) AdoptHeirs(skip uint64) {
	w.T.Helper()
	var lost []chain.Address
	for _, v := range w.ChainGenesis.Validators {
		lost = append(lost, v.Address)
	}
	record, heirs := w.Plan(lost...), w.Nodes()
	record.AcceptLoss = true
	record.EmptyUntil += skip
	slices.SortFunc(heirs, func(a, b *Disk) int { return chain.Address(a.AccountKey.Public()).Compare(b.AccountKey.Public()) })
	for i, d := range heirs {
		from := record.Removed[i]
		record.Members = append(record.Members, chain.RecoveryValidator{Address: d.AccountKey.Public(), Keys: d.Keys(), Stake: from.Stake})
		record.Heirs = append(record.Heirs, chain.Heir{
			Address: d.AccountKey.Public(), Lost: from.Address, Stakers: []chain.Address{w.ChainGenesis.Bonds[0].Staker},
		})
	}

	w.Declare(record)
	w.Run(2, time.Second)
	w.WantNotReady(v1alpha1.ReasonRecovering, "")
}

// PutBack creates a Secret as it was saved: with labels, and without an owner.
func (w *Restorable) PutBack(name, key, value string) {
	w.T.Helper()
	w.Must(w.API.Create(w.T.Context(), &corev1.Secret{
		Name: name, Namespace: Namespace, Labels: desired.Labels(Name),
		Data: map[string][]byte{key: []byte(value)},
	}))
}

func (w *Restorable) DeleteRestoreSecret() {
	w.Must(w.API.Delete(w.T.Context(), &corev1.Secret{Name: "demo-restore", Namespace: Namespace}))
}

func (w *Restorable) AnnotateOpen(fingerprint string) {
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Annotations = map[string]string{v1alpha1.OpenAnnotation: fingerprint} })
}
