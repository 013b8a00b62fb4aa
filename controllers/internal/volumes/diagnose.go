package volumes

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
)

// DiagnosePendingResizes reports file systems that do not grow under a running pod. Some storage drivers enlarge one
// only when they mount it.
func (in *Input) DiagnosePendingResizes(now time.Time) (found problem.List) {
	for _, v := range lists.Filter(in.Pods, (*view.Pod).Ready) {
		c := in.Claim(v.Ordinal)
		if c == nil || !grownUnmounted(c) {
			continue
		}

		since := lists.Find(c.Status.Conditions, func(one corev1.PersistentVolumeClaimCondition) bool {
			return one.Type == corev1.PersistentVolumeClaimFileSystemResizePending
		}).LastTransitionTime
		if !since.IsZero() && min(now.Sub(since.Time), v.ReadyFor(now)) >= view.ProgressDeadline {
			found.Add(v1alpha1.ReasonVolumeCannotGrow, "the file system of volume claim %s does not grow while its pod runs: "+
				"kubectl rollout restart statefulset/%s mounts it again", c.Name, in.Network.Name)
		}
	}
	return found
}

// DiagnoseUnboundClaims reports why volume claims are not bound. It names only the first, since all have the same cause.
func (s *Syncer) DiagnoseUnboundClaims(ctx context.Context, in *Input) (problem.List, error) {
	now := s.Now()
	for _, v := range in.Pods {
		c := in.Claim(v.Ordinal)
		hadVolume := c != nil && (view.Bound(c) || c.Status.Phase == corev1.ClaimLost) // KeysAtRisk covers a lost one
		if c == nil || hadVolume || now.Sub(c.CreationTimestamp.Time) < view.CreationTimeout {
			continue
		}
		why, _, err := s.Objects.LastWarning(ctx, c.UID, kube.AnyReason)
		if err != nil {
			return nil, err
		}
		found := unboundClaim(c, why, now)
		if len(found) > 0 && in.IsUserClaim(c) { // the usual remedy, spec.storage, does not apply to it
			found[0].Message = fmt.Sprintf("volume claim %s is not bound: %s; correct it yourself, because %s",
				c.Name, cmp.Or(why, "it has no storage class, and no PersistentVolume matches it"), in.labelAdvice([]int32{v.Ordinal}))
		}
		if len(found) > 0 {
			return found, nil
		}
	}
	return nil, nil
}

// provisionTimeout is how long a provisioner may retry a new claim. Clouds often time out once, or limit the rate.
const provisionTimeout = 80 * time.Second

// unboundClaim explains a claim without a volume by its class and its last warning; empty if it only needs time.
func unboundClaim(c *corev1.PersistentVolumeClaim, warning string, now time.Time) problem.List {
	p := problem.New(v1alpha1.ReasonVolumePending, "volume claim %s is not bound: ", c.Name)
	class := c.Spec.StorageClassName
	switch lacksClass := view.LacksStorageClass(c); {
	case lacksClass != "":
		p.Message += lacksClass
	case warning == "":
		return nil
	case class != nil && strings.Contains(warning, fmt.Sprintf("storageclass.storage.k8s.io %q not found", *class)):
		p.Message += fmt.Sprintf("the storage class %q does not exist: create it, or %s", *class, view.StorageClassAdvice)
	default:
		p.Message += warning + "; if spec.storage is wrong, correct it, and the claim is replaced"
		p.Transient = now.Sub(c.CreationTimestamp.Time) < provisionTimeout
	}
	return problem.MayPass(p)
}

// ClaimProtection is the finalizer that Kubernetes removes once no pod uses a claim.
const ClaimProtection = "kubernetes.io/pvc-protection"

// DiagnoseTerminatingClaims reports deleted claims that another controller holds. Their pods cannot start until then.
func (in *Input) DiagnoseTerminatingClaims(now time.Time) (found problem.List) {
	for ordinal := range desired.Replicas(in.Network) {
		c, v := in.Claim(ordinal), in.Pod(ordinal)
		inUse := v != nil && v.Pod.Spec.NodeName != ""
		if c == nil || inUse || c.DeletionTimestamp.IsZero() || now.Sub(c.DeletionTimestamp.Time) < view.TerminationTimeout {
			continue
		}

		finalizers := lists.Filter(c.Finalizers, func(name string) bool { return name != ClaimProtection })
		if len(finalizers) > 0 {
			found.Add(v1alpha1.ReasonPodStuck,
				"volume claim %[1]s is still Terminating, so its pod cannot start: it has the finalizers %[2]s; "+
					`if their controller is gone, run kubectl patch pvc %[1]s --type merge -p '{"metadata":{"finalizers":null}}'`,
				c.Name, strings.Join(finalizers, ", "))
		}
	}
	return found
}
