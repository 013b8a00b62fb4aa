package controllers

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

func TestOnlyAClaimWithoutAVolumeFollowsTheDeclaredStorage(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, `webhooks: [{name: erp, assets: [POS], url: "https://erp.example", storage: {size: 4Gi, storageClassName: io2}}]`)
	claimOf := func(name, want string) *corev1.PersistentVolumeClaim {
		t.Helper()
		c := &corev1.PersistentVolumeClaim{}
		w.get(name, c)
		got := c.Spec.Resources.Requests.Storage().String()
		if class := c.Spec.StorageClassName; class != nil {
			got += " " + *class
		}
		if got != want {
			t.Errorf("claim %s has %s, want %s", name, got, want)
		}
		return c
	}
	claimOf(webhookName, "4Gi io2")
	claim := claimOf(deskName, "1Gi")

	large := &v1alpha1.CompanionStorage{Size: new(resource.MustParse("10Gi")), StorageClassName: new("typo")}
	for _, x := range []struct {
		phase    corev1.PersistentVolumeClaimPhase
		declared *v1alpha1.CompanionStorage
		want     string
	}{{corev1.ClaimPending, large, "10Gi typo"}, {corev1.ClaimPending, nil, "1Gi"}, {corev1.ClaimBound, large, "1Gi"}} {
		claim.Status.Phase = x.phase
		w.must(w.api.Status().Update(t.Context(), claim))
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].Storage = x.declared })
		w.wait(0)
		w.wait(0)
		claim = claimOf(deskName, x.want)
	}
	w.wantDesks(v1alpha1.ReasonReady, "")
}

func TestTheServiceOfADeskHasItsAnnotationsExceptInARehearsal(t *testing.T) {
	t.Parallel()
	const key = "cloud.google.com/backend-config"
	w := newServingDesk(t, "")
	pod, service := w.companionPod(deskName), &corev1.Service{}
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Desks[0].Service = &v1alpha1.DeskServiceSpec{Annotations: map[string]string{key: "desk"}}
	})
	w.settle()

	w.get(deskName, service)
	if service.Annotations[key] != "desk" || w.companionPod(deskName).UID != pod.UID {
		t.Errorf("the pod was replaced, or the Service has %v", service.Annotations)
	}
	if got := desired.Isolated(w.network()).Spec.Desks[0].Service; got != nil {
		t.Errorf("a rehearsal has %+v", got)
	}
}

func TestTheVerificationHasItsOwnResourcesAndARefusalNamesTheField(t *testing.T) {
	t.Parallel()
	w := newBackedUpCluster(t, `{validators: {replicas: 1}, backup: {url: "s3://books", credentialsSecret: bucket,
podTemplate: {resources: {requests: {memory: 200Mi}, limits: {memory: 300Mi}}}, verify: {resources: {limits: {memory: 2Gi}}}}}`)
	w.settle()
	writer, cron := &appsv1.Deployment{}, &batchv1.CronJob{}
	w.get(writerName, writer)
	w.get(verifierName, cron)
	for want, pod := range map[string]corev1.PodTemplateSpec{"200Mi 300Mi": writer.Spec.Template, "200Mi 2Gi": cron.Spec.JobTemplate.Spec.Template} {
		r := pod.Spec.Containers[0].Resources
		if got := r.Requests.Memory().String() + " " + r.Limits.Memory().String(); got != want {
			t.Errorf("%s has the memory %s, want %s", pod.Spec.Containers[0].Name, got, want)
		}
	}

	w.deleteObject(writerName, &corev1.Pod{})
	writer.Status.Conditions = []appsv1.DeploymentCondition{{
		Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue,
		Message: `pods "p" is forbidden: minimum memory usage per Container is 256Mi, but request is 200Mi`,
	}}
	w.must(w.api.Status().Update(t.Context(), writer))
	w.wait(time.Minute)
	w.wantFailing("resources of its podTemplate")

	w.get(writerName, writer)
	retried := writer.Annotations[desired.RetriggeredAnnotation]
	w.wait(time.Minute)
	if w.get(writerName, writer); writer.Annotations[desired.RetriggeredAnnotation] == retried {
		t.Error("the refused pod is left to the backoff of its ReplicaSet")
	}
}

func TestTheRestoreContainerHasItsOwnResources(t *testing.T) {
	t.Parallel()
	n := newFakeCluster(t, `{restore: {claimName: archive, resources: {limits: {memory: 2Gi}}}}`).network()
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
