package controllers

import (
	"context"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
)

const (
	// trustedBlockTTL is how long a trusted block is offered: nodes verify all headers since then.
	trustedBlockTTL = 10 * time.Minute
	// joinTimeout is how long a node may lack blocks before that is a problem. It looks for a trusted block every few seconds,
	// and the kubelet delivers it within two minutes.
	joinTimeout = 5 * time.Minute
	// joiningPodTTL is how long a joining pod may not answer before it is forgotten: joining restarts the node.
	joiningPodTTL = 10 * time.Minute
	// blockSearchTimeout is how long a node may search for a peer with its next block. Joining by snapshot would cost its history.
	blockSearchTimeout = time.Minute
)

// trust offers the newer of two blocks: that of the network's own nodes, and that of the invitation.
func (p *pass) trust(ctx context.Context) error {
	p.d.TrustedBlock = p.chooseTrustedBlock(ctx)
	if invited := p.o.invitedBlock(); invited.Height > p.d.TrustedBlock.Height {
		p.d.TrustedBlock = invited
	}
	return nil
}

// chooseTrustedBlock finds a final block from which nodes can join by snapshot that need blocks which the others have removed. So
// no user needs to look up a hash. It is zero if no node needs one.
func (p *pass) chooseTrustedBlock(ctx context.Context) desired.TrustedBlock {
	r, facts := p.r, p.o.witnesses(p.d.genesisHash(p.o))
	if !r.trackJoiningPods(p.o, p.d.scale.Replicas, facts.Witnesses) {
		return desired.TrustedBlock{}
	}
	m, now := r.memoryOf(p.o.net), r.Now()
	block := m.trusted
	if block.Height > 0 && now.Sub(m.trustedSince) < trustedBlockTTL && block.Height >= policy.Oldest(facts.Witnesses) {
		return block
	}
	height, usable := policy.WitnessHeight(facts)
	facts.Witnesses = parallel.Map(usable, func(w policy.Witness) policy.Witness {
		if hash, err := r.Nodes.BlockHash(ctx, w.Host, height); answered(err) {
			w.Block = hash
		}
		return w
	})
	hash, ok, disagree := policy.Agreed(facts)
	switch {
	case disagree:
		block = desired.TrustedBlock{}
		p.found.add(v1alpha1.ReasonNodesDisagree, "nodes have different blocks at the same height, so that none can be trusted and no node can join by snapshot; "+
			"see docs/troubleshooting.md#nodesdisagree")
	case ok:
		block = desired.TrustedBlock{Height: height, Hash: hash}
	default:
		return block // the previous block is still final
	}
	m.trusted, m.trustedSince = block, now
	return block
}

// trackJoiningPods records which pods need a trusted block, and reports whether any does. A node restarts to join: a pod that does not
// answer still needs its block.
func (r *Reconciler) trackJoiningPods(o *observation, replicas int32, witnesses []policy.Witness) (needed bool) {
	m, now, waiting := r.memoryOf(o.net), r.Now(), 0
	maps.DeleteFunc(m.joining, func(ordinal int32, _ time.Time) bool { return ordinal >= replicas })
	for _, v := range o.pods {
		_, before := m.joining[v.ordinal]
		switch {
		case v.node == nil && now.Sub(m.joining[v.ordinal]) > joiningPodTTL:
			delete(m.joining, v.ordinal) // it will report its need when it is back
		case v.node == nil || v.node.Reason == reasonHistoryMissing && before:
		case v.joinsBySnapshot():
			m.joining[v.ordinal] = now
		case v.node.State != policy.StateStarting && v.node.State != policy.StateAwaitingGenesis:
			delete(m.joining, v.ordinal)
		}
		since, in := m.joining[v.ordinal]
		if in && now.Sub(since) < blockSearchTimeout && v.node != nil && v.node.Reason == reasonHistoryMissing && policy.Has(witnesses, v.node.Height+1) {
			waiting++
		}
	}
	if needed = len(m.joining) > waiting; !needed {
		m.trusted, m.trustedSince = desired.TrustedBlock{}, time.Time{}
	}
	return needed
}

func (o *observation) witnesses(genesisHash string) (facts policy.TrustFacts) {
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
		if v.node == nil || v.node.State != policy.StateRunning || v.node.GenesisHash != genesisHash {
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

// diagnoseJoins reports nodes that need blocks which no other node has, and do not join. offered is the trusted block that they can read.
func (r *Reconciler) diagnoseJoins(o *observation, offered desired.TrustedBlock, found *problems) {
	now, invited, tooOld := r.Now(), o.net.Spec.Join != nil && offered == o.invitedBlock(), uint64(0)
	for _, v := range o.pods {
		if o.net.Spec.Paused || !v.joinsBySnapshot() {
			continue
		}
		since := r.memoryOf(o.net).joining[v.ordinal]
		switch {
		case invited && v.node.Reason == invitation.ReasonTooOld:
			tooOld = offered.Height
		case invited && v.joinTrouble() != "" && now.Sub(v.podCondition(corev1.PodReady).LastTransitionTime.Time) >= joinTimeout:
			found.add(v1alpha1.ReasonNodeTrouble, "validator %d cannot join: %s; check the peers of the invitation", v.ordinal, v.joinTrouble())
		case v.node.Reason != reasonHistoryMissing || since.IsZero() || now.Sub(since) < joinTimeout:
		case invited && offered.Height <= v.node.Height:
			tooOld = v.node.Height + 1
		case offered.Height == 0:
			found.add(v1alpha1.ReasonNodeTrouble, "validator %d: %s: %s, and too few of the others answer to name a block from which it can join", v.ordinal, reasonHistoryMissing, v.message())
		default:
			found.add(v1alpha1.ReasonNodeTrouble, "validator %d: %s: %s, and its version does not take up the trusted block that it is offered", v.ordinal, reasonHistoryMissing, v.message())
		}
	}
	if tooOld > 0 {
		found.add(v1alpha1.ReasonInvitationTooOld, "no peer has block %d any more: ask for a new invitation", tooOld)
	}
}
