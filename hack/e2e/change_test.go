package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

// A network is changed all day, by people who make mistakes, under a light load. Each part begins where the one before
// ended, and is judged from the chain: it makes transfers final all the time.
//
// The test is not parallel. While one validator is down, a round fails if any other gets no CPU time for
// [longProposeTimeout], so heavy load would still count against the limit of [network.quick].
func TestADayOfChanges(t *testing.T) {
	onlyInFull(t)
	needsCluster(t)
	e, err := prepare()
	must(t, err)

	s := demoForCountingRounds(t)
	// Never: an image that does not exist must not be asked for at a registry that is not the tests' own.
	s.Spec.Image.Tag, s.Spec.Image.PullPolicy = "v0-typo", "Never"
	n := e.apply(t, e.namespace(t), s)
	if !t.Run("a typo in the first apply is corrected", func(t *testing.T) { firstApplyCorrected(n.within(t)) }) {
		return
	}
	for _, part := range []struct {
		name string
		run  func(*network)
	}{
		{"a bad image stops at one pod, and the good one goes everywhere", badImageThenGood},
		{"the API server refuses new pods, and one that dies comes back", refusedThenOneDies},
		{"a validator that needs more memory gets it first", memoryRaised},
		{"machines are drained while a roll is on", drainedWhileRolling},
		{"operators are killed in the middle of a roll", operatorKilled},
		{"two operators look after it for a while", twoOperators},
		{"the network is orphaned and applied again", orphaned},
		{"a fifth validator joins, and leaves again", scaledUpAndDown},
		{"a validator that is away counts when others are to leave", scaledDownWithAQuorum},
		{"a validator that is evicted again and again is reported", evictedAgain},
	} {
		if !t.Run(part.name, func(t *testing.T) {
			m := n.within(t)
			steady := m.steady()
			part.run(m)
			steady()
		}) {
			return
		}
	}
}

// steady pays all the time, and the returned function fails if nothing became final, or not quickly.
func (n *network) steady() func() {
	n.t.Helper()
	const through = 2 // the parts trouble the others more
	from := n.height(through)
	stop := n.traffic(through)
	return func() {
		n.t.Helper()
		if final := stop(); len(final) == 0 {
			n.t.Error("no payment became final")
		}
		n.quick(through, from)
	}
}

func firstApplyCorrected(n *network) {
	c := n.condition(v1alpha1.ConditionStalled, metav1.ConditionTrue)
	if c.Reason != v1alpha1.ReasonPodStuck {
		n.t.Errorf("Stalled is %+v", c)
	}
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Image.Tag = "" })
	n.ready()
}

// template waits until all pods satisfy a condition of their spec. Each pod gets its own time limit, in the order of a rollout.
func (n *network) template(what string, has func(*corev1.PodSpec) bool) {
	n.t.Helper()
	for i := 3; i >= 0; i-- {
		eventually(n.t, n.pod(i)+" has "+what, func(ctx context.Context) error {
			p, err := n.getPod(ctx, i)
			if err == nil && !has(&p.Spec) {
				err = errors.New("it has an older template")
			}
			return err
		})
	}
	n.ready()
}

func badImageThenGood(n *network) {
	good := n.get().Status.Image
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Image.Tag = "v1-typo" })
	c := n.condition(v1alpha1.ConditionDegraded, metav1.ConditionTrue)
	if c.Reason != v1alpha1.ReasonRolloutBlocked {
		n.t.Errorf("Degraded is %+v", c)
	}
	n.condition(v1alpha1.ConditionReady, metav1.ConditionTrue)
	set := &appsv1.StatefulSet{}
	eventually(n.t, "the last good template is back", func(ctx context.Context) error {
		must(n.t, n.api.Get(ctx, n.key(n.name), set))
		if image := set.Spec.Template.Spec.Containers[0].Image; image != good {
			return fmt.Errorf("its image is %s", image)
		}
		return nil
	})
	n.edit(func(o *v1alpha1.PoSNetwork) {
		o.Spec.Image.Tag = ""
		o.Spec.Resources = limits("300Mi")
	})
	n.template("the good image and the new limit", func(s *corev1.PodSpec) bool {
		return s.Containers[0].Image == good && s.Containers[0].Resources.Limits.Memory().String() == "300Mi"
	})
}

// refusedThenOneDies asks for pods that the API server refuses. The last good template is restored, so that any pod can be replaced.
func refusedThenOneDies(n *network) {
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Scheduling.PriorityClassName = "missing" })
	n.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonRolloutBlocked)
	const victim = 1
	old, err := n.getPod(n.t.Context(), victim)
	must(n.t, err)
	must(n.t, n.api.Delete(n.t.Context(), old))
	n.podReplaced(victim, old)
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Scheduling.PriorityClassName = "" })
	n.ready()
}

