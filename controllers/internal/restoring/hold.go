package restoring

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/recovery"
)

// RehearsalWarning is shown for as long as a rehearsal exists.
const RehearsalWarning = "this network is a rehearsal, without backup, exports, webhooks, outside peers or Ingress: " +
	"a payment that is signed here is valid on the real chain"

// Hold is stored with the genesis from the start of a restore until the network is open. It is never added to a restore
// that is under way, so an upgrade of the operator closes nothing.
type Hold struct {
	// Height is the last restored block; 0 while the pods restore.
	Height uint64 `json:"height,omitempty"`
	// Continued means that the chain has had a quorum since. The fields after Fit then change no more, so only what the
	// owner does afterwards opens the network.
	Continued bool `json:"continued,omitempty"`
	// Fit means that the recovery is final, and its empty blocks are made. Only clients and desks still wait.
	Fit bool `json:"fit,omitempty"`

	// Manual means that the restore has had a Secret of its own or a generated token. Without either, the last step of
	// the runbook of release 0.5.0 changes nothing that the operator could see, so the network opens by itself.
	Manual bool `json:"manual,omitempty"`
	// InSpec means that the spec has spec.restore. Removing it opens the network.
	InSpec bool `json:"inSpec,omitempty"`
	// Secrets are those that only spec.restore names. Deleting one opens the network.
	Secrets []string `json:"secrets,omitempty"`
	// Token is a short digest of the generated API token. Replacing that opens the network.
	Token string `json:"token,omitempty"`
}

// Access is what a hold depends on, in addition to the [Input].
type Access struct {
	// Hold is the stored one; nil if there is none.
	Hold *Hold
	// BegunOpen means that an operator without holds has begun the present restore of an existing network.
	BegunOpen bool
	// Declared means that the spec has clients or desks.
	Declared bool

	// Records are the recovery records that the pods follow, or nil. Height is that of their chain.
	Records *recovery.List
	Height  uint64

	// Secrets are those of [State.SecretsToRead] that exist.
	Secrets []string
	// Tokens are the digests of those in the generated Secret, the one that the operator uses first.
	Tokens []string
	// Opened is the value of [v1alpha1.OpenAnnotation].
	Opened string
}

// SecretsToRead names the Secrets whose deletion opens the network. hold may be nil.
func (s State) SecretsToRead(spec *v1alpha1.PoSNetworkSpec, hold *Hold) []string {
	switch {
	case s.Active && spec.Restore != nil:
		return secretsOnlyForRestore(spec)
	case hold != nil:
		return hold.Secrets
	}
	return nil
}

func secretsOnlyForRestore(spec *v1alpha1.PoSNetworkSpec) []string {
	var shared []string
	if backup := spec.Backup; backup != nil {
		shared = append(shared, backup.CredentialsSecret)
		if backup.Verify != nil {
			shared = append(shared, backup.Verify.IdentitySecret)
		}
	}
	names := slices.Compact([]string{spec.Restore.CredentialsSecret, spec.Restore.IdentitySecret})
	return slices.DeleteFunc(names, func(name string) bool { return name == "" || slices.Contains(shared, name) })
}

// WithHold adds the hold and the status to a result of [Decide].
func (s State) WithHold(in Input, a Access) State {
	if s.Active {
		s.Hold = s.holdDuringRestore(&in, &a)
	} else {
		s.Hold = s.holdAfterRestore(&in, &a)
	}
	s.Status = holdStatus(&in, &a, s.Hold)
	return s
}

// holdDuringRestore notes what the owner can later change to open the network.
func (s State) holdDuringRestore(in *Input, a *Access) *Hold {
	if a.Hold == nil && (!s.Fill || a.BegunOpen) {
		return nil
	}

	hold := &Hold{InSpec: in.Spec != nil, Secrets: a.Secrets}
	if s.Record != nil {
		hold.Height = s.Record.Height
	}
	if len(a.Tokens) > 0 {
		hold.Token = a.Tokens[0]
	}
	wasManual := a.Hold != nil && !a.Hold.Continued && a.Hold.Manual
	hold.Manual = wasManual || len(hold.Secrets) > 0 || hold.Token != ""
	return hold
}

