package restoring_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// lostVolumes returns a network that reports ChainLost, because all its volumes are new.
func lostVolumes(t *testing.T) *fakecluster.Restorable {
	t.Helper()
	old := fakecluster.NewRecoverable(t, `{}`)
	w := fakecluster.RestorableOf(old, old)
	loseAll(w)
	return w
}

func loseAll(w *fakecluster.Restorable) {
	w.T.Helper()
	for ordinal := range int32(4) {
		w.LoseVolume(ordinal)
	}
	w.Run(4, time.Minute)
	w.WantStalled(v1alpha1.ReasonChainLost, "")
}

func podUIDs(w *fakecluster.Restorable) (uids []types.UID) {
	for _, pod := range w.Pods() {
		uids = append(uids, pod.UID)
	}
	return uids
}

func TestALostClusterIsRestoredOnceAndContinuesWithHeirs(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostCluster(t)
	w.RestoreTreasury()
	w.Run(3, time.Second)
	w.InitContainers(corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(w.Clock)}})
	w.Run(3, time.Hour)
	w.WantNotReady(v1alpha1.ReasonRestoring, "0 of 4", "kubectl logs -f demo-0 -c restore")
	w.WantNoProblem()
	if len(w.StoredGeneses) > 0 || w.Setting(desired.ChainBegunKey) != "true" {
		t.Errorf("%d geneses are stored, and chain-begun is %q", len(w.StoredGeneses), w.Setting(desired.ChainBegunKey))
	}

	w.UntilRestored()
	w.Run(3, time.Hour)
	if got := w.Condition(v1alpha1.ConditionDegraded); got.Reason != v1alpha1.ReasonRestored || strings.Contains(got.Message, ";") {
		t.Errorf("Degraded is %+v", got)
	}

	pods := podUIDs(w)
	w.ReplaceAll()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil })
	w.Run(3, time.Minute)
	if !slices.Equal(pods, podUIDs(w)) {
		t.Error("pods were restarted after the restore")
	}
	w.BlocksPerRound = 0
	w.WantRest(w.R)
}

func TestASecondLossNeedsANewSpecRestore(t *testing.T) {
	t.Parallel()
	w := lostVolumes(t)
	w.SetRestore(w.ChainGenesis.Hash().String())
	w.Run(4, time.Second)
	w.UntilRestored()
	w.ReplaceAll()

	loseAll(w)
	w.WantStalled(v1alpha1.ReasonChainLost, "spec.restore is older than this loss")
	w.WantInitContainer(false)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil })
	w.Run(1, time.Second)
	w.SetRestore(w.ChainGenesis.Hash().String())
	w.Run(4, time.Second)
	w.WantInitContainer(true)
	if args := w.Pods()[0].Spec.InitContainers[0].Args; !slices.Contains(args, "--recovery=/etc/posnet/live/recovery") {
		t.Errorf("the restore lacks the first recovery: %v", args)
	}
}

func TestAFailedRestoreIsNeverRolledBackAndFollowsACorrectedSpec(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *fakecluster.Restorable{"a new network": fakecluster.LostCluster, "a lost one": lostVolumes} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := start(t)
			w.SetRestore(w.ChainGenesis.Hash().String())
			w.Run(4, time.Second)
			w.InitContainers(corev1.ContainerState{
				Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: "posnet: access denied: check AWS_ACCESS_KEY_ID"},
			})
			w.Run(3, time.Hour)
			w.WantStalled(v1alpha1.ReasonRestoreFailed, "pod demo-0", "access denied", "spec.restore.credentialsSecret",
				"kubectl delete pod demo-0")
			w.WantInitContainer(true)

			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.URL = "web" })
			w.Run(4, time.Second)
			for _, pod := range w.Pods() {
				if args := pod.Spec.InitContainers[0].Args; !slices.Contains(args, "/var/lib/posnet-archive/web") {
					t.Errorf("pod %s runs %v", pod.Name, args)
				}
			}
			w.WantNotReady(v1alpha1.ReasonRestoring, "")

			if !w.Get(w.Treasury.Name, &corev1.Secret{}) {
				w.RestoreTreasury()
			}
			w.UntilRestored()
			w.ReplaceAll()
			w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
		})
	}
}

