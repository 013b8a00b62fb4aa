package faults

import (
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/stake"
)

// attacker is a Byzantine validator: a real node whose outgoing messages are changed, and an adversary that also signs with its keys, in any
// order and as often as it likes. It sees every message to its node as soon as it is sent.
type attacker struct {
	*sim.Node
	random
	fault *injector
}

// byzantine is a fault of some validators, within what the promises allow; attack is called for each.
func byzantine(name, about string, attack func(*attacker)) sim.Fault {
	return define(name, about, func(f *injector) { f.attackers(attack) })
}

func (f *injector) attackers(attack func(*attacker)) {
	for _, n := range f.CorruptSome(f.Rand) {
		a := &attacker{n, f.random, f}
		// The node must not receive what the attacker signs: it would suspect a second process with its keys, and stop signing.
		a.drop(func(m *sim.Message) bool { return m.To == n && (a.ownVote(m) != nil || a.ownProposal(m) != nil) })
		attack(a)
	}
}

// ownVote is the vote in a message, if it is the attacker's; nil: there is none.
func (a *attacker) ownVote(m *sim.Message) *chain.SignedVote {
	var v chain.SignedVote
	if m.Kind != replica.FrameVote || chain.Decode(m.Payload, &v, 1024) != nil || v.Validator != a.Address() {
		return nil
	}
	return &v
}

// proposal is a proposal with its block.
type proposal struct {
	chain.SignedProposal
	block *chain.Block
}

// proposalIn is the proposal that a message carries or seals, or nil.
func proposalIn(m *sim.Message) *proposal {
	raw := m.Sealed
	if m.Kind == replica.FrameProposal {
		raw = m.Payload
	}

	var p proposal
	if raw == nil || chain.Decode(raw, &p.SignedProposal, chain.MaxProposalBytes) != nil {
		return nil
	}
	var err error
	if p.block, err = chain.DecodeBlock(p.Block, chain.MaxBlockBytes); err != nil {
		return nil
	}
	return &p
}

func (a *attacker) ownProposal(m *sim.Message) *proposal {
	if p := proposalIn(m); p != nil && p.block.Header.Forger == a.Address() {
		return p
	}
	return nil
}

// on calls do with every message that matches, to the end of the run.
func (a *attacker) on(match func(m *sim.Message) bool, do func(m *sim.Message)) {
	a.OnSendAlways(func(m *sim.Message) {
		if match(m) {
			do(m)
		}
	})
}

// onSend calls change with every message that the node sends.
func (a *attacker) onSend(change func(m *sim.Message)) {
	a.on(func(m *sim.Message) bool { return m.From == a.Node }, change)
}

// drop loses the messages that match.
func (a *attacker) drop(match func(m *sim.Message) bool) {
	a.on(match, func(m *sim.Message) { m.Copies = 0 })
}

// withhold drops the messages of the node that match, and counts them.
func (a *attacker) withhold(match func(m *sim.Message) bool) {
	a.onSend(func(m *sim.Message) {
		if match(m) {
			m.Copies = 0
			a.injected()
		}
	})
}

// dropVotes keeps the node's own votes from leaving: the attacker sends others.
func (a *attacker) dropVotes() {
	a.drop(func(m *sim.Message) bool { return m.From == a.Node && a.ownVote(m) != nil })
}

// onReceive calls look with every message to the node.
func (a *attacker) onReceive(look func(m *sim.Message)) {
	a.on(func(m *sim.Message) bool { return m.To == a.Node }, look)
}

// collect keeps a random sample of the messages to the node that match.
func (a *attacker) collect(most int, match func(m *sim.Message) bool) *[]sim.Message {
	kept := new([]sim.Message)
	a.onReceive(func(m *sim.Message) {
		switch {
		case !match(m):
		case len(*kept) < most:
			*kept = append(*kept, *m)
		default:
			(*kept)[a.IntN(most)] = *m
		}
	})
	return kept
}

// perHeight returns a function that draws a value for a height, and returns the same one until the height changes.
func perHeight[T any](draw func() T) func(height uint64) T {
	var value T
	last := uint64(0)
	return func(height uint64) T {
		if height != last {
			last, value = height, draw()
		}
		return value
	}
}

func (a *attacker) injected() { a.fault.injected() }

// view is the state of the node; ok reports that it runs and its key can vote.
func (a *attacker) view() (v replica.View, ok bool) {
	if !a.Up() || a.Replica == nil {
		return v, false
	}
	v = a.Replica.View()
	_, in := v.Set.Index(a.Address())
	return v, in
}

