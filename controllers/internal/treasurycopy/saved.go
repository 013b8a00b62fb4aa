package treasurycopy

import (
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

const manualSection = "docs/backup.md#the-copy-of-the-treasurys-key"

// savedAnnotation on a PoSNetwork is written by kubectl posnet save; package internal/saved defines its value.
const savedAnnotation = v1alpha1.Group + "/saved"

// result adds the warning for a key that a deleted namespace would destroy. original is nil if there is no key.
func (in *Input) result(found check, original *corev1.Secret) Result {
	n := in.Network
	result := Result{Differs: found.differs}
	if found.refusal != "" && original != nil && desired.Retained(n) && !isSaved(n) {
		result.NotSaved = fmt.Sprintf("the treasury's key would be lost with the namespace, and the operator keeps no copy because %s: "+
			"run kubectl posnet save %s --out %[2]s.age --identity backup.key --namespace=%s", found.refusal, n.Name, n.Namespace)
	}
	return result
}

// isSaved reports whether this very network has been saved with its treasury's key. Annotations may be copied from another.
func isSaved(n *v1alpha1.PoSNetwork) bool {
	var marker struct {
		UID     types.UID         `json:"uid"`
		Objects map[string]string `json:"objects"` // empty if the key was missing
	}
	err := json.Unmarshal([]byte(n.Annotations[savedAnnotation]), &marker)
	return err == nil && marker.UID == n.UID && len(marker.Objects) > 0
}
