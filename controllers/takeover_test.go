package controllers_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/hack/testing/require"
)

// testdata/VERSION/cluster.jsonl has the objects that the operator of a release has made in its own fake cluster, one a
// line, with the defaults of its CRD. The network is private from 0.4.0 on, and has a backup, an export, a webhook and a
// desk from 0.5.0 on. From 0.11.0 on, its claims are bound to PersistentVolumes with the reclaim policy Delete, which the
// operator has then retained. The files omit what Kubernetes derives from a pod template, and the private keys: each was
// made from a seed of 32 equal bytes. Never change them.

// forEachRelease runs a test on the stored objects of each operator.
func forEachRelease(t *testing.T, test func(t *testing.T, release string, w *fakecluster.StoredCluster)) {
	t.Helper()
	files, err := filepath.Glob("testdata/*/cluster.jsonl")
	require.NoError(t, err)
	if len(files) < 11 {
		t.Fatalf("a release is missing in %v", files)
	}
	for _, file := range files {
		release := filepath.Base(filepath.Dir(file))
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			test(t, release, fakecluster.LoadCluster(t, file))
		})
	}
}

func TestTheNetworkOfEachReleaseIsTakenOverWholeAndNoPodRestarts(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, release string, w *fakecluster.StoredCluster) {
		before, pods := w.Network().Status, w.PodIdentities()
		w.TakeOver()

		// The pods beside the nodes got a new template with 0.7.0, and have kept it since.
		renewsCompanions := release == "0.5.0" || release == "0.6.0"
		if renewsCompanions {
			w.Deploy()
			w.Settle()
		}

		if now := w.PodIdentities(); !slices.Equal(now, pods) {
			t.Errorf("the pods %v were replaced by %v", pods, now)
		}
		for _, was := range w.Loaded {
			now := was.DeepCopyObject().(client.Object)
			_, isCompanion := was.(*appsv1.Deployment)
			switch {
			case w.API.Get(t.Context(), client.ObjectKeyFromObject(was), now) != nil || now.GetUID() != was.GetUID():
				t.Errorf("%T %s is gone", was, was.GetName())
			case isCompanion && renewsCompanions:
			case was.GetName() == fakecluster.WriterName+"-reader" && release != "0.11.0": // it gains the list of desks
			case !equality.Semantic.DeepEqual(lastingPart(now), lastingPart(was)):
				t.Errorf("%T %s of %s has changed from\n%+v\nto\n%+v", was, was.GetName(), release, lastingPart(was), lastingPart(now))
			}
		}
		wantSameChain(w, before)
		if w.Network().Spec.Backup != nil {
			w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "")
			w.WantBooks(v1alpha1.ReasonCurrent, "")
		}
	})
}

// lastingPart is what an upgrade of the operator must not change in an object: data, and what would restart a pod.
func lastingPart(o client.Object) any {
	switch typed := o.(type) {
	case *v1alpha1.PoSNetwork:
		return typed.Spec
	case *appsv1.StatefulSet:
		return typed.Spec.Template
	case *appsv1.Deployment:
		return typed.Spec.Template
	case *batchv1.CronJob:
		return typed.Spec.Schedule
	case *corev1.PersistentVolumeClaim:
		return typed.Spec
	case *corev1.PersistentVolume:
		return typed.Spec
	case *corev1.Secret:
		return typed.Data
	case *corev1.ConfigMap:
		if typed.Name != desired.LiveName(fakecluster.Name) {
			return typed.Data
		}
	}
	return nil
}

