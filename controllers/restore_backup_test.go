package controllers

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
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/clients"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// restorable is a cluster with the backup of a lost chain. Its init containers run until the test ends them.
type restorable struct {
	*recoverable
	genesis  *chain.Genesis
	treasury *corev1.Secret
	private  bool // the backup is that of a private chain

	filled map[chain.Address]bool // the volumes that have blocks, by their validator
}

// lostCluster returns an empty cluster with a network whose spec names the backup of another cluster's chain.
func lostCluster(t *testing.T) *restorable {
	t.Helper()
	return lostClusterWith(t, `{}`)
}

func lostClusterWith(t *testing.T, spec string) *restorable {
	t.Helper()
	return lostClusterOf(t, newRecoverable(t, `{}`), spec)
}

func lostClusterOf(t *testing.T, old *recoverable, spec string) *restorable {
	t.Helper()
	w := restorableOf(&recoverable{fakeCluster: newFakeCluster(t, spec)}, old)
	w.ledger = old.ledger
	w.must(w.api.Create(t.Context(), &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: "books"}}))
	w.setRestore(w.genesis.Hash().String())
	return w
}

// lostVolumes returns a network that reports ChainLost, because all its volumes are new.
func lostVolumes(t *testing.T) *restorable {
	t.Helper()
	old := newRecoverable(t, `{}`)
	w := restorableOf(old, old)
	w.loseAll()
	return w
}

func restorableOf(cluster, old *recoverable) *restorable {
	w := &restorable{recoverable: cluster, genesis: old.nodes()[0].genesis, treasury: &corev1.Secret{}, filled: map[chain.Address]bool{}}
	old.get(desired.TreasuryName(testName), w.treasury)
	w.restartOperator()
	return w
}

func (w *restorable) restartOperator() {
	w.r = w.operator()
	w.r.Nodes = w
}

func (w *restorable) setRestore(genesisHash string) {
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Restore = &v1alpha1.RestoreSpec{ArchiveLocation: v1alpha1.ArchiveLocation{ClaimName: "books"}, GenesisHash: genesisHash}
	})
}

func (w *restorable) loseAll() {
	w.t.Helper()
	for ordinal := range int32(4) {
		w.loseVolume(ordinal)
	}
	w.run(4, time.Minute)
	w.wantStalled(v1alpha1.ReasonChainLost, "")
}

func (w *restorable) restoreTreasury() {
	named := metav1.ObjectMeta{Name: w.treasury.Name, Namespace: testNamespace}
	w.must(w.api.Create(w.t.Context(), &corev1.Secret{ObjectMeta: named, Data: w.treasury.Data}))
}

func (w *restorable) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.recoverable.Node(ctx, host)
	switch {
	case err != nil || n.GenesisHash == "":
	case !w.filled[n.Address]:
		n.Height, n.Reason = 0, api.ReasonAwaitingChain
	case n.Reason == "" && (n.Recovery == nil || n.Recovery.Pending):
		n.Reason = api.ReasonListening
	}
	n.Private = w.private && w.filled[n.Address]
	list, parseErr := tokenfile.ParseClients(w.setting(clients.SettingKey))
	n.ClientsHash = tokenfile.ClientsHash(list)
	return n, errors.Join(err, parseErr)
}

// initContainers gives every init container a state. One that has succeeded has filled its volume.
func (w *restorable) initContainers(state corev1.ContainerState) {
	w.t.Helper()
	succeeded := state.Terminated != nil && state.Terminated.ExitCode == 0
	for ordinal, pod := range w.pods() {
		if !desired.Restores(&pod.Spec) {
			w.t.Fatalf("pod %s has no init container: %+v", pod.Name, w.network().Status.Conditions)
		}
		pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: desired.RestoreContainer, State: state}}
		w.must(w.api.Status().Update(w.t.Context(), &pod))

		w.down[pod.Status.PodIP] = !succeeded
		if d := w.disks[desired.ClaimName(testName, int32(ordinal))]; succeeded {
			d.genesis, d.hash = w.genesis, w.genesis.Hash()
			w.filled[d.account.Public()] = true
		}
	}
}

