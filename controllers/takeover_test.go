package controllers

import (
	"bytes"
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
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// testdata/VERSION/cluster.jsonl has the objects that the operator of a release has made in its own fake cluster, one a
// line, with the defaults of its CRD. The network is private from 0.4.0 on, and has a backup, an export, a webhook and a
// desk from 0.5.0 on. From 0.11.0 on, its claims are bound to PersistentVolumes with the reclaim policy Delete, which the
// operator has then retained. The files omit what Kubernetes derives from a pod template, and the private keys: each was
// made from a seed of 32 equal bytes. Never change them.

// forEachRelease runs a test on the stored objects of each operator.
func forEachRelease(t *testing.T, test func(t *testing.T, release string, w *storedCluster)) {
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
			test(t, release, loadCluster(t, file))
		})
	}
}

func TestTheNetworkOfEachReleaseIsTakenOverWholeAndNoPodRestarts(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, release string, w *storedCluster) {
		before, pods := w.network().Status, w.podIdentities()
		w.takeOver()

		// The pods beside the nodes got a new template with 0.7.0, and have kept it since.
		renewsCompanions := release == "0.5.0" || release == "0.6.0"
		if renewsCompanions {
			w.deploy()
			w.settle()
		}

		if now := w.podIdentities(); !slices.Equal(now, pods) {
			t.Errorf("the pods %v were replaced by %v", pods, now)
		}
		for _, was := range w.loaded {
			now := was.DeepCopyObject().(client.Object)
			_, isCompanion := was.(*appsv1.Deployment)
			switch {
			case w.api.Get(t.Context(), client.ObjectKeyFromObject(was), now) != nil || now.GetUID() != was.GetUID():
				t.Errorf("%T %s is gone", was, was.GetName())
			case isCompanion && renewsCompanions:
			case was.GetName() == writerName+"-reader" && release != "0.11.0": // it gains the list of desks
			case !equality.Semantic.DeepEqual(lastingPart(now), lastingPart(was)):
				t.Errorf("%T %s of %s has changed from\n%+v\nto\n%+v", was, was.GetName(), release, lastingPart(was), lastingPart(now))
			}
		}
		w.wantSameChain(before)
		if w.network().Spec.Backup != nil {
			w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue, v1alpha1.ReasonBackedUp, "")
			w.wantBooks(v1alpha1.ReasonCurrent, "")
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
		if typed.Name != desired.LiveName(testName) {
			return typed.Data
		}
	}
	return nil
}

func TestTheNetworkOfEachReleaseGetsTodaysDefaultsWithItsNextTemplate(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, _ string, w *storedCluster) {
		before := w.network().Status
		w.takeOver()
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v2" })
		for range 30 {
			if w.round(); w.tags() == "v2 v2 v2 v2" {
				break
			}
		}
		w.untilReady(w.r)

		for _, p := range w.pods() {
			node := containerOf(&p.Spec, desired.NodeContainer)
			if node.Image != "posnet:v2" || node.Lifecycle == nil || len(p.Spec.TopologySpreadConstraints) == 0 {
				t.Errorf("%s has the image %s, the lifecycle %v and the spread %v",
					p.Name, node.Image, node.Lifecycle, p.Spec.TopologySpreadConstraints)
			}
		}
		w.wantSameChain(before)
	})
}

func TestTheNetworkOfEachReleaseFollowsItsSpec(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, release string, w *storedCluster) {
		w.takeOver()
		stakes := "1000 1000 1000 1000 1000"
		if release == "0.1.0" { // its nodes keep all blocks, and its operator only reports stake
			stakes = "1000 1000 1000 1000 -"
			w.wantKeptBlocks("after the upgrade", "")
			w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.KeepBlocks = new(int64(100)) })
			w.round()
		}
		w.wantKeptBlocks("in the end", "100")

		w.scaleTo(5)
		w.untilStaked(w.r, stakes)

		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Size = new(resource.MustParse("2Gi")) })
		w.round()
		claim := &corev1.PersistentVolumeClaim{}
		w.get(desired.ClaimName(testName, 0), claim)
		if size := claim.Spec.Resources.Requests.Storage().String(); size != "2Gi" {
			t.Errorf("the claim requests %s, want 2Gi", size)
		}
	})
}

// retainedVolumes returns the names of the PersistentVolumes of release 0.11.0.
func (w *storedCluster) retainedVolumes() (names []string) {
	w.t.Helper()
	for _, o := range w.loaded {
		if _, isVolume := o.(*corev1.PersistentVolume); isVolume {
			names = append(names, o.GetName())
		}
	}
	if len(names) != 6 {
		w.t.Fatalf("got the volumes %q, want those of four validators, a desk and a webhook", names)
	}
	return names
}

func TestTheVolumesThatRelease0110HasRetainedGetTheirFormerPolicyBack(t *testing.T) {
	t.Parallel()
	w := loadCluster(t, "testdata/0.11.0/cluster.jsonl")
	w.takeOver()
	w.wantPolicy(retainPolicy, w.retainedVolumes()...)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Storage.Retention = v1alpha1.DeleteData })
	w.round()
	w.wantPolicy(deletePolicy, w.retainedVolumes()...)
}

func TestNoChainBeginsBesideTheVolumesThatRelease0110HasRetained(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/0.11.0/cluster.jsonl")
	require.NoError(t, err)

	// The namespace was deleted, and the manifest is applied again.
	w := newFakeCluster(t, `{}`)
	w.next = 1000 // later than every stored UID
	for _, o := range decodeLines(t, text) {
		if volume, isVolume := o.(*corev1.PersistentVolume); isVolume {
			w.must(w.api.Create(t.Context(), volume))
			volume.Status.Phase = corev1.VolumeReleased
			w.must(w.api.Status().Update(t.Context(), volume))
		}
	}

	w.runFor(w.operator(), 5, time.Second)
	w.wantGeneses(0)
	w.wantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonOldVolumes, "pvc-00000000-0000-0000-0000-000000000002")
}