// evictedAgain limits the disk space of new pods so that the kubelet evicts each of them. It comes last: that is reported for some minutes.
func evictedAgain(n *network) {
	n.scale(4) // so that the others hold a quorum
	n.validate(4, pos(n.t, string(n.get().Spec.Validators.Stake)))
	n.ready()
	small := corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse("16Ki")}
	limit := &corev1.LimitRange{
		Name: "team", Namespace: n.namespace,
		Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{
			{Type: corev1.LimitTypeContainer, Default: small, DefaultRequest: small},
		}},
	}
	must(n.t, n.api.Create(n.t.Context(), limit))
	pod, err := n.getPod(n.t.Context(), 3)
	must(n.t, err)
	must(n.t, n.api.Delete(n.t.Context(), pod))
	n.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonPodStuck)
	must(n.t, n.api.Delete(n.t.Context(), limit))
}

func limits(memory string) *v1alpha1.ResourcesSpec {
	return &v1alpha1.ResourcesSpec{
		Requests: map[string]resource.Quantity{"cpu": resource.MustParse(podCPU), "memory": resource.MustParse("64Mi")},
		Limits:   map[string]resource.Quantity{"memory": resource.MustParse(memory)},
	}
}

// memoryRaised gives validator 0 alone a limit that no node can start with: while the operator is paused, by the
// StatefulSet.
func memoryRaised(n *network) {
	ctx := n.t.Context()
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Paused = true })
	eventually(n.t, "the operator pauses", func(context.Context) error {
		if o := n.get(); o.Status.ObservedGeneration != o.Generation {
			return fmt.Errorf("it has seen generation %d of %d", o.Status.ObservedGeneration, o.Generation)
		}
		return nil
	})
	set := &appsv1.StatefulSet{}
	must(n.t, n.api.Get(ctx, n.key(n.name), set))
	old := set.DeepCopy()
	set.Spec.Template.Spec.Containers[0].Resources.Limits[corev1.ResourceMemory] = resource.MustParse("8Mi")
	set.Spec.Template.Spec.Containers[0].Resources.Requests[corev1.ResourceMemory] = resource.MustParse("8Mi")
	must(n.t, n.api.Patch(ctx, set, client.MergeFrom(old)))
	eventually(n.t, "the StatefulSet has its newest revision", func(ctx context.Context) error {
		must(n.t, n.api.Get(ctx, n.key(n.name), set))
		if set.Status.ObservedGeneration != set.Generation {
			return fmt.Errorf("not yet")
		}
		return nil
	})
	n.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonTemplateChanged)
	victim, err := n.getPod(ctx, 0)
	must(n.t, err)
	must(n.t, n.api.Delete(ctx, victim))
	eventually(n.t, "validator 0 fails for want of memory", func(ctx context.Context) error {
		p, err := n.getPod(ctx, 0)
		if err != nil {
			return err
		}
		for _, c := range p.Status.ContainerStatuses {
			if c.RestartCount > 0 || (c.State.Waiting != nil && c.State.Waiting.Reason != "ContainerCreating") {
				return nil
			}
		}
		if n.sandboxRanOutOfMemory(p) {
			return nil
		}
		return fmt.Errorf("phase %s, %+v", p.Status.Phase, p.Status.ContainerStatuses)
	})
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Paused, o.Spec.Resources = false, limits("320Mi") })
	n.template("the raised limit", func(s *corev1.PodSpec) bool {
		return s.Containers[0].Resources.Limits.Memory().String() == "320Mi"
	})
}

// sandboxRanOutOfMemory reports whether the pod's limit was too low even for the container runtime. Only an event says so.
func (n *network) sandboxRanOutOfMemory(p *corev1.Pod) bool {
	events := &corev1.EventList{}
	must(n.t, n.api.List(n.t.Context(), events, client.InNamespace(n.namespace)))
	return slices.ContainsFunc(events.Items, func(e corev1.Event) bool {
		return e.InvolvedObject.UID == p.UID && e.Reason == "FailedCreatePodSandBox" && strings.Contains(e.Message, "OOM-killed")
	})
}

// annotate changes the pod template in a harmless way.
func (n *network) annotate(value string) {
	n.edit(func(o *v1alpha1.PoSNetwork) {
		o.Spec.PodTemplate.Annotations = map[string]string{"example.org/day": value}
	})
}

// rolledTo waits until all pods have the annotation.
func (n *network) rolledTo(value string) {
	n.t.Helper()
	eventually(n.t, "all pods have the annotation "+value, func(ctx context.Context) error {
		for i := range 4 {
			p, err := n.getPod(ctx, i)
			if err != nil {
				return err
			}
			if got := p.Annotations["example.org/day"]; got != value {
				return fmt.Errorf("%s has %q", p.Name, got)
			}
		}
		return nil
	})
	n.ready()
}

// evict asks once for the eviction of a pod.
func (n *network) evict(ctx context.Context, p *corev1.Pod) error {
	return n.api.SubResource("eviction").Create(ctx, p, &policyv1.Eviction{
		Name: p.Name, Namespace: p.Namespace,
		DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &p.UID}},
	})
}