// holdAfterRestore is nil once the network is open.
func (s State) holdAfterRestore(in *Input, a *Access) *Hold {
	if a.Hold == nil {
		return nil
	}
	hold := *a.Hold
	hold.Continued = hold.Continued || s.Record != nil && s.Record.Ended
	switch {
	case !hold.Continued:
		return nil // the owner has called the restore off
	case in.refusesRehearsal():
		return &hold // the owner does not expect this network to reach anything
	}

	recovered := in.Quorum && !in.Recovering && a.Records.Pending(a.Height) == nil
	if !hold.Fit && (!recovered || a.Records.EmptyBlocksLeft(a.Height) > 0) {
		return &hold
	}

	needsOwner := hold.Fit || hold.Manual && acceptsLossAfter(a.Records, hold.Height)
	if !needsOwner || !a.Declared || hold.isOpened(in, a) {
		return nil
	}
	hold.Fit = true
	return &hold
}

func acceptsLossAfter(records *recovery.List, height uint64) bool {
	return slices.ContainsFunc(records.Path(), func(r *recovery.Record) bool { return r.AcceptLoss && r.BlockHeight() > height })
}

// isOpened reports whether the owner has done one of the things that open the network.
func (h *Hold) isOpened(in *Input, a *Access) bool {
	annotated := a.Records != nil && a.Opened == a.Records.Fingerprint().String()
	specRemoved := h.InSpec && in.Spec == nil
	secretDeleted := len(a.Secrets) < len(h.Secrets)
	tokenReplaced := h.Token != "" && len(a.Tokens) > 0 && !slices.Contains(a.Tokens, h.Token)
	return annotated || specRemoved || secretDeleted || tokenReplaced
}

// holdStatus is status.restore. hold may be nil.
func holdStatus(in *Input, a *Access, hold *Hold) *v1alpha1.RestoreStatus {
	if hold == nil && !in.Rehearsal {
		return nil
	}
	status := &v1alpha1.RestoreStatus{Rehearsal: in.Rehearsal}
	var parts []string
	if in.Rehearsal {
		parts = append(parts, RehearsalWarning)
	}

	open := fmt.Sprintf("kubectl posnet open %s -n %s", in.Network, in.Namespace)
	switch {
	case hold == nil:
	case hold.Fit:
		status.Hold, status.Height = v1alpha1.HoldUntilOpened, int64(hold.Height)
		status.Fingerprint = a.Records.Fingerprint().String()
		parts = append(parts, fmt.Sprintf("clients and desks wait after the restore: first repeat the cancellations, "+
			"freezes and key changes of the lost blocks (docs/recovery.md#after-a-loss), then run %s "+
			"or set the annotation %s=%s", open, v1alpha1.OpenAnnotation, status.Fingerprint))
	case hold.Manual && a.Declared:
		status.Hold, status.Height = v1alpha1.HoldUntilRecovered, int64(hold.Height)
		parts = append(parts, "clients and desks wait until the restored chain continues, and you then run "+open)
	default:
		status.Hold, status.Height = v1alpha1.HoldUntilRecovered, int64(hold.Height)
		parts = append(parts, "any clients, desks, exports and webhooks wait until the restored chain continues")
	}
	status.Message = strings.Join(parts, "; ")
	return status
}

// HoldsDeliveries reports whether exports and webhooks must not run.
func (s State) HoldsDeliveries() bool {
	return s.Status != nil && s.Status.Hold == v1alpha1.HoldUntilRecovered
}

// ClientsWait says why clients and desks are held; it is empty if they are not.
func (s State) ClientsWait() string {
	if s.Status == nil || s.Status.Hold == "" {
		return ""
	}
	return s.Status.Message
}