func TestARestoreSurvivesAWrongHashStaysPrivateAndCreatesNoTreasury(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostCluster(t)
	w.Private = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Private = nil })
	w.SetRestore(strings.Repeat("ab", 32))
	w.Run(4, time.Second)
	w.SetRestore(w.ChainGenesis.Hash().String())
	w.Run(4, time.Second)
	w.InitContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.Run(10, time.Second)

	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonTreasuryMissing, "can run without it")
	if got := w.Network().Status.Reason; got != v1alpha1.ReasonRestored {
		t.Errorf("the reason is %s, so the wait of the manual never ends", got)
	}
	if got := w.Network().Status.GenesisHash; got != w.ChainGenesis.Hash().String() || len(w.Accounts) > 0 {
		t.Errorf("the genesis is %s, and %d treasuries were created", got, len(w.Accounts))
	}
	pod, guests := &w.Pods()[0].Spec, strings.Fields(w.Setting(desired.GuestsKey))
	if !desired.IsPrivate(pod) || !w.Get(desired.TokenSecretOf(pod), &corev1.Secret{}) || len(guests) != 4 {
		t.Errorf("the pods are open, lack tokens, or admit only %v", guests)
	}
}

func TestSpecRestoreLeavesARunningChainAlone(t *testing.T) {
	t.Parallel()
	running := fakecluster.NewRecoverable(t, `{}`)
	w := &fakecluster.Restorable{Recoverable: running}
	pods := podUIDs(w)

	w.SetRestore(strings.Repeat("ab", 32))
	w.Run(3, time.Minute)
	w.WantStalled(v1alpha1.ReasonRestoreRefused, "this network has the genesis "+w.Network().Status.GenesisHash)
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")

	w.SetRestore(w.Network().Status.GenesisHash)
	w.UntilStable()
	if !slices.Equal(pods, podUIDs(w)) {
		t.Error("pods were restarted")
	}
}

func TestARestoreResetsOnlyThePodsThatCopiedASurvivor(t *testing.T) {
	t.Parallel()
	old := fakecluster.NewRecoverable(t, `{}`)
	w := fakecluster.RestorableOf(old, old)
	survivor := w.ValidatorOf(0)
	w.Filled[survivor] = true
	w.LoseVolumes(1, 2, 3)
	for ordinal := range int32(4) { // the successors have fetched the survivor's blocks
		w.Filled[w.ValidatorOf(ordinal)] = true
	}
	w.Run(2, time.Minute)
	w.WantStalled(v1alpha1.ReasonChainLost, "")

	w.SetRestore(w.ChainGenesis.Hash().String())
	w.Run(5, time.Second)
	w.WantNotReady(v1alpha1.ReasonRestoring, "1 of 4 volumes")
	w.InitContainers(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
	w.Run(10, time.Second)
	w.WantNotReady(v1alpha1.ReasonRestored, "plan demo --adopt")
	w.WantInitContainer(false)
	if resets := fakecluster.EventsWith(w.R, "Normal ResetForRestore"); len(resets) != 3 || w.ValidatorOf(0) != survivor {
		t.Errorf("the survivor %s has become %s, and the resets were %q", survivor, w.ValidatorOf(0), resets)
	}
}

func TestARestoreNamesWhatKeepsItsPodsFromBeingCreated(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{api: {tlsSecret: demo-tls}, restore: {claimName: books, genesisHash: "`+strings.Repeat("ab", 32)+`"}}`)
	w.Must(w.Reconcile(w.Operator()))

	ready := w.Condition(v1alpha1.ConditionReady)
	if !strings.Contains(ready.Message, "Secret demo-tls") || strings.Contains(ready.Message, "logs") {
		t.Errorf("Ready says %q", ready.Message)
	}
	if got := w.Network().Status.Reason; got != v1alpha1.ReasonWaitingForCertificate {
		t.Errorf("the reason is %s", got)
	}
}

func TestOnlySpecRestoreBeforeAddsItsFlag(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{restore: {claimName: books, genesisHash: "`+strings.Repeat("ab", 32)+`"}}`)
	r := w.Operator()
	w.RunFor(r, 2, time.Second)
	without := w.Set().Spec.Template.Spec.InitContainers[0].Args

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Before = "2026-12-24" })
	w.RunFor(r, 2, time.Second)
	with := w.Set().Spec.Template.Spec.InitContainers[0].Args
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
		w := fakecluster.LostClusterWith(t, `{backup: {claimName: books,
			podTemplate: {labels: {egress: writer}, env: [{name: HTTPS_PROXY, value: writer$}]}}}`)
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.PodTemplate, n.Spec.Restore.Endpoint = template, "" })
		w.RestoreTreasury()
		w.Run(3, time.Second)

		pod := w.Set().Spec.Template
		env := pod.Spec.InitContainers[0].Env
		if pod.Labels["egress"] != want || env[len(env)-1].Value != want+"$$" {
			t.Errorf("got the labels %v and the variables %v, want those of %q", pod.Labels, env, want)
		}
		w.UntilRestored()
		if labels := w.Set().Spec.Template.Labels; labels["egress"] != "" {
			t.Errorf("the restored pods have the labels %v", labels)
		}
	}
}
