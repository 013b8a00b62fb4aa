package controllers

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	// progressDeadline is how long a wait may make no progress before that is a problem.
	progressDeadline = 5 * time.Minute
	// progressInterval is how often progress is recorded at most: each record is a write of status.
	progressInterval = time.Minute
	// slowBlock is how long a block may take when stake waits for a number of blocks.
	slowBlock = 2 * time.Second
)

// waitFacts is what package policy needs to know about waits, apart from their time.
func waitFacts(o *observation, d *decision, out outcome) policy.WaitFacts {
	return policy.WaitFacts{
		Network:               o.net.Name,
		OnlyInvitationMissing: o.invitation == nil && out.ceremonyWaits == "",
		UpgradeHolds:          d.upgrade.schedule != "" && !o.haltAllowed(),
		StakeBlocked:          out.stake.waits,
		FailedRequests:        slices.Concat(o.failedRequests, out.stake.failedRequests),
		SilentMembers:         o.silentMembers(),
		ReplacementRemedy:     o.replacementRemedy(),
	}
}

// silentMembers describes the expected voters that are in the set and do not vote; empty if there are none.
func (o *observation) silentMembers() string {
	outside := o.outsideOfSet()
	silent := filter(o.expectedVoters(), func(ordinal int32) bool {
		return !o.votes(ordinal) && !slices.Contains(outside, ordinal)
	})
	return policy.FirstOf(o.describeKeptOut(silent), 3, "; ", "%s")
}

// checkProgress returns when the current wait last made progress, and whether its deadline has passed. Without a wait
// that has a deadline, it returns nil.
func (r *Reconciler) checkProgress(
	o *observation, d *decision, facts policy.Facts,
) (progress *v1alpha1.ProgressStatus, overdue bool) {
	wait, waits := policy.CurrentWait(facts)
	if !waits {
		return nil, false
	}

	now := r.Now()
	progress = r.memoryOf(o.net).progress.record(o.net.Status.Progress, milestones(o, d, wait), now)
	return progress, now.Sub(progress.Time.Time) >= r.deadline(o, wait)
}

// deadline is how long a wait may make no progress. It includes the delays that the owner has configured.
func (r *Reconciler) deadline(o *observation, wait policy.Wait) time.Duration {
	deadline := progressDeadline
	if wait.Reason == v1alpha1.ReasonWaitingToRestart {
		deadline += r.Config.CanaryPeriod
	}

	takesEffectLater := func(record validatorRecord) bool {
		return o.validator(record.Address).Stake != o.validator(record.Address).Bonded
	}
	if o.params != nil && slices.ContainsFunc(o.history, takesEffectLater) {
		deadline += time.Duration(o.params.SetDelay) * slowBlock
	}
	return deadline
}

// progressLog is the milestones that the current wait has reached. An operator that has just started knows only those
// of the record in status, by their digest.
type progressLog struct {
	reached map[string]bool
	// proposed are the milestones of the newest record. They count as reached once status has it: its write may fail.
	proposed []string
}

// record returns a new record if one of the milestones is reached for the first time, and otherwise the last one. So a
// pod that alternates between states makes no progress.
func (l *progressLog) record(last *v1alpha1.ProgressStatus, milestones []string, now time.Time) *v1alpha1.ProgressStatus {
	if last == nil {
		l.reached = nil
		return l.propose(milestones, now)
	}
	for _, list := range [][]string{l.proposed, milestones} {
		if digestOf(list) == last.Digest {
			l.reach(list)
		}
	}

	age := now.Sub(last.Time.Time)
	clockSetBack := age < -progressInterval
	advanced := !every(milestones, func(one string) bool { return l.reached[one] })
	if clockSetBack || advanced && age >= progressInterval {
		return l.propose(milestones, now)
	}
	return last
}

func (l *progressLog) propose(milestones []string, now time.Time) *v1alpha1.ProgressStatus {
	l.proposed = milestones
	return &v1alpha1.ProgressStatus{Time: metav1.NewTime(now.Truncate(time.Second)), Digest: digestOf(milestones)}
}

func (l *progressLog) reach(milestones []string) {
	if l.reached == nil {
		l.reached = map[string]bool{}
	}
	for _, one := range milestones {
		l.reached[one] = true
	}
}

func digestOf(milestones []string) string {
	return chain.Sum([]byte(strings.Join(milestones, "\n"))).String()[:16]
}

// milestones describe how far a network has come. They leave out what changes without progress, such as the height of
// the chain, the UIDs of pods and the text of errors.
func milestones(o *observation, d *decision, wait policy.Wait) []string {
	list := []string{fmt.Sprint("generation ", o.net.Generation, " ", wait.Reason), fmt.Sprint("pods ", len(o.pods))}
	for _, v := range o.pods {
		address, _ := o.address(v.ordinal)
		list = append(list,
			fmt.Sprintln("pod", v.ordinal, v.revision, v.pod.Spec.NodeName, address, v.state(), v.ready(), v.catchUpProgress()))
	}
	if o.recovery.Pending {
		list = append(list, fmt.Sprintln("recovery waits for", len(o.recovery.WaitingFor)))
	}
	if skipsBlocks(o) {
		list = append(list, fmt.Sprintln("empty block", o.chain.status.Height))
	}
	for _, b := range d.stake.bonds {
		list = append(list, fmt.Sprintln("bond", b.Validator, b.Differs(), b.Member))
	}
	return list
}

// catchUpProgress is how far a node is that fetches blocks or a snapshot; empty for any other.
func (v *podView) catchUpProgress() string {
	switch {
	case v.hasReason(api.ReasonJoiningBySnapshot):
		progress, _, _ := strings.Cut(v.node.Message, "; ") // before the trouble
		return progress
	case v.inState(api.StateCatchingUp, api.StateStarting), v.stoppedAsDouble() && !v.ready():
		return fmt.Sprint(v.node.Height)
	}
	return ""
}
