package upgrade_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/view"
)

// The images of the stored network of release 0.11.0, and of a release that supports version 4.
const lastImage, nextImage = "posnet:v1", "posnet:v2"

func ofTheLastRelease(t *testing.T) *fakecluster.StoredCluster {
	t.Helper()
	w := fakecluster.LoadCluster(t, "../../testdata/0.11.0/cluster.jsonl")
	w.Knows3 = lastImage
	w.TakeOver()
	w.WantProtocol(3, "")
	return w
}

// rollOut gives all nodes another image, and calls check after each step.
func rollOut(w *fakecluster.StoredCluster, tag string, check func()) {
	w.T.Helper()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = tag })
	for range 30 {
		w.Round()
		runCompanions(w)
		check()
	}
	if got := w.Tags(); got != strings.TrimSpace(strings.Repeat(tag+" ", 4)) {
		w.T.Fatalf("the pods run %s", got)
	}
}

func runCompanions(w *fakecluster.StoredCluster) {
	w.Deploy()
	for _, name := range []string{fakecluster.ExportName, fakecluster.WebhookName, fakecluster.DeskName} {
		w.RunPod(name)
	}
}

func wantImage(w *fakecluster.StoredCluster, deployment, want string) {
	w.T.Helper()
	d := &appsv1.Deployment{}
	w.Get(deployment, d)
	if got := d.Spec.Template.Spec.Containers[0].Image; got != want {
		w.T.Fatalf("%s has the image %s, want %s", deployment, got, want)
	}
}

func wantDeskMessage(w *fakecluster.StoredCluster, text string) {
	w.T.Helper()
	got := w.Network().Status.Desks[0]
	if got.State != v1alpha1.DeskServing || !strings.Contains(got.Message, text) || (text == "") != (got.Message == "") {
		w.T.Errorf("the desk is %+v, want it to serve, with the message %q", got, text)
	}
}

func wantOutdated(w *fakecluster.Cluster, text string) {
	w.T.Helper()
	w.WantCondition(v1alpha1.ConditionProtocolCurrent, metav1.ConditionFalse, v1alpha1.ReasonProtocolOutdated, text)
	if got := w.Network().Status.Warning; !strings.Contains(got, v1alpha1.ReasonProtocolOutdated) {
		w.T.Errorf("the warning is %q", got)
	}
}

func TestANetworkOfTheLastReleaseIsLedThroughTheSwitchAndItsDeskFollowsLast(t *testing.T) {
	t.Parallel()
	w := ofTheLastRelease(t)
	w.WantWarning("")

	rollOut(w, "v2", func() { wantImage(w, fakecluster.DeskName, lastImage) })
	for _, name := range []string{fakecluster.WriterName, fakecluster.ExportName, fakecluster.WebhookName} {
		wantImage(w, name, nextImage)
	}
	wantOutdated(w.Cluster, "set spec.upgrade.version to 4")
	wantDeskMessage(w, "keeps the image posnet:v1")
	w.WantHealthy()

	w.Wait(0)
	writes := w.Writes
	w.RestartOperator()
	for range 3 {
		w.Wait(0)
	}
	if w.Writes != writes {
		t.Errorf("%d writes at rest", w.Writes-writes)
	}

	// Other owners may take their time.
	pods, height := w.PodIdentities(), w.Height()+500
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 4, Height: int64(height)}
	})
	w.TakeOver()
	w.WantLiveUpgrade(view.UpgradeSchedule(4, height))
	wantOutdated(w.Cluster, "the switch is scheduled")
	wantImage(w, fakecluster.DeskName, lastImage)

	for range 30 {
		w.Round()
		runCompanions(w)
	}
	w.WantProtocol(4, "the newest")
	wantImage(w, fakecluster.DeskName, nextImage)
	wantDeskMessage(w, "")
	w.WantWarning("")
	if now := w.PodIdentities(); !slices.Equal(now, pods) {
		t.Errorf("the pods %v were replaced by %v", pods, now)
	}
}

func TestADeskKeepsItsImageWhileTheNetworkIsStopped(t *testing.T) {
	t.Parallel()
	w := ofTheLastRelease(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.TakeOver()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = false })
	rollOut(w, "v2", func() { wantImage(w, fakecluster.DeskName, lastImage) })
}

func TestADeskFollowsToAnotherImageOfTheLastRelease(t *testing.T) {
	t.Parallel()
	w := ofTheLastRelease(t)
	w.Knows3 = "posnet:mirrored"
	rollOut(w, "mirrored", func() {})
	wantImage(w, fakecluster.DeskName, "posnet:mirrored")
	wantDeskMessage(w, "")
}

func TestADeskThatIsCreatedBeforeTheSwitchServesAndNamesTheRemedy(t *testing.T) {
	t.Parallel()
	w := ofTheLastRelease(t)
	rollOut(w, "v2", func() {})

	w.DeleteObject(fakecluster.DeskName, &appsv1.Deployment{})
	for range 3 {
		w.Round()
		runCompanions(w)
	}
	wantImage(w, fakecluster.DeskName, nextImage)
	wantDeskMessage(w, "new ones need version 4 of the protocol: set spec.upgrade.version")
}

func TestAChainOfVersion2SwitchesInTwoSteps(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.StoreOldGenesis(2)
	r := w.Operator()
	w.UntilReady(r)
	w.RunFor(r, 1, time.Second)
	wantOutdated(w, "set spec.upgrade.version to 3, and after that switch to 4")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 4} })
	w.Rounds(r, 2)
	wantOutdated(w, "it cannot skip a version: set spec.upgrade.version to 3 first")

	for _, version := range []int64{3, 4} {
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade.Version = version })
		w.RunFor(r, 10, 30*time.Second)
		w.WantProtocol(version, "")
	}
	w.WantWarning("")
	if len(w.Evicted) != 0 {
		t.Errorf("%v were evicted", w.Evicted)
	}
}

// The manual's patch changes only the version, and so leaves the height of the switch to version 3 in the spec.
func TestAHeightThatHasPassedIsNoAgreementWithOtherOwners(t *testing.T) {
	t.Parallel()
	w, r, _ := fakecluster.Joined(t)
	earlier := w.Height() + 50
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 3, Height: int64(earlier)}
	})
	w.RunFor(r, 4, 30*time.Second)
	w.WantProtocol(3, "set spec.upgrade.version to 4")

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade.Version = 4 })
	w.Rounds(r, 2)
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonUpgradeRefused, "has passed")
	w.WantLiveUpgrade("")

	// Other owners vote for the new version, and the chain waits for these pods.
	w.Stuck = true
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade.Height = 1 })
	w.RunFor(r, 4, 30*time.Second)
	w.WantLiveUpgrade("4@1")
}

func TestAChainThatIsRestoredToBeforeTheSwitchSaysSoAndSwitchesAgain(t *testing.T) {
	t.Parallel()
	old := fakecluster.New(t, `{}`)
	old.Knows3 = lastImage
	w := fakecluster.LostClusterOf(t, fakecluster.RecoverableOf(old), `{upgrade: {version: 4}}`)
	w.RestoreTreasury()
	w.Run(3, time.Second)
	w.InitContainers(corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(w.Clock)}})
	w.UntilRestored()
	w.Run(3, time.Minute)
	wantOutdated(w.Cluster, "it must switch again: spec.upgrade is pending")
	w.WantLiveUpgrade("")

	w.ReplaceAll()
	w.Run(10, 30*time.Second)
	w.WantProtocol(4, "the newest")
}