func TestTheNetworkOfEachReleaseGetsTodaysDefaultsWithItsNextTemplate(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, _ string, w *fakecluster.StoredCluster) {
		before := w.Network().Status
		w.TakeOver()
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
		for range 30 {
			if w.Round(); w.Tags() == "v2 v2 v2 v2" {
				break
			}
		}
		w.UntilReady(w.R)

		for _, p := range w.Pods() {
			node := fakecluster.ContainerOf(&p.Spec, desired.NodeContainer)
			if node.Image != "posnet:v2" || node.Lifecycle == nil || len(p.Spec.TopologySpreadConstraints) == 0 {
				t.Errorf("%s has the image %s, the lifecycle %v and the spread %v",
					p.Name, node.Image, node.Lifecycle, p.Spec.TopologySpreadConstraints)
			}
		}
		wantSameChain(w, before)
	})
}

func TestTheNetworkOfEachReleaseFollowsItsSpec(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, release string, w *fakecluster.StoredCluster) {
		w.TakeOver()
		stakes := "1000 1000 1000 1000 1000"
		if release == "0.1.0" { // its nodes keep all blocks, and its operator only reports stake
			stakes = "1000 1000 1000 1000 -"
			w.WantKeptBlocks("after the upgrade", "")
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.KeepBlocks = new(int64(100)) })
			w.Round()
		}
		w.WantKeptBlocks("in the end", "100")

		w.ScaleTo(5)
		w.UntilStaked(w.R, stakes)

		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("2Gi")) })
		w.Round()
		claim := &corev1.PersistentVolumeClaim{}
		w.Get(desired.ClaimName(fakecluster.Name, 0), claim)
		if size := claim.Spec.Resources.Requests.Storage().String(); size != "2Gi" {
			t.Errorf("the claim requests %s, want 2Gi", size)
		}
	})
}

func TestTheVolumesThatRelease0110HasRetainedGetTheirFormerPolicyBack(t *testing.T) {
	t.Parallel()
	w := fakecluster.LoadCluster(t, "testdata/0.11.0/cluster.jsonl")
	w.TakeOver()
	w.WantPolicy(fakecluster.RetainPolicy, w.RetainedVolumes()...)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.Round()
	w.WantPolicy(fakecluster.DeletePolicy, w.RetainedVolumes()...)
}

func TestNoChainBeginsBesideTheVolumesThatRelease0110HasRetained(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/0.11.0/cluster.jsonl")
	require.NoError(t, err)

	// The namespace was deleted, and the manifest is applied again.
	w := fakecluster.New(t, `{}`)
	w.Next = 1000 // later than every stored UID
	for _, o := range fakecluster.DecodeLines(t, text) {
		if volume, isVolume := o.(*corev1.PersistentVolume); isVolume {
			w.Must(w.API.Create(t.Context(), volume))
			volume.Status.Phase = corev1.VolumeReleased
			w.Must(w.API.Status().Update(t.Context(), volume))
		}
	}

	w.RunFor(w.Operator(), 5, time.Second)
	w.WantGeneses(0)
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonOldVolumes, "pvc-00000000-0000-0000-0000-000000000002")
}

// wantSameChain checks that the network is well, and has the chain and the validators of an earlier status.
func wantSameChain(w *fakecluster.StoredCluster, before v1alpha1.PoSNetworkStatus) {
	w.T.Helper()
	w.WantHealthy()
	now := w.Network().Status
	if now.Reason != v1alpha1.ReasonStable || now.GenesisHash != before.GenesisHash || now.Height <= before.Height {
		w.T.Errorf("the network is %s at height %d of %s, and was at height %d of %s",
			now.Reason, now.Height, now.GenesisHash, before.Height, before.GenesisHash)
	}
	if before.Protocol != nil && now.Protocol.Version != before.Protocol.Version {
		w.T.Errorf("the protocol has version %d, and had %d", now.Protocol.Version, before.Protocol.Version)
	}
	isSame := func(a, b v1alpha1.ValidatorStatus) bool { return a.Address == b.Address && a.Stake == b.Stake }
	if !slices.EqualFunc(now.Validators, before.Validators, isSame) {
		w.T.Errorf("the validators are %+v, and were %+v", now.Validators, before.Validators)
	}
}
