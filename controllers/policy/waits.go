package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/httpapi/api"
)

// WaitFacts determine whether a wait has a deadline, and what is reported after it.
type WaitFacts struct {
	// Network is the name of the PoSNetwork, for commands.
	Network string
	// TokenSecret is spec.api.tokenSecret.
	TokenSecret string
	// Overdue: the wait has made no progress until its deadline.
	Overdue bool
	// OnlyInvitationMissing: the network has done its part to join.
	OnlyInvitationMissing bool
	// UpgradeHolds: outdated pods stay until the chain has reached the height of an upgrade.
	UpgradeHolds bool
	// StakeBlocked is why the operator cannot make a change of stake now; empty if it can.
	StakeBlocked string
	// SilentMembers describes the validators of pods that are in the set and do not vote; empty if there are none.
	SilentMembers string
	// ReplacementRemedy is what ends the replacement of a validator; empty if the general remedy applies.
	ReplacementRemedy string
	// FailedRequests describes the requests to nodes that have failed.
	FailedRequests []string
}

// Wait is what a network waits for.
type Wait struct {
	Reason, Cause string
	// NeedsOwner: the network is Stalled from the start of the wait.
	NeedsOwner bool
}

// CurrentWait returns the wait that has a deadline, if there is one. Every wait has one, unless it is exempted here.
func CurrentWait(f Facts) (w Wait, waits bool) {
	if f.Paused || f.Stopped && len(f.Pods) == 0 {
		return Wait{}, false
	}
	if f.restore().Reason != "" { // it takes as long as the chain is, and pods that fail are reported at once
		return Wait{}, false
	}
	if f.genesisRefusal() != "" { // it is a problem at once, and has its own remedy
		return Wait{}, false
	}
	if f.Wait.UpgradeHolds { // the outdated pods must not hide another wait
		f.Pods = slices.Clone(f.Pods)
		for i := range f.Pods {
			f.Pods[i].Outdated = false
		}
	}
	if f.Stake.Unbonding { // that takes weeks, and must not hide another wait either
		f.Replacing = ""
		f.Stake = StakeProgress{}
		f.Wait.StakeBlocked = ""
		if f.Wait.SilentMembers != "" {
			f.Stake = StakeProgress{Reason: v1alpha1.ReasonWaitingForVotes, Message: f.Wait.SilentMembers}
		}
	}

	progressing, available := progressing(f), available(f)
	ready := ready(f, available, progressing, metav1.Condition{})
	needsOwner := stalled(f, progressing, metav1.Condition{}).Status == metav1.ConditionTrue
	exempt := progressing.Reason == v1alpha1.ReasonWaitingForInvitation && f.Wait.OnlyInvitationMissing
	passing := slices.IndexFunc(f.Problems, func(p Problem) bool { return p.Transient })

	switch {
	case !exempt && (progressing.Status == metav1.ConditionTrue || needsOwner):
		return Wait{Reason: progressing.Reason, Cause: progressing.Message, NeedsOwner: needsOwner}, true
	case passing >= 0:
		return Wait{Reason: f.Problems[passing].Reason, Cause: f.Problems[passing].Message}, true
	case exempt, available.Reason == v1alpha1.ReasonChainHalted: // a halt is a problem at once
		return Wait{}, false
	case available.Status != metav1.ConditionTrue:
		return Wait{Reason: available.Reason, Cause: available.Message}, true
	case ready.Status != metav1.ConditionTrue:
		return Wait{Reason: ready.Reason, Cause: ready.Message}, true
	case f.Wait.StakeBlocked != "":
		return Wait{Reason: v1alpha1.ReasonStakeDiffers, Cause: "the stake differs from the spec: " + f.Wait.StakeBlocked}, true
	case len(f.Wait.FailedRequests) > 0:
		return Wait{Reason: v1alpha1.ReasonNotYetKnown, Cause: "the operator cannot read all that it needs of the chain"}, true
	}
	return Wait{}, false
}

