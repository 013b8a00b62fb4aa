package kube_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

// This file has policies that do not treat each write alike: they act only on creation, have another result each time, or
// never answer.

func TestWhatAdmissionMakesOfACreationIsKept(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		w := fakecluster.NewCompanyCluster(t)
		created := map[string]client.Object{}
		hasEnded := begin(w, stage, func(written string, o client.Object) error {
			if written == resource && resource != "pods/eviction" && !w.Get(o.GetName(), o.DeepCopyObject().(client.Object)) {
				fakecluster.Adjust(o)
				created[o.GetName()] = o.DeepCopyObject().(client.Object)
			}
			return nil
		})
		w.Until("the "+stage+" ends", hasEnded)
		w.Settle()

		for name, o := range created {
			// The operator changes these as the network starts, and the StatefulSet with each record.
			if !w.Get(name, o) || resource == "poddisruptionbudgets" || resource == "configmaps" || name == "demo-backup-reader" {
				continue
			}
			again := o.DeepCopyObject().(client.Object)
			if set, isSet := again.(*appsv1.StatefulSet); isSet {
				fakecluster.AdjustTemplate(&set.Spec.Template)
			} else {
				fakecluster.Adjust(again)
			}
			if !equality.Semantic.DeepEqual(o, again) {
				t.Errorf("%s is\n%+v\nand the policy has made it\n%+v", name, o, again)
			}
		}
		w.Log.WantNo(v1alpha1.ReasonObjectContested)
		w.Log.WantNo(v1alpha1.ReasonTemplateChanged)
	})
}

// silence is the answer of a webhook that lets the API server wait. It fails the test if a reconcile waits twice.
func silence(w *fakecluster.CompanyCluster) func(client.Object) error {
	var lastEnded time.Time // the clock moves on between reconciles
	return func(o client.Object) error {
		if w.Clock.Equal(lastEnded) {
			w.T.Errorf("after a timeout, the same reconcile waits for %s", o.GetName())
		}
		w.Clock = w.Clock.Add(10 * time.Second)
		lastEnded = w.Clock
		return apierrors.NewInternalError(errors.New("failed calling webhook: context deadline exceeded"))
	}
}

func TestAWebhookThatNeverAnswersStopsOnlyWhatNeedsIt(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		w := fakecluster.NewCompanyCluster(t)
		outlast(w, resource, stage, "failed calling webhook", silence(w))
	})
}

func TestTheBudgetFollowsAResetWhileAllOtherWritesTimeOut(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	silence := silence(w)
	begin(w, rollout, func(resource string, o client.Object) error {
		if resource == "poddisruptionbudgets" {
			return nil
		}
		return silence(o)
	})
	for range 30 {
		w.Round()
	}

	// One reconcile may wait for the dry run, which comes before the budget.
	w.LoseVolume(3)
	w.Kubernetes()
	w.Round()
	w.Round()
	if w.MayEvict("demo-2") {
		t.Error("a second validator may be evicted")
	}
}

func TestANewBudgetDoesNotWaitBehindTheTimeoutOfAnEarlierOne(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*fakecluster.CompanyCluster){
		"it is deleted":    func(w *fakecluster.CompanyCluster) { w.DeleteObject(fakecluster.Name, &policyv1.PodDisruptionBudget{}) },
		"a volume is lost": func(w *fakecluster.CompanyCluster) { w.LoseVolume(3) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewCompanyCluster(t)
			w.Settle()
			silence, budgetIsSilent, budgetTimeouts, budgetWrites := silence(w), true, 0, 0
			w.Admit = func(resource string, o client.Object) error {
				switch {
				case resource != "poddisruptionbudgets":
				case budgetIsSilent:
					budgetTimeouts++
				default:
					budgetWrites++
					return nil
				}
				return silence(o)
			}
			w.DeclareTeam("payments")
			w.Until("all writes have timed out, and the budget's again", func() bool { return budgetTimeouts == 2 })

			budgetIsSilent = false
			change(w)
			w.Kubernetes()
			w.Round()
			w.Round()
			if budgetWrites == 0 {
				t.Error("the budget waits for its turn")
			}
		})
	}
}

func TestAllWritesResumeSoonAfterAWebhookReturns(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	w.Settle()
	silence := silence(w)
	w.Admit = func(_ string, o client.Object) error { return silence(o) }
	w.DeclareTeam("payments")
	for range 30 {
		w.Round()
	}

	w.Admit = nil
	for range 4 {
		w.Round()
	}
	if !w.IsWell() {
		t.Errorf("the network is not well:\n%s", w.Messages())
	}
}

