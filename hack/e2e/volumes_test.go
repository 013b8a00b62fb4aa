package e2e

import (
	"context"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Volumes grow while the chain goes on; where their class does not allow it, status says so, and the next size is tried at once.
func TestVolumesGrow(t *testing.T) {
	onlyInFullOrOnOtherKubernetes(t)
	parallel(t)
	e := cluster(t)
	if os.Getenv("POSNET_E2E_LOCALKUBE") == "" {
		t.Skip("needs the embedded cluster, whose volumes can grow")
	}
	local := &storagev1.StorageClass{}
	must(t, e.api.Get(t.Context(), client.ObjectKey{Name: "local"}, local))
	no := false
	fixed := &storagev1.StorageClass{
		GenerateName: "e2e-fixed-",
		Provisioner:  local.Provisioner, VolumeBindingMode: local.VolumeBindingMode, AllowVolumeExpansion: &no,
	}
	must(t, e.api.Create(t.Context(), fixed))
	t.Cleanup(func() { _ = e.api.Delete(context.Background(), fixed) })

	s := sample(t, "demo.yaml")
	s.Spec.Storage.StorageClassName = &fixed.Name
	n := e.apply(t, e.namespace(t), s)
	n.ready()
	pods, paused := n.pods(), n.uids(last)
	resize := func(size string) {
		q := resource.MustParse(size)
		n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Storage.Size = &q })
	}
	resize("2Gi")
	if c := n.condition(v1alpha1.ConditionDegraded, metav1.ConditionTrue); c.Reason != v1alpha1.ReasonVolumeCannotGrow {
		t.Errorf("Degraded is %+v", c)
	}

	yes := true
	old := fixed.DeepCopy()
	fixed.AllowVolumeExpansion = &yes
	must(t, e.api.Patch(t.Context(), fixed, client.MergeFrom(old)))
	back := n.pause(last) // a node that does not answer keeps no volume from growing
	resize("3Gi")
	n.volumesHold("3Gi")
	back()
	n.ready()
	// The kubelet restarts the paused container after a minute, so only the UID of its pod is compared.
	if now := n.pods(); !slices.Equal(n.uids(last), paused) || len(now) != len(pods) || !slices.Equal(now[:last], pods[:last]) {
		t.Errorf("pods were\n%v\nand are\n%v", pods, now)
	}
}

// The StatefulSet is recreated for the claim of a reset pod. The new one adopts the other pods and their revision.
func TestAResetPodMovesToAnotherClass(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	if os.Getenv("POSNET_E2E_LOCALKUBE") == "" {
		t.Skip("needs the embedded cluster, with its storage class")
	}
	local := &storagev1.StorageClass{}
	must(t, e.api.Get(t.Context(), client.ObjectKey{Name: "local"}, local))
	other := &storagev1.StorageClass{
		GenerateName: "e2e-other-",
		Provisioner:  local.Provisioner, VolumeBindingMode: local.VolumeBindingMode,
	}
	must(t, e.api.Create(t.Context(), other))
	t.Cleanup(func() { _ = e.api.Delete(context.Background(), other) })

	s := sample(t, "demo.yaml")
	s.Spec.Storage.Retention = v1alpha1.DeleteData
	n := e.apply(t, e.namespace(t), s)
	n.becomesStable()
	pods, old, set := n.uids(0, 1, 2), &appsv1.StatefulSet{}, &appsv1.StatefulSet{}
	must(t, e.api.Get(t.Context(), n.key(n.name), old))

	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Storage.StorageClassName = &other.Name })
	claim := &corev1.PersistentVolumeClaim{}
	must(t, e.api.Get(t.Context(), n.key("data-"+n.pod(last)), claim))
	must(t, e.api.Delete(t.Context(), claim))
	eventually(t, "the StatefulSet is recreated", func(ctx context.Context) error {
		err := e.api.Get(ctx, n.key(n.name), set)
		if err == nil && (set.UID == old.UID || set.Status.UpdateRevision == "") {
			return fmt.Errorf("it has the UID %s and the status %+v", set.UID, set.Status)
		}
		return err
	})
	n.resetPod(last)
	n.becomesStable()

	n.gone(&corev1.ConfigMap{}, n.name+"-statefulset")
	must(t, e.api.Get(t.Context(), client.ObjectKeyFromObject(claim), claim))
	if class := *claim.Spec.StorageClassName; class != other.Name {
		t.Errorf("the new claim has the class %s, want %s", class, other.Name)
	}
	if now := n.uids(0, 1, 2); !slices.Equal(now, pods) || set.Status.UpdateRevision != old.Status.UpdateRevision {
		t.Errorf("the other pods are %v of revision %s, and were %v of %s", now, set.Status.UpdateRevision, pods, old.Status.UpdateRevision)
	}
}

