package view

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// Liveness is whether the chain can finalise blocks, and what it lacks for that.
type Liveness struct {
	*Cluster
	validators     *Validators
	chain          *Chain
	check          ChainCheck
	recovery       recovering.State
	restore        restoring.State
	foreignGenesis bool
	treasuryKey    *keys.PrivateKey
}

// Liveness returns that part of the observation, as it is now.
func (o *Observation) Liveness() *Liveness {
	return &Liveness{
		Cluster:        o.Cluster(),
		validators:     o.Validators(),
		chain:          o.Chain,
		check:          o.Check,
		recovery:       o.Recovery,
		restore:        o.Restore,
		foreignGenesis: o.ForeignGenesis,
		treasuryKey:    o.TreasuryKey,
	}
}

// missingForQuorum lists the members of the set that are gone, if the others have no quorum. A pod that has its keys
// and its votes is not gone, even if it waits for the others. Nor is a validator that is behind.
func (l *Liveness) missingForQuorum() (missing []recovering.Validator) {
	if l.chain == nil || l.chain.Status.Height == 0 {
		return nil
	}

	var present uint64
	for _, one := range l.chain.Validators.Validators {
		own := lists.Find(l.Pods, func(v *Pod) bool { return v.Node != nil && v.Node.Address == one.Address })
		isPresent := one.Present()
		if own != nil {
			isPresent = !own.InState(api.StateStopped) && !own.AwaitsChain()
		}
		if isPresent {
			present += one.Stake
		} else if one.Stake > 0 {
			missing = append(missing, l.validators.Describe(one.Address))
		}
	}
	if policy.Quorum(present, l.chain.Validators.TotalStake) {
		return nil
	}
	return missing
}

// Behind names the members of the set, of any owner, that are too far behind to vote.
func (l *Liveness) Behind() (names []string) {
	if l.chain == nil {
		return nil
	}
	for _, one := range l.chain.Validators.Validators {
		if one.Trailing {
			names = append(names, l.validators.Describe(one.Address).String())
		}
	}
	return names
}

// QuorumAdvice names the validators that the quorum lacks, and the remedy. It is empty if a recovery cannot help, or is
// under way.
func (l *Liveness) QuorumAdvice() string {
	if l.recovery.UnderWay() || l.restore.Active || l.validators.Protocol() < 2 || l.check.Disagreement != "" {
		return ""
	}
	advice := recovering.Advice(l.Network.Name, l.Network.Namespace, l.missingForQuorum())
	if backup := l.BackupAdvice(); advice != "" && backup != "" {
		return backup + "; " + advice
	}
	return advice
}

// BackupAdvice says how to keep the blocks that only the backup has. It is empty if a pod that answers has them all.
func (l *Liveness) BackupAdvice() string {
	if l.BackupHeight() <= l.check.Highest || l.recovery.UnderWay() || l.restore.Active {
		return ""
	}
	return fmt.Sprintf("the backup reaches block %d, and the pods that answer only block %d: if the other volumes are "+
		"lost, set spec.restore before you plan a recovery, see docs/troubleshooting.md#the-backup-is-ahead",
		l.BackupHeight(), l.check.Highest)
}

// HaltedAt reports whether the chain lacks its quorum, and had been unavailable for a while at a given time. A restart
// of a pod at that time has not caused the halt.
func (l *Liveness) HaltedAt(t time.Time) bool {
	if l.recovery.Pending && l.recovery.Adopted {
		return true
	}
	available := apimeta.FindStatusCondition(l.Network.Status.Conditions, v1alpha1.ConditionAvailable)
	if available == nil || available.Status != metav1.ConditionFalse {
		return false
	}
	return t.Sub(available.LastTransitionTime.Time) >= HaltedAfter && len(l.missingForQuorum()) > 0
}

// StartedInHalt reports whether a pod runs as well as one can that has started on a halted chain: it stays unready.
func (l *Liveness) StartedInHalt(v *Pod) bool {
	started := v.Condition(corev1.PodReady).LastTransitionTime.Time
	return v.HasChain() && v.Failure() == nil && v.Previous == "" && l.HaltedAt(started)
}

// readerDelay is how long a node has to find its peers after a start. Until then the chain may be far ahead of it.
const readerDelay = 15 * time.Second

// ReaderInHalt is the name of the pod to which a Service of these pods leads while none of them is ready: the first that
// has the newest block, and only waits for other validators or for its disk. It is empty if one is ready, or if no
// pod is known to have the true ledger.
func (l *Liveness) ReaderInHalt(pods []*Pod, now time.Time) string {
	ledgerInDoubt := l.check.Disagreement != "" || l.check.Replaced || l.restore.Active || l.foreignGenesis
	if ledgerInDoubt || slices.ContainsFunc(pods, (*Pod).Ready) {
		return ""
	}

	// A node with a full disk takes no blocks, so it has the newest only if no other validator can make one.
	allFull := !l.validators.Shared() && lists.Every(l.Pods, func(v *Pod) bool { return v.HasReason(api.ReasonDiskFull) })

	// A node that hangs still answers reads, and marks them as not synced. While any pod of the network is ready, also
	// one that this Service lacks, the chain may continue, and the node would fall behind.
	noneReady := !slices.ContainsFunc(l.Pods, (*Pod).Ready)

	newest := max(1, l.check.Highest, uint64(HighestBlock(&l.Network.Status).Height), l.BackupHeight())
	for _, v := range pods {
		process := NodeContainerStatus(v.Pod).State.Running
		justStarted := process != nil && now.Sub(process.StartedAt.Time) < readerDelay
		waits := v.InState(api.StateRunning) && v.HasReason(api.ReasonListening, api.ReasonRecovering)
		// After repeated stalls, a node counts as behind for some seconds although it has the newest block. Beside other
		// owners' validators, the newest block of these pods may be old.
		wasBehind := v.InState(api.StateCatchingUp) && !l.validators.Shared()
		stalled := allFull || (noneReady && (v.Hangs() || wasBehind))
		if (waits || stalled) && !justStarted && v.Node.Height >= newest && !l.MayBeStranger(v) {
			return v.Pod.Name
		}
	}
	return ""
}

// SkipsBlocks reports whether the next block is one of the empty ones after a recovery that accepts a loss.
func (l *Liveness) SkipsBlocks() bool { return l.EmptyBlocksLeft() > 0 }

// EmptyBlocksLeft is how many of those blocks the chain still lacks. It is 0 if no node reports the chain.
func (l *Liveness) EmptyBlocksLeft() uint64 {
	if l.chain == nil || l.recovery.Pending {
		return 0
	}
	return l.recovery.List.EmptyBlocksLeft(l.chain.Status.Height)
}
