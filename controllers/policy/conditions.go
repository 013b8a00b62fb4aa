package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Problem is something that needs attention.
type Problem struct {
	Reason, Message string
	// Transient is set for a problem that ends without action by the owner.
	Transient bool
	// MayPass is set for a problem that often does so. It is made Transient until it has lasted for a grace period.
	MayPass bool
	// Object is what WaitingForDeletion waits for, as kubectl names it: "service web".
	Object string
}

// Pod is one validator pod.
type Pod struct {
	Ordinal int32
	// Ready as Kubernetes sees it.
	Ready bool
	// DiskFull: it is not ready for a reason that is a problem already, and that no restart removes.
	DiskFull bool
	// State as in v1alpha1.ValidatorStatus.
	State string
	// Message is why it does not run or take part, where that is known.
	Message string
	// Outdated: it does not have the newest template.
	Outdated bool
}

// ChainView is the chain as seen by the most advanced node.
type ChainView struct {
	Height     uint64
	TotalStake uint64
	// Online are the validators that vote.
	Online []Online
	// Behind names the members that run, but are too far behind to vote.
	Behind []string
	// Topology is where the validators run, and how they reach each other.
	Topology Topology
	// Halted: work has been due for longer than any round should take, without a block.
	Halted bool
	// Why is the reason that the node reports for it.
	Why string
	// Advice names the validators that the quorum lacks, and what to do; empty if none is known to be missing.
	Advice string
	// EmptyBlocksLeft is how many empty blocks a recovery still makes before a transfer can become final.
	EmptyBlocksLeft uint64
}

// Facts are the input for the conditions.
type Facts struct {
	Paused bool
	// Stopped: no pod is to run.
	Stopped bool
	// Scale is the decision about the number of pods.
	Scale ScaleDecision
	// Pods are those that exist, by ordinal.
	Pods []Pod
	// GenesisHash is empty while there is no genesis.
	GenesisHash string
	// Waiting is what blocks the ceremony, while there is no genesis.
	Waiting string
	// Joins: the genesis comes from an invitation, and Waiting is about that.
	Joins bool
	// Problems, the most important first.
	Problems []Problem
	// Chain is nil while no node with a chain answers.
	Chain *ChainView
	// Stake is how far the validator set is from the declared one.
	Stake StakeProgress
	// Spare is whether the treasury can pay for a replacement.
	Spare SpareFacts
	// Replacing describes the replacement of validators that have lost their keys; empty: there is none.
	Replacing string
	// StorageDiffers is what spec.storage declares and the volumes cannot have; empty: nothing.
	StorageDiffers string
	// ArchiveLacks describes the archive pods that lack blocks; empty: none does.
	ArchiveLacks string
	// CannotRetain is why the operator cannot make the volumes outlive their claims; empty if it can, or need not.
	CannotRetain string
	// Changing: the StatefulSet has changed, and its controller has not observed that yet.
	Changing bool
	// ChangeWaits: it is to get another template, and could not be written.
	ChangeWaits bool
	// RestartWaits is why outdated pods are not replaced now; empty: they are. RestartAsks: the owner must approve it.
	RestartWaits string
	RestartAsks  bool
	// Wait is about the deadline of whatever the network waits for.
	Wait WaitFacts
}

// Conditions computes all conditions of a network without their times, always in the same order.
func Conditions(f Facts) []metav1.Condition {
	if f.Stopped {
		f.Chain = nil // what is left of the last answers
	}
	available, progressing := available(f), withRetriedProblem(progressing(f), f.Problems)
	explained := f.chainBroken() || f.has(v1alpha1.ReasonRecovering) || f.restore().Reason != ""
	if available.Reason == v1alpha1.ReasonChainHalted && !explained {
		// Last, since the other problems are likely the cause.
		f.Problems = append(slices.Clip(f.Problems), Problem{Reason: available.Reason, Message: available.Message})
	}
	f.Problems = slices.Concat(f.Problems, overdueWait(f))
	degraded := degraded(f)
	stalled := stalled(f, progressing, degraded)
	typed := func(kind string, c metav1.Condition) metav1.Condition {
		c.Type = kind
		return c
	}
	return []metav1.Condition{
		typed(v1alpha1.ConditionReady, ready(f, available, progressing, degraded)),
		typed(v1alpha1.ConditionAvailable, available),
		typed(v1alpha1.ConditionProgressing, progressing),
		typed(v1alpha1.ConditionDegraded, degraded),
		typed(v1alpha1.ConditionFaultTolerant, faultTolerant(f)),
		typed(v1alpha1.ConditionGenesisReady, genesisReady(f)),
		typed(v1alpha1.ConditionStakeSynced, stakeSynced(f)),
		typed(v1alpha1.ConditionSpareStake, spareStake(f.Spare)),
		typed(v1alpha1.ConditionStorageSynced, storageSynced(f)),
		typed(v1alpha1.ConditionReconciling, reconciling(progressing, stalled)),
		typed(v1alpha1.ConditionStalled, stalled),
	}
}