// drainedWhileRolling evicts one pod after the other as `kubectl drain` does, trying again while the budget refuses.
func drainedWhileRolling(n *network) {
	n.annotate("drained")
	for _, i := range []int{0, 1} {
		p, err := n.getPod(n.t.Context(), i)
		if err != nil {
			continue // being replaced right now
		}
		eventually(n.t, p.Name+" is drained", func(ctx context.Context) error {
			err := n.evict(ctx, p)
			if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
				return nil
			}
			return err
		})
	}
	n.rolledTo("drained")
}

func operatorKilled(n *network) {
	n.annotate("killed")
	now := int64(0)
	for range 6 {
		var pods corev1.PodList
		must(n.t, n.api.List(n.t.Context(), &pods, client.InNamespace(system), client.MatchingLabels{"app.kubernetes.io/component": "operator"}))
		for _, p := range pods.Items {
			must(n.t, client.IgnoreNotFound(n.api.Delete(n.t.Context(), &p, &client.DeleteOptions{GracePeriodSeconds: &now})))
		}
		uids := n.pods()
		one, cancel := context.WithTimeout(n.t.Context(), 15*time.Second)
		n.untilChanged(one, uids) // whatever the new operator did, it ends in the middle of it
		cancel()
	}
	n.rolledTo("killed")
}

// untilChanged waits until pods are others than before, or ctx ends.
func (n *network) untilChanged(ctx context.Context, before []string) {
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for ctx.Err() == nil && slices.Equal(n.pods(), before) {
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
}

// twoOperators runs a second installation that looks after the same namespaces, and does not know of the first.
func twoOperators(n *network) {
	const second = "posnet-second"
	must(n.t, n.installAs(second, repository+"/charts/posnet", n.image, "--set", canary, "--set", "crds.install=false", "--set", "watchNamespaces={"+n.namespace+"}"))
	n.t.Cleanup(func() {
		_, err := run(context.Background(), n.helm, "--kubeconfig", os.Getenv("POSNET_TEST_KUBECONFIG"), "uninstall", second, "--namespace", second, "--wait")
		if err != nil {
			n.t.Error(err)
		}
		_ = n.api.Delete(context.Background(), &corev1.Namespace{Name: second})
	})
	n.annotate("two")
	n.rolledTo("two")
}

// orphaned deletes the PoSNetwork without what it owns, as a restore from a backup leaves it, and applies it again.
func orphaned(n *network) {
	ctx := n.t.Context()
	n.ready()
	o, pods := n.get(), n.pods()
	must(n.t, n.api.Delete(ctx, o, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	n.gone(&v1alpha1.PoSNetwork{}, n.name)
	again := &v1alpha1.PoSNetwork{Name: n.name, Namespace: n.namespace, Spec: o.Spec}
	must(n.t, n.api.Create(ctx, again))
	n.ready()
	if now := n.get().Status.GenesisHash; now != o.Status.GenesisHash {
		n.t.Errorf("genesis was %s and is %s", o.Status.GenesisHash, now)
	}
	if now := n.pods(); !slices.Equal(now, pods) {
		n.t.Errorf("pods were\n%v\nand are\n%v", pods, now)
	}
	// The pods never stopped, so the network can be ready before the operator has adopted everything.
	eventually(n.t, "the StatefulSet is adopted", func(ctx context.Context) error {
		set := &appsv1.StatefulSet{}
		err := n.api.Get(ctx, n.key(n.name), set)
		if err == nil && !metav1.IsControlledBy(set, again) {
			err = fmt.Errorf("it belongs to %+v", set.OwnerReferences)
		}
		return err
	})
}

func scaledUpAndDown(n *network) {
	declared := pos(n.t, string(n.get().Spec.Validators.Stake))
	n.scale(5)
	n.validate(5, declared)
	n.scale(4)
	n.validate(4, declared)
	n.hasPods(4)
	n.ready()
}

// hasPods waits until a number of pods is left.
func (n *network) hasPods(count int) {
	n.t.Helper()
	eventually(n.t, fmt.Sprintf("there are %d pods", count), func(context.Context) error {
		if pods := n.pods(); len(pods) != count {
			return fmt.Errorf("there are %v", pods)
		}
		return nil
	})
}

// scaledDownWithAQuorum asks for three validators while one of four is away: without it, the ones that would stay could not make a block
// final.
func scaledDownWithAQuorum(n *network) {
	if os.Getenv("POSNET_E2E_LOCALKUBE") == "" {
		n.t.Skip("needs the embedded cluster, whose nodes can be paused")
	}
	goOn := n.pause(1)
	eventually(n.t, "the operator sees that one is away", func(context.Context) error {
		if share := n.get().Status.OnlineShare; share != "75%" {
			return fmt.Errorf("%s are online", share)
		}
		return nil
	})
	n.scale(3)
	if c := n.condition(v1alpha1.ConditionStalled, metav1.ConditionTrue); c.Reason != v1alpha1.ReasonScaleDownRefused {
		n.t.Errorf("Stalled is %+v", c)
	}
	n.reaches(0, n.height(0)+2) // with three of four, by the payments that are made all day
	if pods := n.pods(); len(pods) != 4 {
		n.t.Errorf("pods are %v, want four", pods)
	}
	goOn()
	n.hasPods(3)
	n.ready()
}
