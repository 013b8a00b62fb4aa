package controllers

import (
	"maps"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// The stages of a network in which a platform may interfere.
const (
	creation = "creation"
	rollout  = "rollout"
	reset    = "reset"
)

// neededFor has every resource that the operator writes, with the stages that cannot end without such a write.
var neededFor = map[string][]string{
	"serviceaccounts":        {creation},
	"secrets":                {creation},
	"configmaps":             {creation, reset}, // the fees of a successor are recorded with the genesis before they are sent
	"services":               {creation},
	"persistentvolumeclaims": {creation},
	"pods":                   {creation}, // only here: a real kubelet also refreshes the genesis of a pod that is not annotated
	"statefulsets":           {creation, rollout},
	"pods/eviction":          {rollout},
	"poddisruptionbudgets":   nil,
	"networkpolicies":        nil,
	"ingresses":              nil,
	"deployments":            nil,
	"cronjobs":               nil,
}

func TestTheTableOfResourcesHasAllThatTheOperatorMayWrite(t *testing.T) {
	t.Parallel()
	// The first three are no objects of a network, and replace_lost_test.go has the only write of a volume.
	others := []string{"events", "posnetworks/status", "posnetworks/finalizers", "persistentvolumes"}
	for _, rule := range clusterRole(t).Rules {
		writes := slices.ContainsFunc(rule.Verbs, func(verb string) bool { return verb != "get" && verb != "list" && verb != "watch" })
		for _, resource := range rule.Resources {
			if _, listed := neededFor[resource]; writes && !listed && !slices.Contains(others, resource) {
				t.Errorf("neededFor lacks %s", resource)
			}
		}
	}
}

// begin starts a stage while the platform has a policy, and returns whether that stage has ended. Its new label makes the
// operator write every object.
func (w *companyCluster) begin(stage string, policy func(resource string, o client.Object) error) (hasEnded func() bool) {
	w.t.Helper()
	if stage != creation {
		w.until("the network is well", w.isWell)
	}
	w.admit = policy
	w.declareTeam("payments")

	allVote := func() bool {
		status := w.network().Status
		return status.ReadyValidators == "4/4" && status.OnlineStake == "4000" && status.TotalStake == "4000"
	}
	switch stage {
	case rollout:
		w.declareTag("v2")
		return func() bool { return strings.Count(w.tags(), "v2") == 4 && allVote() }
	case reset:
		lost := w.network().Status.Validators[3].Address
		w.loseVolume(3)
		return func() bool { return w.network().Status.Validators[3].Address != lost && allVote() }
	}
	return allVote
}

// forEachWrite runs a test for each resource in each stage. The short run has each resource in one stage.
func forEachWrite(t *testing.T, test func(t *testing.T, resource, stage string)) {
	t.Helper()
	for i, resource := range slices.Sorted(maps.Keys(neededFor)) {
		for j, stage := range []string{creation, rollout, reset} {
			if testing.Short() && (i+len(t.Name()))%3 != j {
				continue
			}
			t.Run(resource+" in a "+stage, func(t *testing.T) {
				t.Parallel()
				test(t, resource, stage)
			})
		}
	}
}

func TestARefusedObjectStopsOnlyWhatNeedsIt(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		newCompanyCluster(t).outlast(resource, stage, policyText, func(o client.Object) error { return denied(resource, o) })
	})
}

func TestAWebhookThatIsDownStopsOnlyWhatNeedsIt(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		newCompanyCluster(t).outlast(resource, stage, "failed calling webhook", func(client.Object) error { return webhookDown() })
	})
}

// outlast fails each write of a resource until the status has a text, and the stage has ended unless it needs that resource.
func (w *companyCluster) outlast(resource, stage, text string, fail func(client.Object) error) {
	w.t.Helper()
	hasEnded := w.begin(stage, func(written string, o client.Object) error {
		if written != resource {
			return nil
		}
		return fail(o)
	})

	if !slices.Contains(neededFor[resource], stage) {
		w.until("the "+stage+" ends", hasEnded)
	}
	if isWritten := resource != "pods/eviction" || stage == rollout; isWritten {
		w.until("the status has the cause", func() bool { return strings.Contains(w.messages(), text) })
	}

	w.admit = nil
	w.until("the "+stage+" ends without the cause", hasEnded)
	w.settle()
}