// overdueWait is the problem of a wait that has passed its deadline; empty if there is none.
func overdueWait(f Facts) []Problem {
	w, waits := CurrentWait(f)
	if !waits || !f.Wait.Overdue || f.chainBroken() { // no remedy of a wait helps then, and some would do harm
		return nil
	}
	if f.has(v1alpha1.ReasonRecoveryRefused) && !f.hasQuorum() { // the other waits follow from it
		return nil
	}
	if w.NeedsOwner || w.Reason == v1alpha1.ReasonRecovering { // its reason and its remedy are known already
		return []Problem{{Reason: w.Reason, Message: w.Cause}}
	}

	// The remedy comes first, since a long message is cut off.
	parts := []string{fmt.Sprintf("%s makes no progress: %s", w.Reason, remedy(w.Reason, f)), "cause: " + w.Cause}
	if f.Chain != nil && !strings.Contains(w.Cause, f.Chain.Advice) {
		parts = slices.Insert(parts, 0, f.Chain.Advice)
	}
	for _, p := range f.Problems {
		if p.Transient && p.Message != w.Cause {
			parts = append(parts, p.Message)
		}
	}
	message := strings.Join(parts, "; ") + FirstOf(f.Wait.FailedRequests, 2, "; ", "; %s")
	return []Problem{{Reason: v1alpha1.ReasonNoProgress, Message: message}}
}

func (f Facts) hasQuorum() bool {
	return f.Chain != nil && Quorum(VotingStake(f.Chain.Online), f.Chain.TotalStake)
}

// The remedies that several waits share. NETWORK stands for the name of the network, POD for the pod waited for,
// TOKENS for the Secret with the tokens, and OBJECT for [Problem.Object].
const (
	inspectPod = "kubectl describe pod POD and kubectl exec POD -- posnet doctor show why, " +
		"and kubectl delete pod POD restarts it"
	inspectStatefulSet = "kubectl describe statefulset NETWORK shows why pods are not created, replaced or deleted: " +
		"raise a quota with kubectl edit resourcequota; or meet an admission policy with kubectl edit posnet NETWORK; " +
		"if it shows no cause, check kube-controller-manager"
	restartValidators = "kubectl exec POD -- posnet query validators shows which validators are offline or outside the set: " +
		"ask other owners to start theirs, and " + restartAnyValidator
	restartAnyValidator = "restart validator N with kubectl delete pod NETWORK-N"
	inspectValidators   = restartValidators + "; or correct spec.validators with kubectl edit posnet NETWORK"
	inspectAccess       = "allow the operator to reach port 8050 of the pods with kubectl edit networkpolicies; " +
		"or correct a refused token with kubectl edit secret TOKENS"
	inspectWebhooks = "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations " +
		"lists the webhooks that may be down: restart the server of one with kubectl -n NAMESPACE rollout restart deployment NAME; " +
		"or, if it was uninstalled, remove its configuration with kubectl delete KIND NAME"
)