func (w *restorable) untilRestored() {
	w.t.Helper()
	w.initContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.run(10, time.Second)
	w.wantNotReady(v1alpha1.ReasonRestored, fmt.Sprintf("up to block %d", w.tip()), "plan demo --accept-loss --replace-all --skip", "--adopt")
	if got := w.condition(v1alpha1.ConditionAvailable).Message; !strings.HasSuffix(got, "continues only with a recovery") {
		w.t.Errorf("Available says %q", got)
	}
	w.wantInitContainer(false)
}

func (w *restorable) wantInitContainer(want bool) {
	w.t.Helper()
	for _, pod := range append(w.pods(), corev1.Pod{Spec: w.set().Spec.Template.Spec}) {
		if desired.Restores(&pod.Spec) != want {
			w.t.Errorf("the pod or template %q has the init containers %v", pod.Name, pod.Spec.InitContainers)
		}
	}
}

// replaceAll adopts a record in which the pods inherit from the validators of the genesis, and makes its block.
func (w *restorable) replaceAll() {
	w.t.Helper()
	w.adoptHeirs(0)
	w.finish()
	w.untilStable()
	w.wantNoProblem()
	if got := w.stakes(); got != "1000 1000 1000 1000" || w.ledger.last.Next.Total() != 4000*onePOS {
		w.t.Errorf("the pods have %s of %d", got, w.ledger.last.Next.Total())
	}
}

// adoptHeirs adopts that record, with a number of empty blocks after its own.
func (w *restorable) adoptHeirs(skip uint64) {
	w.t.Helper()
	var lost []chain.Address
	for _, v := range w.genesis.Validators {
		lost = append(lost, v.Address)
	}
	record, heirs := w.plan(lost...), w.nodes()
	record.AcceptLoss = true
	record.EmptyUntil += skip
	slices.SortFunc(heirs, func(a, b *disk) int { return chain.Address(a.account.Public()).Compare(b.account.Public()) })
	for i, d := range heirs {
		from := record.Removed[i]
		record.Members = append(record.Members, chain.RecoveryValidator{Address: d.account.Public(), Keys: d.keys(), Stake: from.Stake})
		record.Heirs = append(record.Heirs, chain.Heir{
			Address: d.account.Public(), Lost: from.Address, Stakers: []chain.Address{w.genesis.Bonds[0].Staker},
		})
	}

	w.declare(record)
	w.run(2, time.Second)
	w.wantNotReady(v1alpha1.ReasonRecovering, "")
}

func (w *restorable) podUIDs() (uids []types.UID) {
	for _, pod := range w.pods() {
		uids = append(uids, pod.UID)
	}
	return uids
}

func TestALostClusterIsRestoredOnceAndContinuesWithHeirs(t *testing.T) {
	t.Parallel()
	w := lostCluster(t)
	w.restoreTreasury()
	w.run(3, time.Second)
	w.initContainers(corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(w.clock)}})
	w.run(3, time.Hour)
	w.wantNotReady(v1alpha1.ReasonRestoring, "0 of 4", "kubectl logs -f demo-0 -c restore")
	w.wantNoProblem()
	if len(w.stored) > 0 || w.setting(desired.ChainBegunKey) != "true" {
		t.Errorf("%d geneses are stored, and chain-begun is %q", len(w.stored), w.setting(desired.ChainBegunKey))
	}

	w.untilRestored()
	w.run(3, time.Hour)
	if got := w.condition(v1alpha1.ConditionDegraded); got.Reason != v1alpha1.ReasonRestored || strings.Contains(got.Message, ";") {
		t.Errorf("Degraded is %+v", got)
	}

	pods := w.podUIDs()
	w.replaceAll()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil })
	w.run(3, time.Minute)
	if !slices.Equal(pods, w.podUIDs()) {
		t.Error("pods were restarted after the restore")
	}
	w.blocksPerRound = 0
	w.wantRest(w.r)
}

