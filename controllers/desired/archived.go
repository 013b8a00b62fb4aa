package desired

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// ArchivedKey in [LiveConfig] is [Archived].Value. Omitted only if nodes are to prune without a backup.
	ArchivedKey = "archived"
	// NothingArchived is the value with which nodes keep all blocks. An archive that lacks block 1 may have it too.
	NothingArchived = "0"
	// BackupAnnotation on the live ConfigMap is [Archived].Location. On a pod it is [Archived.Refresh].
	BackupAnnotation = v1alpha1.Group + "/backup"
	// MovedAtAnnotation on the live ConfigMap is [Archived].MovedAt. Omitted if that is 0.
	MovedAtAnnotation = v1alpha1.Group + "/backup-moved-at"
)

// Archived is how far the backup reaches, for the nodes. A network without one has no Value and no Location.
type Archived struct {
	// Value is HEIGHT:HASH of the last stored block, or 0.
	Value string
	// Location is a hash of where it is stored.
	Location string
	// MovedAt is the last height of the archive that the backup has left, until the present one joins it; otherwise 0.
	// It is also set for a network whose backup was removed.
	MovedAt int64
	// Withheld means that nodes get no [KeepBlocksKey], because a node or the writer is, or may be, older than release
	// 0.11.0. Such a node disregards Value on a volume that is nearly full. It stops pruning once the key is gone.
	Withheld bool
}

// Refresh is the value of [BackupAnnotation] on a pod. When it changes, the kubelet passes on the live settings at once.
func (a Archived) Refresh() string {
	if a.Withheld {
		return a.Location + "-withheld"
	}
	return a.Location
}

// ArchivedOf returns what [LiveConfig] has recorded. live may be nil.
func ArchivedOf(live *corev1.ConfigMap) Archived {
	if live == nil {
		return Archived{}
	}
	movedAt, _ := strconv.ParseInt(live.Annotations[MovedAtAnnotation], 10, 64)
	location := live.Annotations[BackupAnnotation]
	return Archived{
		Value: live.Data[ArchivedKey], Location: location, MovedAt: movedAt,
		Withheld: location != "" && live.Data[KeepBlocksKey] == "",
	}
}

func setArchived(live *corev1.ConfigMap, archived Archived) {
	if archived.MovedAt > 0 {
		live.Annotations[MovedAtAnnotation] = decimal(archived.MovedAt)
	}
	if archived.Withheld {
		delete(live.Data, KeepBlocksKey)
	}
	if archived.Value != "" {
		live.Data[ArchivedKey] = archived.Value
		live.Annotations[BackupAnnotation] = archived.Location
	}
}
