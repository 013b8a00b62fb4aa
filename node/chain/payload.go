package chain

import (
	"fmt"
	"slices"
)

// A register has a [Registration] as its payload; transfer, stake and enter have none. The payloads of version 3 are in deal.go,
// asset.go, control.go and accountkeys.go.

// maxPayloadBytes is more than any payload below has.
const maxPayloadBytes = 1 << 10

// TargetPayload is the payload of an adjust: the new value of the bond, in base units.
func TargetPayload(target uint64) []byte { return Encode(target) }

// BarredPayload is the payload of a decision on a validator: 1 bars it from the set, 0 lets it in.
func BarredPayload(barred bool) []byte {
	if barred {
		return Encode(uint64(1))
	}
	return Encode(uint64(0))
}

// paramsChange is the payload of a decision on the parameters: all new ones, and the hash of those that they replace, so that no decision
// reverts another one that its voters did not know of.
type paramsChange struct {
	_        struct{} `cbor:",toarray"`
	Replaces Hash
	Params   Params
}

// ParamsPayload is the payload of a decision to replace the present parameters.
func ParamsPayload(present, p *Params) []byte {
	return Encode(&paramsChange{Replaces: present.Hash(), Params: *p})
}

// Hash identifies parameters.
func (p *Params) Hash() Hash { return Sum(Encode(p)) }

// Target reads the payload of an adjust.
func (t *Tx) Target() (uint64, error) { return t.numberPayload(MaxSupply) }

// Barred reads the payload of a decision on a validator.
func (t *Tx) Barred() (bool, error) {
	n, err := t.numberPayload(1)
	return n == 1, err
}

func (t *Tx) numberPayload(top uint64) (n uint64, err error) {
	err = Decode(t.Payload, &n, maxPayloadBytes)
	if err == nil && n > top {
		err = fmt.Errorf("it is %d, at most %d is possible", n, top)
	}
	if err != nil {
		return 0, fmt.Errorf("payload of a transaction of kind %s: %w", t.Kind, err)
	}
	return n, nil
}

// Params reads the payload of a decision on the parameters.
func (t *Tx) Params() (*Params, error) {
	_, p, err := t.ParamsChange()
	return p, err
}

// ParamsChange is Params with the hash of the parameters that are replaced.
func (t *Tx) ParamsChange() (replaces Hash, p *Params, err error) {
	var c paramsChange
	if err := Decode(t.Payload, &c, maxPayloadBytes); err != nil {
		return replaces, nil, fmt.Errorf("payload of a decision on the parameters: %w", err)
	}
	return c.Replaces, &c.Params, nil
}

// checkV2 refuses what no state could make valid, of the kinds that came with version 2.
func (t *Tx) checkV2() error {
	if t.ValidUntil == 0 {
		return fmt.Errorf("a transaction of kind %s must expire: set validUntil", t.Kind)
	}
	var err error
	switch {
	case t.Kind == TxAdjust && t.To.IsZero():
		return fmt.Errorf("to is missing: it is the validator")
	case t.Kind == TxAdjust:
		_, err = t.Target()
	case t.Amount != 0:
		return fmt.Errorf("a transaction of kind %s moves no amount", t.Kind)
	case t.Kind == TxEnter && (t.To != t.From || t.Fee != 0 || len(t.Payload) != 0):
		return fmt.Errorf("an enter names its own account in to, and has neither a fee nor a payload")
	case t.Kind == TxEnter:
	case t.To.IsZero():
		_, err = t.Params()
	default:
		_, err = t.Barred()
	}
	return err
}

// Registration is the payload of a register transaction: the keys of a new
// validator, each with a proof that the registrant holds it (a signature over
// [RegistrationMessage]), so that an account cannot register the key of another.
type Registration struct {
	_              struct{} `cbor:",toarray"`
	Keys           ValidatorKeys
	ConsensusProof Signature
	VRFProof       Signature
	PeerProof      Signature
}

// ValidatorKeys are the public keys of a validator: three different
// Ed25519 keys, none of them the account's.
type ValidatorKeys struct {
	_         struct{}  `cbor:",toarray"`
	Consensus PublicKey `json:"consensusKey"` // signs headers, proposals and votes
	VRF       PublicKey `json:"vrfKey"`       // proves the seed (RFC 9381)
	Peer      PublicKey `json:"peerKey"`      // node identity; the libp2p peer id is made of it
}

// RegistrationMessage is what each of the three keys signs.
func RegistrationMessage(genesis Hash, account Address, keys *ValidatorKeys) []byte {
	b := append(message("posnet/register/v1", genesis), account[:]...)
	return append(b, Encode(keys)...)
}

// DecodeRegistration reads the payload of a register transaction.
func DecodeRegistration(b []byte) (*Registration, error) {
	var r Registration
	if err := Decode(b, &r, MaxTxBytes); err != nil {
		return nil, fmt.Errorf("read registration: %w", err)
	}
	return &r, nil
}

// Distinct refuses keys that are shared between roles.
func (k *ValidatorKeys) Distinct(account Address) error {
	all := []PublicKey{k.Consensus, k.VRF, k.Peer, PublicKey(account)}
	for i, a := range all {
		if slices.Contains(all[i+1:], a) {
			return fmt.Errorf("key %s is used in two roles: account, consensus, VRF and node keys must all differ", a)
		}
	}
	return nil
}
