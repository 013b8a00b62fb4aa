package api

import "github.com/posnet/posnet/node/chain"

// The values of [Ticket].Status.
const (
	TicketUnused  = "unused"
	TicketPending = "pending" // it is unused, and a transaction with it waits at the node
	TicketUsed    = "used"
)

// The values of [Control].
const (
	ControlNone      = "none"      // the issuer cannot touch holdings
	ControlFreeze    = "freeze"    // it can freeze and take them
	ControlAllowlist = "allowlist" // they also start frozen
)

// PartList returns the parts of a deal, and nil for other kinds. The field is a pointer, so that a Tx is comparable.
func (t *Tx) PartList() []Part {
	if t.Parts == nil {
		return nil
	}
	return *t.Parts
}

// ApprovalList returns the approvals, without the signature of the sender.
func (t *Tx) ApprovalList() []Approval {
	if t.Approvals == nil {
		return nil
	}
	return *t.Approvals
}

// MemoBytes returns the part's own memo as it was signed, whether or not it is text.
func (p *Part) MemoBytes() []byte {
	if len(p.MemoHex) > 0 {
		return p.MemoHex
	}
	return []byte(p.Memo)
}

// CurrentKeys returns the keys that speak for the account. Before protocol version 3, that is its own key.
func (a *Account) CurrentKeys() Keys {
	if a.Keys == nil {
		return *KeysOf(chain.OwnKeys(a.Address), 0)
	}
	return *a.Keys
}

// KeysOf converts the keys that an account has after a number of changes.
func KeysOf(keys chain.Keys, serial uint64) *Keys {
	return &Keys{Serial: serial, Pay: int(keys.Pay), Admin: int(keys.Admin), Keys: keys.Keys}
}