// What was declared about storage can be taken back: a class that does not exist, and a size together with the rest of the spec.
func TestStorageCanBeReverted(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	if os.Getenv("POSNET_E2E_LOCALKUBE") == "" {
		t.Skip("needs the embedded cluster, whose volumes can grow")
	}
	namespace, typo := e.namespace(t), "typo"
	pending := func() *network {
		s := small(t, v1alpha1.RetainData)
		s.Spec.Storage.StorageClassName = &typo
		n := e.apply(t, namespace, s)
		if c := n.condition(v1alpha1.ConditionDegraded, metav1.ConditionTrue); c.Reason != v1alpha1.ReasonVolumePending {
			t.Errorf("Degraded is %+v", c)
		}
		return n
	}
	n := pending()
	n.delete()
	n.gone(&corev1.PersistentVolumeClaim{}, "data-"+n.pod(0))
	n = pending()
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Storage.StorageClassName = nil })
	n.ready()

	before, size := n.get().Spec, resource.MustParse("2Gi")
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Storage.Size, o.Spec.LogLevel = &size, "debug" })
	n.volumesHold("2Gi")
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec = before })
	n.condition(v1alpha1.ConditionStorageSynced, metav1.ConditionFalse)
	n.condition(v1alpha1.ConditionStalled, metav1.ConditionFalse)
	n.ready()
}

// volumesHold waits until each volume has a size.
func (n *network) volumesHold(size string) {
	n.t.Helper()
	volumes := int(*n.get().Spec.Validators.Replicas)
	eventually(n.t, "every volume holds "+size, func(ctx context.Context) error {
		for i := range volumes {
			c := &corev1.PersistentVolumeClaim{}
			if err := n.env.api.Get(ctx, n.key("data-"+n.pod(i)), c); err != nil {
				return err
			}
			if has := c.Status.Capacity.Storage(); has.String() != size {
				return fmt.Errorf("%s holds %s", c.Name, has)
			}
		}
		return nil
	})
}

// kept is how many blocks the nodes were told to keep; empty: all.
func (n *network) kept() string {
	n.t.Helper()
	live := &corev1.ConfigMap{}
	must(n.t, n.env.api.Get(n.t.Context(), n.key(n.name+"-live"), live))
	return live.Data["keep-blocks"]
}

// On volumes that are much too small for the chain the oldest blocks go, and the chain goes on. A pod that comes later finds nobody with
// the first of them: it takes over a state from a block that the operator vouches for, and nobody types a hash.
func TestAPodJoinsAChainWhoseFirstBlocksAreGone(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	s := sample(t, "demo.yaml")
	tiny, keep := resource.MustParse("4Mi"), int64(100)
	s.Spec.Storage.Size, s.Spec.Storage.KeepBlocks = &tiny, &keep
	s.Spec.Params.MaxIdle = &metav1.Duration{Duration: 100 * time.Millisecond}
	n := e.apply(t, e.namespace(t), s)
	n.ready()
	first := func(ctx context.Context, ordinal int) (uint64, error) {
		info, err := n.node(ordinal).Node(ctx)
		if err != nil {
			return 0, err
		}
		return info.FirstHeight, nil
	}
	eventually(t, "every node has dropped its first blocks", func(ctx context.Context) error {
		for i := range 4 {
			if at, err := first(ctx, i); err != nil || at < 2 {
				return fmt.Errorf("%s has blocks from %d on: %w", n.pod(i), at, err)
			}
		}
		return nil
	})
	five := int32(5)
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Validators.Replicas = &five })
	n.reaches(4, n.height(0)+10)
	if at, err := first(t.Context(), 4); err != nil || at < 2 {
		t.Errorf("the pod that joined has blocks from %d on: %v", at, err)
	}
	n.sameBlock(n.height(4), 5)
	n.ready()
	live := &corev1.ConfigMap{}
	eventually(t, "the trusted block is taken away again", func(ctx context.Context) error {
		err := e.api.Get(ctx, n.key(n.name+"-live"), live)
		if at := live.Data["trusted-block"]; err == nil && at != "" {
			err = fmt.Errorf("it is still %s", at)
		}
		return err
	})
}
