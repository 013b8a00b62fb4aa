package kube_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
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
	for _, rule := range fakecluster.ClusterRole(t).Rules {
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
func begin(w *fakecluster.CompanyCluster, stage string, policy func(resource string, o client.Object) error) (hasEnded func() bool) {
	w.T.Helper()
	if stage != creation {
		w.Until("the network is well", w.IsWell)
	}
	w.Admit = policy
	w.DeclareTeam("payments")

	allVote := func() bool {
		status := w.Network().Status
		return status.ReadyValidators == "4/4" && status.OnlineStake == "4000" && status.TotalStake == "4000"
	}
	switch stage {
	case rollout:
		w.DeclareTag("v2")
		return func() bool { return strings.Count(w.Tags(), "v2") == 4 && allVote() }
	case reset:
		lost := w.Network().Status.Validators[3].Address
		w.LoseVolume(3)
		return func() bool { return w.Network().Status.Validators[3].Address != lost && allVote() }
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
		outlast(fakecluster.NewCompanyCluster(t), resource, stage, fakecluster.PolicyText, func(o client.Object) error { return fakecluster.Denied(resource, o) })
	})
}

func TestAWebhookThatIsDownStopsOnlyWhatNeedsIt(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		outlast(fakecluster.NewCompanyCluster(t), resource, stage, "failed calling webhook", func(client.Object) error { return fakecluster.WebhookDown() })
	})
}

// outlast fails each write of a resource until the status has a text, and the stage has ended unless it needs that resource.
func outlast(w *fakecluster.CompanyCluster, resource, stage, text string, fail func(client.Object) error) {
	w.T.Helper()
	hasEnded := begin(w, stage, func(written string, o client.Object) error {
		if written != resource {
			return nil
		}
		return fail(o)
	})

	if !slices.Contains(neededFor[resource], stage) {
		w.Until("the "+stage+" ends", hasEnded)
	}
	if isWritten := resource != "pods/eviction" || stage == rollout; isWritten {
		w.Until("the status has the cause", func() bool { return strings.Contains(w.Messages(), text) })
	}

	w.Admit = nil
	w.Until("the "+stage+" ends without the cause", hasEnded)
	w.Settle()
}

func TestAWriteThatFailsOnceLosesNoStep(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		w := fakecluster.NewCompanyCluster(t)
		failed := map[string]bool{} // by name
		hasEnded := begin(w, stage, func(written string, o client.Object) error {
			if written != resource || failed[o.GetName()] {
				return nil
			}
			failed[o.GetName()] = true
			return fakecluster.WebhookDown()
		})

		w.Until("the "+stage+" ends", hasEnded)
		w.Admit = nil
		w.Settle()
		w.Log.WantNo("Stalled is True")
	})
}

func TestWhatAdmissionMakesOfAWriteCountsAsDeclared(t *testing.T) {
	t.Parallel()
	forEachWrite(t, func(t *testing.T, resource, stage string) {
		w := fakecluster.NewCompanyCluster(t)
		hasEnded := begin(w, stage, func(written string, o client.Object) error {
			if written == resource {
				fakecluster.Adjust(o)
			}
			return nil
		})

		w.Until("the "+stage+" ends", hasEnded)
		w.Settle()
		if want := map[string]int{rollout: 4}[stage]; len(w.Evicted) != want {
			t.Errorf("%v were evicted, want %d", w.Evicted, want)
		}
		for _, reason := range []string{v1alpha1.ReasonObjectContested, v1alpha1.ReasonTemplateChanged, "network's default"} {
			w.Log.WantNo(reason)
		}
	})
}

// touchStatefulSet writes the StatefulSet through admission, as kubectl does.
func touchStatefulSet(w *fakecluster.CompanyCluster, change func(*corev1.PodTemplateSpec)) {
	w.T.Helper()
	w.EditTemplate(func(template *corev1.PodTemplateSpec) {
		change(template)
		fakecluster.AdjustTemplate(template)
	})
}

func TestAPolicyThatIsNewerThanTheNetworkRestartsNoPod(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(*fakecluster.CompanyCluster){
		"the operator scales": func(w *fakecluster.CompanyCluster) { w.ScaleTo(5) },
		"the operator restarts after it has scaled": func(w *fakecluster.CompanyCluster) {
			w.ScaleTo(5)
			w.Round()
			w.Restart()
		},
		"the policy engine is down after the operator has scaled": func(w *fakecluster.CompanyCluster) {
			w.ScaleTo(5)
			w.Round()
			w.Admit = func(string, client.Object) error { return fakecluster.WebhookDown() }
			for range 6 {
				w.Round()
			}
			w.Admit = fakecluster.AdjustAll
		},
		"all writes are refused after the operator has scaled": func(w *fakecluster.CompanyCluster) {
			w.ScaleTo(5)
			w.Round()
			w.Refuse("statefulsets", "")
			for range 6 {
				w.Round()
			}
			w.Admit = fakecluster.AdjustAll
		},
		"another client writes": func(w *fakecluster.CompanyCluster) { touchStatefulSet(w, func(*corev1.PodTemplateSpec) {}) },
		"an earlier operator has recorded no image": func(w *fakecluster.CompanyCluster) {
			set := w.Set()
			delete(set.Annotations, desired.DeclaredImagesAnnotation)
			w.Must(w.API.Update(w.T.Context(), set))
			touchStatefulSet(w, func(*corev1.PodTemplateSpec) {})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewCompanyCluster(t)
			w.Settle()
			pods, companions := w.PodIdentities(), w.CompanionPods()

			w.Admit = fakecluster.AdjustAll
			write(w)
			w.Settle()

			if now := w.PodIdentities()[:4]; !slices.Equal(now, pods) {
				t.Errorf("the pods %v were replaced by %v", pods, now)
			}
			scaled := len(w.Pods()) > len(pods) // the companions then get another list of nodes
			if !scaled && !slices.Equal(w.CompanionPods(), companions) {
				t.Error("a companion has restarted")
			}
			for _, reason := range []string{v1alpha1.ReasonTemplateChanged, "ImageChanged", "RolloutFinished"} {
				w.Log.WantNo(reason)
			}
		})
	}
}

