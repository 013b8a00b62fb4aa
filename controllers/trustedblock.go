package controllers

import (
	"context"
	"maps"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	// trustedBlockTTL is how long a trusted block is offered: nodes verify all headers since then.
	trustedBlockTTL = 10 * time.Minute
	// joinTimeout is how long a node may lack blocks before that is a problem. It looks for a trusted block every few
	// seconds, and the kubelet delivers it within two minutes.
	joinTimeout = 5 * time.Minute
	// joiningPodTTL is how long a joining pod may not answer before it is forgotten: joining restarts the node.
	joiningPodTTL = 10 * time.Minute
	// blockSearchTimeout is how long a node may search for a peer with its next block. Joining by snapshot would cost
	// its history.
	blockSearchTimeout = time.Minute
)

// chooseTrustedBlock returns the block from which nodes can join by snapshot: the newer of that of the network's own
// nodes and that of the invitation.
func (r *Reconciler) chooseTrustedBlock(
	ctx context.Context, o *observation, genesisHash string, replicas int32,
) (desired.TrustedBlock, problems) {
	if o.recovery.UnderWay() && o.recovery.Adopted && o.check.disagreement == "" {
		return r.recoveryParent(o, genesisHash, replicas), nil
	}
	if o.check.inDoubt {
		r.memoryOf(o.net).trusted = desired.TrustedBlock{}
		if o.check.highest > 0 {
			return desired.TrustedBlock{}, nil // a node that joins by snapshot discards its blocks
		}
		return o.invitedBlock(), nil // empty pods need it to fetch the chain from other owners
	}

	block, found := r.witnessedBlock(ctx, o, genesisHash, replicas)
	if invited := o.invitedBlock(); invited.Height > block.Height {
		return invited, found
	}
	return block, found
}

// recoveryParent is the block from which a pending recovery continues, if a pod needs a trusted block. The recovery may
// wait for that pod, and the owner has vouched for the block.
func (r *Reconciler) recoveryParent(o *observation, genesisHash string, replicas int32) desired.TrustedBlock {
	m, now := r.memoryOf(o.net), r.Now()
	m.trusted = desired.TrustedBlock{} // the record may undo it
	m.trackJoiningPods(o.pods, replicas, now)
	if !m.needsTrustedBlock(o.pods, o.witnesses(genesisHash).Witnesses, now) {
		return desired.TrustedBlock{}
	}
	record := o.recovery.List.Newest()
	return desired.TrustedBlock{Height: record.Height - 1, Hash: record.Parent}
}

// witnessedBlock finds a final block on which the network's nodes agree, for nodes that need blocks which the others
// have removed. So no user needs to look up a hash. It is zero if no node needs one.
func (r *Reconciler) witnessedBlock(
	ctx context.Context, o *observation, genesisHash string, replicas int32,
) (block desired.TrustedBlock, found problems) {
	m, now := r.memoryOf(o.net), r.Now()
	facts := o.witnesses(genesisHash)
	m.trackJoiningPods(o.pods, replicas, now)
	if !m.needsTrustedBlock(o.pods, append(absentArchivePods(o), facts.Witnesses...), now) {
		m.trusted = desired.TrustedBlock{}
		m.trustedSince = time.Time{}
		return desired.TrustedBlock{}, nil
	}

	recent := m.trusted.Height > 0 && now.Sub(m.trustedSince) < trustedBlockTTL
	if recent && m.trusted.Height >= policy.Oldest(facts.Witnesses) {
		return m.trusted, nil
	}

	height, usable := policy.WitnessHeight(facts)
	var failed []string
	facts.Witnesses, failed = r.askWitnesses(ctx, o, usable, height)

	switch hash, ok, disagree := policy.Agreed(facts); {
	case disagree:
		// No block is offered. observeContinuity reports it in the next reconcile.
	case ok:
		block = desired.TrustedBlock{Height: height, Hash: hash}
	default:
		if len(failed) > 0 {
			found = append(found, policy.Problem{Reason: v1alpha1.ReasonNodeTrouble, Message: failed[0], Transient: true})
		}
		return m.trusted, found // the previous block is still final
	}
	m.trusted = block
	m.trustedSince = now
	return block, found
}

// askWitnesses returns the witnesses with their block at a height, and the requests that have failed.
func (r *Reconciler) askWitnesses(
	ctx context.Context, o *observation, witnesses []policy.Witness, height uint64,
) (asked []policy.Witness, failed []string) {
	type answer struct {
		hash chain.Hash
		err  error
	}
	answers := parallel.Map(witnesses, func(w policy.Witness) answer {
		hash, err := r.Nodes.BlockHash(ctx, w.Host, o.tokenFor(w.Host), height)
		return answer{hash, err}
	})

	for i, w := range witnesses {
		if err := answers[i].err; err != nil {
			failed = append(failed, failedRequest("a trusted block from "+w.Host, err))
		} else {
			w.Block = answers[i].hash
		}
		asked = append(asked, w)
	}
	return asked, failed
}

