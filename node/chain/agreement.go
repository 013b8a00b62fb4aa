package chain

import (
	"fmt"
	"slices"
	"strings"
)

// Directory is the state that decides who must agree to a transaction. Errors of its functions are passed on.
type Directory struct {
	// Issuer returns the issuer of an asset, or a [Refusal] with [RefusedNoAsset].
	Issuer func(AssetID) (Address, error)
	// Keys returns the keys of an account: [OwnKeys] if it never changed them.
	Keys func(Address) (Keys, error)
	// NodeKey returns the node key that a validator registered, and zero for another account. Only an enter needs it. It may be nil.
	NodeKey func(Address) (PublicKey, error)
}

// Quorum is a [Need] with the keys that can meet it.
type Quorum struct {
	Account   Address
	Level     Level
	New       bool      // Keys are those that the transaction sets
	Keys      []Address // the keys that count
	Threshold uint64    // how many of Keys must sign
	NodeKey   Address   // in an enter, the key that suffices alone; otherwise zero
}

// Agreement is all that a transaction needs of its signers, in the order of [Tx.Needs].
type Agreement []Quorum

// Agreement looks up who must agree to a checked transaction, and with which keys.
func (t *Tx) Agreement(state Directory) (Agreement, error) {
	needs, err := t.Needs(state.Issuer)
	if err != nil {
		return nil, err
	}

	agreement := make(Agreement, len(needs))
	for i, need := range needs {
		keys, err := need.keys(state)
		if err != nil {
			return nil, err
		}
		agreement[i] = Quorum{
			Account: need.Account, Level: need.Level, New: need.NewKeys != nil,
			Keys: keys.Keys, Threshold: keys.Threshold(need.Level),
		}
	}

	if t.Kind == TxEnter && state.NodeKey != nil {
		key, err := state.NodeKey(t.From)
		if err != nil {
			return nil, err
		}
		agreement[0].NodeKey = Address(key)
	}
	return agreement, nil
}

func (n Need) keys(state Directory) (Keys, error) {
	if n.NewKeys != nil {
		return *n.NewKeys, nil
	}
	return state.Keys(n.Account)
}

// Counts reports whether a signer counts towards some quorum. A transaction with any other signer is refused.
func (a Agreement) Counts(s Signer) bool {
	return slices.ContainsFunc(a, func(q Quorum) bool {
		return q.Account == s.Account && (slices.Contains(q.Keys, s.Key) || q.isNodeKey(s.Key))
	})
}

func (q *Quorum) isNodeKey(key Address) bool { return !q.NodeKey.IsZero() && key == q.NodeKey }

// MostApprovals is the most approvals that a transaction can have if each was still needed when it was added, for choosing a fee.
func (a Agreement) MostApprovals() int {
	var sum uint64
	for _, q := range a {
		sum += q.Threshold
	}
	return int(min(sum, MaxApprovals))
}

// Missing is a quorum that the signers of a transaction do not reach.
type Missing struct {
	Account Address   `json:"account"`
	Level   Level     `json:"level"`
	New     bool      `json:"new,omitempty"` // Keys are of those that the transaction sets
	More    uint64    `json:"more"`          // how many of Keys must still approve
	Keys    []Address `json:"keys"`          // the keys that count and have not signed
}

// Missing lists the quorums that the signers do not reach.
func (a Agreement) Missing(signers []Signer) []Missing {
	var missing []Missing
	for _, q := range a {
		hasSigned := func(key Address) bool { return slices.Contains(signers, Signer{Account: q.Account, Key: key}) }

		var signed uint64
		for _, key := range q.Keys {
			if hasSigned(key) {
				signed++
			}
		}
		byNode := !q.NodeKey.IsZero() && hasSigned(q.NodeKey)
		if signed >= q.Threshold || byNode {
			continue
		}

		others := slices.DeleteFunc(slices.Clone(q.Keys), hasSigned)
		missing = append(missing, Missing{Account: q.Account, Level: q.Level, New: q.New, More: q.Threshold - signed, Keys: others})
	}
	return missing
}

// String says who has yet to approve.
func (m Missing) String() string {
	keys := make([]string, len(m.Keys))
	for i, key := range m.Keys {
		keys[i] = key.String()
	}

	which := "keys"
	if m.New {
		which = "new keys"
	}
	return fmt.Sprintf("%s needs %d more of its %s (%s)", m.Account, m.More, which, strings.Join(keys, ", "))
}

// Check returns a [Refusal] unless every signer counts ([RefusedSignature]) and every quorum is reached ([RefusedNotAgreed]). It
// verifies no signature.
func (a Agreement) Check(signers []Signer) error {
	for _, s := range signers {
		if !a.Counts(s) {
			const void = "the signature of key %s for %s does not count: the account does not list that key, or need not agree"
			return Refuse(RefusedSignature, void, s.Key, s.Account)
		}
	}

	missing := a.Missing(signers)
	if len(missing) == 0 {
		return nil
	}

	refusal := Refuse(RefusedNotAgreed, "approvals are missing: %s", missing[0])
	if len(missing) > 1 {
		refusal.Message += fmt.Sprintf(", and %d more must agree", len(missing)-1)
	}
	refusal.Details = &RefusalDetails{Missing: missing}
	return refusal
}
