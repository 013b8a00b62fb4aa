package desired

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// ArchivedKey in [LiveConfig] is [Archived].Value. Omitted only if nodes are to prune without a backup.
	ArchivedKey = "archived"
	// NothingArchived is the value with which nodes keep all blocks. An archive that lacks block 1 may have it too.
	NothingArchived = "0"
	// BackupAnnotation on the live ConfigMap is [Archived].Location. On a pod it triggers a refresh of the volumes.
	BackupAnnotation = v1alpha1.Group + "/backup"
)

// Archived is how far the backup reaches, for the nodes. The zero value is that of a network without one.
type Archived struct {
	// Value is HEIGHT:HASH of the last stored block, or 0.
	Value string
	// Location is a hash of where it is stored.
	Location string
}

// ArchivedOf returns what [LiveConfig] has recorded. live may be nil.
func ArchivedOf(live *corev1.ConfigMap) Archived {
	if live == nil {
		return Archived{}
	}
	return Archived{Value: live.Data[ArchivedKey], Location: live.Annotations[BackupAnnotation]}
}

func setArchived(live *corev1.ConfigMap, archived Archived) {
	if archived != (Archived{}) {
		live.Data[ArchivedKey] = archived.Value
		live.Annotations[BackupAnnotation] = archived.Location
	}
}
