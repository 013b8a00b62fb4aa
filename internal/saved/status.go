package saved

import (
	"cmp"
	"fmt"
	"slices"
)

// Status is what this package reads of the status of a PoSNetwork, and of a PersistentVolume.
type Status struct {
	Phase string // of a volume

	ObservedGeneration int64
	Reason             string
	Conditions         []Condition
	GenesisHash        string
	Treasury           string
	Image              string
	Height             uint64
	HighestBlock       Block
	Recovery           struct {
		Fingerprint string
		Pending     bool
	}
	Restore struct {
		Rehearsal                  bool
		Hold, Fingerprint, Message string
		Height                     uint64
	}
	Validators []struct {
		Validator
		State string
		Stake string
	}
	Desks []struct {
		Name, State, Message string
		AwaitsRecords        bool
	}
}

// Condition is one of a PoSNetwork.
type Condition struct{ Type, Status, Reason, Message string }

// Block is a final block. Its hash may be unknown.
type Block struct {
	Height uint64 `json:"height"`
	Hash   string `json:"hash,omitempty"`
}

// Validator is the validator of a pod.
type Validator struct {
	Ordinal int    `json:"ordinal"`
	Address string `json:"address,omitempty"`
}

// Reasons in the status of a PoSNetwork.
const (
	reasonRestoring      = "Restoring"
	reasonRestoreFailed  = "RestoreFailed"
	reasonRestoreRefused = "RestoreRefused"
	reasonRestored       = "Restored"
	reasonChainLost      = "ChainLost"
)

// holdUntilOpened in status.restore.hold means that the chain is fit, and that clients wait for the owner.
const holdUntilOpened = "UntilOpened"

// statePending is that of a validator whose node has not started.
const statePending = "Pending"

// condition is the zero value if the status lacks it.
func (s *Status) condition(kind string) Condition {
	if i := slices.IndexFunc(s.Conditions, func(c Condition) bool { return c.Type == kind }); i >= 0 {
		return s.Conditions[i]
	}
	return Condition{}
}

func (c Condition) isTrue() bool { return c.Status == "True" }

func (c Condition) describe() string {
	if c.Reason == "" {
		return "the operator has not reported yet"
	}
	return c.Reason + ": " + c.Message
}

// reports is true if any condition has one of these reasons.
func (s *Status) reports(reasons ...string) bool {
	return slices.ContainsFunc(s.Conditions, func(c Condition) bool { return slices.Contains(reasons, c.Reason) })
}

// awaitsRecovery reports whether the network is between the start of a restore and the adoption of its recovery.
func (s *Status) awaitsRecovery() bool {
	return s.reports(reasonRestoring, reasonRestoreFailed, reasonRestored)
}

// isFit reports whether the chain runs, and has no recovery and no skipped block ahead.
func (s *Status) isFit() bool {
	if s.Restore.Hold != "" {
		return s.Restore.Hold == holdUntilOpened
	}
	underWay := s.awaitsRecovery() || s.Recovery.Pending || s.reports("Recovering", "SkippingBlocks")
	return s.condition("Available").isTrue() && !underWay && !s.reports(reasonChainLost, "NodesDisagree")
}

// unstartedPods lists the ordinals of the pods whose node has not started, as while they restore.
func (s *Status) unstartedPods() (ordinals []int) {
	for _, v := range s.Validators {
		if v.State == statePending {
			ordinals = append(ordinals, v.Ordinal)
		}
	}
	return ordinals
}

// hasSurvivor reports whether a pod has keys with stake. Those that a restore has generated have none.
func (s *Status) hasSurvivor() bool {
	for _, v := range s.Validators {
		if v.Stake != "" && v.Stake != "0" {
			return true
		}
	}
	return false
}

// pods names those of the validators of a PoSNetwork.
func (o *Object) pods() (names []string) {
	for _, v := range o.Status.Validators {
		names = append(names, fmt.Sprintf("%s-%d", o.Metadata.Name, v.Ordinal))
	}
	return names
}

// isCurrent reports whether the status of a PoSNetwork describes its present spec.
func (o *Object) isCurrent() bool { return o.Status.ObservedGeneration >= o.Metadata.Generation }

// chain is the genesis hash that a PoSNetwork has or restores, or "". o may be nil.
func (o *Object) chain() string {
	if o == nil {
		return ""
	}
	return cmp.Or(o.Status.GenesisHash, o.Spec.text("restore.genesisHash"))
}

// isRehearsal reports whether a PoSNetwork is one, or is declared as one and has no chain yet.
func (o *Object) isRehearsal() bool {
	return o.Status.Restore.Rehearsal || o.Spec.isTrue("restore.rehearsal") && o.Status.GenesisHash == ""
}