// restlessPolicies give a pod template another content at each write.
func restlessPolicies() map[string]func(template *corev1.PodTemplateSpec, write int) {
	stamp := func(template *corev1.PodTemplateSpec, write int) {
		metav1.SetMetaDataAnnotation(&template.ObjectMeta, "admitted-at", fmt.Sprint(write))
	}
	return map[string]func(*corev1.PodTemplateSpec, int){
		"it appends": func(template *corev1.PodTemplateSpec, _ int) {
			template.Spec.Tolerations = append(template.Spec.Tolerations, corev1.Toleration{Key: "spot"})
		},
		"it writes the time": stamp,
		"it writes the time, and replaces values": func(template *corev1.PodTemplateSpec, write int) {
			fakecluster.AdjustTemplate(template)
			stamp(template, write)
		},
	}
}

func rewriteTemplates(w *fakecluster.CompanyCluster, change func(*corev1.PodTemplateSpec, int)) {
	writes := 0
	w.Admit = func(_ string, o client.Object) error {
		if set, isSet := o.(*appsv1.StatefulSet); isSet {
			writes++
			change(&set.Spec.Template, writes)
		}
		return nil
	}
}

// comesToRest checks that the operator ends its writes of the StatefulSet, and names the policy.
func comesToRest(w *fakecluster.CompanyCluster, validators int) {
	w.T.Helper()
	for range 30 {
		w.Round()
	}
	before := w.Set().ResourceVersion
	for range 10 {
		w.Round()
	}
	if w.Set().ResourceVersion != before {
		w.T.Error("the operator keeps writing the StatefulSet")
	}
	if got, want := w.Network().Status.ReadyValidators, fmt.Sprintf("%d/%d", validators, validators); got != want {
		w.T.Errorf("%s validators are ready, want %s", got, want)
	}
	w.WantStalled(v1alpha1.ReasonObjectContested, "an admission policy changes StatefulSet demo anew at each write (")
	w.Log.WantNo("by hand")
}

func TestAPolicyThatChangesEachWriteReplacesNoValidator(t *testing.T) {
	t.Parallel()
	for name, change := range restlessPolicies() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewCompanyCluster(t)
			rewriteTemplates(w, change)
			w.Until("there are pods", func() bool { return len(w.PodIdentities()) == 4 })
			pods := w.PodIdentities()
			comesToRest(w, 4)

			w.DeclareTeam("payments")
			comesToRest(w, 4)
			w.Restart()
			w.ScaleTo(5)
			comesToRest(w, 5)

			w.Admit = nil // as the status advises
			w.Settle()
			if now := w.PodIdentities()[:4]; !slices.Equal(now, pods) {
				t.Errorf("the pods %v were replaced by %v", pods, now)
			}
		})
	}
}

func TestAPolicyThatChangesEachWriteLetsARolloutEndOrRollBack(t *testing.T) {
	t.Parallel()
	for name, change := range restlessPolicies() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewCompanyCluster(t)
			w.Settle()
			rewriteTemplates(w, change)
			w.DeclareTag("v2")
			comesToRest(w, 4)
			if len(w.Evicted) != 4 || strings.Count(w.Tags(), "v2") != 4 {
				t.Fatalf("%v were evicted, and the pods run %s", w.Evicted, w.Tags())
			}

			w.NoImage["posnet:typo"], w.NoImage["mirror/posnet:typo@sha256:0123"] = true, true
			w.DeclareTag("typo")
			w.Until("the rollout is blocked", func() bool { return strings.Contains(w.Messages(), "last template that worked") })
			w.DeclareTag("v2")
			comesToRest(w, 4)
			if !slices.Equal(w.Evicted[4:], []string{"demo-3"}) {
				t.Errorf("after the first rollout, %v were evicted", w.Evicted[4:])
			}
		})
	}
}

func TestADeploymentRestsAlthoughAPolicyWritesTheTime(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	w.Settle()
	writes := 0
	w.Admit = func(_ string, o client.Object) error {
		if deployment, ok := o.(*appsv1.Deployment); ok && o.GetName() == fakecluster.DeskName {
			writes++
			restlessPolicies()["it writes the time, and replaces values"](&deployment.Spec.Template, writes)
		}
		return nil
	}
	w.DeclareTeam("payments")
	for range 20 {
		w.Round()
	}

	if writes > 2 || !strings.Contains(w.Messages(), "changes Deployment "+fakecluster.DeskName+" anew at each write") {
		t.Errorf("after %d writes, the status is:\n%s", writes, w.Messages())
	}
}

func TestReplicasThatAreSetBackAreNotBlamedOnASecondOperator(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, `{}`)
	w.Rounds(r, 3)
	w.ScaleTo(5)
	for range 9 {
		set := w.Set()
		set.Spec.Replicas = new(int32(4))
		w.Must(w.API.Update(t.Context(), set))
		w.Must(w.Reconcile(r))
	}
	w.WantStalled(v1alpha1.ReasonObjectContested, "a policy or an autoscaler sets its replicas")
}
