package controllers

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	// progressInterval is how often progress is recorded at most: each record is a write of status.
	progressInterval = time.Minute
	// slowBlock is how long a block may take when stake waits for a number of blocks.
	slowBlock = 2 * time.Second
)

// waitFacts is what package policy needs to know about waits, apart from their time.
func waitFacts(o *view.Observation, d *decision, out outcome) policy.WaitFacts {
	return policy.WaitFacts{
		Network:               o.Network.Name,
		TokenSecret:           o.Network.Spec.API.TokenSecret,
		OnlyInvitationMissing: o.Invitation == nil && out.genesis.Waits == "",
		UpgradeHolds:          d.upgrade.Schedule != "" && !o.Cluster().HaltAllowed(),
		StakeBlocked:          out.stake.Waits,
		FailedRequests:        slices.Concat(o.FailedRequests, out.stake.FailedRequests),
		SilentMembers:         treasuryInput(o).SilentMembers(),
		ReplacementRemedy:     treasuryInput(o).ReplacementRemedy(),
	}
}

// checkProgress returns when the current wait last made progress, and whether its deadline has passed. Without a wait
// that has a deadline, it returns nil.
func (r *Reconciler) checkProgress(
	o *view.Observation, d *decision, facts policy.Facts,
) (progress *v1alpha1.ProgressStatus, overdue bool) {
	wait, waits := policy.CurrentWait(facts)
	if !waits {
		return nil, false
	}

	now := r.Now()
	progress = r.memoryOf(o.Network).progress.record(o.Network.Status.Progress, milestones(o, d, wait), now)
	return progress, now.Sub(progress.Time.Time) >= r.deadline(o.Validators(), wait)
}

// deadline is how long a wait may make no progress. It includes the delays that the owner has configured.
func (r *Reconciler) deadline(vs *view.Validators, wait policy.Wait) time.Duration {
	deadline := view.ProgressDeadline
	if wait.Reason == v1alpha1.ReasonWaitingToRestart {
		deadline += r.Config.CanaryPeriod
	}

	takesEffectLater := func(record view.ValidatorRecord) bool {
		return vs.Get(record.Address).Stake != vs.Get(record.Address).Bonded
	}
	if vs.Params != nil && slices.ContainsFunc(vs.History, takesEffectLater) {
		deadline += time.Duration(vs.Params.SetDelay) * slowBlock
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
	advanced := !lists.Every(milestones, func(one string) bool { return l.reached[one] })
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
func milestones(o *view.Observation, d *decision, wait policy.Wait) []string {
	list := []string{fmt.Sprint("generation ", o.Network.Generation, " ", wait.Reason), fmt.Sprint("pods ", len(o.Pods))}
	for _, v := range o.Pods {
		address, _ := o.Validators().Address(v.Ordinal)
		list = append(list,
			fmt.Sprintln("pod", v.Ordinal, v.Revision, v.Pod.Spec.NodeName, address, v.State(), v.Ready(), catchUpProgress(v)))
	}
	if o.Recovery.Pending {
		list = append(list, fmt.Sprintln("recovery waits for", len(o.Recovery.WaitingFor)))
	}
	if o.Liveness().SkipsBlocks() {
		list = append(list, fmt.Sprintln("empty block", o.Chain.Status.Height))
	}
	for _, b := range d.stake.Bonds {
		list = append(list, fmt.Sprintln("bond", b.Validator, b.Differs(), b.Member))
	}
	return list
}

// catchUpProgress is how far a node is that fetches blocks or a snapshot; empty for any other.
func catchUpProgress(v *view.Pod) string {
	switch {
	case v.HasReason(api.ReasonJoiningBySnapshot):
		return v.Download().Progress
	case v.InState(api.StateCatchingUp, api.StateStarting), v.StoppedAsDouble() && !v.Ready():
		return fmt.Sprint(v.Node.Height)
	}
	return ""
}