func (a *attacker) others() []*sim.Node {
	return slices.DeleteFunc(slices.Clone(a.Nodes), func(n *sim.Node) bool { return n == a.Node })
}

// halves splits the others at random; both have a node where there are two.
func (a *attacker) halves() (one, two []*sim.Node) {
	all := a.others()
	a.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	at := len(all) / 2
	if len(all) > 2 {
		at = 1 + a.IntN(len(all)-1)
	}
	return all[:at], all[at:]
}

// send sends frames that no node made.
func (a *attacker) send(to []*sim.Node, kind byte, payloads ...[]byte) {
	for _, n := range to {
		for _, p := range payloads {
			a.Deliver(a.Node, n, kind, p, a.between(1, 5))
		}
	}
}

// inject sends frames to all other nodes, and counts that.
func (a *attacker) inject(kind byte, payloads ...[]byte) {
	a.send(a.others(), kind, payloads...)
	a.injected()
}

// repeat calls fn about every mean milliseconds, to the end of the run, while the node runs and its key votes.
func (a *attacker) repeat(mean uint64, fn func(v replica.View)) {
	a.Always(a.between(1, 2*mean), func() uint64 {
		if v, ok := a.view(); ok {
			fn(v)
		}
		return a.between(1, 2*mean)
	})
}

// turn is a round that an attacker has entered.
type turn struct {
	*attacker
	view  replica.View
	round uint64
}

// onRound calls fn once for every round that the node enters. It checks whenever the node sends a message, as on entering a round, and
// regularly, since a node that has stopped voting is silent.
func (a *attacker) onRound(fn func(t *turn)) {
	height, round, planned := uint64(0), uint64(0), false
	look := func() {
		v, ok := a.view()
		if !ok || v.Step == consensus.StepIdle || v.Height+1 == height && v.Round == round {
			return
		}
		height, round = v.Height+1, v.Round
		fn(&turn{a, v, round})
	}
	a.onSend(func(*sim.Message) {
		if !planned {
			planned = true
			a.After(0, func() { planned = false; look() })
		}
	})
	a.Always(100, func() uint64 { look(); return 100 })
}

// wins reports whether the attacker may forge in a round.
func (a *attacker) wins(v replica.View, round uint64) bool {
	return v.Set.At(v.Set.Winner(v.Seed, v.Height+1, round)).Address == a.Address()
}

// onWin calls fn at the beginning of every round that the attacker has won. The node itself does not forge.
func (a *attacker) onWin(fn func(t *turn)) {
	a.mute()
	a.onRound(func(t *turn) {
		if a.wins(t.view, t.round) {
			fn(t)
		}
	})
}

// mute drops what the node itself sends in rounds that it has won: two different messages would be evidence.
func (a *attacker) mute() {
	a.onSend(func(m *sim.Message) {
		if a.ownProposal(m) != nil {
			m.Copies = 0
		}
		if vote := a.ownVote(m); vote != nil {
			if v, ok := a.view(); !ok || v.Height+1 != vote.Vote.Height || a.wins(v, vote.Vote.Round) {
				m.Copies = 0
			}
		}
	})
}

// vote is a signed vote of the attacker, as it travels.
func (a *attacker) vote(kind chain.VoteKind, height, round uint64, block chain.Hash) []byte {
	return a.voteOf(a.Address(), chain.Vote{Kind: kind, Height: height, Round: round, BlockHash: block})
}

// voteOf names any validator, and is signed by the attacker.
func (a *attacker) voteOf(validator chain.Address, v chain.Vote) []byte {
	return chain.Encode(&chain.SignedVote{Vote: v, Validator: validator, Signature: a.Consensus.Sign(chain.VoteMessage(a.GenesisHash, &v))})
}

func (a *attacker) votes(height, round uint64, block chain.Hash) [][]byte {
	return [][]byte{a.vote(chain.Prevote, height, round, block), a.vote(chain.Precommit, height, round, block)}
}

// signed signs a block, and returns its proposal in a height and round.
func (a *attacker) signed(b *chain.Block, height, round uint64) []byte {
	hash := b.Header.Hash()
	b.Signature = a.Consensus.Sign(chain.HeaderMessage(a.GenesisHash, hash))
	return chain.Encode(&chain.SignedProposal{Height: height, Round: round, ValidRound: -1, BlockHash: hash, Block: chain.Encode(b)})
}

// sendBlock proposes a block to all, without votes, and counts it; nil: nothing happens.
func (a *attacker) sendBlock(b *chain.Block) {
	if b != nil {
		a.inject(replica.FrameProposal, a.signed(b, b.Header.Height, b.Header.Round))
	}
}

