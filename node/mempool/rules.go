package mempool

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// precheck refuses what the pool and the decided state rule out already, before signatures are verified.
func (p *Pool) precheck(results []Result, own bool) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	p.readCached(results)
	for i := range results {
		if results[i].Err != nil {
			continue
		}
		if err := p.precheckTx(results[i].Tx, own); err != nil {
			results[i].refuse(err)
		}
	}
}

// readCached reads the cached senders and receivers all at once.
func (p *Pool) readCached(results []Result) {
	if p.cfg.Cached == nil {
		return
	}
	txs, parties := make([]*Tx, 0, chunkSize), make([]chain.Address, 0, 2*len(results))
	for _, r := range results {
		if r.Err == nil {
			txs, parties = append(txs, r.Tx), append(parties, r.Tx.Body.From, r.Tx.Body.To)
		}
	}
	p.cfg.Cached(parties, func(i int, balance, nonce, _ uint64) {
		if tx := txs[i/2]; i%2 == 0 {
			tx.fromExists, tx.precheckedAt.balance, tx.precheckedAt.nonce = true, balance, nonce
		} else {
			tx.toExists = true
		}
	})
}

func (p *Pool) precheckTx(tx *Tx, own bool) (err error) {
	if err := p.checkBasics(tx); err != nil {
		return err
	}
	if err := p.checkRoom(tx, own); err != nil {
		return err
	}
	at := &tx.precheckedAt
	at.height = p.height
	if !tx.fromExists {
		if at.balance, at.nonce, err = p.cfg.State.Account(tx.Body.From); err != nil {
			return stateError(tx.Body.From, err)
		}
	}
	// The account's waiting transactions count only at admission: others of this call may be admitted before.
	if err := p.checkAccount(tx, &account{addr: tx.Body.From, balance: at.balance, nonce: at.nonce}); err != nil {
		return err
	}
	return p.checkState(tx)
}

func (p *Pool) checkState(tx *Tx) error {
	if p.cfg.Check == nil {
		return nil
	}
	return p.cfg.Check(tx.Body)
}

// account returns the account of tx as it is decided now, with what waits of it.
func (p *Pool) account(tx *Tx) (*account, error) {
	addr := tx.Body.From
	a, known := p.accounts[addr]
	if !known {
		a = &account{addr: addr, tailIndex: -1}
	}
	balance, nonce, err := tx.precheckedAt.balance, tx.precheckedAt.nonce, error(nil)
	if known || tx.precheckedAt.height != p.height {
		// A block may have been applied since. If its Committed call is still to come, that refreshes this account.
		balance, nonce, err = p.cfg.State.Account(addr)
	}
	switch {
	case err != nil:
		return nil, stateError(addr, err)
	case known && (balance != a.balance || nonce != a.nonce):
		// A block was applied and its Committed call is still to come: what waits must fit the new state first.
		if err := p.refresh(a, false); err != nil {
			return nil, err
		}
	default:
		a.balance, a.nonce = balance, nonce
	}
	return a, nil
}

// checkBasics does the checks that need no account.
func (p *Pool) checkBasics(tx *Tx) error {
	switch body := tx.Body; {
	case p.byID[tx.ID] != nil:
		return chain.Refuse(chain.RefusedDuplicate, "transaction %s is already waiting for a block: no need to send it again", tx.ID)
	case tx.price() < p.cfg.Params.MinFee:
		return chain.Refuse(chain.RefusedFee, "the fee of %s POS is below this network's minimum of %s POS",
			chain.FormatPOS(body.Fee), chain.FormatPOS(p.cfg.Params.MinFee))
	case p.expired(tx):
		return chain.Refuse(chain.RefusedExpired, "the transaction was valid until %s, and block %d of %s is final: sign it again with a later limit",
			chain.FormatUntil(body.ValidUntil), p.height, chain.FormatUntil(p.time))
	}
	return nil
}

// checkAccount checks tx against its account: the nonce, what it would replace, and the balance.
func (p *Pool) checkAccount(tx *Tx, a *account) error {
	next := a.nonce + 1
	switch n := tx.Body.Nonce; {
	case n < next:
		return chain.Refuse(chain.RefusedNonceUsed, "nonce %d is used: the account's next transaction has nonce %d", n, next)
	case n-next >= uint64(p.cfg.MaxPerAccount):
		return chain.Refuse(chain.RefusedNonceGap, "nonce %d is too far ahead: the account's next is %d, and at most %d may wait",
			n, next, p.cfg.MaxPerAccount)
	}
	if tx.Body.Kind == chain.TxEnter && slices.ContainsFunc(a.txs, func(t *Tx) bool { return t.Body.Kind == chain.TxEnter }) {
		// It is free and goes before all others, and of several only one could act.
		return chain.Refuse(chain.RefusedNoEntry, "the validator %s has asked to enter the set already: wait for a block", tx.Body.From)
	}
	waiting := a.cost
	if i, there := a.find(tx.Body.Nonce); there {
		old := a.txs[i]
		if need := replacementFee(old.Body.Fee); tx.Body.Fee < need {
			return chain.Refuse(chain.RefusedFee, "another transaction of this account with nonce %d is waiting: to replace it pay a fee of at least %s POS",
				tx.Body.Nonce, chain.FormatPOS(need))
		}
		waiting -= old.Body.Cost()
	}
	if waiting > a.balance || tx.Body.Cost() > a.balance-waiting {
		if waiting == 0 {
			return chain.Refuse(chain.RefusedBalance, "amount and fee are %s POS, but the account has %s POS: have some sent to %s first",
				chain.FormatPOS(tx.Body.Cost()), chain.FormatPOS(a.balance), a.addr)
		}
		return chain.Refuse(chain.RefusedBalance, "amount and fee are %s POS, but the account has %s POS, of which its waiting transactions take %s POS: send less, or have some sent to it first",
			chain.FormatPOS(tx.Body.Cost()), chain.FormatPOS(a.balance), chain.FormatPOS(waiting))
	}
	return nil
}

// replacementFee is the least fee that replaces a transaction of this fee: a tenth more, and one unit at least.
func replacementFee(old uint64) uint64 { return old + max(1, (old+9)/10) }

// nonceLimit counts the transactions of one call with the same sender and nonce, of which one at most can be admitted.
type nonceLimit struct {
	first chain.Hash // id
	n     int        // how many have their signatures verified
	fee   uint64     // the highest of them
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
			s.first = tx.ID
		case s.n < maxPerNonce || tx.Body.Fee >= replacementFee(s.fee):
		case tx.ID == s.first:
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