// withRetriedProblem names in Progressing the first problem in its grace period, which no other condition shows yet.
func withRetriedProblem(progressing metav1.Condition, problems []Problem) metav1.Condition {
	i := slices.IndexFunc(problems, func(p Problem) bool { return p.MayPass && p.Transient })
	if i >= 0 && !strings.Contains(progressing.Message, problems[i].Message) {
		progressing.Message += "; " + problems[i].Message
	}
	return progressing
}

// Reason is the reason of the condition that explains the state best.
func Reason(conditions []metav1.Condition) string {
	of := func(kind string) metav1.Condition {
		return conditions[slices.IndexFunc(conditions, func(c metav1.Condition) bool { return c.Type == kind })]
	}
	switch ready, stalled := of(v1alpha1.ConditionReady), of(v1alpha1.ConditionStalled); {
	case stalled.Reason == v1alpha1.ReasonChainLost && ready.Reason == v1alpha1.ReasonRecoveryRefused:
		return ready.Reason // the owner has acted on the loss
	case ready.Reason == v1alpha1.ReasonRestored:
		return ready.Reason // the owner waits for it, and no other problem is in the way of the next step
	case stalled.Status == metav1.ConditionTrue:
		return stalled.Reason
	case ready.Reason == v1alpha1.ReasonNotAvailable:
		return of(v1alpha1.ConditionAvailable).Reason
	case ready.Reason == v1alpha1.ReasonNoAPI:
		return ready.Reason
	}
	return of(v1alpha1.ConditionProgressing).Reason
}

func condition(ok bool, reason, format string, args ...any) metav1.Condition {
	status := metav1.ConditionFalse
	if ok {
		status = metav1.ConditionTrue
	}
	return metav1.Condition{Status: status, Reason: reason, Message: fmt.Sprintf(format, args...)}
}

func unknown(reason, message string) metav1.Condition {
	return metav1.Condition{Status: metav1.ConditionUnknown, Reason: reason, Message: message}
}

// ready means that a transfer sent now becomes final. Otherwise the message is that of the condition that explains it best.
func ready(f Facts, available, progressing, degraded metav1.Condition) metav1.Condition {
	because := func(reason string, c metav1.Condition) metav1.Condition {
		return condition(false, reason, "%s: %s", c.Reason, c.Message)
	}
	restore := f.restore()
	recovery := cmp.Or(f.problem(v1alpha1.ReasonRecoveryRefused), f.problem(v1alpha1.ReasonRecovering))
	needsRecovery := available.Status != metav1.ConditionTrue || f.chainBroken() || f.has(v1alpha1.ReasonRecovering)
	serves := available.Status == metav1.ConditionTrue && slices.ContainsFunc(f.Pods, func(p Pod) bool { return p.Ready })

	switch {
	case f.Stopped:
		return available
	case restore.Reason != "" && !f.has(v1alpha1.ReasonRecoveryRefused):
		return condition(false, restore.Reason, "%s", restore.Message)
	case recovery.Reason != "" && needsRecovery && !f.has(v1alpha1.ReasonNodesDisagree):
		return condition(false, recovery.Reason, "%s", recovery.Message)
	case f.chainBroken():
		return because(v1alpha1.ReasonDegraded, degraded)
	case serves && f.skipsBlocks():
		return condition(false, v1alpha1.ReasonSkippingBlocks, "%s; see docs/troubleshooting.md#skippingblocks",
			api.DescribeSkip(f.Chain.Height, f.Chain.EmptyBlocksLeft))
	case serves:
		return condition(true, v1alpha1.ReasonReady, "a transfer sent now becomes final")
	case available.Status == metav1.ConditionTrue:
		return condition(false, v1alpha1.ReasonNoAPI, "the chain continues, but no pod is ready to serve its API; see docs/troubleshooting.md#noapi")
	case available.Reason == v1alpha1.ReasonChainHalted:
		return because(v1alpha1.ReasonNotAvailable, available)
	case degraded.Status == metav1.ConditionTrue:
		return because(v1alpha1.ReasonDegraded, degraded)
	case progressing.Status == metav1.ConditionTrue:
		return because(v1alpha1.ReasonProgressing, progressing)
	}
	return because(v1alpha1.ReasonNotAvailable, available)
}

