package restoring

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/internal/restorerules"
)

// maxNamed is how many pods a message names.
const maxNamed = 3

// filling reports the first failure, or else the progress.
func (in *Input) filling() []policy.Problem {
	fails := func(p Pod) bool { return p.Failure != "" && !p.Outdated }
	if i := slices.IndexFunc(in.Pods, fails); i >= 0 {
		return failed("pod %s cannot restore: correct spec.restore or its Secrets, and it tries again; %s%s",
			in.Pods[i].Name, desired.WithArchiveFields(in.Pods[i].Failure, "spec.restore", "spec.restore"),
			problem.BackoffAdvice(in.names(fails)))
	}
	if known := in.names(func(p Pod) bool { return p.KnownKeys }); len(known) > 0 {
		return failed("the chain knows the keys of %s, which may have signed lost blocks and never sign again: "+
			"put new keys into the Secret of spec.validators.keysSecretRef if there is one, "+
			"and delete these pods with their volume claims: %s", list(known), in.resetKnownKeys())
	}

	switch {
	case in.allFilled() && in.survivorsLackBackup():
		return failed("the backup reaches block %d, and the pods only block %d: check the location in spec.restore, and %s; "+
			"to give up the later blocks instead, remove spec.restore", in.Backup, in.highest(), in.howToGetEmptyPod())
	case in.allFilled():
		return progress("the volumes are restored, and the operator reads the genesis from a pod")
	case all(in.Pods, Pod.isRestored):
		return progress("the pods restart with access to the backup")
	}
	return progress("%d of %d volumes are restored: %s", len(in.names(Pod.isRestored)), len(in.Pods), in.whereToLook())
}

// resetKnownKeys is the command that gives an empty volume to each pod whose keys the chain knows.
func (in *Input) resetKnownKeys() string {
	var objects []string
	for _, p := range in.Pods {
		if p.KnownKeys {
			objects = append(objects, "pvc/"+desired.ClaimName(in.Network, p.Ordinal), "pod/"+p.Name)
		}
	}
	return "kubectl delete --wait=false " + strings.Join(objects, " ")
}

// whereToLook names a log only if there is one.
func (in *Input) whereToLook() string {
	if filling := in.names(func(p Pod) bool { return p.Filling }); len(filling) > 0 {
		return fmt.Sprintf("kubectl logs -f %s -c %s shows the progress", filling[0], desired.RestoreContainer)
	}
	if idle := in.names(func(p Pod) bool { return p.Exists && !p.isRestored() }); len(idle) > 0 {
		return fmt.Sprintf("waiting for %[1]s to start, as kubectl describe pod %[1]s shows", idle[0])
	}
	return fmt.Sprintf("%d pods exist", len(in.names(func(p Pod) bool { return p.Exists })))
}

// howToGetEmptyPod is the step after which one more pod restores.
func (in *Input) howToGetEmptyPod() string {
	i := slices.IndexFunc(in.Pods, func(p Pod) bool { return p.Successor })
	if i < 0 {
		return "raise spec.validators.replicas by one, because only an empty volume is restored"
	}
	return fmt.Sprintf("restore one pod again with kubectl delete pvc %s --wait=false and kubectl delete pod %s",
		desired.ClaimName(in.Network, in.Pods[i].Ordinal), in.Pods[i].Name)
}

// restored tells the owner how the chain continues.
func (in *Input) restored() []policy.Problem {
	height := in.Record.Height
	isBehind := func(p Pod) bool { return p.isSurvivor() && p.Height < height }
	catchingUp := in.names(func(p Pod) bool { return isBehind(p) && in.canCatchUp(p) })

	switch {
	case in.Recovering:
		return nil
	case in.InTemplate || !all(in.Pods, func(p Pod) bool { return p.Answers && !p.Outdated }):
		return progress("block %d is restored, and the pods restart without access to the backup", height)
	case len(catchingUp) > 0:
		return progress("block %d is restored: waiting for %s to fetch it from the other pods", height, list(catchingUp))
	}

	message := fmt.Sprintf("the ledger is restored up to block %d", height)
	if in.Reached > height {
		message += fmt.Sprintf(", although block %d was final", in.Reached)
	}
	message += ", and its validators are missing: "
	if in.Shared && !in.Rehearsal {
		message += "if other owners still have the chain, join them and plan nothing; only otherwise, "
	}
	message += "continue it with " + in.planCommand() + ", see docs/backup.md#restore"
	if stale := in.names(isBehind); len(stale) > 0 {
		message += fmt.Sprintf("; first reset %s, which cannot catch up because no pod has the next block", list(stale))
	}
	return []policy.Problem{{Reason: v1alpha1.ReasonRestored, Message: message}}
}

// planCommand is the command that continues the restored chain, and when to change it.
func (in *Input) planCommand() string {
	if slices.ContainsFunc(in.Pods, Pod.isSurvivor) { // then the lost validators are dropped, and none is replaced
		return fmt.Sprintf("kubectl posnet recovery plan %s --adopt -n %s and add the flags that it prints",
			in.Network, in.Namespace)
	}
	skip := restorerules.Skip(in.Record.Height, in.Reached, in.Spec != nil && in.Spec.Before != "")
	return fmt.Sprintf("kubectl posnet recovery plan %s --accept-loss --replace-all --skip %d --adopt -n %s where %s",
		in.Network, skip, in.Namespace, restorerules.SkipAdvice)
}

func list(names []string) string { return policy.FirstOf(names, maxNamed, ", ", "%s") }

func progress(format string, args ...any) []policy.Problem {
	return []policy.Problem{{Reason: v1alpha1.ReasonRestoring, Message: fmt.Sprintf(format, args...), Transient: true}}
}

func failed(format string, args ...any) []policy.Problem {
	return []policy.Problem{{Reason: v1alpha1.ReasonRestoreFailed, Message: fmt.Sprintf(format, args...)}}
}
