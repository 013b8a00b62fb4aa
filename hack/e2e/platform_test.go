package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
)

// The namespace refuses the Ingress and a budget of 0, raises requests, names a mirror, adds a label, puts a sidecar first,
// and injects a proxy that reaches nothing.
func TestANetworkWithABackupAndADeskRunsOnThePlatformOfACompany(t *testing.T) {
	onlyInFull(t)
	parallelFirst(t)
	needsLocalCluster(t)
	e := cluster(t)
	namespace := e.namespace(t)
	p := e.startPlatform(t, namespace)

	s := sample(t, "demo.yaml")
	s.Name = "web" // as in the manual
	s.Spec.API.Ingress = &v1alpha1.IngressSpec{Host: "ledger.example.com"}
	addCompanions(s)
	s.Spec.Backup.Verify = &v1alpha1.VerifySpec{Schedule: "* * * * *"}
	e.createArchiveClaim(t, namespace)
	n := e.apply(t, namespace, s)

	n.condition(v1alpha1.ConditionReady, metav1.ConditionTrue)
	n.companionsWork()
	n.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonObjectRefused)
	if message := n.condition(v1alpha1.ConditionDegraded, metav1.ConditionTrue).Message; !strings.Contains(message, "spec.api.ingress") {
		t.Errorf("the refusal has no remedy: %s", message)
	}
	companions := n.deployedPods()

	// The successor gets its stake, although the Ingress and the budget are refused.
	lost, err := n.getPod(t.Context(), 3)
	must(t, err)
	n.typed(t.TempDir(), "kubectl delete pvc data-web-3 --wait=false && kubectl delete pod web-3")
	n.podReplaced(3, lost)
	n.validate(4, pos(t, string(s.Spec.Validators.Stake)))

	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.API.Ingress = nil })
	n.annotate("next")
	n.rolledTo("next")
	n.reports(v1alpha1.ConditionReady, v1alpha1.ReasonReady)
	n.condition(v1alpha1.ConditionDegraded, metav1.ConditionFalse)
	n.verifiesAgain()

	writes := p.workloadWrites.Load()
	n.verifiesAgain()
	if more := p.workloadWrites.Load() - writes; more > 0 {
		t.Errorf("at rest, the operator has written the workloads %d times", more)
	}
	if now := n.deployedPods(); !slices.Equal(now, companions) {
		t.Errorf("the pods beside the nodes were %q, and are %q", companions, now)
	}
	if warning := n.get().Status.Warning; warning != "" {
		t.Errorf("status.warning is %s", warning)
	}
	if logged := n.typed(t.TempDir(), "kubectl logs deployment/web-backup"); !strings.Contains(logged, "posnet") {
		t.Errorf("kubectl does not show the log of the writer: %q", logged)
	}

	reasons := strings.Fields(n.typed(t.TempDir(), "kubectl get events -o jsonpath='{.items[*].reason}'"))
	for _, reason := range []string{"ImageChanged", v1alpha1.ReasonTemplateChanged, v1alpha1.ReasonObjectContested} {
		if slices.Contains(reasons, reason) {
			t.Errorf("there is an event %s", reason)
		}
	}
}

const archiveClaim = "archive"

// addCompanions declares a desk, and a backup on the claim of [env.createArchiveClaim].
func addCompanions(n *v1alpha1.PoSNetwork) {
	small := &v1alpha1.CompanionTemplate{
		Resources: &v1alpha1.CompanionResources{Requests: map[string]resource.Quantity{"cpu": resource.MustParse(podCPU)}},
	}
	account := v1alpha1.AccountAddress(chain.Address(companyAccount.Public()).String())
	n.Spec.Backup = &v1alpha1.BackupSpec{ClaimName: archiveClaim}
	n.Spec.Backup.PodTemplate, n.Spec.Backup.Unencrypted = small, true
	n.Spec.Desks = []v1alpha1.DeskSpec{{Name: "finance", Accounts: []v1alpha1.AccountAddress{account}, PodTemplate: small}}
}

func (e *env) createArchiveClaim(t *testing.T, namespace string) {
	t.Helper()
	must(t, e.api.Create(t.Context(), &corev1.PersistentVolumeClaim{
		Namespace: namespace, Name: archiveClaim,
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
		},
	}))
}

// companionsWork waits for those of [addCompanions].
func (n *network) companionsWork() {
	n.t.Helper()
	n.condition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue)
	n.condition(v1alpha1.ConditionDesksReady, metav1.ConditionTrue)
}

// deployedPods is [network.pods] for the writer and the desk.
func (n *network) deployedPods() []string {
	return slices.DeleteFunc(n.pods(), func(pod string) bool {
		isRun := strings.HasPrefix(pod, n.name+"-backup-verify") || strings.HasPrefix(pod, n.name+"-backup-survey")
		return isRun || !strings.HasPrefix(pod, n.name+"-backup-") && !strings.HasPrefix(pod, n.name+"-desk-")
	})
}

// verifiesAgain waits until a Job of the verification that starts from now on is complete, and the status has its time.
func (n *network) verifiesAgain() {
	n.t.Helper()
	since := metav1.Now()
	eventually(n.t, "another verification succeeds", func(ctx context.Context) error {
		var jobs batchv1.JobList
		if err := n.api.List(ctx, &jobs, client.InNamespace(n.namespace)); err != nil {
			return err
		}
		isNewSuccess := func(job batchv1.Job) bool { return since.Before(&job.CreationTimestamp) && job.Status.Succeeded > 0 }
		if verified := n.get().Status.Backup.VerifiedTime; !slices.ContainsFunc(jobs.Items, isNewSuccess) || !since.Before(verified) {
			return fmt.Errorf("there are %d Jobs, and verifiedTime is %v", len(jobs.Items), verified)
		}
		return nil
	})
}