func available(f Facts) metav1.Condition {
	switch {
	case f.Stopped && f.Paused:
		return condition(false, v1alpha1.ReasonStopped,
			"the network is stopped: remove spec.paused and spec.stopped, and the chain continues")
	case f.Stopped:
		return condition(false, v1alpha1.ReasonStopped, "the network is stopped: remove spec.stopped, and the chain continues")
	case f.GenesisHash == "" && (f.Joins || f.restore().Reason != ""):
		return condition(false, v1alpha1.ReasonWaitingForGenesis, "this network has no genesis yet")
	case f.GenesisHash == "":
		return condition(false, v1alpha1.ReasonWaitingForGenesis, "the chain has not begun")
	case f.Chain == nil && f.Joins:
		return condition(false, v1alpha1.ReasonNotYetKnown, "no node follows the chain yet%s", absent(f.Pods))
	case f.Chain == nil:
		return condition(false, v1alpha1.ReasonNotYetKnown, "no node answers")
	}
	voting, total := VotingStake(f.Chain.Online), f.Chain.TotalStake
	short := fmt.Sprintf("validators with %s of %s POS are online, and a quorum needs more than 2/3",
		chain.FormatPOS(voting), chain.FormatPOS(total))
	short += FirstOf(f.Chain.Behind, 2, ", ", "; too far behind to vote: %s")
	if f.Chain.Advice != "" {
		short += "; " + f.Chain.Advice // before what the pods say, since a long message is cut off
	}
	if f.restore().Reason != "" { // the nodes know nothing of the restore, so their advice misleads
		short += "; a restored chain continues only with a recovery"
	} else {
		short += absent(f.Pods)
	}

	switch {
	case f.Chain.Halted && Quorum(voting, total):
		why := absent(f.Pods)
		if why == "" && f.Chain.Why != "" {
			why = ": " + f.Chain.Why
		}
		return condition(false, v1alpha1.ReasonChainHalted, "the chain is halted at height %d%s", f.Chain.Height, why)
	case f.Chain.Halted:
		return condition(false, v1alpha1.ReasonChainHalted, "the chain is halted at height %d: %s", f.Chain.Height, short)
	case !Quorum(voting, total):
		return condition(false, v1alpha1.ReasonNoQuorum, "%s", short)
	}
	return condition(true, v1alpha1.ReasonQuorumOnline, "validators with more than 2/3 of the stake are online")
}

// absent lists why pods do not vote, as the end of a sentence.
func absent(pods []Pod) string {
	var messages []string
	saidBy := map[string][]int32{}
	for _, p := range pods {
		if p.Message != "" && saidBy[p.Message] == nil {
			messages = append(messages, p.Message)
		}
		saidBy[p.Message] = append(saidBy[p.Message], p.Ordinal)
	}

	var list []string
	for _, message := range messages {
		list = append(list, Names(saidBy[message])+": "+message)
	}
	return FirstOf(list, 3, "; ", " (%s)")
}

// FirstOf is a message of the first n of a list, which counts the others, in place of the %s in a format; empty if the list is.
func FirstOf(list []string, n int, separator, format string) string {
	if len(list) == 0 {
		return ""
	}
	text := strings.Join(list[:min(n, len(list))], separator)
	if more := len(list) - n; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return strings.Replace(format, "%s", text, 1)
}

// stalled means that nothing more happens until the owner acts.
func stalled(f Facts, progressing, degraded metav1.Condition) metav1.Condition {
	switch {
	case degraded.Status == metav1.ConditionTrue:
		return condition(true, degraded.Reason, "%s", degraded.Message)
	case progressing.Reason == v1alpha1.ReasonScaleDownRefused, progressing.Reason == v1alpha1.ReasonWaitingToRestart && f.RestartAsks:
		return condition(true, progressing.Reason, "%s", progressing.Message)
	}
	return condition(false, v1alpha1.ReasonAsExpected, "no action is needed")
}

