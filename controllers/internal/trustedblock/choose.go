package trustedblock

import (
	"context"
	"maps"
	"math"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/noderequest"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// absentArchivePods are the archive pods with all blocks that do not run now, as sources that are worth a short wait.
func (in *Input) absentArchivePods() (sources []policy.Witness) {
	for _, s := range in.Network.Status.Validators {
		v := in.Pod(s.Ordinal)
		absent := v == nil || !v.InState(api.StateRunning)
		if absent && s.Ordinal < in.Network.Spec.Storage.Archives && in.FirstHeight(s.Ordinal) == 1 {
			sources = append(sources, policy.Witness{First: 1, Height: math.MaxUint64})
		}
	}
	return sources
}

const (
	// TTL is how long a trusted block is offered: nodes verify all headers since then.
	TTL = 10 * time.Minute
	// JoinTimeout is how long a node may lack blocks before that is a problem. It looks for a trusted block every few
	// seconds, and the kubelet delivers it within two minutes.
	JoinTimeout = 5 * time.Minute
	// joiningPodTTL is how long a joining pod may not answer before it is forgotten: joining restarts the node.
	joiningPodTTL = 10 * time.Minute
	// BlockSearchTimeout is how long a node may search for a peer with its next block. Joining by snapshot would cost
	// its history.
	BlockSearchTimeout = time.Minute
)

// Choose returns the block from which nodes can join by snapshot: the newer of that of the network's own
// nodes and that of the invitation.
func (s *Chooser) Choose(
	ctx context.Context, in *Input, genesisHash string, replicas int32,
) (desired.TrustedBlock, problem.List) {
	if in.Recovery.UnderWay() && in.Recovery.Adopted && in.Check.Disagreement == "" {
		return s.recoveryParent(in, genesisHash, replicas), nil
	}
	if in.Check.InDoubt {
		s.Memory.trusted = desired.TrustedBlock{}
		if in.Check.Highest > 0 {
			return desired.TrustedBlock{}, nil // a node that joins by snapshot discards its blocks
		}
		return in.InvitedBlock, nil // empty pods need it to fetch the chain from other owners
	}

	block, found := s.witnessedBlock(ctx, in, genesisHash, replicas)
	if invited := in.InvitedBlock; invited.Height > block.Height {
		return invited, found
	}
	return block, found
}

// recoveryParent is the block from which a pending recovery continues, if a pod needs a trusted block. The recovery may
// wait for that pod, and the owner has vouched for the block.
func (s *Chooser) recoveryParent(in *Input, genesisHash string, replicas int32) desired.TrustedBlock {
	m, now := s.Memory, s.Now()
	m.trusted = desired.TrustedBlock{} // the record may undo it
	m.trackJoiningPods(in.Pods, replicas, now)
	if !m.needsTrustedBlock(in.Pods, in.witnesses(genesisHash).Witnesses, now) {
		return desired.TrustedBlock{}
	}
	record := in.Recovery.List.Newest()
	return desired.TrustedBlock{Height: record.Height - 1, Hash: record.Parent}
}

// witnessedBlock finds a final block on which the network's nodes agree, for nodes that need blocks which the others
// have removed. So no user needs to look up a hash. It is zero if no node needs one.
func (s *Chooser) witnessedBlock(
	ctx context.Context, in *Input, genesisHash string, replicas int32,
) (block desired.TrustedBlock, found problem.List) {
	m, now := s.Memory, s.Now()
	facts := in.witnesses(genesisHash)
	m.trackJoiningPods(in.Pods, replicas, now)
	if !m.needsTrustedBlock(in.Pods, append(in.absentArchivePods(), facts.Witnesses...), now) {
		m.trusted = desired.TrustedBlock{}
		m.trustedSince = time.Time{}
		return desired.TrustedBlock{}, nil
	}

	recent := m.trusted.Height > 0 && now.Sub(m.trustedSince) < TTL
	if recent && m.trusted.Height >= policy.Oldest(facts.Witnesses) {
		return m.trusted, nil
	}

	height, usable := policy.WitnessHeight(facts)
	var failed []string
	facts.Witnesses, failed = s.askWitnesses(ctx, in, usable, height)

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
func (s *Chooser) askWitnesses(
	ctx context.Context, in *Input, witnesses []policy.Witness, height uint64,
) (asked []policy.Witness, failed []string) {
	type answer struct {
		hash chain.Hash
		err  error
	}
	answers := parallel.Map(witnesses, func(w policy.Witness) answer {
		hash, err := s.Nodes.BlockHash(ctx, w.Host, in.Pods.TokenFor(w.Host), height)
		return answer{hash, err}
	})

	for i, w := range witnesses {
		if err := answers[i].err; err != nil {
			failed = append(failed, noderequest.Failed("a trusted block from "+w.Host, err))
		} else {
			w.Block = answers[i].hash
		}
		asked = append(asked, w)
	}
	return asked, failed
}

// trackJoiningPods records which pods lack blocks. A node restarts to join, so a pod that does not answer still does.
func (m *Memory) trackJoiningPods(pods []*view.Pod, replicas int32, now time.Time) {
	if m.joining == nil {
		m.joining = map[int32]time.Time{}
	}
	maps.DeleteFunc(m.joining, func(ordinal int32, _ time.Time) bool { return ordinal >= replicas })
	for _, v := range pods {
		since, tracked := m.joining[v.Ordinal]
		switch {
		case v.Node == nil && now.Sub(since) > joiningPodTTL:
			delete(m.joining, v.Ordinal) // it will report its need when it is back
		case v.Node == nil, tracked && v.HasReason(api.ReasonHistoryMissing):
			// It keeps the time since which it waits.
		case v.JoinsBySnapshot():
			m.joining[v.Ordinal] = now
		case !v.InState(api.StateStarting, api.StateAwaitingGenesis):
			delete(m.joining, v.Ordinal)
		}
	}
}

// needsTrustedBlock reports whether a pod lacks blocks, apart from those that may yet get them from a witness.
func (m *Memory) needsTrustedBlock(pods []*view.Pod, witnesses []policy.Witness, now time.Time) bool {
	mayFindBlocks := lists.Filter(pods, func(v *view.Pod) bool {
		since, tracked := m.joining[v.Ordinal]
		searches := tracked && now.Sub(since) < BlockSearchTimeout && v.HasReason(api.ReasonHistoryMissing)
		return searches && policy.Has(witnesses, v.Node.Height+1)
	})
	return len(m.joining) > len(mayFindBlocks)
}

func (in *Input) witnesses(genesisHash string) (facts policy.WitnessFacts) {
	if in.Chain != nil {
		foreign := in.Validators.Foreign() // which the operator cannot ask
		for _, v := range in.Chain.Validators.Validators {
			if !foreign[v.Address] {
				facts.TotalStake += v.Stake
			}
		}
	}
	counted := map[chain.Address]bool{}
	for _, v := range in.Pods {
		if v.JoinsBySnapshot() {
			continue
		}
		facts.Others++
		if v.Node == nil || v.Node.State != api.StateRunning || v.Node.GenesisHash != genesisHash {
			continue
		}
		w := policy.Witness{Host: v.Pod.Status.PodIP, Height: v.Node.Height, First: v.Node.FirstHeight}
		if a := v.Node.Address; !counted[a] {
			counted[a], w.Stake = true, in.Validators.Get(a).Stake
		}
		facts.Witnesses = append(facts.Witnesses, w)
	}
	return facts
}