func TestCompanionsKeepTheMirrorThatAnEarlierOperatorGaveThem(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	w.Settle()

	// Up to 0.8.0, the adjusted template is an edit, whose image the status and the companions get.
	set := w.Set()
	delete(set.Annotations, desired.DeclaredImagesAnnotation)
	w.Must(w.API.Update(t.Context(), set))
	touchStatefulSet(w, func(*corev1.PodTemplateSpec) {})
	w.Must(w.Reconcile(w.R)) // no policy is active yet, so this operator does the same
	w.RunDeployment(fakecluster.WriterName)
	w.RunDeployment(fakecluster.DeskName)
	companions := w.CompanionPods()

	w.Admit = func(resource string, o client.Object) error {
		if resource == "statefulsets" {
			fakecluster.Adjust(o)
		}
		return nil
	}
	w.Settle()
	if !slices.Equal(w.CompanionPods(), companions) {
		t.Error("a companion has restarted")
	}
}

func TestADeploymentRestsAlthoughAPolicyAppendsAtEachWrite(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	w.Admit = func(_ string, o client.Object) error {
		if deployment, ok := o.(*appsv1.Deployment); ok {
			pod := &deployment.Spec.Template.Spec
			fakecluster.AdjustPod(pod)
			pod.Tolerations = append(pod.Tolerations, corev1.Toleration{Key: "spot"})
		}
		return nil
	}
	w.Settle()
}

func TestALabelThatAPolicyOverridesIsNotWrittenAgainAndAgain(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, `{}`)
	w.Admit = func(_ string, o client.Object) error {
		if labels := o.GetLabels(); labels["team"] != "" {
			labels["team"] = "platform"
		}
		return nil
	}
	w.DeclareTeam("payments")
	w.Rounds(r, 5)

	writes := w.Writes
	w.Must(w.Reconcile(r))
	if w.Writes != writes {
		t.Errorf("at rest the operator has made %d writes", w.Writes-writes)
	}
}

func TestARestartThatMeetsANewPolicyStillRestarts(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	w.Settle()
	w.Admit = fakecluster.AdjustAll
	touchStatefulSet(w, func(p *corev1.PodTemplateSpec) { p.Annotations["kubectl.kubernetes.io/restartedAt"] = "now" })

	w.Until("all pods are replaced", func() bool { return len(w.Evicted) == 4 })
	w.Settle()
	w.Log.WantNo(v1alpha1.ReasonTemplateChanged)
}

func TestARollbackThatMeetsANewPolicyRestartsNoOtherPod(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	w.Settle()
	w.Admit = fakecluster.AdjustAll
	w.NoImage["mirror/posnet:typo@sha256:0123"] = true
	w.DeclareTag("typo")
	w.Until("the rollout is blocked", func() bool { return w.Network().Status.Reason == v1alpha1.ReasonRolloutBlocked })

	w.DeclareTag("")
	w.Settle()
	if !slices.Equal(w.Evicted, []string{"demo-3"}) {
		t.Errorf("%v were evicted", w.Evicted)
	}
}

func TestAChangeOfTheNodesOnAPlatformKeepsTheImageAndTheCompanions(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewAdjustedCluster(t)
	companions := w.CompanionPods()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.PodTemplate.Labels = map[string]string{"only": "nodes"} })
	w.Until("all pods are replaced", func() bool { return len(w.Evicted) == 4 })
	w.Settle()

	w.Log.WantNo("ImageChanged")
	if !slices.Equal(w.CompanionPods(), companions) {
		t.Error("a companion has restarted")
	}

	w.DeclareTag("v2")
	w.Round()
	w.Log.WantInOrder("info ImageChanged: Changed the image from posnet:v1 to posnet:v2")
}

func TestAnEditByHandIsNoticedOnAPlatform(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewAdjustedCluster(t)
	deployment := &appsv1.Deployment{}
	w.Get(fakecluster.WriterName, deployment)
	admitted := deployment.Spec.DeepCopy()
	fakecluster.ContainerOf(&deployment.Spec.Template.Spec, "backup").Image = "mirror/posnet:other"
	w.Must(w.API.Update(t.Context(), deployment))
	touchStatefulSet(w, fakecluster.AddHostAlias)

	w.Round()
	w.WantStalled(v1alpha1.ReasonTemplateChanged, "by hand (spec.hostAliases)")
	w.Get(fakecluster.WriterName, deployment)
	if got, want := fakecluster.ContainerOf(&deployment.Spec.Template.Spec,
		"backup").Image, admitted.Template.Spec.Containers[1].Image; got != want {
		t.Errorf("the writer has the image %s, want %s", got, want)
	}
}

func TestASecondOperatorIsNoticedOnAPlatform(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewAdjustedCluster(t)
	for range 7 {
		ingress := &networkingv1.Ingress{}
		w.Get(desired.APIServiceName(fakecluster.Name), ingress)
		ingress.Spec.Rules[0].HTTP.Paths[0].Path = "/other"
		w.Must(w.API.Update(t.Context(), ingress))
		w.Must(w.Reconcile(w.R))
	}
	w.WantStalled(v1alpha1.ReasonObjectContested, "Ingress demo-api is reverted")
}
