package controllers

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
)

// This file has policies that do not treat each write alike: they act only on creation, have another result each time, or
// never answer.

func TestWhatAdmissionMakesOfACreationIsKept(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		w := newCompanyCluster(t)
		created := map[string]client.Object{}
		hasEnded := w.begin(stage, func(written string, o client.Object) error {
			if written == resource && resource != "pods/eviction" && !w.get(o.GetName(), o.DeepCopyObject().(client.Object)) {
				adjust(o)
				created[o.GetName()] = o.DeepCopyObject().(client.Object)
			}
			return nil
		})
		w.until("the "+stage+" ends", hasEnded)
		w.settle()

		for name, o := range created {
			// The operator changes these as the network starts, and the StatefulSet with each record.
			if !w.get(name, o) || resource == "poddisruptionbudgets" || resource == "configmaps" || name == "demo-backup-reader" {
				continue
			}
			again := o.DeepCopyObject().(client.Object)
			if set, isSet := again.(*appsv1.StatefulSet); isSet {
				adjustTemplate(&set.Spec.Template)
			} else {
				adjust(again)
			}
			if !equality.Semantic.DeepEqual(o, again) {
				t.Errorf("%s is\n%+v\nand the policy has made it\n%+v", name, o, again)
			}
		}
		w.log.wantNo(v1alpha1.ReasonObjectContested)
		w.log.wantNo(v1alpha1.ReasonTemplateChanged)
	})
}

// silence is the answer of a webhook that lets the API server wait. It fails the test if a reconcile waits twice.
func (w *companyCluster) silence() func(client.Object) error {
	var lastEnded time.Time // the clock moves on between reconciles
	return func(o client.Object) error {
		if w.clock.Equal(lastEnded) {
			w.t.Errorf("after a timeout, the same reconcile waits for %s", o.GetName())
		}
		w.clock = w.clock.Add(10 * time.Second)
		lastEnded = w.clock
		return apierrors.NewInternalError(errors.New("failed calling webhook: context deadline exceeded"))
	}
}

func TestAWebhookThatNeverAnswersStopsOnlyWhatNeedsIt(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		w := newCompanyCluster(t)
		w.outlast(resource, stage, "failed calling webhook", w.silence())
	})
}

func TestTheBudgetFollowsAResetWhileAllOtherWritesTimeOut(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	silence := w.silence()
	w.begin(rollout, func(resource string, o client.Object) error {
		if resource == "poddisruptionbudgets" {
			return nil
		}
		return silence(o)
	})
	for range 30 {
		w.round()
	}

	// One reconcile may wait for the dry run, which comes before the budget.
	w.loseVolume(3)
	w.kubernetes()
	w.round()
	w.round()
	if w.mayEvict("demo-2") {
		t.Error("a second validator may be evicted")
	}
}

func TestANewBudgetDoesNotWaitBehindTheTimeoutOfAnEarlierOne(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*companyCluster){
		"it is deleted":    func(w *companyCluster) { w.deleteObject(testName, &policyv1.PodDisruptionBudget{}) },
		"a volume is lost": func(w *companyCluster) { w.loseVolume(3) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newCompanyCluster(t)
			w.settle()
			silence, budgetIsSilent, budgetTimeouts, budgetWrites := w.silence(), true, 0, 0
			w.admit = func(resource string, o client.Object) error {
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
			w.declareTeam("payments")
			w.until("all writes have timed out, and the budget's again", func() bool { return budgetTimeouts == 2 })

			budgetIsSilent = false
			change(w)
			w.kubernetes()
			w.round()
			w.round()
			if budgetWrites == 0 {
				t.Error("the budget waits for its turn")
			}
		})
	}
}

func TestAllWritesResumeSoonAfterAWebhookReturns(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	w.settle()
	silence := w.silence()
	w.admit = func(_ string, o client.Object) error { return silence(o) }
	w.declareTeam("payments")
	for range 30 {
		w.round()
	}

	w.admit = nil
	for range 4 {
		w.round()
	}
	if !w.isWell() {
		t.Errorf("the network is not well:\n%s", w.messages())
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
			adjustTemplate(template)
			stamp(template, write)
		},
	}
}

