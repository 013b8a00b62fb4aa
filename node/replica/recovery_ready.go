package replica

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/stake"
)

// These are the conditions under which a member is ready, from section 19 of docs/protocol.md. They are about the open
// height, which the newest record of the list governs.

// checkMember returns why this node must not vote under the newest record.
func (r *Replica) checkMember(list *recovery.List, logged *loggedHeight) error {
	record := list.Newest()
	if err := r.checkRecord(list); err != nil {
		return err
	}
	if len(record.Heirs) == 0 && r.hasNeverSigned() {
		return errNeverSigned
	}
	if err := r.checkKnowsVotes(record.Set, logged); err != nil {
		return err
	}
	return r.checkPromises(record, logged)
}

// checkRecord refuses a record that does not fit the state.
func (r *Replica) checkRecord(list *recovery.List) error {
	record := list.Newest()
	state, err := r.stateAt(record.Height)
	if err != nil {
		return err
	}
	if err := list.CheckState(state); err != nil {
		return err
	}
	if record.BlockHeight() != r.tip.height+1 {
		return nil
	}

	_, err = r.applyInput(ledger.Input{
		Genesis: r.genesis, Height: record.BlockHeight(), Round: record.Round, Time: r.tip.time + 1,
		Forger: record.Members[0].Address, Seed: r.tip.seed, Certificate: r.tip.cert,
		Recovery: &record.Recovery, Evidence: [][]byte{chain.Encode(&record.Recovery)},
	})
	return err
}

// stateAt returns what a record for a halt at a height must fit. That is the open height, or the one before.
func (r *Replica) stateAt(height uint64) (*recovery.State, error) {
	var sets []ledger.SetEntry
	if _, err := ledger.Load(r.cfg.Store.StateReader(), ledger.SetsKey(), &sets); err != nil {
		return nil, err
	}
	set, err := ledger.SetAt(sets, height, &r.sets)
	if err != nil {
		return nil, err
	}
	next, err := ledger.SetAt(sets, height+1, &r.sets)
	if err != nil {
		return nil, err
	}
	return &recovery.State{Set: set, Next: next, Protocol: r.tip.version, MaxBytes: r.tip.params.MaxBytes}, nil
}

var errNeverSigned = errors.New("its sign-state is empty, so it may have lost its volume")

func (r *Replica) hasNeverSigned() bool { return r.cfg.Signer.State() == signer.Slot{} }

// checkKnowsVotes returns why this validator of a set may have made a promise that it does not know of.
func (r *Replica) checkKnowsVotes(set *stake.Set, logged *loggedHeight) error {
	height := r.tip.height + 1
	last, voted := r.lastSignedVote(height)
	isLast := func(v chain.Vote) bool { return v.Kind == last.Kind && v.Round == last.Round }

	switch {
	case !r.isSelf(set, r.cfg.Self):
		return errors.New("it does not have the keys that the chain has registered")
	case r.signerStopped():
		return errors.New("another process has signed with its key")
	case r.cfg.Signer.State().Height > height:
		return fmt.Errorf("it has signed at height %d, and has lost its blocks above %d", r.cfg.Signer.State().Height, r.tip.height)
	case voted && !slices.ContainsFunc(logged.votes, isLast):
		return errors.New("its consensus log lacks votes that it has signed")
	}
	return nil
}

// checkPromises refuses a record that would make this member break a lock, or repeat a round.
func (r *Replica) checkPromises(record *recovery.Record, logged *loggedHeight) error {
	height := r.tip.height + 1
	last, voted := r.lastSignedVote(height)
	if voted && last.Round >= record.Round && !r.hasVotedUnder(record, logged) {
		return fmt.Errorf("it has voted in round %d of height %d since the recovery was planned: plan again with this node",
			last.Round, height)
	}

	lock := logged.lock
	if lock == nil || isSignedUnder(record, &lock.Prevotes[0]) {
		return nil
	}
	if !record.Carries(height) || lock.Round > record.Carried.Round {
		return fmt.Errorf("it has voted for a block %d that may be final, and the recovery lacks that vote: "+
			"plan again with this node", height)
	}
	return nil
}

// hasVotedUnder reports whether this node has signed a vote of the open height under a record.
func (r *Replica) hasVotedUnder(record *recovery.Record, logged *loggedHeight) bool {
	return slices.ContainsFunc(logged.votes, func(v chain.Vote) bool {
		digest, signed := r.cfg.Signer.Signed(voteSlot(v.Kind), v.Height, v.Round)
		return signed && digest == sha256.Sum256(chain.VoteMessage(record.ID, &v))
	})
}

func isSignedUnder(record *recovery.Record, v *chain.SignedVote) bool {
	i, member := record.Set.Index(v.Validator)
	return member && keys.Verify(record.Set.At(i).Keys.Consensus, chain.VoteMessage(record.ID, &v.Vote), v.Signature)
}

// tipCertifier returns the record under which the certificate of the last block was signed, or nil.
func (r *Replica) tipCertifier() *recovery.Record {
	if r.recoveries.Governing(r.tip.height) == nil {
		return nil
	}
	record, _ := r.recoveries.Certifier(r.prevSet, r.genesis, r.tip.height, r.tip.hash, r.tip.cert, r.cfg.Signatures)
	return record // the certificate was verified before the commit
}