func TestASecondLossNeedsANewSpecRestore(t *testing.T) {
	t.Parallel()
	w := lostVolumes(t)
	w.setRestore(w.genesis.Hash().String())
	w.run(4, time.Second)
	w.untilRestored()
	w.replaceAll()

	w.loseAll()
	w.wantStalled(v1alpha1.ReasonChainLost, "spec.restore is older than this loss")
	w.wantInitContainer(false)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil })
	w.run(1, time.Second)
	w.setRestore(w.genesis.Hash().String())
	w.run(4, time.Second)
	w.wantInitContainer(true)
	if args := w.pods()[0].Spec.InitContainers[0].Args; !slices.Contains(args, "--recovery=/etc/posnet/live/recovery") {
		t.Errorf("the restore lacks the first recovery: %v", args)
	}
}

func TestAFailedRestoreIsNeverRolledBackAndFollowsACorrectedSpec(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *restorable{"a new network": lostCluster, "a lost one": lostVolumes} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := start(t)
			w.setRestore(w.genesis.Hash().String())
			w.run(4, time.Second)
			w.initContainers(corev1.ContainerState{
				Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: "posnet: access denied: check AWS_ACCESS_KEY_ID"},
			})
			w.run(3, time.Hour)
			w.wantStalled(v1alpha1.ReasonRestoreFailed, "pod demo-0", "access denied", "spec.restore.credentialsSecret",
				"kubectl delete pod demo-0")
			w.wantInitContainer(true)

			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.URL = "web" })
			w.run(4, time.Second)
			for _, pod := range w.pods() {
				if args := pod.Spec.InitContainers[0].Args; !slices.Contains(args, "/var/lib/posnet-archive/web") {
					t.Errorf("pod %s runs %v", pod.Name, args)
				}
			}
			w.wantNotReady(v1alpha1.ReasonRestoring, "")

			if !w.get(w.treasury.Name, &corev1.Secret{}) {
				w.restoreTreasury()
			}
			w.untilRestored()
			w.replaceAll()
			w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
		})
	}
}

func TestARestoreSurvivesAWrongHashStaysPrivateAndCreatesNoTreasury(t *testing.T) {
	t.Parallel()
	w := lostCluster(t)
	w.private = true
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = nil })
	w.setRestore(strings.Repeat("ab", 32))
	w.run(4, time.Second)
	w.setRestore(w.genesis.Hash().String())
	w.run(4, time.Second)
	w.initContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.run(10, time.Second)

	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMissing, "can run without it")
	if got := w.network().Status.Reason; got != v1alpha1.ReasonRestored {
		t.Errorf("the reason is %s, so the wait of the manual never ends", got)
	}
	if got := w.network().Status.GenesisHash; got != w.genesis.Hash().String() || len(w.accounts) > 0 {
		t.Errorf("the genesis is %s, and %d treasuries were created", got, len(w.accounts))
	}
	pod, guests := &w.pods()[0].Spec, strings.Fields(w.setting(desired.GuestsKey))
	if !desired.IsPrivate(pod) || !w.get(desired.TokenSecretOf(pod), &corev1.Secret{}) || len(guests) != 4 {
		t.Errorf("the pods are open, lack tokens, or admit only %v", guests)
	}
}

func TestSpecRestoreLeavesARunningChainAlone(t *testing.T) {
	t.Parallel()
	running := newRecoverable(t, `{}`)
	w := &restorable{recoverable: running}
	pods := w.podUIDs()

	w.setRestore(strings.Repeat("ab", 32))
	w.run(3, time.Minute)
	w.wantStalled(v1alpha1.ReasonRestoreRefused, "this network has the genesis "+w.network().Status.GenesisHash)
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

	w.setRestore(w.network().Status.GenesisHash)
	w.untilStable()
	if !slices.Equal(pods, w.podUIDs()) {
		t.Error("pods were restarted")
	}
}

