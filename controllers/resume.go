package controllers

import (
	"context"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// A pod with brought keys that loses its volume gets the same keys without their sign-state, and its node stops with
// DoubleIdentity. It cannot contradict the previous process if both of these hold:
//
//  1. The previous process has ended. A vanished claim does not prove that: a pod that was deleted by force may still
//     run on a disconnected machine. So the operator records where each validator votes, and observe_resume.go looks
//     for proof that this very pod has ended.
//  2. The new process signs only above the heights at which the previous one could sign. A validator signs only at the
//     height after its last final block. The operator reads the chain's height after it has the proof, and permits
//     signing above that height plus resumeMargin. The node checks this against its peers, in node/replica/resume.go.
//
// A stop that the lost volume does not explain means that the keys are in use elsewhere, which only a person can end.
// So no permission is given for a validator that this network has not seen vote, or that had stopped on its old volume.

const (
	// resumeMargin covers the height that was open, and one block by which the answering node may lag.
	resumeMargin = 2
	// renewalPeriod is how long after the creation of the new claim a node that restarts gets a new permission. Later,
	// its stop may have another cause.
	renewalPeriod = 10 * time.Minute
	// permissionTimeout is how long a node that has passed the height may take to use its permission.
	permissionTimeout = 2 * time.Minute
)

// signerRecords is the value of desired.SignersAnnotation.
type signerRecords struct {
	// Network is the UID of the PoSNetwork. One that is restored from a backup knows nothing of the original's pods.
	Network    types.UID              `json:"network"`
	Validators map[int32]signerRecord `json:"validators"`
}

// signerRecord is the last place where the keys of a validator may have signed.
type signerRecord struct {
	Claim   types.UID `json:"claim"`
	Pod     types.UID `json:"pod"`
	Machine string    `json:"machine"`
	// Permission is set from when the node may resume until it is seen to vote.
	Permission resumePermission `json:"permission,omitzero"`
}

// resumePermission lets one process sign above a height. A node ignores a permission that is older than its process.
type resumePermission struct {
	Above   uint64      `json:"above"`
	Process string      `json:"process"`
	Time    metav1.Time `json:"time"`
}

// resumeDecision is what becomes of validators with brought keys that have stopped.
type resumeDecision struct {
	records map[int32]signerRecord   // to be stored; nil without brought keys
	permits map[int32]uint64         // the heights for the nodes, by ordinal; only those that are stored already
	stops   map[int32]policy.Problem // explains the stops that follow from a lost volume
}

// signerRecords returns the stored records by ordinal; nil if there are none of this network.
func (o *observation) signerRecords() map[int32]signerRecord {
	stored := genesisRecord[signerRecords](o.genesis, desired.SignersAnnotation)
	if stored.Network != o.net.UID {
		return nil
	}
	return stored.Validators
}

// process identifies the current run of the pod's node.
func (v *podView) process() string {
	return fmt.Sprintf("%s/%d", v.pod.UID, nodeContainerStatus(v.pod).RestartCount)
}

func nodeContainerStatus(pod *corev1.Pod) corev1.ContainerStatus {
	return find(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Name == desired.NodeContainer })
}

func (v *podView) stoppedAsDouble() bool { return v.hasReason(api.ReasonDoubleIdentity) }

// decideResume updates the records, and gives or withdraws permissions.
func (o *observation) decideResume(now time.Time) resumeDecision {
	if o.net.Spec.Validators.KeysSecretRef == nil || o.genesis == nil || managedElsewhere(o.genesis.configMap) {
		return resumeDecision{}
	}
	if o.restore.Active { // the keys may have signed blocks that the backup lacks, so they never resume
		return resumeDecision{records: map[int32]signerRecord{}}
	}
	stored := o.signerRecords()
	d := resumeDecision{records: map[int32]signerRecord{}, permits: map[int32]uint64{}, stops: map[int32]policy.Problem{}}
	maps.Copy(d.records, stored)

	for _, v := range o.pods {
		record := o.nextSignerRecord(v, stored[v.ordinal], now)
		if record == (signerRecord{}) {
			delete(d.records, v.ordinal)
			continue
		}
		d.records[v.ordinal] = record

		above := record.Permission.Above
		if above != 0 && above == stored[v.ordinal].Permission.Above && !o.check.inDoubt {
			d.permits[v.ordinal] = above
		}
		if v.stoppedAsDouble() && !o.net.Spec.Paused {
			d.stops[v.ordinal] = explainResume(v, record, now)
		}
	}
	return d
}