func TestAWriteThatFailsOnceLosesNoStep(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		w := newCompanyCluster(t)
		failed := map[string]bool{} // by name
		hasEnded := w.begin(stage, func(written string, o client.Object) error {
			if written != resource || failed[o.GetName()] {
				return nil
			}
			failed[o.GetName()] = true
			return webhookDown()
		})

		w.until("the "+stage+" ends", hasEnded)
		w.admit = nil
		w.settle()
		w.log.wantNo("Stalled is True")
	})
}

func TestWhatAdmissionMakesOfAWriteCountsAsDeclared(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		w := newCompanyCluster(t)
		hasEnded := w.begin(stage, func(written string, o client.Object) error {
			if written == resource {
				adjust(o)
			}
			return nil
		})

		w.until("the "+stage+" ends", hasEnded)
		w.settle()
		if want := map[string]int{rollout: 4}[stage]; len(w.evicted) != want {
			t.Errorf("%v were evicted, want %d", w.evicted, want)
		}
		for _, reason := range []string{v1alpha1.ReasonObjectContested, v1alpha1.ReasonTemplateChanged, "network's default"} {
			w.log.wantNo(reason)
		}
	})
}

func adjustAll(_ string, o client.Object) error {
	adjust(o)
	return nil
}

// newAdjustedCluster has a network that is well on a platform that has always adjusted every write.
func newAdjustedCluster(t *testing.T) *companyCluster {
	t.Helper()
	w := newCompanyCluster(t)
	w.admit = adjustAll
	w.settle()
	return w
}

// touchStatefulSet writes the StatefulSet through admission, as kubectl does.
func (w *companyCluster) touchStatefulSet(change func(*corev1.PodTemplateSpec)) {
	w.t.Helper()
	w.editTemplate(func(template *corev1.PodTemplateSpec) {
		change(template)
		adjustTemplate(template)
	})
}

func TestAPolicyThatIsNewerThanTheNetworkRestartsNoPod(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(*companyCluster){
		"the operator scales": func(w *companyCluster) { w.scaleTo(5) },
		"the operator restarts after it has scaled": func(w *companyCluster) {
			w.scaleTo(5)
			w.round()
			w.restart()
		},
		"the policy engine is down after the operator has scaled": func(w *companyCluster) {
			w.scaleTo(5)
			w.round()
			w.admit = func(string, client.Object) error { return webhookDown() }
			for range 6 {
				w.round()
			}
			w.admit = adjustAll
		},
		"all writes are refused after the operator has scaled": func(w *companyCluster) {
			w.scaleTo(5)
			w.round()
			w.refuse("statefulsets", "")
			for range 6 {
				w.round()
			}
			w.admit = adjustAll
		},
		"another client writes": func(w *companyCluster) { w.touchStatefulSet(func(*corev1.PodTemplateSpec) {}) },
		"an earlier operator has recorded no image": func(w *companyCluster) {
			set := w.set()
			delete(set.Annotations, desired.DeclaredImagesAnnotation)
			w.must(w.api.Update(w.t.Context(), set))
			w.touchStatefulSet(func(*corev1.PodTemplateSpec) {})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newCompanyCluster(t)
			w.settle()
			pods, companions := w.podIdentities(), w.companionPods()

			w.admit = adjustAll
			write(w)
			w.settle()

			if now := w.podIdentities()[:4]; !slices.Equal(now, pods) {
				t.Errorf("the pods %v were replaced by %v", pods, now)
			}
			scaled := len(w.pods()) > len(pods) // the companions then get another list of nodes
			if !scaled && !slices.Equal(w.companionPods(), companions) {
				t.Error("a companion has restarted")
			}
			for _, reason := range []string{v1alpha1.ReasonTemplateChanged, "ImageChanged", "RolloutFinished"} {
				w.log.wantNo(reason)
			}
		})
	}
}

func TestCompanionsKeepTheMirrorThatAnEarlierOperatorGaveThem(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	w.settle()

	// Up to 0.8.0, the adjusted template is an edit, whose image the status and the companions get.
	set := w.set()
	delete(set.Annotations, desired.DeclaredImagesAnnotation)
	w.must(w.api.Update(t.Context(), set))
	w.touchStatefulSet(func(*corev1.PodTemplateSpec) {})
	w.must(w.reconcile(w.r)) // no policy is active yet, so this operator does the same
	w.runDeployment(writerName)
	w.runDeployment(deskName)
	companions := w.companionPods()

	w.admit = func(resource string, o client.Object) error {
		if resource == "statefulsets" {
			adjust(o)
		}
		return nil
	}
	w.settle()
	if !slices.Equal(w.companionPods(), companions) {
		t.Error("a companion has restarted")
	}
}