func TestARestoreResetsOnlyThePodsThatCopiedASurvivor(t *testing.T) {
	t.Parallel()
	old := newRecoverable(t, `{}`)
	w := restorableOf(old, old)
	survivor := w.validatorOf(0)
	w.filled[survivor] = true
	w.loseVolumes(1, 2, 3)
	for ordinal := range int32(4) { // the successors have fetched the survivor's blocks
		w.filled[w.validatorOf(ordinal)] = true
	}
	w.run(2, time.Minute)
	w.wantStalled(v1alpha1.ReasonChainLost, "")

	w.setRestore(w.genesis.Hash().String())
	w.run(5, time.Second)
	w.wantNotReady(v1alpha1.ReasonRestoring, "1 of 4 volumes")
	w.initContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.run(10, time.Second)
	w.wantNotReady(v1alpha1.ReasonRestored, "plan demo --adopt")
	w.wantInitContainer(false)
	if resets := eventsWith(w.r, "Normal ResetForRestore"); len(resets) != 3 || w.validatorOf(0) != survivor {
		t.Errorf("the survivor %s has become %s, and the resets were %q", survivor, w.validatorOf(0), resets)
	}
}

func TestARestoreNamesWhatKeepsItsPodsFromBeingCreated(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{api: {tlsSecret: demo-tls}, restore: {claimName: books, genesisHash: "`+strings.Repeat("ab", 32)+`"}}`)
	w.must(w.reconcile(w.operator()))

	ready := w.condition(v1alpha1.ConditionReady)
	if !strings.Contains(ready.Message, "Secret demo-tls") || strings.Contains(ready.Message, "logs") {
		t.Errorf("Ready says %q", ready.Message)
	}
	if got := w.network().Status.Reason; got != v1alpha1.ReasonWaitingForCertificate {
		t.Errorf("the reason is %s", got)
	}
}

func TestOnlySpecRestoreBeforeAddsItsFlag(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{restore: {claimName: books, genesisHash: "`+strings.Repeat("ab", 32)+`"}}`)
	r := w.operator()
	w.runFor(r, 2, time.Second)
	without := w.set().Spec.Template.Spec.InitContainers[0].Args

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Before = "2026-12-24" })
	w.runFor(r, 2, time.Second)
	with := w.set().Spec.Template.Spec.InitContainers[0].Args
	if without[len(without)-1] != "--if-empty" || !slices.Equal(with, slices.Concat(without, []string{"--before=2026-12-24"})) {
		t.Errorf("the arguments are %q without the field, and %q with it", without, with)
	}
}

func TestPodsReachTheArchiveAsTheWriterDoesOnlyWhileTheyRestore(t *testing.T) {
	t.Parallel()
	own := &v1alpha1.RestoreTemplate{
		Labels: map[string]string{"egress": "own"}, Env: []v1alpha1.EnvVar{{Name: "HTTPS_PROXY", Value: "own$"}},
	}
	for want, template := range map[string]*v1alpha1.RestoreTemplate{"writer": nil, "own": own} {
		w := lostClusterWith(t, `{backup: {claimName: books,
			podTemplate: {labels: {egress: writer}, env: [{name: HTTPS_PROXY, value: writer$}]}}}`)
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.PodTemplate, n.Spec.Restore.Endpoint = template, "" })
		w.restoreTreasury()
		w.run(3, time.Second)

		pod := w.set().Spec.Template
		env := pod.Spec.InitContainers[0].Env
		if pod.Labels["egress"] != want || env[len(env)-1].Value != want+"$$" {
			t.Errorf("got the labels %v and the variables %v, want those of %q", pod.Labels, env, want)
		}
		w.untilRestored()
		if labels := w.set().Spec.Template.Labels; labels["egress"] != "" {
			t.Errorf("the restored pods have the labels %v", labels)
		}
	}
}
