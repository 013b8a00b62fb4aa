package ledger

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// openTxs decodes the transactions of a block and checks every signature that
// was not checked before, in one batch.
func openTxs(in Input) ([]openTx, error) {
	txs := make([]openTx, len(in.Txs))
	batch := in.Signatures.Batch(len(in.Txs))
	var checked []int
	for i, raw := range in.Txs {
		if in.Decoded != nil {
			if tx, id, ok := in.Decoded(raw); ok {
				txs[i] = openTx{tx, id}
				continue
			}
		}
		tx, err := chain.DecodeTx(raw)
		if err != nil {
			return nil, &TxError{Index: i, Err: err}
		}
		txs[i] = openTx{tx, tx.Tx.ID()}
		batch.Add(tx.Tx.From, chain.TxMessage(in.Genesis, &tx.Tx), tx.Signature)
		checked = append(checked, i)
	}
	if ok, each := batch.Verify(); !ok {
		i := checked[slices.Index(each, false)]
		return nil, &TxError{Index: i, Err: chain.Refuse(chain.RefusedSignature, "the signature is not of %s", txs[i].signed.Tx.From)}
	}
	return txs, nil
}

// openTx is a transaction of a block, with its id.
type openTx struct {
	signed *chain.SignedTx
	id     chain.Hash
}

// preload reads the cached senders and receivers all at once.
func (x *execution) preload(txs []openTx) {
	if x.in.Cached == nil {
		return
	}
	parties := make([]chain.Address, 0, 2*len(txs))
	for _, tx := range txs {
		parties = append(parties, tx.signed.Tx.From, tx.signed.Tx.To)
	}
	x.in.Cached(parties, func(i int, balance, nonce uint64) { x.state.own(parties[i], Account{Balance: balance, Nonce: nonce}) })
}

// tx applies one transaction whose signature is good.
func (x *execution) tx(o openTx) error {
	t := &o.signed.Tx
	from, known, err := x.state.getAccount(t.From)
	if err != nil {
		return err
	}
	if !known { // where fees are 0, this may be the first transaction of an account without a record
		if err := keys.CheckPublicKey(t.From); err != nil {
			return chain.Refuse(chain.RefusedBadKey, "%s is not a usable address: %v", t.From, err)
		}
	}
	cost := t.Cost()
	switch {
	case t.Nonce > from.Nonce+1:
		return chain.Refuse(chain.RefusedNonceGap, "nonce %d is ahead: the next of %s is %d", t.Nonce, t.From, from.Nonce+1)
	case t.Nonce != from.Nonce+1:
		return chain.Refuse(chain.RefusedNonceUsed, "nonce %d: the next of %s is %d", t.Nonce, t.From, from.Nonce+1)
	case t.Fee < x.params.MinFee && t.Kind != chain.TxEnter:
		return chain.Refuse(chain.RefusedFee, "the fee of %s POS is below the least, %s POS", chain.FormatPOS(t.Fee), chain.FormatPOS(x.params.MinFee))
	case x.params.Expired(t.ValidUntil, x.in.Height, x.in.Time):
		return chain.Refuse(chain.RefusedExpired, "valid until %s, and block %d is of %s: sign it again with a later limit",
			chain.FormatUntil(t.ValidUntil), x.in.Height, chain.FormatUntil(x.in.Time))
	case from.Balance < cost:
		return chain.Refuse(chain.RefusedBalance, "%s has %s POS and needs %s", t.From, chain.FormatPOS(from.Balance), chain.FormatPOS(cost))
	}
	from.Balance -= cost
	from.Nonce = t.Nonce
	x.state.putAccount(t.From, from)
	x.fees += t.Fee // bounded by the supply, which the fees came from
	if t.Kind == chain.TxRegister {
		err = x.checkRegistration(t)
	}
	if err == nil {
		err = x.effect(t)
	}
	if err != nil {
		return err
	}
	x.ids = append(x.ids, o.id)
	x.results = append(x.results, resultOf(t, o.id).encode())
	return nil
}

// effect does what a kind of transaction is for. It changes the set last, after all checks: a forger undoes only the changes of the state
// of a refused one.
func (x *execution) effect(t *chain.Tx) error {
	if t.Kind > chain.TxStake && x.version < 2 {
		return chain.Refuse(chain.RefusedUnknownKind, "a transaction of kind %s needs protocol version 2, and this network has version 1: %s", t.Kind, upgradeHint)
	}
	switch t.Kind {
	case chain.TxTransfer:
		return x.transfer(t)
	case chain.TxRegister:
		return x.register(t)
	case chain.TxStake:
		return x.stake(t)
	case chain.TxAdjust:
		return x.adjust(t)
	case chain.TxEnter:
		return x.enter(t.From)
	case chain.TxDecide:
		return x.decide(t)
	}
	return chain.Refuse(chain.RefusedUnknownKind, "unknown kind of transaction %d", uint64(t.Kind))
}

const upgradeHint = "see docs/operations.md, \"Upgrade the protocol\""

func (x *execution) transfer(t *chain.Tx) error {
	to, known, err := x.state.getAccount(t.To)
	if err != nil {
		return err
	}
	if !known {
		if err := keys.CheckPublicKey(t.To); err != nil {
			return chain.Refuse(chain.RefusedBadKey, "%s is not a usable address: %v", t.To, err)
		}
	}
	if to.Balance, err = chain.Add(to.Balance, t.Amount); err != nil {
		return err
	}
	x.state.putAccount(t.To, to)
	return nil
}

// register makes the sender a validator, without stake.
func (x *execution) register(t *chain.Tx) error {
	r, err := chain.DecodeRegistration(t.Payload)
	if err != nil {
		return chain.Refuse(chain.RefusedMalformed, "%v", err)
	}
	return registerValidator(x.state, t.From, &r.Keys, Validator{Registered: x.in.Height, Record: ValidatorRecord{Barred: x.params.Staking.Closed}})
}

// checkRegistration checks the signatures in a registration, which a pool checks itself.
func (x *execution) checkRegistration(t *chain.Tx) error {
	r, err := chain.DecodeRegistration(t.Payload)
	if err != nil {
		return chain.Refuse(chain.RefusedMalformed, "%v", err)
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
