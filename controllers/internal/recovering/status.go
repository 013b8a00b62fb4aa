package recovering

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// maxNamed is how many validators a message names. A condition has room for 1024 bytes.
const maxNamed = 5

// Validator is what is known of a validator, for messages.
type Validator struct {
	Address chain.Address
	// Pod is the pod of this network that runs it or has lost its keys; empty if there is none.
	Pod string
	// Owner is the name that its node claims; empty if that is unknown.
	Owner string
}

// String is the address, with the pod or the owner.
func (v Validator) String() string {
	switch {
	case v.Pod != "":
		return fmt.Sprintf("%s (%s)", v.Address, v.Pod)
	case v.Owner != "":
		return fmt.Sprintf("%s (owner %s)", v.Address, v.Owner)
	}
	return v.Address.String()
}

// Advice tells the owner of a network what to do about the validators without which its chain has no quorum.
func Advice(network, namespace string, missing []Validator) string {
	var names []string
	for _, v := range missing {
		names = append(names, v.String())
	}
	return policy.FirstOf(names, maxNamed, ", ", fmt.Sprintf("the quorum lacks %%s: bring them back if you can, "+
		"and only if they are permanently lost, run kubectl posnet recovery plan %s --drop ADDRESS --reason TEXT -n %s; "+
		"see docs/recovery.md", network, namespace))
}

// Status is status.recovery; nil without a record.
func (s State) Status() *v1alpha1.RecoveryStatus {
	record := s.List.Newest()
	if record == nil {
		return nil
	}
	status := &v1alpha1.RecoveryStatus{
		Fingerprint: record.ID.String(), Height: int64(record.BlockHeight()), Pending: s.Pending,
	}
	for _, a := range s.WaitingFor {
		status.WaitingFor = append(status.WaitingFor, a.String())
	}
	return status
}

// Problems are the refusals, or else what a pending record waits for.
func (s State) Problems(describe func(chain.Address) Validator) []policy.Problem {
	if len(s.Refusals) > 0 {
		message := policy.FirstOf(s.Refusals, 2, "; ", "%s; see docs/troubleshooting.md#recoveryrefused")
		return []policy.Problem{{Reason: v1alpha1.ReasonRecoveryRefused, Message: message}}
	}
	if !s.Pending {
		return nil
	}

	var names []string
	for _, a := range s.WaitingFor {
		if v := describe(a); v.Pod != "" {
			names = append(names, "pod "+v.Pod)
		} else {
			names = append(names, v.String())
		}
	}
	progress := "has been adopted by all members, which vote on its block"
	if len(names) > 0 {
		progress = policy.FirstOf(names, maxNamed, ", ", "waits for %s: each must run, and have adopted the same record")
	}
	progress += policy.FirstOf(s.unaware, maxNamed, ", ",
		"; it has not reached %s, which takes up to two minutes")
	if s.differs != "" && len(names) > 0 {
		progress += "; " + s.differs
	}

	message := fmt.Sprintf("the recovery %s %s; see docs/troubleshooting.md#recovering", s.List.Fingerprint().Short(), progress)
	return []policy.Problem{{Reason: v1alpha1.ReasonRecovering, Message: message, Transient: true}}
}