func reconciling(progressing, stalled metav1.Condition) metav1.Condition {
	if stalled.Status == metav1.ConditionTrue {
		return condition(false, v1alpha1.ConditionStalled, "a person must act, see %s", v1alpha1.ConditionStalled)
	}
	if progressing.Reason == v1alpha1.ReasonPaused {
		// Reconciling must not be False, which means that the change is carried out.
		return unknown(progressing.Reason, progressing.Message)
	}
	return condition(progressing.Status == metav1.ConditionTrue, progressing.Reason, "%s", progressing.Message)
}

// busy are the reasons of Progressing for states of a pod.
var busy = map[string]string{
	v1alpha1.StatePending: v1alpha1.ReasonWaitingForPods, v1alpha1.StateUnreachable: v1alpha1.ReasonWaitingForPods,
	api.StateAwaitingGenesis: v1alpha1.ReasonStartingChain, api.StateStarting: v1alpha1.ReasonStartingChain,
	api.StateCatchingUp: v1alpha1.ReasonCatchingUp,
}

// busyPods returns the ordinals of pods by the reason for which the network waits for them, and the first explanation that one of them gives.
func busyPods(all []Pod) (pods map[string][]int32, because string) {
	pods = map[string][]int32{}
	for _, p := range all {
		if because == "" && p.Message != "" && p.State != api.StateStopped {
			because = fmt.Sprintf(" (validator %d: %s)", p.Ordinal, p.Message)
		}
		reason := busy[p.State]
		if reason == "" && !p.Ready && !p.DiskFull && p.State != api.StateStopped {
			reason = v1alpha1.ReasonWaitingForPods
		}
		pods[reason] = append(pods[reason], p.Ordinal)
	}
	return pods, because
}

func outdatedPods(all []Pod) (ordinals []int32) {
	for _, p := range all {
		if p.Outdated {
			ordinals = append(ordinals, p.Ordinal)
		}
	}
	return ordinals
}

func progressing(f Facts) metav1.Condition {
	outdated := outdatedPods(f.Pods)
	pods, because := busyPods(f.Pods)
	waiting, starting, behind := pods[v1alpha1.ReasonWaitingForPods], pods[v1alpha1.ReasonStartingChain], pods[v1alpha1.ReasonCatchingUp]
	restore := f.restore()
	resuming := f.has(v1alpha1.ReasonResumingValidator)
	switch {
	case f.Paused:
		return condition(false, v1alpha1.ReasonPaused, "spec.paused is set: nothing of the network is changed")
	case f.Stopped:
		return condition(len(f.Pods) > 0, v1alpha1.ReasonStopped, "spec.stopped is set: %d of %d pods still exist", len(f.Pods), f.Scale.Replicas)
	case len(f.Pods) == 0 && f.has(v1alpha1.ReasonWaitingForCertificate):
		return condition(true, v1alpha1.ReasonWaitingForCertificate, "%s", f.problem(v1alpha1.ReasonWaitingForCertificate).Message)
	case restore.Reason != "":
		return condition(restore.Transient, restore.Reason, "%s", restore.Message)
	case f.GenesisHash == "" && f.Waiting != "":
		refusal := f.genesisRefusal()
		return condition(refusal == "" || f.problem(refusal).Transient, f.waitingReason(), "%s%s", f.Waiting, because)
	case f.has(v1alpha1.ReasonRecovering):
		return condition(true, v1alpha1.ReasonRecovering, "%s", f.problem(v1alpha1.ReasonRecovering).Message)
	case f.skipsBlocks():
		return condition(true, v1alpha1.ReasonSkippingBlocks, "the recovery makes empty blocks up to block %d",
			f.Chain.Height+f.Chain.EmptyBlocksLeft)
	case f.Scale.Reason != "":
		return condition(f.Scale.Reason == v1alpha1.ReasonLeavingSet, f.Scale.Reason, "%s", f.Scale.Message)
	case f.Replacing != "":
		return condition(true, v1alpha1.ReasonReplacingValidator, "%s", f.Replacing)
	case f.ChangeWaits:
		return condition(true, v1alpha1.ReasonObjectRefused, "the new pod template waits until the StatefulSet can be written")
	case f.Changing:
		return condition(true, v1alpha1.ReasonRestartingPods, "waiting for Kubernetes to observe the changed StatefulSet")
	case len(f.Pods) != int(f.Scale.Replicas):
		return condition(true, v1alpha1.ReasonScaling, "%d of %d pods exist", len(f.Pods), f.Scale.Replicas)
	case len(waiting) > 0:
		return condition(true, v1alpha1.ReasonWaitingForPods, "waiting for %s to answer and be ready%s", Names(waiting), because)
	case len(starting) > 0:
		return condition(true, v1alpha1.ReasonStartingChain, "waiting for %s to start", Names(starting))
	case len(behind) > 0:
		return condition(true, v1alpha1.ReasonCatchingUp, "%s catching up", Names(behind))
	case len(outdated) > 0 && f.RestartWaits != "":
		why := strings.ReplaceAll(f.RestartWaits, allowHalt, strings.ReplaceAll(allowHalt, "NETWORK", f.Wait.Network))
		return condition(true, v1alpha1.ReasonWaitingToRestart, "%s still on the older template: %s", Names(outdated), why)
	case len(outdated) > 0:
		return condition(true, v1alpha1.ReasonRestartingPods, "%s still on the older template; restarting one at a time", Names(outdated))
	case f.Stake.Reason != "" && !resuming: // a validator that resumes explains its missing vote better
		return condition(true, f.Stake.Reason, "%s", f.Stake.Message)
	}
	if i := slices.IndexFunc(f.Problems, func(p Problem) bool { return p.Transient }); i >= 0 {
		return condition(true, f.Problems[i].Reason, "%s", f.Problems[i].Message)
	}
	return condition(false, v1alpha1.ReasonStable, "nothing is in progress")
}

