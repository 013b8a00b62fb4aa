package bootstrap_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
)

var errInjected = errors.New("injected")

// callsToInterrupt are the numbers of the calls to the API, until a network is Ready, at which a test interrupts the operator: all of them.
// A short run takes every 13th, and always those that write what is never taken back: the keys and the genesis.
func callsToInterrupt(t *testing.T, spec string) (chosen []int) {
	t.Helper()
	w := fakecluster.New(t, spec)
	total, lasting := 0, 0
	w.Before = func(call string) error {
		lasts := strings.HasPrefix(call, "create *v1.Secret ") || call == "create *v1.ConfigMap "+desired.GenesisName(fakecluster.Name)
		if lasts {
			lasting++
		}
		if lasts || !testing.Short() || total%13 == 0 {
			chosen = append(chosen, total)
		}
		total++
		return nil
	}
	w.UntilReady(w.Operator())
	if total < 50 || lasting < 3 {
		t.Fatalf("an operator needs only %d calls, and makes %d keys and geneses; the test does not reach the ceremony", total, lasting)
	}
	return chosen
}

// One call fails, before its effect or after it, and the operator dies of it: whichever call it was, the next operator
// finishes what was begun, and there is one genesis and one treasury.
func TestACrashAtAnyCallLeavesOneGenesis(t *testing.T) {
	t.Parallel()
	const spec = `{faucet: {enabled: true}, validators: {replicas: 2}}`
	chosen := callsToInterrupt(t, spec)
	for _, moment := range []string{"before", "after"} {
		t.Run(moment, func(t *testing.T) {
			t.Parallel()
			for _, at := range chosen {
				w := fakecluster.New(t, spec)
				n, hit := 0, ""
				fail := func(call string) error {
					if n++; n == at+1 {
						hit = call
						return fmt.Errorf("%s: %w", call, errInjected)
					}
					return nil
				}
				if moment == "before" {
					w.Before = fail
				} else {
					w.After = fail
				}
				r := w.Operator()
				for i := 0; i < 60 && hit == ""; i++ {
					_ = w.Reconcile(r) // an error is what is wanted
					w.Kubernetes()
				}
				w.UntilReady(w.Operator())
				if len(w.StoredGeneses) != 1 || len(w.Adopted) != 1 || len(w.Accounts) != 1 {
					t.Fatalf("failing %s call %d, %s: geneses %v, adopted %v, treasuries %v", moment, at, hit, w.StoredGeneses, w.Adopted, w.Accounts)
				}
			}
		})
	}
}

// Two operators believe that they lead. One takes a whole pass in the middle of the other's, at every call in turn.
func TestTwoOperatorsAtOnceMakeOneGenesis(t *testing.T) {
	t.Parallel()
	const spec = `{validators: {replicas: 2}}`
	for _, at := range callsToInterrupt(t, spec) {
		w := fakecluster.New(t, spec)
		a, b := w.Operator(), w.Operator()
		n, inside := 0, false
		w.Before = func(string) error {
			if inside {
				return nil
			}
			if n++; n == at+1 {
				inside = true
				_ = w.Reconcile(b)
				w.Kubernetes()
				_ = w.Reconcile(b)
				inside = false
			}
			return nil
		}
		for range 8 {
			_ = w.Reconcile(a) // it may lose a race, and reports that
			w.Kubernetes()
		}
		w.Before = nil
		w.UntilReady(w.Operator())
		if len(w.StoredGeneses) != 1 || len(w.Adopted) != 1 || len(w.Accounts) != 1 {
			t.Fatalf("at call %d: geneses %v, adopted %v, treasuries %v", at, w.StoredGeneses, w.Adopted, w.Accounts)
		}
	}
}

// staleNetwork makes an operator's cache show the network as it was.
func staleNetwork(r *controllers.Reconciler, old *v1alpha1.PoSNetwork) {
	r.Client = &staleClient{Client: r.Client, old: old}
}

type staleClient struct {
	client.Client
	old *v1alpha1.PoSNetwork
}

