package restoring

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
)

// maxNamed is how many pods a message names.
const maxNamed = 3

// filling reports the first failure, or else the progress.
func (in *Input) filling() []policy.Problem {
	if i := slices.IndexFunc(in.Pods, func(p Pod) bool { return p.Failure != "" && !p.Outdated }); i >= 0 {
		return failed("pod %s cannot restore: correct spec.restore or its Secrets, and it tries again; %s",
			in.Pods[i].Name, desired.WithArchiveFields(in.Pods[i].Failure, "spec.restore", "spec.restore"))
	}
	if known := in.names(func(p Pod) bool { return p.KnownKeys }); len(known) > 0 {
		return failed("the chain knows the keys of %s, which may have signed lost blocks and never sign again: "+
			"put new keys into the Secret of spec.validators.keysSecretRef if there is one, "+
			"and delete these pods with their volume claims", list(known))
	}

	waiting := in.names(func(p Pod) bool { return !p.isRestored() })
	if len(waiting) == 0 {
		return progress("the volumes are restored, and the operator reads the genesis from a pod")
	}
	return progress("%d of %d volumes are restored: kubectl logs -f %s -c %s shows the progress",
		len(in.Pods)-len(waiting), len(in.Pods), waiting[0], desired.RestoreContainer)
}

// restored tells the owner how the chain continues.
func (in *Input) restored() []policy.Problem {
	if in.Recovering {
		return nil
	}
	if in.InTemplate || !all(in.Pods, func(p Pod) bool { return p.Answers && !p.Outdated }) {
		return progress("block %d is restored, and the pods restart without access to the backup", in.Record.Height)
	}

	message := fmt.Sprintf("the ledger is restored up to block %d", in.Record.Height)
	if in.Reached > in.Record.Height {
		message += fmt.Sprintf(", although block %d was final", in.Reached)
	}
	message += ", and its validators are missing: "
	if in.Shared {
		message += "if other owners still have the chain, join them and plan nothing; only otherwise, "
	}
	message += fmt.Sprintf("continue it with kubectl posnet recovery plan %s --accept-loss --replace-all --skip BLOCKS --reason TEXT -n %s, "+
		"where BLOCKS is more than the backup may lack, see docs/recovery.md#if-no-validator-survives", in.Network, in.Namespace)
	return []policy.Problem{{Reason: v1alpha1.ReasonRestored, Message: message}}
}

func (in *Input) names(matches func(Pod) bool) (names []string) {
	for _, p := range in.Pods {
		if matches(p) {
			names = append(names, p.Name)
		}
	}
	return names
}

func list(names []string) string { return policy.FirstOf(names, maxNamed, ", ", "%s") }

func progress(format string, args ...any) []policy.Problem {
	return []policy.Problem{{Reason: v1alpha1.ReasonRestoring, Message: fmt.Sprintf(format, args...), Transient: true}}
}

func failed(format string, args ...any) []policy.Problem {
	return []policy.Problem{{Reason: v1alpha1.ReasonRestoreFailed, Message: fmt.Sprintf(format, args...)}}
}
