package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/hack/testing/scenario"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// realActions are those that need no second machine, and after which a network recovers without a person.
var realActions = []scenario.Action{
	scenario.Scale, scenario.SetStake, scenario.SetPodStake, scenario.ChangeTemplate,
	scenario.DeletePod, scenario.ResetPod, scenario.ResetPod, scenario.ResetPod, scenario.RestartOperator,
}

// The random test of package controllers, with real nodes: the status says Stable only when the chain has the declared
// validators, and the chain survives every reset that the status allows.
func TestRandomSequencesKeepTheChainAndATrueStatus(t *testing.T) {
	onlyInFull(t)
	parallelFirst(t)
	e := cluster(t)

	const sequences, steps = 3, 3
	first, count, err := scenario.Seeds(sequences)
	must(t, err)
	for seed := first; seed < first+count; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { e.runScenario(t, scenario.New(seed, steps, realActions)) })
	}
	t.Logf("%d sequences from seed %d", count, first)
}

func (e *env) runScenario(t *testing.T, plan scenario.Scenario) {
	plan.Joins = false // there are no other owners
	t.Log(plan)

	declared := sample(t, "demo.yaml")
	declared.Annotations = map[string]string{policy.HaltAllowedAnnotation: "true"} // so that small networks restart too
	declared.Spec.Params.MaxIdle = &metav1.Duration{Duration: 500 * time.Millisecond}
	plan.Declare(&declared.Spec)
	n := e.apply(t, e.namespace(t), declared)

	n.becomesStable()
	for _, step := range plan.Steps {
		t.Log(step)
		n.take(step)
		n.watchBlocks(uint64(step.Rounds))
	}
	n.becomesStable()
	n.everyMemberVotes()
}

func (n *network) take(step scenario.Step) {
	n.t.Helper()
	switch step.Action {
	case scenario.RestartOperator:
		n.killOperator()
	case scenario.DeletePod:
		n.deletePod(int(step.Pod))
	case scenario.ResetPod:
		if allowsReset(n.becomesStable()) {
			n.resetPod(int(step.Pod))
		} else {
			n.t.Log("the status allows no reset")
		}
	default:
		n.edit(func(o *v1alpha1.PoSNetwork) {
			next := o.Spec.DeepCopy()
			step.Edit(next)
			stakes, err := scenario.DeclaredStakes(next)
			must(n.t, err)
			if slices.Max(stakes) > 0 {
				o.Spec = *next
			}
		})
	}
}

// allowsReset is scenario.AllowsReset for a cluster of few machines, where FaultTolerant is never True. Its reason names
// a machine only if any one validator may stop.
func allowsReset(stable *v1alpha1.PoSNetwork) bool {
	tolerant := apimeta.FindStatusCondition(stable.Status.Conditions, v1alpha1.ConditionFaultTolerant)
	return scenario.AllowsReset(stable) || tolerant.Reason == v1alpha1.ReasonSharedMachine
}

// deletePod deletes a pod as soon as it exists, and waits until it is gone.
func (n *network) deletePod(ordinal int) {
	n.t.Helper()
	var old *corev1.Pod
	eventually(n.t, n.pod(ordinal)+" is deleted", func(ctx context.Context) (err error) {
		old, err = n.getPod(ctx, ordinal)
		if err != nil {
			return err
		}
		return n.api.Delete(ctx, old)
	})

	eventually(n.t, n.pod(ordinal)+" is created again", func(ctx context.Context) error {
		pod, err := n.getPod(ctx, ordinal)
		if err == nil && pod.UID == old.UID {
			return errors.New("the old pod still exists")
		}
		return err
	})
}

// resetPod deletes a pod with its volume, and waits until the status has noticed that.
func (n *network) resetPod(ordinal int) {
	n.t.Helper()
	lost := n.addressOf(ordinal).String()
	claim := &corev1.PersistentVolumeClaim{Namespace: n.namespace, Name: "data-" + n.pod(ordinal)}
	must(n.t, n.api.Delete(n.t.Context(), claim))
	n.deletePod(ordinal)

	eventually(n.t, "the status has the new keys of "+n.pod(ordinal), func(context.Context) error {
		validators := n.get().Status.Validators
		if slices.ContainsFunc(validators, func(v v1alpha1.ValidatorStatus) bool { return v.Address == lost }) {
			return fmt.Errorf("it has %+v", validators)
		}
		return nil
	})
}