// nextSignerRecord is the record of a pod's validator after this reconcile. The zero value is no record.
func (o *observation) nextSignerRecord(v *podView, last signerRecord, now time.Time) signerRecord {
	known, permitted := last != signerRecord{}, last.Permission.Above != 0
	claim := o.claim(v.ordinal)
	onRecordedVolume := v.pod.UID == last.Pod || claim != nil && claim.UID == last.Claim
	if v.stoppedAsDouble() && onRecordedVolume && !permitted {
		return signerRecord{} // another process has used the keys
	}
	if !v.holdsVolume() || !bound(claim) || !claim.DeletionTimestamp.IsZero() {
		return last
	}

	here := signerRecord{Claim: claim.UID, Pod: v.pod.UID, Machine: v.pod.Spec.NodeName}
	mayPermit := v.stoppedAsDouble() && v.resumeHeight != 0 && !o.net.Spec.Paused && !o.check.inDoubt
	permission := resumePermission{
		Above:   max(v.resumeHeight+resumeMargin, last.Permission.Above+1), // the node has to see a change
		Process: v.process(),
		Time:    metav1.NewTime(now),
	}

	switch {
	case v.participates():
		return here
	case !known:
		return signerRecord{}
	case claim.UID == last.Claim:
		here.Permission = last.Permission
		restarted := permitted && last.Permission.Process != v.process()
		if restarted && mayPermit && now.Sub(claim.CreationTimestamp.Time) < renewalPeriod {
			here.Permission = permission
		}
		return here
	case permitted:
		return signerRecord{} // it never voted on the last volume, perhaps because the keys are in use elsewhere
	case mayPermit && v.predecessor == predecessorEnded:
		here.Permission = permission
		return here
	}
	return last
}

// explainResume is the status of a validator that has stopped on a new volume.
func explainResume(v *podView, record signerRecord, now time.Time) policy.Problem {
	stopped := fmt.Sprintf("validator %d lost its volume with the record of what its keys signed, and does not vote", v.ordinal)
	const byHand = "see docs/troubleshooting.md#nodestopped"
	permission := record.Permission

	var waitsFor string
	switch {
	case permission.Above == 0 && v.predecessor == predecessorUnknown:
		return problem(v1alpha1.ReasonNodeStopped, "%s: its previous pod may still run on machine %s; "+
			"make sure that it has ended, then resume the validator by hand, %s", stopped, record.Machine, byHand)
	case permission.Above == 0 && v.predecessor == predecessorEnding:
		waitsFor = "its previous pod has certainly ended"
	case permission.Above == 0:
		waitsFor = "its node has caught up with a quorum of the other validators"
	case v.node.Height > permission.Above+resumeMargin && now.Sub(permission.Time.Time) >= permissionTimeout:
		return problem(v1alpha1.ReasonNodeStopped, "%s: its node does not use the permission to resume, because its image "+
			"is of version 0.3.0 or older, or another process signs with its keys; resume it by hand, %s", stopped, byHand)
	default:
		waitsFor = fmt.Sprintf("the other validators have finalised a few blocks above height %d", permission.Above)
	}

	progress := problem(v1alpha1.ReasonResumingValidator, "%s: it resumes when %s", stopped, waitsFor)
	progress.Transient = true
	return progress
}

// storeSignerRecords writes the records before any node gets a permission from them.
func (r *Reconciler) storeSignerRecords(ctx context.Context, o *observation, records map[int32]signerRecord) error {
	stored := o.signerRecords()
	if records == nil || maps.Equal(records, stored) {
		return nil
	}
	_, err := r.storeRecord(ctx, o.genesis.configMap, desired.SignersAnnotation, signerRecords{o.net.UID, records})
	if err != nil {
		return err
	}

	for _, v := range o.pods {
		if above := records[v.ordinal].Permission.Above; above > stored[v.ordinal].Permission.Above {
			r.Events.Eventf(o.net, v.pod, corev1.EventTypeWarning, "ResumePermitted", "ResumeValidator",
				"%s lost its sign-state, and its previous process has ended: it may sign above height %d", v.pod.Name, above)
		}
	}
	return nil
}