func (f Facts) waitingReason() string {
	if f.restore().Reason != "" {
		return v1alpha1.ReasonRestoring
	}
	if f.Joins {
		return cmp.Or(f.genesisRefusal(), v1alpha1.ReasonWaitingForInvitation)
	}
	return cmp.Or(f.genesisRefusal(), v1alpha1.ReasonCollecting)
}

// genesisRefusal is the reason for which the remains of another chain or application prevent the genesis; empty if none do.
func (f Facts) genesisRefusal() string {
	return cmp.Or(f.problem(v1alpha1.ReasonForeignClaim), f.problem(v1alpha1.ReasonOldVolumes),
		f.problem(v1alpha1.ReasonOtherChain), f.problem(v1alpha1.ReasonBackupNotChecked)).Reason
}

// chainBroken reports whether the chain is lost or has forked. What a quorum finalises then is not final.
func (f Facts) chainBroken() bool {
	return f.has(v1alpha1.ReasonNodesDisagree) || f.has(v1alpha1.ReasonChainLost)
}

// skipsBlocks reports whether the chain runs, and makes the empty blocks of a recovery.
func (f Facts) skipsBlocks() bool {
	return f.hasQuorum() && !f.Chain.Halted && f.Chain.EmptyBlocksLeft > 0
}

// startObstacles are the reasons of problems that keep pods from being created, or from starting.
var startObstacles = []string{
	v1alpha1.ReasonWaitingForCertificate, v1alpha1.ReasonCertificateMissing, v1alpha1.ReasonCertificateInvalid,
	v1alpha1.ReasonInvalidSpec, v1alpha1.ReasonConflict, v1alpha1.ReasonWaitingForDeletion, v1alpha1.ReasonObjectRefused,
	v1alpha1.ReasonPodsNotCreated, v1alpha1.ReasonVolumePending, v1alpha1.ReasonPodStuck, v1alpha1.ReasonStartAtRisk,
}

// restore is the problem that describes the stage of a restore; the zero value if none is under way. A restore has no
// deadline, so its progress names an obstacle at once, even one that may end by itself.
func (f Facts) restore() Problem {
	p := cmp.Or(f.problem(v1alpha1.ReasonRestoreFailed), f.problem(v1alpha1.ReasonRestoring), f.problem(v1alpha1.ReasonRestored))
	i := slices.IndexFunc(f.Problems, func(other Problem) bool { return slices.Contains(startObstacles, other.Reason) })
	if p.Reason == v1alpha1.ReasonRestoring && i >= 0 {
		p.Message += "; " + f.Problems[i].Message
	}
	return p
}