func TestADeploymentRestsAlthoughAPolicyAppendsAtEachWrite(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	w.admit = func(_ string, o client.Object) error {
		if deployment, ok := o.(*appsv1.Deployment); ok {
			pod := &deployment.Spec.Template.Spec
			adjustPod(pod)
			pod.Tolerations = append(pod.Tolerations, corev1.Toleration{Key: "spot"})
		}
		return nil
	}
	w.settle()
}

func TestALabelThatAPolicyOverridesIsNotWrittenAgainAndAgain(t *testing.T) {
	t.Parallel()
	w, r := readyNetwork(t, `{}`)
	w.admit = func(_ string, o client.Object) error {
		if labels := o.GetLabels(); labels["team"] != "" {
			labels["team"] = "platform"
		}
		return nil
	}
	w.declareTeam("payments")
	w.rounds(r, 5)

	writes := w.writes
	w.must(w.reconcile(r))
	if w.writes != writes {
		t.Errorf("at rest the operator has made %d writes", w.writes-writes)
	}
}

func TestARestartThatMeetsANewPolicyStillRestarts(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	w.settle()
	w.admit = adjustAll
	w.touchStatefulSet(func(p *corev1.PodTemplateSpec) { p.Annotations["kubectl.kubernetes.io/restartedAt"] = "now" })

	w.until("all pods are replaced", func() bool { return len(w.evicted) == 4 })
	w.settle()
	w.log.wantNo(v1alpha1.ReasonTemplateChanged)
}

func TestARollbackThatMeetsANewPolicyRestartsNoOtherPod(t *testing.T) {
	t.Parallel()
	w := newCompanyCluster(t)
	w.settle()
	w.admit = adjustAll
	w.noImage["mirror/posnet:typo@sha256:0123"] = true
	w.declareTag("typo")
	w.until("the rollout is blocked", func() bool { return w.network().Status.Reason == v1alpha1.ReasonRolloutBlocked })

	w.declareTag("")
	w.settle()
	if !slices.Equal(w.evicted, []string{"demo-3"}) {
		t.Errorf("%v were evicted", w.evicted)
	}
}

func TestAChangeOfTheNodesOnAPlatformKeepsTheImageAndTheCompanions(t *testing.T) {
	t.Parallel()
	w := newAdjustedCluster(t)
	companions := w.companionPods()
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.Labels = map[string]string{"only": "nodes"} })
	w.until("all pods are replaced", func() bool { return len(w.evicted) == 4 })
	w.settle()

	w.log.wantNo("ImageChanged")
	if !slices.Equal(w.companionPods(), companions) {
		t.Error("a companion has restarted")
	}

	w.declareTag("v2")
	w.round()
	w.log.wantInOrder("info ImageChanged: Changed the image from posnet:v1 to posnet:v2")
}

func TestAnEditByHandIsNoticedOnAPlatform(t *testing.T) {
	t.Parallel()
	w := newAdjustedCluster(t)
	deployment := &appsv1.Deployment{}
	w.get(writerName, deployment)
	admitted := deployment.Spec.DeepCopy()
	containerOf(&deployment.Spec.Template.Spec, "backup").Image = "mirror/posnet:other"
	w.must(w.api.Update(t.Context(), deployment))
	w.touchStatefulSet(addHostAlias)

	w.round()
	w.wantStalled(v1alpha1.ReasonTemplateChanged, "by hand (spec.hostAliases)")
	w.get(writerName, deployment)
	if got, want := containerOf(&deployment.Spec.Template.Spec, "backup").Image, admitted.Template.Spec.Containers[1].Image; got != want {
		t.Errorf("the writer has the image %s, want %s", got, want)
	}
}

func TestASecondOperatorIsNoticedOnAPlatform(t *testing.T) {
	t.Parallel()
	w := newAdjustedCluster(t)
	for range 7 {
		ingress := &networkingv1.Ingress{}
		w.get(desired.APIServiceName(testName), ingress)
		ingress.Spec.Rules[0].HTTP.Paths[0].Path = "/other"
		w.must(w.api.Update(t.Context(), ingress))
		w.must(w.reconcile(w.r))
	}
	w.wantStalled(v1alpha1.ReasonObjectContested, "Ingress demo-api is reverted")
}
