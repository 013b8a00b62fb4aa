package diagnose

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// NodeProblems reports what nodes say about themselves. DiskAdvice is the remedy for a full disk, and explainedStops
// has the problems of the nodes that have stopped after they lost a volume, by ordinal.
func (in *Input) NodeProblems(diskAdvice string, explainedStops map[int32]policy.Problem) (found problem.List) {
	for _, v := range in.Pods {
		afterLostVolume, explained := explainedStops[v.Ordinal]
		switch {
		case v.StoppedAsDouble() && (in.Check.Loss != "" || in.Recovery.UnderWay() || in.Restore.Fill):
			// ChainLost, Recovering or RestoreFailed covers it.
		case explained:
			found = append(found, afterLostVolume)
		case v.InState(api.StateStopped):
			found.Add(v1alpha1.ReasonNodeStopped, "validator %d stopped: %s", v.Ordinal, v.Node.Message)
		case v.HasReason(api.ReasonDataDamaged):
			found.Add(v1alpha1.ReasonDataDamaged,
				"validator %d does not run: %s; %s", v.Ordinal, v.Node.Message, in.repairAdvice(v))
		case v.HasReason(api.ReasonDiskFull):
			found.Add(v1alpha1.ReasonDiskFull,
				"validator %d has a full disk (volume claim %s), and does not vote until there is free space: %s",
				v.Ordinal, desired.ClaimName(in.Network.Name, v.Ordinal), diskAdvice)
		case view.IgnoresPrivatePeers(v.Node):
			waits := problem.New(v1alpha1.ReasonNodeTrouble, "validator %d: %s", v.Ordinal, v.Message())
			waits.MayPass = true // an open peer may be about to send its blocks
			found = append(found, waits)
		case v.HasReason(api.ReasonListening), v.AwaitsChain(), v.AwaitsRecovery(), v.JoinsBySnapshot(), v.Hangs():
			// These usually end by themselves. Other diagnoses report them if they last.
		case v.InState(api.StateRunning) && v.Node.Reason != "":
			found.Add(v1alpha1.ReasonNodeTrouble, "validator %d: %s: %s", v.Ordinal, v.Node.Reason, v.Node.Message)
		}
	}
	return found
}

func (in *Input) repairAdvice(v *view.Pod) string {
	if in.Check.InDoubt {
		return "keep its volume as it is, since the other pods may not have its data"
	}
	if len(in.Pods) == 1 && !in.Validators.Shared() {
		return "no other pod has its data, see docs/troubleshooting.md#datadamaged"
	}
	return fmt.Sprintf(
		"kubectl exec %s -- posnet doctor --repair has it fetch the data again from the others, and its keys stay", v.Pod.Name)
}
