package replica

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// Only nodes with the same recovery records connect, and a member of the newest record sends its vote state only when it
// is ready. So a node that has heard every member knows that none of them holds a block or a lock that the record lacks,
// and that none votes elsewhere any more.
//
// Until then the node only fetches blocks. Its core is that of a follower, and gets no messages.

// recoveryGate is how far a node is with a record whose block it lacks.
type recoveryGate struct {
	ready   bool  // it is a member, and has passed the checks of the open height
	problem error // why a member has not passed them, or nil
	begun   bool  // an earlier process of this node has heard every member
	open    bool  // it votes
}

// RecoveryProgress describes a recovery whose block a node lacks.
type RecoveryProgress struct {
	Record  *recovery.Record
	Waiting []chain.Address // the members that the node waits for; itself too, while it is not ready
	Problem string          // why this member cannot vote under the record, or ""
}

// awaitsRecovery reports whether the node has adopted a record, lacks its block, and may not vote under it.
func (r *Replica) awaitsRecovery() bool { return r.pendingRecovery() != nil && !r.gate.open }

func (r *Replica) pendingRecovery() *recovery.Record { return r.recoveries.Pending(r.tip.height) }

// isNamedBy reports whether others would take this node for a member of a record.
func (r *Replica) isNamedBy(record *recovery.Record) bool {
	_, byPeer := record.Set.ByPeer(r.cfg.Peer)
	return byPeer || record.HasMember(r.cfg.Self)
}

// mustNotBeHeard reports whether a vote state of this node would falsely tell others that it is ready.
func (r *Replica) mustNotBeHeard() bool {
	return r.awaitsRecovery() && r.isNamedBy(r.pendingRecovery()) && !r.gate.ready
}

// checkReadiness finds out, at the beginning of a height, whether this node may vote there under the pending record.
func (r *Replica) checkReadiness() {
	if !r.awaitsRecovery() {
		return
	}
	r.gate = recoveryGate{}
	record := r.pendingRecovery()
	if !record.Governs(r.tip.height+1) || !r.isNamedBy(record) {
		return
	}

	logged, err := r.readLogged()
	if err != nil {
		r.fail(err)
		return
	}
	r.gate.problem = r.checkMember(r.recoveries, logged)
	if r.gate.problem != nil {
		r.log.Error("this validator cannot continue under the adopted recovery: plan it again",
			"fingerprint", record.ID.String(), "error", r.gate.problem)
		return
	}
	r.gate.ready = true
	r.gate.begun = r.hasVotedUnder(record, logged) || r.tipCertifier() == record
}

// unheardMembers lists the other members whose vote state has not arrived.
func (r *Replica) unheardMembers(record *recovery.Record) (unheard []chain.Address) {
	for _, m := range record.Members {
		if !r.standings.hasEverSentState(m.Keys.Peer) && m.Address != r.cfg.Self {
			unheard = append(unheard, m.Address)
		}
	}
	return unheard
}

// voteIfAllAdopted opens the height for a member that is ready and has heard all others.
func (r *Replica) voteIfAllAdopted() {
	if !r.awaitsRecovery() || !r.gate.ready || r.err != nil || r.diskFull {
		return
	}
	record := r.pendingRecovery()
	if !r.gate.begun && len(r.unheardMembers(record)) > 0 {
		return
	}

	records, err := r.wal.Records()
	if err != nil {
		r.fail(fmt.Errorf("read the consensus log: %w", err))
		return
	}
	r.log.Warn("all members have adopted the recovery", "fingerprint", record.ID.String(), "height", r.tip.height+1)
	r.gate.open = true
	if err := r.startCore(records); err != nil {
		r.fail(err)
	}
}

// voters are the validators that decide the open height.
func (r *Replica) voters() *stake.Set {
	if record := r.recoveries.Governing(r.tip.height + 1); record != nil {
		return record.Set
	}
	return r.tip.set
}

// override is what a record changes in the rules of the open height.
func (r *Replica) override() consensus.Override {
	height := r.tip.height + 1
	record := r.recoveries.Governing(height)
	if record == nil {
		return consensus.Override{}
	}

	o := consensus.Override{Fingerprint: record.ID, FirstRound: record.Round, Forgers: r.tip.set}
	if record.Carries(height) {
		o.Carried = record.Carried
	}
	return o
}

// commitDecided commits what the core has decided. A certificate indexes the set that its block names.
func (r *Replica) commitDecided(d consensus.Decide) {
	cert := d.Certificate
	if r.override().Carried != nil {
		var err error
		cert, err = r.tip.set.Reindex(cert, r.voters())
		if err != nil {
			r.fail(err)
			return
		}
	}
	r.commit(d.Block, d.Encoded, d.Hash, cert)
}

// isDueByRecovery reports whether a record demands the next block, whatever the pool has.
func (r *Replica) isDueByRecovery() bool {
	return r.pendingRecovery() != nil || r.recoveries.MustBeEmpty(r.tip.height+1)
}

// checkDue is [ledger.Due] for the next block.
func (r *Replica) checkDue(b *chain.Block) error {
	txs := len(b.Txs)
	if r.recoveries.MustBeEmpty(b.Header.Height) {
		if txs > 0 {
			return fmt.Errorf("block %d follows a recovery, and must have no transactions", b.Header.Height)
		}
		txs = int(r.tip.params.MinTxs)
	}
	return ledger.Due(&r.tip.params, &b.Header, txs, len(b.Evidence), r.tip.time, r.tip.pending)
}

// viewRecovery adds the records to a view.
func (r *Replica) viewRecovery(v *View) {
	v.Recoveries = r.recoveries
	record := r.pendingRecovery()
	if record == nil {
		return
	}

	v.Recovery = &RecoveryProgress{Record: record}
	if r.gate.problem != nil {
		v.Recovery.Problem = r.gate.problem.Error()
	}
	for _, m := range record.Members {
		isPresent := r.standings.of(m.Keys.Peer, r.cfg.Ports.Uptime()) != down
		if m.Address == r.cfg.Self {
			isPresent = r.gate.ready
		}
		if !isPresent {
			v.Recovery.Waiting = append(v.Recovery.Waiting, m.Address)
		}
	}
}
