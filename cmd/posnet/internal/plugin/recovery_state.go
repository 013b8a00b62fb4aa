package plugin

import (
	"context"
	"fmt"
	"strings"
)

// recoveryState is what a plan reads of a PoSNetwork besides [network], and reads again while it waits.
type recoveryState struct {
	Metadata struct{ Generation int64 }
	Spec     struct {
		Backup *struct {
			backupPlace
			Recipients []string
		}
		Restore *struct {
			backupPlace
			Before string
		}
		Recovery struct{ Fingerprint string }
	}
	Status struct {
		ObservedGeneration int64
		Conditions         []recoveryCondition
		Backup             struct{ Height uint64 }
		Recovery           recoveryStatus
		Restore            struct {
			Rehearsal bool
			Hold      string
		}
	}
}

type recoveryCondition struct{ Type, Status, Reason, Message string }

// backupPlace is the fields that spec.backup and spec.restore have in common. It repeats ArchiveLocation of
// api/v1alpha1, because importing that would link Kubernetes.
type backupPlace struct {
	URL                string `json:"url,omitempty"`
	Endpoint           string `json:"endpoint,omitempty"`
	Region             string `json:"region,omitempty"`
	CredentialsSecret  string `json:"credentialsSecret,omitempty"`
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
	CAConfigMap        string `json:"caConfigMap,omitempty"`
	ClaimName          string `json:"claimName,omitempty"`
}

func (c *cluster) readRecoveryState(ctx context.Context, n *network) (*recoveryState, error) {
	var s recoveryState
	if err := c.kubectlJSON(ctx, &s, "get", "posnetworks.posnet.dev", n.Metadata.Name, "--output=json"); err != nil {
		return nil, explainForbidden(fmt.Errorf("read the network %s: %w", n.Metadata.Name, err), "get posnetworks")
	}
	return &s, nil
}

// ready returns the condition Ready, or an empty one.
func (s *recoveryState) ready() recoveryCondition {
	for _, k := range s.Status.Conditions {
		if k.Type == "Ready" {
			return k
		}
	}
	return recoveryCondition{}
}

// isCurrent reports whether the status describes the spec.
func (s *recoveryState) isCurrent() bool { return s.Status.ObservedGeneration >= s.Metadata.Generation }

// refusal returns why the operator or the pods refuse spec.recovery, or "".
func (s *recoveryState) refusal() string {
	for _, k := range s.Status.Conditions {
		if k.Reason == "RecoveryRefused" && s.isCurrent() {
			return k.Message
		}
	}
	return ""
}

// isRestored reports whether the pods were restored, and their chain has not run since. A spec.restore alone may be
// years old.
func (s *recoveryState) isRestored() bool {
	return s.ready().Reason == "Restored" || s.Status.Restore.Hold == "UntilRecovered"
}

// restoresFromBackup reports whether spec.restore and spec.backup name one archive.
func (s *recoveryState) restoresFromBackup() bool {
	from, to := s.Spec.Restore, s.Spec.Backup
	if from == nil || to == nil {
		return false
	}
	same := func(a, b string) bool { return strings.Trim(a, "/") == strings.Trim(b, "/") }
	return same(from.URL, to.URL) && same(from.Endpoint, to.Endpoint) && from.ClaimName == to.ClaimName
}
