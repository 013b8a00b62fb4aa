package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/internal/catchup"
	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
)

// Message is a frame between two nodes. Faults may change all but From and To. The bytes of Payload are shared: replace, never modify them.
type Message struct {
	From, To *Node
	Kind     byte
	Payload  []byte
	Sealed   []byte // of a seal: the proposal that it stands for, for faults to read
	Delay    uint64 // milliseconds
	Copies   int    // 0: it is lost
	Spread   uint64 // most milliseconds between the first copy and the others
	Damaged  bool   // by the network, not by the sender: the receiver may blame the sender for it
}

// Delays without faults, in milliseconds.
const (
	minDelay = 1
	maxDelay = 5
)

// hop is the delay of a message without faults.
func (s *Simulation) hop() uint64 {
	if s.cfg.Link > 0 {
		return s.cfg.Link
	}
	return s.between(minDelay, maxDelay)
}

func (s *Simulation) transmit(from, to *Node, kind byte, payload []byte) {
	s.filterAndDispatch(&Message{From: from, To: to, Kind: kind, Payload: payload, Delay: s.hop(), Copies: 1})
}

func (s *Simulation) filterAndDispatch(m *Message) {
	for _, f := range s.filters {
		f(m)
	}
	s.dispatch(m)
}

func (s *Simulation) dispatch(m *Message) {
	s.result.Messages++
	from, to, kind, payload, damaged := m.From, m.To, m.Kind, m.Payload, m.Damaged
	address, fingerprint := to.address, from.Recoveries.Fingerprint()
	if address > 0 && s.Now < to.moved+discovery {
		address-- // the previous one
	}
	for i := range m.Copies {
		delay := m.Delay + from.lag
		if i > 0 && m.Spread > 0 {
			delay += s.between(0, m.Spread)
		}
		if damaged {
			from.damagedUntil = max(from.damagedUntil, s.Now+delay+damageLasts)
		}
		from.lastArrival = max(from.lastArrival, s.Now+delay)
		s.After(delay, func() {
			switch {
			case to.address != address || !to.connects(fingerprint):
			case to.link != nil:
				to.link.sendFrame(from, to, kind, len(payload), func() { to.receive(from, kind, payload, damaged) })
			default:
				to.receive(from, kind, payload, damaged)
			}
		})
	}
}

// Deliver sends a frame that a fault has made, without the filters.
func (s *Simulation) Deliver(from, to *Node, kind byte, payload []byte, delay uint64) {
	s.dispatch(&Message{From: from, To: to, Kind: kind, Payload: payload, Delay: delay, Copies: 1})
}

// NoticeClose tells a node that its connection to a peer has closed, after the frames that are on their way. The caller
// decides whether later frames are lost.
func (n *Node) NoticeClose(peer *Node) {
	if n.Unoptimized {
		return
	}
	arrives := max(peer.lastArrival, n.Now+max(n.cfg.Link, minDelay))
	n.schedule(n.life, arrives-n.Now, func() { n.Replica.PeerDown(peer.public.Keys.Peer) })
}

// damageLasts is how long a damaged message may have consequences, such as requests for a height that no node has claimed; milliseconds.
const damageLasts = 60_000

// discovery is how long a peer takes to find a node at a new address, in milliseconds.
const discovery = 2000

// Move gives a node a new network address. Messages to the previous one are lost.
func (n *Node) Move() {
	n.address++
	n.moved = n.Now
	n.Logf("%s moves to another address", n.Name)
}

// Fetch is the response of one node to another that catches up. Faults may change all but By, To and Request.
type Fetch struct {
	By, To  *Node // the peer that responds, the node that requested
	Request catchup.Request
	Blocks  []catchup.Block
	Err     error
	Delay   uint64 // milliseconds
	Lost    bool   // the response never arrives
}

// noteClaim records the height that a frame claims, as package node does when the frame arrives.
func (n *Node) noteClaim(from *Node, kind byte, payload []byte) {
	height, isClaim := replica.ClaimedHeight(kind, payload)
	if !isClaim {
		return
	}
	n.claims[from.Name] = height
	if height <= n.Height {
		return
	}

	n.measureLag(new(n.Replica.View())) // the time to reach that height begins now
	life := n.life
	n.schedule(life, 0, func() {
		n.stepEngine(life, func(at time.Duration) error { return n.engine.Hint(at, height) })
	})
}

// measureLag returns whether the node is behind the chain, as package lag defines that.
func (n *Node) measureLag(v *replica.View) lag.Progress {
	var claims []lag.Claim
	for _, other := range n.Nodes {
		if height, ok := n.claims[other.Name]; ok && other.twinOf == nil {
			claims = append(claims, lag.Claim{Peer: other.public.Keys.Peer, Height: height})
		}
	}
	return n.tracker.Update(time.Duration(n.Now-epoch)*time.Millisecond, v.ForLag(), claims)
}

