package desks

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
)

// AwaitsRecordsAnnotation is on the claim of a desk that was created during a restore, until its volume has the records in
// the backup. The desk does not start before: it would not warn of a payment that it has made already.
const AwaitsRecordsAnnotation = v1alpha1.Group + "/awaits-records"

// awaitedRecords is [v1alpha1.DeskStatus].AwaitsRecords in the last status.
func awaitedRecords(in *Input, name string) bool {
	return slices.ContainsFunc(in.Network.Status.Desks, func(s v1alpha1.DeskStatus) bool { return s.Name == name && s.AwaitsRecords })
}

// restoreRecords has a pod of its own fill the volume, so that the desk gets neither the credentials of the bucket nor the
// backup's key. After a crash before the claim is patched, that pod is still there, or restores the same records again.
func restoreRecords(
	ctx context.Context, in *Input, runner *companion.Runner, desk *v1alpha1.DeskSpec, claim *corev1.PersistentVolumeClaim,
) companion.State {
	giveUp := fmt.Sprintf("to start the desk without them, run kubectl annotate pvc %s %s-", claim.Name, AwaitsRecordsAnnotation)
	if in.Network.Spec.Restore == nil {
		return companion.State{Problem: "its records are not restored yet: set spec.restore again, or " + giveUp}
	}

	state := runner.Run(ctx, restorer(in, desk))
	switch {
	case state.Done && !in.Network.Spec.Paused:
		next := claim.DeepCopy()
		delete(next.Annotations, AwaitsRecordsAnnotation)
		return companion.State{Waits: "it starts next"}.With(runner.Cluster.Patch(ctx, claim, next))
	case state.Problem != "":
		cause := desired.WithArchiveFields(companion.OneLine(state.Problem), "spec.restore", "spec.restore")
		state.Problem = fmt.Sprintf("its records cannot be restored: correct the cause, or %s; the cause: %s", giveUp, cause)
	}
	return state
}

// restorer is the companion that restores the records of a desk.
func restorer(in *Input, desk *v1alpha1.DeskSpec) companion.Spec {
	n := in.Network
	from, added := n.Spec.Restore, desired.RestoreTemplateOf(n)
	access := desired.AccessTo(&from.ArchiveLocation, true)
	spec := companion.Spec{
		Name:           "records-" + desk.Name,
		Once:           true,
		Args:           []string{"archive", "restore", access.URL, "--genesis-hash=" + in.Genesis, "--desk=" + desk.Name, dataDirFlag},
		Env:            access.Env,
		Volumes:        access.Volumes,
		Mounts:         access.Mounts,
		ServiceAccount: from.ServiceAccountName,
		Resources:      companion.Resources{CPU: resource.MustParse("50m"), Memory: resource.MustParse("64Mi")},
		Template:       &v1alpha1.CompanionTemplate{Labels: added.Labels, Annotations: added.Annotations, Env: added.Env},
		Stopped:        in.Stopped,
	}
	if desk.PodTemplate != nil { // it takes the place of the desk's pod, also in a quota
		spec.OwnResources = desk.PodTemplate.Resources
	}
	if backup := n.Spec.Backup; backup != nil && from.ClaimName != "" && backup.ClaimName == from.ClaimName {
		spec.Beside = desired.BackupComponent
	}

	companion.MountClaim(&spec, "requests", objectName(in, desk))
	if from.IdentitySecret != "" {
		companion.AddFlag(&spec, "--identity", companion.MountSecret(&spec, "identity", from.IdentitySecret, v1alpha1.IdentityKey))
	}
	return spec
}
