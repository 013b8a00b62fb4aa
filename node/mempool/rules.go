package mempool

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// checkBasics does the checks that need no account.
func (p *Pool) checkBasics(tx *Tx) error {
	switch body := tx.Body; {
	case p.byID[tx.ID] != nil:
		return chain.Refuse(chain.RefusedDuplicate, "transaction %s is already waiting for a block: no need to send it again", tx.ID)
	case tx.price < p.cfg.Params.MinFee && tx.weight > 1:
		return chain.Refuse(chain.RefusedFee, "the fee of %s POS is below this network's minimum of %s POS for each of %d parts and approvals",
			chain.FormatPOS(body.Fee), chain.FormatPOS(p.cfg.Params.MinFee), tx.weight)
	case tx.price < p.cfg.Params.MinFee:
		return chain.Refuse(chain.RefusedFee, "the fee of %s POS is below this network's minimum of %s POS",
			chain.FormatPOS(body.Fee), chain.FormatPOS(p.cfg.Params.MinFee))
	case p.expired(tx):
		return chain.Refuse(chain.RefusedExpired, "the transaction was valid until %s, and block %d of %s is final: sign it again with a later limit",
			chain.FormatUntil(body.ValidUntil), p.height, chain.FormatUntil(p.time))
	}
	return nil
}

// checkNonce refuses an ordinary nonce that is used or too far ahead of the decided one.
func (p *Pool) checkNonce(tx *Tx, decided uint64) error {
	switch n, next := tx.Body.Nonce, decided+1; {
	case tx.ticket:
	case n < next:
		return chain.Refuse(chain.RefusedNonceUsed, "nonce %d is used: the account's next transaction has nonce %d", n, next)
	case n-next >= uint64(p.cfg.MaxPerAccount):
		return chain.Refuse(chain.RefusedNonceGap, "nonce %d is too far ahead: the account's next is %d, and at most %d may wait",
			n, next, p.cfg.MaxPerAccount)
	}
	return nil
}

// checkPlace checks tx against what waits of its sender a, which may be nil and has this decided nonce. old is the
// transaction that tx would replace, or nil.
func (p *Pool) checkPlace(tx, old *Tx, a *account, decided uint64) error {
	if a == nil {
		return nil
	}

	if tx.Body.Kind == chain.TxEnter {
		// It is free and goes before all others, and of several only one could act.
		enters := func(t *Tx) bool { return t.Body.Kind == chain.TxEnter && t.Body.Nonce > decided }
		if slices.ContainsFunc(a.txs, enters) || slices.ContainsFunc(a.tickets, enters) {
			return chain.Refuse(chain.RefusedNoEntry, "the validator %s has asked to enter the set already: wait for a block", tx.Body.From)
		}
	}

	if old != nil {
		if need := replacementFee(old.Body.Fee); tx.Body.Fee < need {
			const tooLow = "another transaction of this account with nonce %d is waiting: to replace it pay a fee of at least %s POS"
			return chain.Refuse(chain.RefusedFee, tooLow, tx.Body.Nonce, chain.FormatPOS(need))
		}
		return nil
	}

	usesTickets := tx.ticket || len(a.tickets) > 0 // otherwise checkNonce keeps to the limit
	if usesTickets && a.sent() >= p.cfg.MaxPerAccount {
		return chain.Refuse(chain.RefusedPoolFull, "%d transactions of this account are waiting: send it again after the next block", a.sent())
	}
	return nil
}

// checkBalance refuses a transaction that its sender cannot pay from what waiting transactions leave of a balance.
func checkBalance(tx *Tx, balance, waiting uint64) error {
	if waiting+tx.cost <= balance {
		return nil
	}

	needs := fmt.Sprintf("amount and fee are %s POS, but the account has %s POS", chain.FormatPOS(tx.cost), chain.FormatPOS(balance))
	refusal := chain.Refuse(chain.RefusedBalance, "%s: have some sent to %s first", needs, tx.Body.From)
	if waiting > 0 {
		refusal.Message = fmt.Sprintf("%s, of which its waiting transactions take %s POS: send less, or have some sent to it first",
			needs, chain.FormatPOS(waiting))
	}

	paysFee := waiting+tx.Body.Cost() <= balance
	if paysFee { // so a part of a deal is too much
		return refusal.InPart(tx.terms.ownPart)
	}
	return refusal
}

// replacementFee is the least fee that replaces a transaction of this fee: a tenth more, and one unit at least.
func replacementFee(old uint64) uint64 { return old + max(1, (old+9)/10) }

// nonceLimit counts the transactions of one call with the same sender and nonce, of which one at most can be admitted.
type nonceLimit struct {
	first *Tx    // id
	n     int    // how many have their signatures verified
	fee   uint64 // the highest of them
}

type senderNonce struct {
	from  chain.Address
	nonce uint64
}

// maxPerNonce is how many transactions of one call may have their signatures verified for one sender and nonce, whatever they
// pay: a forged one must not keep the real one out, and thousands of forged ones must not cost thousands of verifications.
const maxPerNonce = 2

// limitPerNonce refuses transactions of one call that come after maxPerNonce others with the same sender and nonce, unless they
// pay enough to replace all of them.
func limitPerNonce(results []Result) {
	if len(results) <= maxPerNonce {
		return
	}
	slots := make(map[senderNonce]nonceLimit, len(results))
	for i := range results {
		if results[i].Err != nil {
			continue
		}
		tx := results[i].Tx
		at := senderNonce{tx.Body.From, tx.Body.Nonce}
		s, there := slots[at]
		switch {
		case !there:
			s.first = tx
		case s.n < maxPerNonce || tx.Body.Fee >= replacementFee(s.fee):
		case tx.ID == s.first.ID:
			results[i].refuse(chain.Refuse(chain.RefusedDuplicate, "transaction %s comes several times in one batch: no need to send it again", tx.ID))
			continue
		default:
			results[i].refuse(chain.Refuse(chain.RefusedFee, "%d others before it in the batch have the same sender and nonce %d: to replace them pay a fee of at least %s POS",
				s.n, tx.Body.Nonce, chain.FormatPOS(replacementFee(s.fee))))
			continue
		}
		s.n++
		s.fee = max(s.fee, tx.Body.Fee)
		slots[at] = s
	}
}