// becomesStable waits until the status says Stable, checks that against the chain, and returns the PoSNetwork.
func (n *network) becomesStable() (o *v1alpha1.PoSNetwork) {
	n.t.Helper()
	eventually(n.t, n.name+" is Stable", func(ctx context.Context) error {
		o = n.get()
		if !scenario.Stable(o) {
			return fmt.Errorf("its conditions are %+v", o.Status.Conditions)
		}
		_, err := n.checkStatus(ctx, o)
		return err
	})
	return o
}

// watchBlocks checks the status until the chain has made some more blocks.
func (n *network) watchBlocks(blocks uint64) {
	n.t.Helper()
	var until uint64
	eventually(n.t, fmt.Sprintf("%d more blocks are final", blocks), func(ctx context.Context) error {
		set, err := n.checkStatus(ctx, n.get())
		if err != nil {
			return err
		}
		if until == 0 {
			until = set.Height + blocks
		}
		if set.Height < until {
			return fmt.Errorf("the height is %d of %d", set.Height, until)
		}
		return nil
	})
}

// checkStatus fails the test if a status is ahead of the chain or gives it up. It returns the validators that the most
// advanced node knows, or an error if the nodes' answers do not suffice to judge.
func (n *network) checkStatus(ctx context.Context, o *v1alpha1.PoSNetwork) (*api.Validators, error) {
	n.t.Helper()
	if o.Status.Reason == v1alpha1.ReasonChainLost {
		n.t.Fatalf("the chain is lost: %+v", o.Status.Conditions)
	}
	declared, err := scenario.DeclaredStakes(&o.Spec)
	must(n.t, err)

	set, addresses, err := n.askNodes(ctx, len(declared))
	if set == nil || err != nil && scenario.Stable(o) { // the node that has not answered may be ahead of the others
		return nil, err
	}
	if !scenario.Stable(o) {
		return set, nil
	}

	wanted := map[chain.Address]uint64{}
	for ordinal, stake := range declared {
		if stake > 0 {
			wanted[addresses[ordinal]] = stake
		}
	}
	for _, v := range set.Validators {
		if uint64(v.Stake) != wanted[v.Address] {
			n.t.Fatalf("Stable while %s has %s POS in the set of height %d, and %s are declared",
				v.Address, chain.FormatPOS(uint64(v.Stake)), set.Height, chain.FormatPOS(wanted[v.Address]))
		}
		delete(wanted, v.Address)
	}
	if len(wanted) > 0 {
		n.t.Fatalf("Stable while %d pods with declared stake have not registered", len(wanted))
	}
	return set, nil
}

// askNodes returns the validators as the most advanced node knows them, and the address of each pod. With an error, the
// results are from the nodes that have answered.
func (n *network) askNodes(ctx context.Context, pods int) (newest *api.Validators, addresses []chain.Address, failed error) {
	addresses = make([]chain.Address, pods)
	for ordinal, node := range n.all(pods) {
		set, setErr := node.Validators(ctx, 0)
		who, whoErr := node.Node(ctx)
		node.Close() // each poll has new clients
		if err := errors.Join(setErr, whoErr); err != nil {
			failed = err
			continue
		}

		addresses[ordinal] = who.Address
		if newest == nil || set.Height > newest.Height {
			newest = set
		}
	}
	return newest, addresses, failed
}

// everyMemberVotes waits until the chain continues with the votes of all its validators.
func (n *network) everyMemberVotes() {
	n.t.Helper()
	n.watchBlocks(2)
	eventually(n.t, "every member of the set votes", func(ctx context.Context) error {
		set, err := n.checkStatus(ctx, n.get())
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(set.Validators, func(v api.Validator) bool { return v.Member && !v.Online }); i >= 0 {
			return fmt.Errorf("%s is offline", set.Validators[i].Address)
		}
		return nil
	})
}