func (c *staleClient) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	if n, ok := o.(*v1alpha1.PoSNetwork); ok {
		c.old.DeepCopyInto(n)
		return nil
	}
	return c.Client.Get(ctx, key, o, opts...)
}

// Anything happens, in any order. Whatever it is: nodes never start from two geneses, and once any has started, the
// treasury is not replaced and the genesis that comes back is the same.
func TestNeverTwoGenesesWhateverHappens(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		w := fakecluster.New(t, `{validators: {replicas: 2}}`)
		newborn := w.Network()
		r := w.Operator()
		steps := rapid.SliceOfN(rapid.SampledFrom([]string{
			"pass", "pass", "pass", "kubernetes", "kubernetes", "restart operator", "lose genesis", "lose status", "kill pod 0", "kill pod 1",
			"silence 0", "silence 1", "hear all", "fail a write", "stale operator",
		}), 10, 60).Draw(rt, "steps")
		for _, step := range steps {
			switch step {
			case "pass":
				_ = w.Reconcile(r)
			case "kubernetes":
				w.Kubernetes()
			case "restart operator":
				r = w.Operator()
			case "lose genesis":
				w.LoseGenesis()
			case "lose status":
				w.LoseStatus()
			case "kill pod 0":
				w.KillPod(0)
			case "kill pod 1":
				w.KillPod(1)
			case "silence 0", "silence 1":
				pod := &corev1.Pod{}
				if w.Get(fakecluster.Name+"-"+step[len(step)-1:], pod) {
					w.Down[pod.Status.PodIP] = true
				}
			case "hear all":
				w.Down = map[string]bool{}
			case "fail a write":
				skip := rapid.IntRange(0, 12).Draw(rt, "skip")
				w.After = func(string) error {
					if skip--; skip < 0 {
						w.After = nil
						return errInjected
					}
					return nil
				}
				_ = w.Reconcile(r)
				w.After = nil
			case "stale operator":
				old := w.Operator()
				staleNetwork(old, newborn)
				_ = w.Reconcile(old)
			}
			if len(w.Adopted) > 1 || len(w.StoredGeneses) > 1 {
				rt.Fatalf("after %q: geneses stored %v, adopted %v", step, w.StoredGeneses, w.Adopted)
			}
			if len(w.Accounts) > 1 {
				rt.Fatalf("after %q: treasuries %v", step, w.Accounts)
			}
		}
		w.Down = map[string]bool{}
		for range 3 { // an error of the last steps may still be in the way
			_ = w.Reconcile(r)
			w.Kubernetes()
		}
		w.UntilReady(w.Operator())
		if len(w.Adopted) != 1 {
			rt.Fatalf("adopted %v", w.Adopted)
		}
	})
}

func TestALostGenesisComesBackFromANode(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*fakecluster.Cluster){
		"the ConfigMap":                (*fakecluster.Cluster).LoseGenesis,
		"the ConfigMap and the status": func(w *fakecluster.Cluster) { w.LoseGenesis(); w.LoseStatus() },
		"the status":                   (*fakecluster.Cluster).LoseStatus,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.New(t, `{}`)
			w.UntilReady(w.Operator())
			hash := w.OnlyGenesis()
			lose(w)
			w.UntilReady(w.Operator())
			if w.OnlyGenesis() != hash || w.Network().Status.GenesisHash != hash {
				t.Errorf("genesis %s in status, want %s", w.Network().Status.GenesisHash, hash)
			}
		})
	}
}

func TestALostGenesisThatNoNodeHasIsNotMadeAgain(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	hash := w.OnlyGenesis()
	w.LoseGenesis()
	// All nodes lose their volumes at once: they wait for a genesis, as at the very beginning.
	for claim := range w.Disks {
		w.Disks[claim] = w.NewDisk()
	}
	for i := range int32(4) {
		w.KillPod(i)
	}
	for range 5 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	c := w.Condition(v1alpha1.ConditionDegraded)
	if c.Reason != v1alpha1.ReasonGenesisMissing || !strings.Contains(c.Message, hash) {
		t.Errorf("Degraded is %+v", c)
	}
	if w.OnlyGenesis() != hash {
		t.Error("another genesis was made")
	}
}

