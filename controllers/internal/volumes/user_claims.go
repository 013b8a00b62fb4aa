package volumes

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
)

// UserClaimsDiffer names the parts of the spec that do not apply to claims without the network's labels; empty: none.
func (in *Input) UserClaimsDiffer() string {
	var fields []string
	var ordinals []int32
	for _, c := range in.userVolumes() {
		ordinal, _ := desired.ClaimOrdinal(in.Network.Name, c.Name)
		if ignored := in.ignoredFields(c, ordinal); len(ignored) > 0 {
			fields = append(fields, ignored...)
			ordinals = append(ordinals, ordinal)
		}
	}
	if len(ordinals) == 0 {
		return ""
	}

	slices.Sort(fields)
	return fmt.Sprintf("the operator cannot apply %s, because %s", strings.Join(slices.Compact(fields), ", "), in.labelAdvice(ordinals))
}

// userVolumes are the user's claims that have a volume and keep it. Labels are not proposed for an unbound one, which
// the operator might then replace.
func (in *Input) userVolumes() []*corev1.PersistentVolumeClaim {
	return lists.Filter(in.Claims, func(c *corev1.PersistentVolumeClaim) bool {
		return in.IsUserClaim(c) && view.Bound(c) && c.DeletionTimestamp.IsZero()
	})
}

// ignoredFields are the fields of the spec that would have the operator write to a claim, now or later.
func (in *Input) ignoredFields(c *corev1.PersistentVolumeClaim, ordinal int32) (fields []string) {
	n := in.Network
	if !desired.Retained(n) {
		fields = append(fields, "spec.storage.retention")
	}
	if ordinal >= desired.Replicas(n) {
		return fields
	}

	// A volume that was made by hand may be larger than its claim asks for.
	size, declared := max(c.Spec.Resources.Requests.Storage().Value(), c.Status.Capacity.Storage().Value()), desired.VolumeSize(n)
	if size < declared.Value() {
		fields = append(fields, "spec.storage.size")
	}
	if maxSize := n.Spec.Storage.MaxSize; maxSize != nil && size < maxSize.Value() {
		fields = append(fields, "spec.storage.maxSize")
	}
	if n.Spec.Validators.ReplaceLostAfter != nil && n.Spec.Validators.KeysSecretRef == nil {
		fields = append(fields, "spec.validators.replaceLostAfter")
	}
	if m := n.Spec.Metadata; m != nil && (lacksKey(c.Labels, m.Labels) || lacksKey(c.Annotations, m.Annotations)) {
		fields = append(fields, "spec.metadata")
	}
	return fields
}

func lacksKey(have, want map[string]string) bool {
	for key := range want {
		if _, found := have[key]; !found {
			return true
		}
	}
	return false
}

// labelAdvice says that the claims of some ordinals are the user's. It ends in the command that hands them over, with
// --overwrite because tools such as Helm set one of the labels too.
func (in *Input) labelAdvice(ordinals []int32) string {
	return fmt.Sprintf("%s not labelled as the network's: to let the operator enlarge and delete such a claim like its own, "+
		"run kubectl label pvc %s --overwrite %s=%s %s=%s", in.claimsAre(ordinals), in.claimArguments(ordinals),
		desired.ManagedByLabel, desired.ManagedBy, desired.NetworkLabel, in.Network.Name)
}

// claimArguments names the claims of some ordinals for kubectl, as far as a message has room. The next message has the rest.
func (in *Input) claimArguments(ordinals []int32) string {
	var names []string
	for _, ordinal := range ordinals[:min(len(ordinals), maxNamedVolumes)] {
		names = append(names, desired.ClaimName(in.Network.Name, ordinal))
	}
	return strings.Join(names, " ")
}

// releaseUserClaims removes the network from the owners of claims whose labels the user has removed. Kubernetes would
// otherwise still delete them with it. This is the only write to such a claim.
func (s *Syncer) releaseUserClaims(ctx context.Context, in *Input) error {
	isNetwork := func(ref metav1.OwnerReference) bool {
		return ref.Name == in.Network.Name && (ref.Kind == v1alpha1.Kind || ref.Kind == "StatefulSet")
	}
	for _, c := range in.userVolumes() {
		released := c.DeepCopy()
		released.OwnerReferences = slices.DeleteFunc(released.OwnerReferences, isNetwork)
		if err := s.Objects.Patch(ctx, c, released); err != nil {
			return err
		}
	}
	return nil
}