// trackJoiningPods records which pods lack blocks. A node restarts to join, so a pod that does not answer still does.
func (m *memory) trackJoiningPods(pods []*podView, replicas int32, now time.Time) {
	maps.DeleteFunc(m.joining, func(ordinal int32, _ time.Time) bool { return ordinal >= replicas })
	for _, v := range pods {
		since, tracked := m.joining[v.ordinal]
		switch {
		case v.node == nil && now.Sub(since) > joiningPodTTL:
			delete(m.joining, v.ordinal) // it will report its need when it is back
		case v.node == nil, tracked && v.hasReason(api.ReasonHistoryMissing):
			// It keeps the time since which it waits.
		case v.joinsBySnapshot():
			m.joining[v.ordinal] = now
		case !v.inState(api.StateStarting, api.StateAwaitingGenesis):
			delete(m.joining, v.ordinal)
		}
	}
}

// needsTrustedBlock reports whether a pod lacks blocks, apart from those that may yet get them from a witness.
func (m *memory) needsTrustedBlock(pods []*podView, witnesses []policy.Witness, now time.Time) bool {
	mayFindBlocks := filter(pods, func(v *podView) bool {
		since, tracked := m.joining[v.ordinal]
		searches := tracked && now.Sub(since) < blockSearchTimeout && v.hasReason(api.ReasonHistoryMissing)
		return searches && policy.Has(witnesses, v.node.Height+1)
	})
	return len(m.joining) > len(mayFindBlocks)
}

func (o *observation) witnesses(genesisHash string) (facts policy.WitnessFacts) {
	if o.chain != nil {
		foreign := o.foreignValidators() // which the operator cannot ask
		for _, v := range o.chain.validators.Validators {
			if !foreign[v.Address] {
				facts.TotalStake += v.Stake
			}
		}
	}
	counted := map[chain.Address]bool{}
	for _, v := range o.pods {
		if v.joinsBySnapshot() {
			continue
		}
		facts.Others++
		if v.node == nil || v.node.State != api.StateRunning || v.node.GenesisHash != genesisHash {
			continue
		}
		w := policy.Witness{Host: v.pod.Status.PodIP, Height: v.node.Height, First: v.node.FirstHeight}
		if a := v.node.Address; !counted[a] {
			counted[a], w.Stake = true, o.validator(a).Stake
		}
		facts.Witnesses = append(facts.Witnesses, w)
	}
	return facts
}

// diagnoseJoins reports nodes that need blocks which no other node has, and do not join. offered is the trusted block
// that they can read, and joiningSince is since when they lack blocks, by ordinal.
func diagnoseJoins(
	o *observation, offered desired.TrustedBlock, joiningSince map[int32]time.Time, now time.Time,
) (found problems) {
	if o.net.Spec.Paused || o.check.inDoubt {
		return nil
	}
	invited := o.net.Spec.Join != nil && offered == o.invitedBlock()

	var removedHeight uint64 // a block that the invitation relies on, and that no peer has
	for _, v := range filter(o.pods, (*podView).joinsBySnapshot) {
		since := joiningSince[v.ordinal]
		lacksBlocksForLong := v.hasReason(api.ReasonHistoryMissing) && !since.IsZero() && now.Sub(since) >= joinTimeout
		cannotDownload := v.joinTrouble() != "" && v.sinceReadyChanged(now) >= joinTimeout
		switch {
		case invited && v.hasReason(api.ReasonTrustedBlockTooOld):
			removedHeight = offered.Height
		case invited && cannotDownload:
			found.add(v1alpha1.ReasonNodeTrouble,
				"validator %d cannot join: %s; check the peers of the invitation", v.ordinal, v.joinTrouble())
		case !lacksBlocksForLong:
			// It may still join.
		case invited && offered.Height <= v.node.Height:
			removedHeight = v.node.Height + 1
		case offered.Height == 0:
			found.add(v1alpha1.ReasonNodeTrouble,
				"validator %d: %s: %s, and too few of the others answer to name a block from which it can join",
				v.ordinal, api.ReasonHistoryMissing, v.message())
		default:
			found.add(v1alpha1.ReasonNodeTrouble,
				"validator %d: %s: %s, and its version does not take up the trusted block that it is offered",
				v.ordinal, api.ReasonHistoryMissing, v.message())
		}
	}

	if removedHeight > 0 {
		found.add(v1alpha1.ReasonInvitationTooOld, "no peer has block %d any more: ask for a new invitation", removedHeight)
	}
	return found
}
