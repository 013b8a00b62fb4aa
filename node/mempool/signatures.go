package mempool

import (
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// verify refuses the transactions of results that have a wrong signature, or a key that cannot be used.
func (p *Pool) verify(results []Result) {
	buffers := verifyBuffers.Get().(*verifyBuffer)
	defer verifyBuffers.Put(buffers)
	sigs, messages := buffers.sigs[:0], buffers.messages[:0]
	ends := make([]int, len(results)) // where in sigs those of each transaction end
	for i := range results {
		if r := &results[i]; r.Err == nil {
			from := len(messages)
			if !r.Tx.signed.Signature.IsZero() {
				messages = chain.AppendTxMessage(messages, p.cfg.Genesis, r.Tx.Raw)
			}
			sigs, r.Err = p.gather(sigs, r.Tx, messages[from:])
			if r.Err != nil {
				r.Tx = nil
			}
		}
		ends[i] = len(sigs)
	}
	buffers.sigs, buffers.messages = sigs, messages
	valid := p.verifyBatch(sigs)
	from := 0
	for i, end := range ends {
		if wrong := slices.Index(valid[from:end], false); wrong >= 0 {
			results[i].refuse(wrongSignature(results[i].Tx.signed, wrong))
		}
		from = end
	}
}

// verifyBuffer is memory that one call of verify leaves to the next.
type verifyBuffer struct {
	sigs     []keys.Signature
	messages []byte
}

var verifyBuffers = sync.Pool{New: func() any { return new(verifyBuffer) }}

// verifyBatch reports which signatures are valid.
func (p *Pool) verifyBatch(sigs []keys.Signature) []bool {
	if p.cfg.Signatures == nil {
		return p.verifier.Verify(sigs)
	}
	batch := p.cfg.Signatures.Batch(len(sigs))
	for i := range sigs {
		batch.Add(sigs[i].Key, sigs[i].Message, sigs[i].Value)
	}
	_, each := batch.Verify()
	return each
}

// gather checks the keys in tx and appends the signatures it needs: the sender's, of message, unless that is
// zero, then the approvals, then any proofs of possession.
func (p *Pool) gather(sigs []keys.Signature, tx *Tx, message []byte) ([]keys.Signature, error) {
	genesis, from := p.cfg.Genesis, tx.Body.From
	if !tx.fromExists {
		if err := p.cfg.PublicKeys.CheckPublicKey(from); err != nil {
			return sigs, chain.Refuse(chain.RefusedBadKey, "from: %v: no such account can exist", err)
		}
	}
	var proofs []keys.Signature
	to := tx.Body.To
	switch {
	case tx.Body.Kind == chain.TxRegister:
		var err error
		if proofs, err = possession(genesis, from, tx.Body.Payload); err != nil {
			return sigs, err
		}
	case tx.toExists, to == from, to.IsZero(), tx.Body.Kind == chain.TxDecide: // a decision has no receiver
	default:
		if err := p.checkReceiverKey(to); err != nil {
			return sigs, err
		}
	}

	if !tx.signed.Signature.IsZero() {
		sigs = append(sigs, keys.Signature{Key: from, Message: message, Value: tx.signed.Signature})
	}
	for _, a := range tx.signed.Approvals {
		sigs = append(sigs, keys.Signature{Key: a.Key, Message: chain.ApprovalMessage(genesis, a.Account, tx.ID), Value: a.Signature})
	}
	return append(sigs, proofs...), nil
}

func (p *Pool) checkReceiverKey(to chain.Address) *chain.Refusal {
	if err := p.cfg.PublicKeys.CheckPublicKey(to); err != nil {
		return chain.Refuse(chain.RefusedBadKey, "to: %v: what is sent there would be lost", err)
	}
	return nil
}

// checkReceiverKeys refuses the deals of results that pay an unusable key. A hundred keys cost more than a signature, so
// this follows verify.
func (p *Pool) checkReceiverKeys(results []Result) {
	for i := range results {
		r := &results[i]
		if r.Err != nil || r.Tx.Body.Kind != chain.TxDeal {
			continue
		}
		if err := p.checkCredits(r.Tx); err != nil {
			r.refuse(err)
		}
	}
}

func (p *Pool) checkCredits(tx *Tx) error {
	exists := p.lookUpCredits(tx) // so the ledger has checked the key
	for part, c := range tx.terms.credits {
		if exists[part] {
			continue
		}
		if refusal := p.checkReceiverKey(c.Address); refusal != nil {
			return refusal.InPart(part)
		}
	}
	return nil
}

// proven names the keys of a registration, in the order of their proofs.
var proven = [...]string{"consensus", "VRF", "node"}

// possession returns the proofs in a registration of account.
func possession(genesis chain.Hash, account chain.Address, payload []byte) ([]keys.Signature, error) {
	reg, err := chain.DecodeRegistration(payload)
	if err != nil {
		return nil, chain.Refuse(chain.RefusedMalformed, "%v", err)
	}
	if err := reg.Keys.Distinct(account); err != nil {
		return nil, chain.Refuse(chain.RefusedBadKey, "%v", err)
	}
	msg := chain.RegistrationMessage(genesis, account, &reg.Keys)
	proofs := []keys.Signature{
		{Key: reg.Keys.Consensus, Message: msg, Value: reg.ConsensusProof},
		{Key: reg.Keys.VRF, Message: msg, Value: reg.VRFProof},
		{Key: reg.Keys.Peer, Message: msg, Value: reg.PeerProof},
	}
	for i, p := range proofs {
		if err := keys.CheckPublicKey(p.Key); err != nil {
			return nil, chain.Refuse(chain.RefusedBadKey, "%s key: %v: make another", proven[i], err)
		}
	}
	return proofs, nil
}

// wrongSignature is the refusal of a transaction for the i-th of the signatures that gather added for it.
func wrongSignature(tx *chain.SignedTx, i int) error {
	signers := tx.Signers()
	switch {
	case i >= len(signers):
		return chain.Refuse(chain.RefusedBadProof,
			"the registration does not prove that its %s key is held by who registers it", proven[i-len(signers)])
	case i == 0 && !tx.Signature.IsZero():
		return chain.Refuse(chain.RefusedSignature,
			"the signature is not one by the sender's key for this network: sign the transaction again with its genesis hash")
	}
	return chain.Refuse(chain.RefusedSignature,
		"the approval of key %s for %s is not one of this transaction on this network: approve it again", signers[i].Key, signers[i].Account)
}
