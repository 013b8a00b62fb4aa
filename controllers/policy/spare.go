package policy

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// SpareFacts say whether the treasury could stake to the successor of a lost validator at once. It could if they are zero.
type SpareFacts struct {
	// NotNeeded: the operator stakes to no validator.
	NotNeeded bool
	// Unknown: no node reports the treasury's balance now.
	Unknown bool
	// Missing is what the treasury lacks.
	Missing string
}

// spareStake is no problem while it is False: owners may have agreed to stake all their POS.
func spareStake(f SpareFacts) metav1.Condition {
	switch {
	case f.NotNeeded:
		return condition(true, v1alpha1.ReasonAsExpected, "no spare is needed, since the operator stakes to no validator")
	case f.Unknown:
		return unknown(v1alpha1.ReasonNotYetKnown, "no node reports the balance of the treasury")
	case f.Missing != "":
		return condition(false, v1alpha1.ReasonSpareMissing, "%s", f.Missing)
	}
	return condition(true, v1alpha1.ReasonAsExpected, "the treasury can stake to the successor of a lost validator at once")
}
