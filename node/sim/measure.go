package sim

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
)

// Scale describes a measurement of the protocol alone, how many successive delays a block needs and how much the nodes send for it: in
// networks without faults, in which every message takes the same time and computing takes none.
type Scale struct {
	Seed       uint64
	Validators int    // from 1 to 200
	Link       uint64 // milliseconds that every message takes, from 1
	Heights    uint64 // of the busy network, which always has transfers waiting
	Transfers  int    // one at a time, on the idle one
	// Stopped, when set, is polled to end early, with [ErrStopped].
	Stopped func() bool
}

// Scaled is the result of a measurement. Times are in milliseconds, and percentiles are nearest ranks: measured times.
type Scaled struct {
	Validators int    `json:"validators"`
	Link       uint64 `json:"linkMs"`
	Heights    uint64 `json:"heights"`
	LateRounds uint64 `json:"lateRounds"` // heights that needed a round above 0
	// Block is from the moment at which a forger sends its proposal until the block is final and durable on a node: one
	// time for each height and node of the busy network.
	Block Percentiles `json:"blockMs"`
	// Transfer is from the moment at which a node takes a transfer until it is final on that node, in an idle network.
	Transfer Percentiles `json:"transferMs"`
	// Messages and Bytes are what a node sends for one block, on average over all nodes and heights of the busy network:
	// frames of consensus in the streams to all peers. They do not include the gossip of transactions, which does not depend on blocks.
	Messages PerFrameKind `json:"messagesPerBlock"`
	Bytes    PerFrameKind `json:"bytesPerBlock"`
	// Transactions in the blocks of the busy network, which make up most bytes of its proposals.
	Transactions float64 `json:"transactionsPerBlock"`
	WallSeconds  float64 `json:"wallSeconds"`
}

// Percentiles of some times, in milliseconds.
type Percentiles struct {
	P50 uint64 `json:"p50"`
	P99 uint64 `json:"p99"`
	Max uint64 `json:"max"`
}

// PerFrameKind is a mean by kind of frame.
type PerFrameKind struct {
	Proposals float64 `json:"proposals"` // and drafts, with the transactions that peers lacked
	Votes     float64 `json:"votes"`
	States    float64 `json:"voteStates"`
	All       float64 `json:"all"`
}

// Measure measures a network twice, busy and idle. A broken promise is an error.
func Measure(s Scale) (Scaled, error) {
	m := Scaled{Validators: s.Validators, Link: s.Link}
	if s.Validators < 1 || s.Link < 1 || s.Heights < 2 || s.Transfers < 1 {
		return m, errors.New("measure: from 1 validator, a link of 1 ms, 2 heights and 1 transfer on")
	}
	run := func(network string, cfg Config) (Result, error) {
		cfg.Seed, cfg.Profile, cfg.Nodes, cfg.Link, cfg.Stopped = s.Seed, "measure", s.Validators, s.Link, s.Stopped
		res, err := Run(cfg)
		if err == nil && len(res.Violations) > 0 {
			err = errors.New(res.Violations[0])
		}
		if err != nil {
			err = fmt.Errorf("measure %s network of %d: %w", network, s.Validators, err)
		}
		m.WallSeconds += res.WallSeconds
		return res, err
	}
	busy := &census{sent: map[uint64]uint64{}}
	res, err := run("a busy", Config{
		Heights: s.Heights, TxEvery: busyEvery, Faults: []Fault{{Name: "census", Plan: busy.plan}}, Released: busy.released, Decided: busy.decided,
	})
	if err != nil {
		return m, err
	}
	m.Heights, m.LateRounds, m.Block = busy.blocks, res.Rounds, percentiles(busy.times)
	each := 1 / float64(max(busy.blocks, 1)) / float64(s.Validators)
	m.Messages, m.Bytes = perFrameKind(busy.messages, each), perFrameKind(busy.bytes, each)
	m.Transactions = float64(busy.txs) / float64(max(busy.blocks, 1))

	p := defaultParams()
	p.MaxIdle = 0 // a block is made for a transfer and for nothing else
	idle := &prober{left: s.Transfers}
	_, err = run("an idle", Config{
		Heights: uint64(s.Transfers), Params: p, Faults: []Fault{{Name: "prober", Plan: idle.plan}}, Decided: idle.decided,
	})
	m.Transfer = percentiles(idle.times)
	return m, err
}