// propose sends a block to some nodes, with votes for it: in this round, whichever the block names.
func (t *turn) propose(to []*sim.Node, b *chain.Block) {
	whole := t.signed(b, t.view.Height+1, t.round)
	if t.round == 0 && t.chance(0.5) { // so every invalid block is tried as a draft too
		t.sendDraft(to, b)
	}
	t.send(to, replica.FrameProposal, whole)
	t.send(to, replica.FrameVote, t.votes(t.view.Height+1, t.round, b.Header.Hash())...)
}

// sendDraft sends a signed block as a draft and its seal, which arrive before any other frame that is sent now.
// Of every second block with transactions the draft is short, and all of them follow the seal.
func (t *turn) sendDraft(to []*sim.Node, b *chain.Block) {
	height := t.view.Height + 1
	draft := chain.Encode(&chain.Draft{Height: height, Block: chain.Encode(b)})
	seal := chain.Encode(&chain.Seal{Height: height, BlockHash: b.Header.Hash(), Signature: b.Signature})
	if len(b.Txs) == 0 || b.Header.Time%2 == 0 {
		for _, n := range to {
			t.Deliver(t.Node, n, replica.FrameDraft, draft, 0)
			t.Deliver(t.Node, n, replica.FrameSeal, seal, 0)
		}
		return
	}

	short, answer := shortDraftOf(b, height)
	for _, n := range to {
		t.Deliver(t.Node, n, replica.FrameShortDraft, short, 0)
		t.Deliver(t.Node, n, replica.FrameSeal, seal, 0)
		t.Deliver(t.Node, n, replica.FrameTxAnswer, answer, 0)
	}
}

// body is what a forger chooses of a block.
type body struct {
	round uint64
	time  uint64
	txs   [][]byte
}

// honestBody is that of the block that an honest forger would make.
func (t *turn) honestBody(round uint64) body {
	d := body{round: round, time: max(t.Now, t.view.Time+1)}
	for _, tx := range t.Replica.Pool().Select(int(t.view.Params.MaxTxs), int(t.view.Params.MaxBytes)/2) {
		d.txs = append(d.txs, tx.Raw)
	}
	return d
}

// block is what an honest forger would propose; nil if it cannot be made.
func (t *turn) block() *chain.Block { return t.forge(t.honestBody(t.round)) }

// forge makes a block on the last decided one. It is valid except for errors in the body: its roots are those of its execution, without
// transactions that fail. It is not signed yet. nil: it cannot be executed.
func (t *turn) forge(d body) *chain.Block {
	v := t.view
	h := chain.Header{
		Version: v.Protocol, Genesis: t.GenesisHash, Height: v.Height + 1, Round: d.round, Forger: t.Address(),
		Time: d.time, Parent: v.Hash, Set: v.Set.Hash(), TxRoot: chain.MerkleRoot(d.txs), Evidence: chain.MerkleRoot(nil),
	}
	b := &chain.Block{Txs: d.txs}
	if v.Height > 0 {
		b.Certificate = new(chain.Certificate)
		raw, err := t.Store.Certificate(v.Height)
		if err != nil || chain.Decode(raw, b.Certificate, chain.MaxBlockBytes) != nil {
			return nil
		}
		h.Certificate = b.Certificate.Hash()
	}
	seed := stake.NextSeed(v.Seed, nil)
	if d.round == 0 {
		proof := keys.VRFProve(t.VRF, stake.VRFInput(t.GenesisHash, v.Seed, h.Height))
		beta, err := keys.VRFHash(proof)
		if err != nil {
			return nil
		}
		h.VRFProof, seed = slices.Clone(proof[:]), stake.NextSeed(v.Seed, beta[:])
	}
	out, err := ledger.Apply(t.Store.StateReader(), t.Store.Tree(), ledger.Input{
		Genesis: t.GenesisHash, Height: h.Height, Round: h.Round, Time: h.Time, Forger: h.Forger, Seed: seed, Txs: d.txs, Certificate: b.Certificate,
		Decoded: unchecked, Refused: func(int, error) {},
	})
	if err != nil {
		return nil
	}
	h.State, h.Results, h.NextSet = out.State, out.Results, out.Next.Hash()
	b.Header = h
	return b
}

// unchecked decodes transactions without verifying signatures.
func unchecked(raw []byte) (ledger.Admitted, bool) {
	tx, err := chain.DecodeTx(raw)
	if err != nil {
		return ledger.Admitted{}, false
	}
	return ledger.Admitted{Tx: tx, ID: tx.Tx.ID()}, true
}

func (a *attacker) anyHash() chain.Hash { return chain.Sum(chain.Uint64(a.Uint64())) }