// problem is the first problem with a reason; the zero value if there is none.
func (f Facts) problem(reason string) Problem {
	if i := slices.IndexFunc(f.Problems, func(p Problem) bool { return p.Reason == reason }); i >= 0 {
		return f.Problems[i]
	}
	return Problem{}
}

func (f Facts) has(reason string) bool { return f.problem(reason).Reason != "" }

// Some problems come before all others; a higher rank comes first.
var (
	// reasonRank chooses the reason of Degraded. Critical alerts select the first two, and the operator reads them back
	// from the status, so no other reason may hide them.
	reasonRank = map[string]int{
		v1alpha1.ReasonNodesDisagree:   4,
		v1alpha1.ReasonChainLost:       3,
		v1alpha1.ReasonKeysAtRisk:      2,
		v1alpha1.ReasonRecoveryRefused: 1,
	}
	// messageRank orders its message. The reader must first learn which pods not to stop.
	messageRank = map[string]int{
		v1alpha1.ReasonKeysAtRisk:      4,
		v1alpha1.ReasonNodesDisagree:   3,
		v1alpha1.ReasonRecoveryRefused: 2,
		v1alpha1.ReasonChainLost:       1,
	}
)

func ranked(problems []Problem, rank map[string]int) []Problem {
	byRank := func(a, b Problem) int { return cmp.Compare(rank[b.Reason], rank[a.Reason]) }
	return slices.SortedStableFunc(slices.Values(problems), byRank)
}

func degraded(f Facts) metav1.Condition {
	lasting := slices.DeleteFunc(slices.Clone(f.Problems), func(p Problem) bool { return p.Transient })
	if len(lasting) == 0 {
		return condition(false, v1alpha1.ReasonAsExpected, "nothing needs attention")
	}

	var messages []string
	for _, p := range ranked(lasting, messageRank) {
		messages = append(messages, p.Message)
	}
	return condition(true, ranked(lasting, reasonRank)[0].Reason, "%s", strings.Join(messages, "; "))
}

func genesisReady(f Facts) metav1.Condition {
	for _, p := range f.Problems {
		switch p.Reason {
		case v1alpha1.ReasonGenesisMissing, v1alpha1.ReasonGenesisConflict, v1alpha1.ReasonGenesisMismatch, v1alpha1.ReasonGenesisInvalid:
			return condition(false, p.Reason, "%s", p.Message)
		}
	}
	if f.GenesisHash == "" {
		return condition(false, f.waitingReason(), "%s", cmp.Or(f.Waiting, "the ceremony has not finished"))
	}
	return condition(true, v1alpha1.ReasonGenesisReady, "the chain is %s", f.GenesisHash)
}

func stakeSynced(f Facts) metav1.Condition {
	switch {
	case f.restore().Reason != "":
		return unknown(v1alpha1.ReasonNotYetKnown, "no stake changes until the restored chain continues")
	case f.Chain == nil || f.Stake.Unknown:
		return unknown(v1alpha1.ReasonNotYetKnown, "no node reports the stake")
	case f.Stake.Differs != "":
		return condition(false, v1alpha1.ReasonStakeDiffers, "%s", f.Stake.Differs)
	}
	return condition(true, v1alpha1.ReasonSynced, "the stake on the chain is the declared one")
}

// storageSynced is no problem while it is False: the owner may have reverted a whole release, and the rest of it applies.
func storageSynced(f Facts) metav1.Condition {
	switch {
	case f.StorageDiffers != "" && f.ArchiveLacks != "":
		return condition(false, v1alpha1.ReasonStorageDiffers, "%s; %s", f.StorageDiffers, f.ArchiveLacks)
	case f.StorageDiffers != "":
		return condition(false, v1alpha1.ReasonStorageDiffers, "%s", f.StorageDiffers)
	case f.ArchiveLacks != "":
		return condition(false, v1alpha1.ReasonArchivePodIncomplete, "%s", f.ArchiveLacks)
	case f.CannotRetain != "":
		return condition(true, v1alpha1.ReasonSynced, "%s", f.CannotRetain)
	}
	return condition(true, v1alpha1.ReasonSynced, "spec.storage can be applied to all volumes")
}
