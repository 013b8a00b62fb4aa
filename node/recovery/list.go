package recovery

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
)

// MaxRecords is how many records a list may have.
const MaxRecords = 256

// Record is a recovery record that is well-formed.
type Record struct {
	chain.Recovery
	ID  chain.Hash // its fingerprint
	Set *stake.Set // of its members
}

func newRecord(r chain.Recovery) (*Record, error) {
	if err := r.Check(); err != nil {
		return nil, err
	}
	set, err := stake.RecoverySet(&r)
	if err != nil {
		return nil, fmt.Errorf("the recovery record is malformed: %w", err)
	}
	for i := range r.Heirs {
		m := &r.Members[i]
		for _, key := range []chain.PublicKey{chain.PublicKey(m.Address), m.Keys.Consensus, m.Keys.VRF, m.Keys.Peer} {
			if err := keys.CheckPublicKey(key); err != nil {
				return nil, fmt.Errorf("a key of the new validator %s is not usable: %w", m.Address, err)
			}
		}
	}
	return &Record{Recovery: r, ID: r.Fingerprint(), Set: set}, nil
}

// HasMember reports whether a validator continues the chain under the record.
func (r *Record) HasMember(a chain.Address) bool {
	_, ok := r.Set.Index(a)
	return ok
}

// Survivors returns the stake of the members that are not new, and that of the members and removed validators together.
func (r *Record) Survivors() (surviving, total uint64) {
	if len(r.Heirs) == 0 {
		surviving = r.Set.Total()
	}
	total = surviving
	for _, v := range r.Removed {
		total = min(total+min(v.Stake, chain.MaxSupply), 4*chain.MaxSupply) // only a state bounds these stakes
	}
	return surviving, total
}

// isPendingAt reports whether the block of the record is not final on a chain that has halted at a height. r may be nil.
func (r *Record) isPendingAt(height uint64) bool { return r != nil && r.BlockHeight() >= height }

// List is the records that an owner has adopted. It never changes.
type List struct {
	all  []*Record // the newest is last
	path []*Record // those that the chain follows, oldest first; the others are replaced
}

// NewList checks everything about records that needs no state. The newest record is last. No records give a nil list.
func NewList(records []chain.Recovery) (*List, error) {
	if len(records) == 0 {
		return nil, nil
	}
	if len(records) > MaxRecords {
		return nil, fmt.Errorf("%d recovery records: at most %d are allowed", len(records), MaxRecords)
	}

	l := &List{}
	for _, r := range records {
		record, err := newRecord(r)
		if err != nil {
			return nil, err
		}
		if r.Genesis != records[0].Genesis {
			return nil, errors.New("the recovery records are of different chains")
		}
		l.all = append(l.all, record)
	}

	if err := l.findPath(); err != nil {
		return nil, err
	}
	if err := l.checkReplaced(); err != nil {
		return nil, err
	}
	if size := len(l.MarshalFile()); size > MaxFileBytes { // a node could store it, and not read it again
		return nil, fmt.Errorf("the recovery records take %d bytes in a file: at most %d are allowed", size, MaxFileBytes)
	}
	return l, nil
}

func (l *List) findPath() error {
	l.path = []*Record{l.all[len(l.all)-1]}
	for r := l.path[0]; !r.Previous.IsZero(); r = l.path[0] {
		previous := l.Find(r.Previous)
		if previous == nil {
			return fmt.Errorf("the earlier recovery record %s is missing", r.Previous.Short())
		}
		if !canFollow(previous, r) {
			return fmt.Errorf("the recovery record %s cannot follow %s", r.ID.Short(), previous.ID.Short())
		}
		l.path = slices.Insert(l.path, 0, previous)
	}
	return nil
}

func canFollow(p, r *Record) bool {
	if !p.isPendingAt(r.Height) {
		return true
	}
	continues := r.Height == p.BlockHeight() && (p.Carried != nil || r.Carried != nil)
	repeats := p.Carries(r.Height) && r.Carried != nil && r.Carried.BlockHash == p.Carried.BlockHash
	return (continues || repeats) && r.Round > p.Round
}

// checkReplaced refuses a list with other records than its path and those that the path replaces.
func (l *List) checkReplaced() error {
	named := map[chain.Hash]bool{}
	for _, r := range l.path {
		named[r.ID] = true
	}
	for _, r := range l.path {
		for _, id := range r.Replaces {
			replaced := l.Find(id)
			if replaced == nil || slices.Contains(l.path, replaced) {
				return fmt.Errorf("the replaced recovery record %s is missing, or is still in use", id.Short())
			}
			named[id] = true
		}
	}
	if len(named) != len(l.all) {
		return errors.New("a recovery record is listed twice, or does not belong to the newest one")
	}
	return nil
}

// Newest returns the record that owners adopted last, or nil.
func (l *List) Newest() *Record {
	if l == nil {
		return nil
	}
	return l.path[len(l.path)-1]
}

// Fingerprint is that of the newest record, which covers the others. It is zero without one.
func (l *List) Fingerprint() chain.Hash {
	if l == nil {
		return chain.Hash{}
	}
	return l.Newest().ID
}

// All returns every record, including replaced ones, with the newest last. The caller must not change the result.
func (l *List) All() []*Record {
	if l == nil {
		return nil
	}
	return l.all
}

// Path returns the records that the chain follows, oldest first. The caller must not change the result.
func (l *List) Path() []*Record {
	if l == nil {
		return nil
	}
	return l.path
}

// Records returns what [NewList] was given.
func (l *List) Records() []chain.Recovery {
	records := make([]chain.Recovery, len(l.All()))
	for i, r := range l.All() {
		records[i] = r.Recovery
	}
	return records
}

// Find returns the record with a fingerprint, or nil.
func (l *List) Find(fingerprint chain.Hash) *Record {
	for _, r := range l.All() {
		if r.ID == fingerprint {
			return r
		}
	}
	return nil
}

// Includes reports whether a node with this list has nothing to adopt from another, which may be nil.
func (l *List) Includes(other *List) bool { return other == nil || l.Find(other.Fingerprint()) != nil }

// CheckGenesis refuses the records of another chain.
func (l *List) CheckGenesis(genesis chain.Hash) error {
	if r := l.Newest(); r != nil && r.Genesis != genesis {
		return fmt.Errorf("the recovery is for the chain with the genesis hash %s, not %s", r.Genesis, genesis)
	}
	return nil
}

// last returns the last record of the path that satisfies a condition, or nil.
func (l *List) last(satisfies func(*Record) bool) *Record {
	for _, r := range slices.Backward(l.Path()) {
		if satisfies(r) {
			return r
		}
	}
	return nil
}