func (w *companyCluster) rewriteTemplates(change func(*corev1.PodTemplateSpec, int)) {
	writes := 0
	w.admit = func(_ string, o client.Object) error {
		if set, isSet := o.(*appsv1.StatefulSet); isSet {
			writes++
			change(&set.Spec.Template, writes)
		}
		return nil
	}
}

// comesToRest checks that the operator ends its writes of the StatefulSet, and names the policy.
func (w *companyCluster) comesToRest(validators int) {
	w.t.Helper()
	for range 30 {
		w.round()
	}
	before := w.set().ResourceVersion
	for range 10 {
		w.round()
	}
	if w.set().ResourceVersion != before {
		w.t.Error("the operator keeps writing the StatefulSet")
	}
	if got, want := w.network().Status.ReadyValidators, fmt.Sprintf("%d/%d", validators, validators); got != want {
		w.t.Errorf("%s validators are ready, want %s", got, want)
	}
	w.wantStalled(v1alpha1.ReasonObjectContested, "an admission policy changes StatefulSet demo anew at each write (")
	w.log.wantNo("by hand")
}

func TestAPolicyThatChangesEachWriteReplacesNoValidator(t *testing.T) {
	t.Parallel()
	for name, change := range restlessPolicies() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newCompanyCluster(t)
			w.rewriteTemplates(change)
			w.until("there are pods", func() bool { return len(w.podIdentities()) == 4 })
			pods := w.podIdentities()
			w.comesToRest(4)

			w.declareTeam("payments")
			w.comesToRest(4)
			w.restart()
			w.scaleTo(5)
			w.comesToRest(5)

			w.admit = nil // as the status advises
			w.settle()
			if now := w.podIdentities()[:4]; !slices.Equal(now, pods) {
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
			w := newCompanyCluster(t)
			w.settle()
			w.rewriteTemplates(change)
			w.declareTag("v2")
			w.comesToRest(4)
			if len(w.evicted) != 4 || strings.Count(w.tags(), "v2") != 4 {
				t.Fatalf("%v were evicted, and the pods run %s", w.evicted, w.tags())
			}

			w.noImage["posnet:typo"], w.noImage["mirror/posnet:typo@sha256:0123"] = true, true
			w.declareTag("typo")
			w.until("the rollout is blocked", func() bool { return strings.Contains(w.messages(), "last template that worked") })
			w.declareTag("v2")
			w.comesToRest(4)
			if !slices.Equal(w.evicted[4:], []string{"demo-3"}) {
				t.Errorf("after the first rollout, %v were evicted", w.evicted[4:])
			}
		})
	}
}

func TestADeploymentRestsAlthoughAPolicyWritesTheTime(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	w.settle()
	writes := 0
	w.admit = func(_ string, o client.Object) error {
		if deployment, ok := o.(*appsv1.Deployment); ok && o.GetName() == deskName {
			writes++
			restlessPolicies()["it writes the time, and replaces values"](&deployment.Spec.Template, writes)
		}
		return nil
	}
	w.declareTeam("payments")
	for range 20 {
		w.round()
	}

	if writes > 2 || !strings.Contains(w.messages(), "changes Deployment "+deskName+" anew at each write") {
		t.Errorf("after %d writes, the status is:\n%s", writes, w.messages())
	}
}

func TestReplicasThatAreSetBackAreNotBlamedOnASecondOperator(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, `{}`)
	w.rounds(r, 3)
	w.scaleTo(5)
	for range 9 {
		set := w.set()
		set.Spec.Replicas = new(int32(4))
		w.must(w.api.Update(t.Context(), set))
		w.must(w.reconcile(r))
	}
	w.wantStalled(v1alpha1.ReasonObjectContested, "a policy or an autoscaler sets its replicas")
}
