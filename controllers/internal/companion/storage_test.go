package companion_test

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestOnlyAClaimWithoutAVolumeFollowsTheDeclaredStorage(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, `webhooks: [{name: erp, assets: [POS], url: "https://erp.example", storage: {size: 4Gi, storageClassName: io2}}]`)
	claimOf := func(name, want string) *corev1.PersistentVolumeClaim {
		t.Helper()
		c := &corev1.PersistentVolumeClaim{}
		w.Get(name, c)
		got := c.Spec.Resources.Requests.Storage().String()
		if class := c.Spec.StorageClassName; class != nil {
			got += " " + *class
		}
		if got != want {
			t.Errorf("claim %s has %s, want %s", name, got, want)
		}
		return c
	}
	claimOf(fakecluster.WebhookName, "4Gi io2")
	claim := claimOf(fakecluster.DeskName, "1Gi")

	large := &v1alpha1.CompanionStorage{Size: new(resource.MustParse("10Gi")), StorageClassName: new("typo")}
	for _, x := range []struct {
		phase    corev1.PersistentVolumeClaimPhase
		declared *v1alpha1.CompanionStorage
		want     string
	}{{corev1.ClaimPending, large, "10Gi typo"}, {corev1.ClaimPending, nil, "1Gi"}, {corev1.ClaimBound, large, "1Gi"}} {
		claim.Status.Phase = x.phase
		w.Must(w.API.Status().Update(t.Context(), claim))
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].Storage = x.declared })
		w.Wait(0)
		w.Wait(0)
		claim = claimOf(fakecluster.DeskName, x.want)
	}
	w.WantDesks(v1alpha1.ReasonReady, "")
}

func TestTheServiceOfADeskHasItsAnnotationsExceptInARehearsal(t *testing.T) {
	t.Parallel()
	const key = "cloud.google.com/backend-config"
	w := fakecluster.NewServingDesk(t, "")
	pod, service := w.CompanionPod(fakecluster.DeskName), &corev1.Service{}
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Desks[0].Service = &v1alpha1.DeskServiceSpec{Annotations: map[string]string{key: "desk"}}
	})
	w.Settle()

	w.Get(fakecluster.DeskName, service)
	if service.Annotations[key] != "desk" || w.CompanionPod(fakecluster.DeskName).UID != pod.UID {
		t.Errorf("the pod was replaced, or the Service has %v", service.Annotations)
	}
	if got := desired.Isolated(w.Network()).Spec.Desks[0].Service; got != nil {
		t.Errorf("a rehearsal has %+v", got)
	}
}

func TestTheVerificationHasItsOwnResourcesAndARefusalNamesTheField(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBackedUpCluster(t, `{validators: {replicas: 1}, backup: {url: "s3://books", credentialsSecret: bucket,
podTemplate: {resources: {requests: {memory: 200Mi}, limits: {memory: 300Mi}}}, verify: {resources: {limits: {memory: 2Gi}}}}}`)
	w.Settle()
	writer, cron := &appsv1.Deployment{}, &batchv1.CronJob{}
	w.Get(fakecluster.WriterName, writer)
	w.Get(fakecluster.VerifierName, cron)
	for want, pod := range map[string]corev1.PodTemplateSpec{"200Mi 300Mi": writer.Spec.Template, "200Mi 2Gi": cron.Spec.JobTemplate.Spec.Template} {
		r := pod.Spec.Containers[0].Resources
		if got := r.Requests.Memory().String() + " " + r.Limits.Memory().String(); got != want {
			t.Errorf("%s has the memory %s, want %s", pod.Spec.Containers[0].Name, got, want)
		}
	}

	w.DeleteObject(fakecluster.WriterName, &corev1.Pod{})
	writer.Status.Conditions = []appsv1.DeploymentCondition{{
		Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue,
		Message: `pods "p" is forbidden: minimum memory usage per Container is 256Mi, but request is 200Mi`,
	}}
	w.Must(w.API.Status().Update(t.Context(), writer))
	w.Wait(time.Minute)
	w.WantFailing("resources of its podTemplate")

	w.Get(fakecluster.WriterName, writer)
	retried := writer.Annotations[desired.RetriggeredAnnotation]
	w.Wait(time.Minute)
	if w.Get(fakecluster.WriterName, writer); writer.Annotations[desired.RetriggeredAnnotation] == retried {
		t.Error("the refused pod is left to the backoff of its ReplicaSet")
	}
}

func TestTheRestoreContainerHasItsOwnResources(t *testing.T) {
	t.Parallel()
	n := fakecluster.New(t, `{restore: {claimName: archive, resources: {limits: {memory: 2Gi}}}}`).Network()
	set, err := desired.StatefulSet(desired.Input{Network: n, Restore: true})
	if err != nil {
		t.Fatal(err)
	}
	pod := set.Spec.Template.Spec
	restore, node := pod.InitContainers[0].Resources.Limits.Memory(), pod.Containers[0].Resources.Limits.Memory()
	if restore.String() != "2Gi" || node.String() != "512Mi" {
		t.Errorf("the restore has the limit %s, and the node %s", restore, node)
	}
}