// busyEvery is the mean time between two transfers to a busy network, in milliseconds: far less than a block takes.
const busyEvery = 10

func percentiles(times []uint64) (p Percentiles) {
	if len(times) == 0 {
		return p
	}
	slices.Sort(times)
	at := func(percent int) uint64 { return times[max((len(times)*percent+99)/100, 1)-1] }
	return Percentiles{at(50), at(99), times[len(times)-1]}
}

const frameKinds = replica.FrameTxAnswer + 1

func perFrameKind(sum [frameKinds]uint64, each float64) (s PerFrameKind) {
	drafts := sum[replica.FrameDraft] + sum[replica.FrameShortDraft] + sum[replica.FrameTxAnswer]
	others := sum[replica.FrameEvidence] + sum[replica.FrameSeal] + sum[replica.FrameTxRequest]
	s.Proposals = float64(sum[replica.FrameProposal]+drafts) * each
	s.Votes = float64(sum[replica.FrameVote]) * each
	s.States = float64(sum[replica.FrameState]) * each
	s.All = s.Proposals + s.Votes + s.States + float64(others)*each
	return s
}

// census counts the messages sent for the blocks of a run, and times them. The first block is left out: before it the nodes
// meet.
type census struct {
	sent            map[uint64]uint64 // by height: when its first proposal left its forger
	blocks, txs     uint64
	last            uint64 // height that was counted last
	times           []uint64
	messages, bytes [frameKinds]uint64
}

// plan counts messages from the beginning on.
func (c *census) plan(s *Simulation, _ *rand.Rand) {
	s.OnSendAlways(func(m *Message) {
		if c.last > 0 && int(m.Kind) < len(c.messages) {
			c.messages[m.Kind]++
			n := uint64(len(m.Payload)) + 1 // of a frame in a stream, after its length: see package gossip
			c.bytes[m.Kind] += n + uint64(len(binary.AppendUvarint(nil, n)))
		}
	})
}

func (c *census) released(n *Node, kind byte, payload []byte) {
	var p chain.SignedProposal
	if kind != replica.FrameProposal || chain.Decode(payload, &p, chain.MaxProposalBytes) != nil || p.ValidRound >= 0 {
		return
	}
	if _, again := c.sent[p.Height]; !again { // any node forwards it to a peer that lacks it
		c.sent[p.Height] = n.Now
	}
}

func (c *census) decided(n *Node, d replica.FinalBlock) {
	h := d.Block.Header.Height
	if h > c.last {
		if c.last > 0 { // from the first decision of block 1 on
			c.blocks++
			c.txs += uint64(len(d.Block.Txs))
		}
		c.last = h
	}
	if at, ok := c.sent[h]; ok && h > 1 {
		c.times = append(c.times, n.Now-at)
	}
}

// prober sends one transfer after the other to the nodes in turn, each when the one before is final everywhere.
type prober struct {
	sim   *Simulation
	left  int
	nonce uint64
	asked *Node
	began uint64
	final int // on how many nodes the transfer is
	times []uint64
}

// plan sends the first transfer once the nodes have met.
func (p *prober) plan(s *Simulation, r *rand.Rand) {
	p.sim = s
	s.After(settling+r.Uint64N(1000), p.send)
}

// settling is how long nodes may take to meet before the first transfer, in milliseconds.
const settling = 5000

func (p *prober) send() {
	p.left--
	if p.left < 0 {
		return
	}
	p.asked, p.began = p.sim.Nodes[p.left%len(p.sim.Nodes)], p.sim.Now
	p.nonce++
	payer := p.sim.key("sender", 1)
	tx := chain.Tx{Kind: chain.TxTransfer, From: payer.Public(), Nonce: p.nonce, To: receivers()[p.left%1000], Amount: 1, Fee: p.sim.Genesis.Params.MinFee}
	p.sim.SubmitTo(p.asked, p.sim.SignTx(payer, &tx))
}

func (p *prober) decided(n *Node, _ replica.FinalBlock) {
	if n == p.asked {
		p.times = append(p.times, p.sim.Now-p.began)
	}
	p.final++
	if p.final == len(p.sim.Nodes) {
		p.final = 0
		p.sim.After(p.sim.between(1, 1000), p.send) // at any time of what the nodes do regularly
	}
}
