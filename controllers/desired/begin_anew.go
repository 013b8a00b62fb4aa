package desired

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
)

// NameLabel names the application of an object.
const NameLabel = nameLabel

// OfOtherApplication reports whether labels name another application than posnet.
func OfOtherApplication(labels map[string]string) bool {
	return labels[nameLabel] != "" && labels[nameLabel] != appName
}

// BeginsAnew reports whether the owner lets a network begin a chain beside the archive or the volumes of another.
func BeginsAnew(n *v1alpha1.PoSNetwork) bool {
	value, annotated := n.Annotations[v1alpha1.BeginAnewAnnotation]
	return annotated && value == string(n.UID)
}

// BeginAnewAdvice is the step after which a network [BeginsAnew].
func BeginAnewAdvice(n *v1alpha1.PoSNetwork) string { return anewAdvice(n, "begin an empty chain") }

// JoinAnewAdvice is [BeginAnewAdvice] for a network that joins.
func JoinAnewAdvice(n *v1alpha1.PoSNetwork) string {
	return anewAdvice(n, "join with new keys and no stake")
}

func anewAdvice(n *v1alpha1.PoSNetwork, purpose string) string {
	return fmt.Sprintf("to %s, which deletes nothing, run kubectl annotate posnet %s --overwrite %s=%s",
		purpose, n.Name, v1alpha1.BeginAnewAnnotation, n.UID)
}

// OtherChains is what a network does about other chains at the location of its backup: a value of spec.backup.otherChains.
func OtherChains(n *v1alpha1.PoSNetwork) string {
	switch backup := n.Spec.Backup; {
	case backup == nil || backup.OtherChains == v1alpha1.OtherChainsAllow:
		return v1alpha1.OtherChainsAllow
	case backup.OtherChains == v1alpha1.OtherChainsWarn || BeginsAnew(n):
		return v1alpha1.OtherChainsWarn
	}
	return v1alpha1.OtherChainsRefuse
}
