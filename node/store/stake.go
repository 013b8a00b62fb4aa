package store

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

// The state orders bonds by validator, and has unbonding stake in one queue. Two indexes find those of one staker:
//
//	stakerSpace ‖ staker ‖ validator            of each bond
//	stakerSpace ‖ staker                        of each staker with a bond
//	leaverSpace ‖ staker ‖ number in the queue  also after it was paid, like the queue
//
// Nearly all accounts bonded nothing. For them a Get of the second key is answered by the Bloom filters of the tables, where an iterator
// would read a block of each.

const leavingKeySize = 1 + 8

// stakers brings both indexes up to date with changes of the state.
func (b *batch) stakers(changes []KV) {
	for i := range changes {
		key := changes[i].Key
		if len(key) == leavingKeySize && key[0] == ledger.UnbondingEntryPrefix {
			b.leaving(key, changes[i].Value)
			continue
		}
		if len(key) != ledger.MaxKeyBytes || key[0] != ledger.BondPrefix {
			continue
		}
		validator, staker := key[1:33], key[33:]
		b.key = append(append(append(b.key[:0], stakerSpace), staker...), validator...)
		if changes[i].Value == nil {
			b.delete(b.key)
			continue
		}
		b.set(b.key, nil)
		b.set(b.key[:1+len(staker)], nil)
	}
}

// leaving indexes an entry of the queue of unbonding stake.
func (b *batch) leaving(key, value []byte) {
	var l ledger.UnbondingEntry
	if err := chain.Decode(value, &l, 128); err != nil {
		b.err = errors.Join(b.err, err)
		return
	}
	b.key = append(append(append(b.key[:0], leaverSpace), l.Staker[:]...), key[1:]...)
	b.set(b.key, nil)
}

// ValidatorsOf lists the validators with which an account has bonded stake, in the order of their addresses.
func (v *View) ValidatorsOf(staker chain.Address) (validators []chain.Address, err error) {
	prefix := append([]byte{stakerSpace}, staker[:]...)
	if bonded, err := find(v.shared.snapshot, prefix); err != nil || bonded == nil {
		return nil, wrap("read the validators of a staker", err)
	}
	for key := range scan(v.shared.snapshot, append(prefix, 0), successor(prefix), &err) {
		validators = append(validators, chain.Address(key[len(prefix):]))
	}
	return validators, wrap("read the validators of a staker", err)
}

// LeavingOf lists the numbers, from one on and at most so many, that the stake of an account has in the queue of unbonding stake.
func (v *View) LeavingOf(staker chain.Address, from uint64, limit int) (numbers []uint64, err error) {
	prefix := append([]byte{leaverSpace}, staker[:]...)
	for key := range scan(v.shared.snapshot, binary.BigEndian.AppendUint64(prefix, from), successor(prefix), &err) {
		if len(numbers) == limit {
			break
		}
		numbers = append(numbers, binary.BigEndian.Uint64(key[len(prefix):]))
	}
	return numbers, wrap("read the unbonding stake of an account", err)
}

// stakerBatchBytes is how much of the indexes is written at once when they are made.
const stakerBatchBytes = 4 << 20

// indexStakers makes both indexes from the whole state: for a directory of an older format, and for a state that was imported. If a crash
// interrupts it, the directory has no record of this format yet, and the next start does all of it again.
func (s *Store) indexStakers() error {
	b := newBatch(s.db, 0)
	for _, prefix := range []byte{ledger.BondPrefix, ledger.UnbondingEntryPrefix} {
		var err error
		for key, value := range scan(s.db, []byte{stateSpace, prefix}, []byte{stateSpace, prefix + 1}, &err) {
			b.stakers([]KV{{Key: key[1:], Value: value}})
			if b.Len() < stakerBatchBytes {
				continue
			}
			if err = s.checkFreeSpace(MinFree/2 + stakerBatchBytes); err != nil {
				break
			}
			if err = s.finish(b, "write the indexes", pebble.Sync); err != nil {
				return err
			}
			b = newBatch(s.db, stakerBatchBytes)
		}
		if err != nil {
			return errors.Join(wrap("index stake by its owners", err), b.Close())
		}
	}
	return s.finish(b, "index stake by its owners", pebble.Sync)
}

// Payouts are those of the block of a height; none where the block is not stored, or came before [Store.PayoutsFrom].
func (s *Store) Payouts(height uint64) (*ledger.Payouts, error) {
	b, err := read(s, func(*View) ([]byte, error) { return find(s.db, heightKey(payoutSpace, height)) })
	p := &ledger.Payouts{}
	if b != nil {
		if err = chain.Decode(b, p, len(b)); err != nil {
			err = errors.Join(ErrCorrupt, err)
		}
	}
	return p, wrap(fmt.Sprintf("read the payouts of block %d", height), err)
}

// Payouts are those of a block from [Store.PayoutsFrom] on. Unlike [Store.Payouts], it fails if they are missing.
func (v *View) Payouts(height uint64) (*ledger.Payouts, error) {
	b, err := v.get(heightKey(payoutSpace, height), "the payouts of block %d", height)
	if err != nil {
		return nil, err
	}

	p := &ledger.Payouts{}
	if err := chain.Decode(b, p, len(b)); err != nil {
		return nil, fmt.Errorf("read the payouts of block %d: %w: %w", height, ErrCorrupt, err)
	}
	return p, nil
}

// PayoutsFrom is the first height from which on the payouts of every block are stored; that of the next block if there are none.
func (s *Store) PayoutsFrom() uint64 {
	tip, _ := s.tip()
	return max(cmp.Or(s.payoutsFrom.Load(), tip.Height+1), s.Base())
}

// loadPayouts finds out from which height on there are payouts. Releases up to 4ce9d12 wrote none: if one of them wrote the tip, the next
// block begins.
func (s *Store) loadPayouts(tip Tip) error {
	some, err := find(s.db, heightKey(payoutSpace, tip.Height))
	if some != nil {
		var from uint64
		from, err = readHeight(s.db, payoutsFromKey, 0)
		s.payoutsFrom.Store(from)
	}
	return wrap("read from which block on there are payouts", err)
}

// payouts writes those of a block.
func (b *batch) payouts(height uint64, p *ledger.Payouts, first bool) {
	b.set(heightKey(payoutSpace, height), chain.Encode(p))
	if first {
		b.set(payoutsFromKey, encodeHeight(height))
	}
}