func (n *Node) enginePorts(life int) catchup.Ports {
	downloads := map[catchup.RequestID]*download{} // of the requests without an answer
	return catchup.Ports{
		Height: func() uint64 { return n.Replica.View().Height },
		Peers: func() (peers []catchup.Peer) {
			for _, other := range n.Nodes {
				if h, ok := n.claims[other.Name]; ok {
					peers = append(peers, catchup.Peer{ID: other.Name, Height: h, Base: other.base})
				}
			}
			return peers
		},
		Ask:      func(q catchup.Request) { n.ask(life, q, downloads) },
		Cancel:   func(id catchup.RequestID) { downloads[id].cancelled = true },
		Received: func(id catchup.RequestID) int { return downloads[id].received },
		Apply: func(blocks []catchup.Block) error {
			var own []replica.Fetched
			for _, b := range blocks[:min(len(blocks), maxExecutions/4)] {
				own = append(own, replica.Fetched{Block: slices.Clone(b.Block), Certificate: slices.Clone(b.Certificate)})
			}
			err := n.Replica.ApplyCertified(own[0].Block, own[0].Certificate, own[1:]...)
			if errors.Is(err, store.ErrNoSpace) {
				return fmt.Errorf("%w: %w", catchup.ErrLater, err)
			}
			return err
		},
		Hostile: func(err error) bool { return errors.Is(err, replica.ErrHostile) },
		Blame: func(peer string, err error) {
			n.Logf("%s blames %s: %v", n.Name, peer, err)
			if from := n.byName[peer]; !from.Byzantine && from.damagedUntil < n.Now {
				n.ReportViolation("%s blames honest %s: %v", n.Name, peer, err)
			}
		},
	}
}

func (n *Node) stepEngine(life int, input func(at time.Duration) error) {
	at := time.Duration(n.Now-epoch) * time.Millisecond // which does not jump with the node's clock
	if err := input(at); err != nil && n.Replica.Err() == nil {
		n.ReportViolation("%s cannot catch up any more: %v", n.Name, err)
	}
	n.planEngine(life)
}

// planEngine plans the next tick that the engine requests.
func (n *Node) planEngine(life int) {
	at := epoch + uint64((n.engine.Next()+time.Millisecond-1)/time.Millisecond)
	at = max(at, n.Now)
	if n.ticking > n.Now && n.ticking <= at {
		return
	}
	n.ticking = at
	n.schedule(life, at-n.Now, func() {
		if n.ticking == at {
			n.ticking = 0
		}
		n.stepEngine(life, n.engine.Tick)
	})
}

// maxServed is how many blocks one response has; the real transport limits bytes.
const maxServed = 32

func (n *Node) ask(life int, q catchup.Request, downloads map[catchup.RequestID]*download) {
	by, d := n.byName[q.Peer], &download{size: headerBytes}
	downloads[q.ID] = d
	n.After(n.hop(), func() {
		f := &Fetch{By: by, To: n, Request: q, Delay: n.hop()}
		if by.Up() && by.connects(n.Recoveries.Fingerprint()) {
			f.Blocks, f.Err = by.Serve(q)
		} else {
			f.Err = errors.New("connection refused")
		}
		f.Delay += by.pause()
		for _, see := range n.fetches {
			see(f)
		}
		if f.Lost {
			f.Blocks, f.Err, f.Delay = nil, errors.New("no answer came"), 20_000
		}

		answer := func() {
			delete(downloads, q.ID)
			n.note('f', n.Index, []byte{byte(by.Index), byte(len(f.Blocks))})
			n.stepEngine(life, func(at time.Duration) error { return n.engine.Answered(at, q.ID, f.Blocks, f.Err) })
		}
		if n.link == nil {
			n.schedule(life, f.Delay, answer)
			return
		}
		for _, b := range f.Blocks {
			d.size += len(b.Block) + len(b.Certificate)
		}
		n.After(f.Delay, func() { n.link.sendAnswer(by, d, func() { n.event(life, answer) }) })
	})
}

// Serve reads the blocks that a peer requests.
func (n *Node) Serve(q catchup.Request) (blocks []catchup.Block, err error) {
	for h := q.From; h < q.From+uint64(min(q.Count, maxServed)) && h <= n.Height; h++ {
		b, err := n.Store.Block(h)
		if err != nil {
			return blocks, err
		}
		c, err := n.Store.Certificate(h)
		if err != nil {
			return blocks, err
		}
		blocks = append(blocks, catchup.Block{Block: slices.Clone(b), Certificate: slices.Clone(c)})
	}
	return blocks, nil
}
