package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/archive/progress"
)

// maxSurveyDelay is how long a genesis that is otherwise ready waits for the survey, unless other chains are refused.
const maxSurveyDelay = 10 * time.Second

// Survey is what is known about the location of a backup before the genesis. The zero value is that of a network that
// needs no survey.
type Survey struct {
	// Chains are those that have an archive there, the longest first.
	Chains []progress.Chain
	// Waits is why there is no answer yet, and Failure why there will be none unless something changes.
	Waits, Failure string
}

// needsSurvey reports whether a network is about to begin a chain, and cares for others at the location of its backup.
func needsSurvey(in *Input) bool {
	spec := &in.Network.Spec
	beginsChain := in.Genesis == "" && spec.Join == nil && spec.Restore == nil && spec.Recovery == nil
	return beginsChain && desired.OtherChains(in.Network) != v1alpha1.OtherChainsAllow
}

// RunSurvey has a pod list the location, since the operator has no credentials for it. [Memory.Sync] removes that pod.
func RunSurvey(ctx context.Context, in Input, companions companion.Companions) Survey {
	if !needsSurvey(&in) {
		return Survey{}
	}

	state := companions.Run(ctx, surveyor(&in))
	switch {
	case state.Problem != "":
		return Survey{Failure: withFields(companion.OneLine(state.Problem))}
	case !state.Done:
		return Survey{Waits: cmp.Or(state.Waits, "its pod has not started")}
	}

	var answer progress.Survey
	if err := json.Unmarshal([]byte(state.Output), &answer); err != nil {
		return Survey{Failure: fmt.Sprintf("pod %s has left no valid answer: %v", surveyPod(in.Network), err)}
	}
	return Survey{Chains: answer.Chains}
}

// Admission is whether a genesis may be made now.
type Admission struct {
	// Waits is why it may not; empty if it may. Problems has the part of that which needs the owner.
	Waits    string
	Problems problem.List
	// OtherChain warns of the chains beside which it begins, and Unchecked says why there may be some. Both may be empty.
	OtherChain, Unchecked string
}

// AdmitGenesis applies spec.backup.otherChains. Call it once nothing else delays the genesis.
func (m *Memory) AdmitGenesis(n *v1alpha1.PoSNetwork, s Survey, now time.Time) Admission {
	refuses := desired.OtherChains(n) == v1alpha1.OtherChainsRefuse
	m.surveyDelay.Set(s.Waits != "", now)

	switch {
	case s.Waits != "" && (refuses || m.surveyDelay.Within(now, maxSurveyDelay)):
		return Admission{Waits: "the backup's location is being searched for other chains: " + s.Waits}
	case s.Failure != "" && refuses:
		// A disaster takes the bucket's Secret too, so this is the first message that the owner of a lost chain reads.
		return refuse(v1alpha1.ReasonBackupNotChecked, fmt.Sprintf("no chain begins until the backup's location is known to have "+
			"no other; to restore a lost chain, run kubectl posnet restore FILE --identity backup.key --namespace=%s; "+
			"for a new chain, solve this, or set spec.backup.otherChains to Warn: %s%s --ignore-not-found",
			n.Namespace, s.Failure, problem.BackoffAdvice([]string{surveyPod(n)})))
	case s.Waits != "" || s.Failure != "":
		return Admission{Unchecked: "the chain begins without a search for others at the backup's location: " +
			cmp.Or(s.Failure, s.Waits)}
	case len(s.Chains) == 0:
		return Admission{}
	case refuses:
		return refuse(v1alpha1.ReasonOtherChain, restoreAdvice(n, s.Chains))
	}

	var hashes []string
	for _, c := range s.Chains {
		hashes = append(hashes, c.GenesisHash.String())
	}
	return Admission{OtherChain: OtherChainWarning(hashes)}
}

func refuse(reason, message string) Admission {
	mayPass := reason == v1alpha1.ReasonBackupNotChecked // the bucket's Secret may be about to arrive
	return Admission{Waits: message, Problems: problem.List{{Reason: reason, Message: message, MayPass: mayPass}}}
}

// OtherChainWarning is the message about the chains with these genesis hashes; empty if there are none.
func OtherChainWarning(hashes []string) string {
	return policy.FirstOf(hashes, 2, ", ", "the backup's location also has another chain, %s: if this network should "+
		"continue it, stop paying, and start again with spec.restore as docs/troubleshooting.md#otherchain describes; "+
		"otherwise set spec.backup.otherChains to Allow")
}

// restoreAdvice gives the spec.restore for the first of the chains.
func restoreAdvice(n *v1alpha1.PoSNetwork, chains []progress.Chain) string {
	var height uint64
	for _, b := range chains[0].Branches {
		height = max(height, b.Height)
	}
	found := fmt.Sprintf("another chain, up to block %d", height)
	if len(chains) > 1 {
		found = fmt.Sprintf("several other chains, the longest up to block %d", height)
	}

	restore := v1alpha1.RestoreSpec{ArchiveLocation: n.Spec.Backup.ArchiveLocation, GenesisHash: chains[0].GenesisHash.String()}
	steps := "compare this genesisHash with your records, put back the Secrets"
	if len(n.Spec.Backup.Recipients) > 0 {
		restore.IdentitySecret = n.Name + "-restore"
		steps += fmt.Sprintf(", run kubectl create secret generic %s --from-file=%s=backup.key",
			restore.IdentitySecret, v1alpha1.IdentityKey)
	}
	fields, _ := json.Marshal(restore) // never fails

	return fmt.Sprintf("the backup's location has %s, so no new chain begins; %s; to restore that chain from a saved file, "+
		"run kubectl posnet restore FILE --identity backup.key --namespace=%s; without one, %s and add spec.restore with "+
		`kubectl patch posnet %s --type merge -p '{"spec":{"restore":%s}}'`,
		found, desired.BeginAnewAdvice(n), n.Namespace, steps, n.Name, fields)
}

func surveyPod(n *v1alpha1.PoSNetwork) string { return companion.ObjectName(n.Name, surveyorName) }