// storedCluster runs a network that another operator has made.
type storedCluster struct {
	*booksCluster
	loaded []client.Object
}

// loadCluster has not reconciled yet.
func loadCluster(t *testing.T, file string) *storedCluster {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	_, nodes := newFakeCluster(t, `{}`).privateOperator()
	w := &storedCluster{booksCluster: &booksCluster{backedUpCluster: &backedUpCluster{privateNodes: nodes, stored: 5}}}
	w.restartOperator()
	w.must(w.api.Delete(t.Context(), w.network()))
	w.clock, w.next = w.clock.Add(5*time.Minute), 1000 // later than every stored time, UID and address

	// Revisions get their names from Kubernetes, and each fake of it has its own way.
	for _, o := range decodeLines(t, text) {
		if set, isSet := o.(*appsv1.StatefulSet); isSet {
			text = bytes.ReplaceAll(text, []byte(set.Status.UpdateRevision), []byte(w.revision(set)))
		}
	}
	for _, o := range decodeLines(t, text) {
		w.store(o)
	}

	w.loadDisks()
	w.countGeneration()
	w.deploy()
	w.runPod(exportName)
	w.runPod(webhookName)
	return w
}

// decodeLines refuses a stored field that today's types lack.
func decodeLines(t *testing.T, text []byte) (objects []client.Object) {
	t.Helper()
	decoder := serializer.NewCodecFactory(testScheme, serializer.EnableStrict).UniversalDeserializer()
	for line := range bytes.Lines(text) {
		decoded, _, err := decoder.Decode(line, nil, nil)
		require.NoError(t, err)
		objects = append(objects, decoded.(client.Object))
	}
	return objects
}

// store creates an object, with what its file omits.
func (w *storedCluster) store(o client.Object) {
	w.t.Helper()
	switch typed := o.(type) {
	case *corev1.Secret:
		if address, isAccount := typed.Data[desired.AddressKey]; isAccount {
			public, err := chain.ParseAddress(string(address))
			w.must(err)
			typed.Data[desired.AccountKey] = keys.MarshalPrivatePEM(w.keyOf(public))
		}
	case *corev1.Pod:
		typed.Spec = w.set().Spec.Template.Spec
		typed.Spec.NodeName = "machine-of-" + typed.Name
	case *appsv1.StatefulSet, *appsv1.Deployment: // so that a field which today's operator omits is removed
		manifest, err := desired.Manifest(o)
		w.must(err)
		w.objects.applied.Store(o.GetObjectKind().GroupVersionKind().Kind+"/"+o.GetName(), manifest)
	}
	w.must(w.api.Create(w.t.Context(), o))
	w.loaded = append(w.loaded, o)
}

// loadDisks gives each pod the keys of its validator, and the genesis.
func (w *storedCluster) loadDisks() {
	w.t.Helper()
	stored := &corev1.ConfigMap{}
	w.get(desired.GenesisName(testName), stored)
	genesis, err := chain.ParseGenesis([]byte(stored.Data[desired.GenesisFile]))
	w.must(err)

	for _, pod := range w.network().Status.Validators {
		i := slices.IndexFunc(genesis.Validators, func(v chain.GenesisValidator) bool { return v.Address.String() == pod.Address })
		v, claim := genesis.Validators[i], desired.ClaimName(testName, pod.Ordinal)
		w.disks[claim] = &disk{
			account: w.keyOf(v.Address), consensus: w.keyOf(v.Keys.Consensus), vrf: w.keyOf(v.Keys.VRF), peer: w.keyOf(v.Keys.Peer),
		}
		w.adopt(claim)
	}
}

func (w *storedCluster) keyOf(public [keys.PublicSize]byte) keys.PrivateKey {
	w.t.Helper()
	for b := range byte(255) {
		if key := keys.FromSeed([keys.SeedSize]byte(bytes.Repeat([]byte{b}, keys.SeedSize))); key.Public() == public {
			return key
		}
	}
	w.t.Fatalf("no seed gives the key %x", public)
	return keys.PrivateKey{}
}

// round lets the operator and Kubernetes act once.
func (w *storedCluster) round() {
	w.t.Helper()
	w.wait(20 * time.Second)
	w.kubernetes()
}

// takeOver runs today's operator for longer than it waits before it acts.
func (w *storedCluster) takeOver() {
	w.t.Helper()
	for range 4 {
		w.round()
	}
}

// wantSameChain checks that the network is well, and has the chain and the validators of an earlier status.
func (w *storedCluster) wantSameChain(before v1alpha1.PoSNetworkStatus) {
	w.t.Helper()
	w.wantHealthy()
	now := w.network().Status
	if now.Reason != v1alpha1.ReasonStable || now.GenesisHash != before.GenesisHash || now.Height <= before.Height {
		w.t.Errorf("the network is %s at height %d of %s, and was at height %d of %s",
			now.Reason, now.Height, now.GenesisHash, before.Height, before.GenesisHash)
	}
	if before.Protocol != nil && now.Protocol.Version != before.Protocol.Version {
		w.t.Errorf("the protocol has version %d, and had %d", now.Protocol.Version, before.Protocol.Version)
	}
	isSame := func(a, b v1alpha1.ValidatorStatus) bool { return a.Address == b.Address && a.Stake == b.Stake }
	if !slices.EqualFunc(now.Validators, before.Validators, isSame) {
		w.t.Errorf("the validators are %+v, and were %+v", now.Validators, before.Validators)
	}
}
