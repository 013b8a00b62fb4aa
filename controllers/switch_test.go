package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/view"
)

// The images of the stored network of release 0.11.0, and of a release that supports version 4.
const lastImage, nextImage = "posnet:v1", "posnet:v2"

func ofTheLastRelease(t *testing.T) *storedCluster {
	t.Helper()
	w := loadCluster(t, "testdata/0.11.0/cluster.jsonl")
	w.knows3 = lastImage
	w.takeOver()
	w.wantProtocol(3, "")
	return w
}

// rollOut gives all nodes another image, and calls check after each step.
func (w *storedCluster) rollOut(tag string, check func()) {
	w.t.Helper()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = tag })
	for range 30 {
		w.round()
		w.runCompanions()
		check()
	}
	if got := w.tags(); got != strings.TrimSpace(strings.Repeat(tag+" ", 4)) {
		w.t.Fatalf("the pods run %s", got)
	}
}

func (w *storedCluster) runCompanions() {
	w.deploy()
	for _, name := range []string{exportName, webhookName, deskName} {
		w.runPod(name)
	}
}

func (w *storedCluster) wantImage(deployment, want string) {
	w.t.Helper()
	d := &appsv1.Deployment{}
	w.get(deployment, d)
	if got := d.Spec.Template.Spec.Containers[0].Image; got != want {
		w.t.Fatalf("%s has the image %s, want %s", deployment, got, want)
	}
}

func (w *storedCluster) wantDeskMessage(text string) {
	w.t.Helper()
	got := w.network().Status.Desks[0]
	if got.State != v1alpha1.DeskServing || !strings.Contains(got.Message, text) || (text == "") != (got.Message == "") {
		w.t.Errorf("the desk is %+v, want it to serve, with the message %q", got, text)
	}
}

func (w *fakeCluster) wantOutdated(text string) {
	w.t.Helper()
	w.wantCondition(v1alpha1.ConditionProtocolCurrent, metav1.ConditionFalse, v1alpha1.ReasonProtocolOutdated, text)
	if got := w.network().Status.Warning; !strings.Contains(got, v1alpha1.ReasonProtocolOutdated) {
		w.t.Errorf("the warning is %q", got)
	}
}

func TestANetworkOfTheLastReleaseIsLedThroughTheSwitchAndItsDeskFollowsLast(t *testing.T) {
	t.Parallel()
	w := ofTheLastRelease(t)
	w.wantWarning("")

	w.rollOut("v2", func() { w.wantImage(deskName, lastImage) })
	for _, name := range []string{writerName, exportName, webhookName} {
		w.wantImage(name, nextImage)
	}
	w.wantOutdated("set spec.upgrade.version to 4")
	w.wantDeskMessage("keeps the image posnet:v1")
	w.wantHealthy()

	w.wait(0)
	writes := w.writes
	w.restartOperator()
	for range 3 {
		w.wait(0)
	}
	if w.writes != writes {
		t.Errorf("%d writes at rest", w.writes-writes)
	}

	// Other owners may take their time.
	pods, height := w.podIdentities(), w.height()+500
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 4, Height: int64(height)}
	})
	w.takeOver()
	w.wantLiveUpgrade(view.UpgradeSchedule(4, height))
	w.wantOutdated("the switch is scheduled")
	w.wantImage(deskName, lastImage)

	for range 30 {
		w.round()
		w.runCompanions()
	}
	w.wantProtocol(4, "the newest")
	w.wantImage(deskName, nextImage)
	w.wantDeskMessage("")
	w.wantWarning("")
	if now := w.podIdentities(); !slices.Equal(now, pods) {
		t.Errorf("the pods %v were replaced by %v", pods, now)
	}
}

func TestADeskKeepsItsImageWhileTheNetworkIsStopped(t *testing.T) {
	t.Parallel()
	w := ofTheLastRelease(t)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.takeOver()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = false })
	w.rollOut("v2", func() { w.wantImage(deskName, lastImage) })
}

func TestADeskFollowsToAnotherImageOfTheLastRelease(t *testing.T) {
	t.Parallel()
	w := ofTheLastRelease(t)
	w.knows3 = "posnet:mirrored"
	w.rollOut("mirrored", func() {})
	w.wantImage(deskName, "posnet:mirrored")
	w.wantDeskMessage("")
}

func TestADeskThatIsCreatedBeforeTheSwitchServesAndNamesTheRemedy(t *testing.T) {
	t.Parallel()
	w := ofTheLastRelease(t)
	w.rollOut("v2", func() {})

	w.deleteObject(deskName, &appsv1.Deployment{})
	for range 3 {
		w.round()
		w.runCompanions()
	}
	w.wantImage(deskName, nextImage)
	w.wantDeskMessage("new ones need version 4 of the protocol: set spec.upgrade.version")
}

func TestAChainOfVersion2SwitchesInTwoSteps(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	w.storeOldGenesis(2)
	r := w.operator()
	w.untilReady(r)
	w.runFor(r, 1, time.Second)
	w.wantOutdated("set spec.upgrade.version to 3, and after that switch to 4")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 4} })
	w.rounds(r, 2)
	w.wantOutdated("it cannot skip a version: set spec.upgrade.version to 3 first")

	for _, version := range []int64{3, 4} {
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade.Version = version })
		w.runFor(r, 10, 30*time.Second)
		w.wantProtocol(version, "")
	}
	w.wantWarning("")
	if len(w.evicted) != 0 {
		t.Errorf("%v were evicted", w.evicted)
	}
}

// The manual's patch changes only the version, and so leaves the height of the switch to version 3 in the spec.
func TestAHeightThatHasPassedIsNoAgreementWithOtherOwners(t *testing.T) {
	t.Parallel()
	w, r, _ := joined(t)
	earlier := w.height() + 50
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Upgrade = &v1alpha1.UpgradeSpec{Version: 3, Height: int64(earlier)}
	})
	w.runFor(r, 4, 30*time.Second)
	w.wantProtocol(3, "set spec.upgrade.version to 4")

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade.Version = 4 })
	w.rounds(r, 2)
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonUpgradeRefused, "has passed")
	w.wantLiveUpgrade("")

	// Other owners vote for the new version, and the chain waits for these pods.
	w.stuck = true
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Upgrade.Height = 1 })
	w.runFor(r, 4, 30*time.Second)
	w.wantLiveUpgrade("4@1")
}

func TestAChainThatIsRestoredToBeforeTheSwitchSaysSoAndSwitchesAgain(t *testing.T) {
	t.Parallel()
	old := newFakeCluster(t, `{}`)
	old.knows3 = lastImage
	w := lostClusterOf(t, recoverableOf(old), `{upgrade: {version: 4}}`)
	w.restoreTreasury()
	w.run(3, time.Second)
	w.initContainers(corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(w.clock)}})
	w.untilRestored()
	w.run(3, time.Minute)
	w.wantOutdated("it must switch again: spec.upgrade is pending")
	w.wantLiveUpgrade("")

	w.replaceAll()
	w.run(10, 30*time.Second)
	w.wantProtocol(4, "the newest")
}