// remedies are what to do about a wait without progress, by its reason.
var remedies = map[string]string{
	v1alpha1.ReasonCreating:             inspectStatefulSet,
	v1alpha1.ReasonScaling:              inspectStatefulSet,
	v1alpha1.ReasonRestartingPods:       inspectStatefulSet,
	v1alpha1.ReasonStopped:              inspectStatefulSet,
	v1alpha1.ReasonWaitingForPods:       inspectPod,
	v1alpha1.ReasonCollecting:           inspectPod,
	v1alpha1.ReasonWaitingForGenesis:    inspectPod,
	v1alpha1.ReasonWaitingForInvitation: inspectPod,
	v1alpha1.ReasonStartingChain:        inspectPod,
	v1alpha1.ReasonCatchingUp:           inspectPod,
	v1alpha1.ReasonNoAPI:                inspectPod,
	v1alpha1.ReasonLeavingSet:           inspectValidators,
	v1alpha1.ReasonChangingStake:        inspectValidators,
	v1alpha1.ReasonReplacingValidator:   inspectValidators,
	v1alpha1.ReasonWaitingForVotes:      inspectValidators,
	v1alpha1.ReasonStakeDiffers:         inspectValidators,
	v1alpha1.ReasonSkippingBlocks:       restartValidators,
	v1alpha1.ReasonNoQuorum:             inspectValidators,
	v1alpha1.ReasonNotYetKnown:          inspectAccess,

	v1alpha1.ReasonWaitingToRestart: "kubectl get poddisruptionbudgets,pods shows what blocks the restart: " +
		"bring missing validators back, or accept a halt with " + allowHalt,
	v1alpha1.ReasonWaitingForDeletion: "kubectl describe OBJECT shows why; if the controller of its finalizer is gone, " +
		`remove the finalizer with kubectl patch OBJECT --type merge -p '{"metadata":{"finalizers":null}}'`,
	v1alpha1.ReasonResumingValidator: restartValidators + "; or send transactions if the chain is idle",
	v1alpha1.ReasonWaitingForAddress: "kubectl describe services -l posnet.dev/network=NETWORK shows why; " +
		"if the cluster has no load balancer left, lower spec.peering.pods, or set its type to NodePort and its host, " +
		"with kubectl edit posnet NETWORK",
	v1alpha1.ReasonObjectRefused: inspectWebhooks,
	v1alpha1.ReasonSlowWrites:    inspectWebhooks,
}

func remedy(reason string, f Facts) string {
	if slices.ContainsFunc(f.Problems, func(p Problem) bool { return p.Reason == v1alpha1.ReasonKeysAtRisk }) {
		return "save the keys first, and delete no pod until then" // most remedies restart one
	}
	if reason == v1alpha1.ReasonReplacingValidator && f.Wait.ReplacementRemedy != "" {
		return f.Wait.ReplacementRemedy
	}

	var ordinal int32
	if i := slices.IndexFunc(f.Pods, func(p Pod) bool { return p.fitsRemedy(reason) }); i >= 0 {
		ordinal = f.Pods[i].Ordinal
	}
	text := cmp.Or(remedies[reason], "kubectl describe posnet NETWORK shows the state of each validator")
	if text == inspectPod && len(f.Wait.FailedRequests) > 0 {
		text += "; if the node runs, " + inspectAccess
	}

	if i := slices.IndexFunc(f.Pods, func(p Pod) bool { return !p.Ready && p.State != api.StateRunning }); i >= 0 {
		restart := fmt.Sprintf("restart validator %[1]d with kubectl delete pod NETWORK-%[1]d", f.Pods[i].Ordinal)
		text = strings.Replace(text, restartAnyValidator, restart, 1)
	}

	return strings.NewReplacer(
		"NETWORK", f.Wait.Network,
		"POD", fmt.Sprintf("%s-%d", f.Wait.Network, ordinal),
		"TOKENS", cmp.Or(f.Wait.TokenSecret, f.Wait.Network+"-api-token"),
		"OBJECT", f.problem(v1alpha1.ReasonWaitingForDeletion).Object,
	).Replace(text)
}

// fitsRemedy reports whether the remedy for a reason should name this pod.
func (p Pod) fitsRemedy(reason string) bool {
	switch {
	case remedies[reason] == inspectValidators: // any node that answers will do
		return p.State == api.StateRunning
	case reason == v1alpha1.ReasonCollecting, reason == v1alpha1.ReasonWaitingForInvitation:
		return p.State != api.StateAwaitingGenesis
	}
	return busy[p.State] == reason || busy[p.State] == "" && !p.Ready
}

// ProblemConditions are the conditions that problems determine without any other fact.
func ProblemConditions(problems ...Problem) []metav1.Condition {
	all := Conditions(Facts{Problems: problems})
	determined := []string{v1alpha1.ConditionDegraded, v1alpha1.ConditionStalled, v1alpha1.ConditionReconciling}
	return slices.DeleteFunc(all, func(c metav1.Condition) bool { return !slices.Contains(determined, c.Type) })
}