func TestAGenesisLostBeforeAnyNodeHasItIsMadeAgainTheSame(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{faucet: {enabled: true}}`)
	r := w.Operator()
	for range 10 {
		w.Must(w.Reconcile(r))
		if len(w.StoredGeneses) == 1 {
			break
		}
		w.Kubernetes()
	}
	hash := w.OnlyGenesis()
	w.LoseGenesis() // and the pods, which were annotated, find nothing
	w.Kubernetes()
	w.UntilReady(w.Operator())
	if w.OnlyGenesis() != hash || len(w.Accounts) != 1 {
		t.Errorf("genesis %s, want %s; treasuries %v", w.OnlyGenesis(), hash, w.Accounts)
	}
}

func TestALostTreasuryIsNotReplaced(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{faucet: {enabled: true}}`)
	r := w.Operator()
	w.UntilReady(r)
	for _, name := range []string{desired.TreasuryName(fakecluster.Name), desired.FaucetName(fakecluster.Name)} {
		w.Must(w.API.Delete(t.Context(), &corev1.Secret{Name: name, Namespace: fakecluster.Namespace}))
	}
	for range 3 {
		w.Must(w.Reconcile(r))
	}
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonTreasuryMissing ||
		!strings.Contains(c.Message, desired.FaucetName(fakecluster.Name)) {
		t.Errorf("Degraded is %+v", c)
	}
	if w.Get(desired.TreasuryName(fakecluster.Name), &corev1.Secret{}) {
		t.Error("a new treasury was made")
	}
	if c := w.Condition(v1alpha1.ConditionAvailable); c.Status != metav1.ConditionTrue {
		t.Errorf("the chain continues; Available is %+v", c)
	}
}

func TestAnotherGenesisInItsPlaceIsNotedAndNotUsed(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	g := *w.Disks[desired.ClaimName(fakecluster.Name, 0)].StartedFrom
	w.LoseGenesis()
	nodes := g.Hash().String()
	g.Time++
	file, err := g.MarshalFile()
	w.Must(err)
	w.Must(w.API.Create(t.Context(), desired.GenesisConfigMap(w.Network(), file, g.Hash().String())))
	w.Must(w.Reconcile(r))
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonGenesisConflict, "; genesis "+nodes+": validators 0, 1, 2 and 3")
}

// imposter answers for every pod without knowing the ceremony secret.
type imposter struct{ *fakecluster.Cluster }

func (i imposter) Attest(ctx context.Context, host string, _ []byte, uid string, ordinal int32) (chain.Identity, error) {
	return i.Cluster.Attest(ctx, host, make([]byte, view.CeremonyBytes), uid, ordinal)
}

func TestAnIdentityWithoutTheSecretGetsNoStake(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	r.Nodes = imposter{w}
	for range 6 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonIdentityRefused {
		t.Errorf("Degraded is %+v", c)
	}
	if len(w.StoredGeneses) != 0 || len(w.Accounts) != 0 {
		t.Errorf("geneses %v, treasuries %v; want none", w.StoredGeneses, w.Accounts)
	}
}

// askedForIdentity notes whether a node has been asked for its identity.
type askedForIdentity struct {
	*fakecluster.Cluster
	asked atomic.Bool
}

func (a *askedForIdentity) Attest(ctx context.Context, host string, secret []byte, uid string, ordinal int32) (chain.Identity, error) {
	a.asked.Store(true)
	return a.Cluster.Attest(ctx, host, secret, uid, ordinal)
}

