package ledger

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// register makes the sender a validator, without stake.
func (x *execution) register(t *chain.Tx) error {
	r, err := chain.DecodeRegistration(t.Payload)
	if err != nil {
		return malformed(err)
	}
	return registerValidator(x.state, t.From, &r.Keys, Validator{Registered: x.in.Height, Record: ValidatorRecord{Barred: x.params.Staking.Closed}})
}

// checkRegistration checks the signatures in a registration, which a pool checks itself.
func (x *execution) checkRegistration(t *chain.Tx) error {
	r, err := chain.DecodeRegistration(t.Payload)
	if err != nil {
		return malformed(err)
	}
	return CheckRegistration(x.in.Genesis, t.From, r)
}

// CheckRegistration checks keys and proofs of possession; it needs no state.
func CheckRegistration(genesis chain.Hash, account chain.Address, r *chain.Registration) error {
	msg := chain.RegistrationMessage(genesis, account, &r.Keys)
	for _, k := range []struct {
		name  string
		key   chain.PublicKey
		proof chain.Signature
	}{
		{"consensus", r.Keys.Consensus, r.ConsensusProof},
		{"VRF", r.Keys.VRF, r.VRFProof},
		{"node", r.Keys.Peer, r.PeerProof},
	} {
		if err := keys.CheckPublicKey(k.key); err != nil {
			return chain.Refuse(chain.RefusedBadKey, "the %s key is not usable: %v", k.name, err)
		}
		if !keys.Verify(k.key, msg, k.proof) {
			return chain.Refuse(chain.RefusedBadProof, "the registrant has not shown that it holds the %s key", k.name)
		}
	}
	if err := r.Keys.Distinct(account); err != nil {
		return chain.Refuse(chain.RefusedBadKey, "%v", err)
	}
	return nil
}

// registerValidator writes a new validator. No key may be in use by another.
func registerValidator(state *overlay, a chain.Address, k *chain.ValidatorKeys, v Validator) error {
	if b, err := state.Get(ValidatorKey(a)); err != nil {
		return err
	} else if b != nil {
		return chain.Refuse(chain.RefusedRegistered, "%s is a registered validator already: bond stake to it with 'posnet tx stake'", a)
	}
	for _, key := range []chain.PublicKey{k.Consensus, k.VRF, k.Peer} {
		if b, err := state.Get(OwnerKey(key)); err != nil {
			return err
		} else if b != nil {
			return chain.Refuse(chain.RefusedKeyInUse, "key %s is registered by another validator: each node needs keys of its own, which 'posnet init' makes", key)
		}
		state.put(OwnerKey(key), a)
	}
	v.Keys = *k
	state.put(ValidatorKey(a), v)
	return nil
}