func TestAnIdentityThatChangesRestartsTheCollection(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r, nodes := w.Operator(), &askedForIdentity{Cluster: w}
	r.Nodes = nodes
	w.Must(w.Reconcile(r))
	w.Kubernetes()
	claim, swapped := desired.ClaimName(fakecluster.Name, 1), false
	// Between the two rounds of one ceremony, a pod comes back with other keys.
	w.Before = func(call string) error {
		if !swapped && call == fmt.Sprintf("get %T %s", &corev1.ConfigMap{}, desired.GenesisName(fakecluster.Name)) && nodes.asked.Load() {
			w.Disks[claim], swapped = w.NewDisk(), true
		}
		return nil
	}
	w.Must(w.Reconcile(r))
	if !swapped {
		t.Fatal("the ceremony did not look for a genesis between its rounds")
	}
	if len(w.StoredGeneses) != 0 {
		t.Fatal("a genesis was created from an identity that no longer exists")
	}
	w.UntilReady(r)
	g := w.Disks[claim].StartedFrom
	for _, v := range g.Validators {
		if v.Address == chain.Address(w.Disks[claim].AccountKey.Public()) {
			return
		}
	}
	t.Error("the genesis does not have the new identity")
}

func TestOnlyPodsOfTheStatefulSetWithBoundVolumesTakePart(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 2}}`)
	r := w.Operator()
	w.Must(w.Reconcile(r))
	w.Kubernetes()
	// A pod with the labels and a fitting name that no StatefulSet made.
	w.Must(w.API.Create(t.Context(), &corev1.Pod{
		Name: desired.PodName(fakecluster.Name, 7), Namespace: fakecluster.Namespace,
		Labels: desired.SelectorLabels(fakecluster.Name),
		Status: corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "10.9.9.9"},
	}))
	claim := &corev1.PersistentVolumeClaim{}
	w.Get(desired.ClaimName(fakecluster.Name, 1), claim)
	claim.Status.Phase = corev1.ClaimPending
	w.Must(w.API.Status().Update(t.Context(), claim))
	w.Must(w.Reconcile(r))
	if c := w.Condition(v1alpha1.ConditionProgressing); !strings.Contains(c.Message, "the volume of validator 1 is not bound") || len(w.StoredGeneses) != 0 {
		t.Errorf("Progressing is %+v", c)
	}
	if got := len(w.Network().Status.Validators); got != 2 {
		t.Errorf("%d validators, want the two of the StatefulSet", got)
	}
}

func TestASpecNoChainCouldStartFromIsPointedOut(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{treasury: {balance: "1152921504606"}, faucet: {enabled: true, balance: "1000000000"}}`)
	r := w.Operator()
	for range 3 {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}
	if c := w.Condition(v1alpha1.ConditionDegraded); c.Reason != v1alpha1.ReasonInvalidSpec || !strings.Contains(c.Message, "largest supply") {
		t.Errorf("Degraded is %+v", c)
	}
}

func TestAMissingRightOfTheOperatorIsAnErrorToo(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.Before = func(call string) error {
		if strings.HasPrefix(call, "get *v1.Secret") {
			return apierrors.NewForbidden(corev1.Resource("secrets"), fakecluster.Name,
				errors.New(`User "operator" cannot get resource "secrets"`))
		}
		return nil
	}
	if w.Reconcile(w.Operator()) == nil {
		t.Error("the alert for a failing operator would not fire")
	}
	w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "cannot get resource")
}

func TestAnObjectTheAPIServerRefusesIsPointedOut(t *testing.T) {
	t.Parallel()
	for _, refused := range []string{"apply", "create *v1.Secret"} {
		w := fakecluster.New(t, `{}`)
		w.Before = func(call string) error {
			if strings.HasPrefix(call, refused) {
				return apierrors.NewForbidden(corev1.Resource("objects"), fakecluster.Name, errors.New("exceeded quota"))
			}
			return nil
		}
		r := w.Operator()
		w.Must(w.Reconcile(r))
		if n := w.Network(); n.Status.ObservedGeneration != n.Generation {
			t.Errorf("%s was refused, and status is of generation %d", refused, n.Status.ObservedGeneration)
		}
		w.OutlastGrace(r)
		w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonObjectRefused, "exceeded quota")
	}
}
