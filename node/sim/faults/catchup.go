package faults

import (
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/catchup"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

var peers = group(peersGroup,
	lie("catchup-wrong-height", "a peer sends blocks of other heights than requested", func(f *injector, a *sim.Fetch) bool {
		if len(a.Blocks) == 0 {
			return false
		}
		q := a.Request
		switch f.IntN(3) {
		case 0:
			q.From -= min(q.From-1, 1+f.Uint64N(4))
		case 1:
			q.From += 1 + f.Uint64N(4)
		default:
			q.From = 1
		}
		if q.From == a.Request.From {
			return false
		}
		a.Blocks, a.Err = a.By.Serve(q)
		return true
	}),

	lieAboutOne("catchup-wrong-block", "a peer replaces a block by another one, or by random bytes", func(f *injector, a *sim.Fetch, i int) bool {
		b := &a.Blocks[i]
		switch f.IntN(5) {
		case 0:
			*b = catchup.Block{} // nothing
		case 1:
			b.Block = f.bytes(len(b.Block))
		case 2:
			b.Block = b.Block[:f.IntN(len(b.Block))]
		case 3:
			b.Block[f.IntN(len(b.Block))] ^= 1 << f.IntN(8)
		default:
			other := a.Blocks[(i+1)%len(a.Blocks)]
			if len(a.Blocks) == 1 {
				other = catchup.Block{Block: append(b.Block, 0), Certificate: b.Certificate}
			}
			*b = other
		}
		return true
	}),

	lieAboutOne("catchup-wrong-state", "a peer changes the state, transactions or other contents of final blocks, not their certificates", func(f *injector, a *sim.Fetch, i int) bool {
		block, err := chain.DecodeBlock(a.Blocks[i].Block, chain.MaxBlockBytes)
		if err != nil {
			return false // another fault has changed it
		}
		h := &block.Header
		switch f.IntN(7) {
		case 0:
			h.State[f.IntN(32)] ^= 1
		case 1:
			h.Results[f.IntN(32)] ^= 1
		case 2:
			h.Time++
		case 3:
			h.Parent[f.IntN(32)] ^= 1
		case 4:
			h.NextSet[f.IntN(32)] ^= 1
		case 5:
			block.Signature[f.IntN(32)] ^= 1
		default: // a body of its own
			block.Txs = nil
			if len(a.Blocks[i].Block)%2 == 0 {
				h.TxRoot = chain.MerkleRoot(nil)
			} else {
				h.TxRoot[0] ^= 1
			}
		}
		a.Blocks[i].Block = chain.Encode(block)
		return true
	}),

	lieAboutOne("catchup-wrong-certificate", "a peer sends final blocks with invalid certificates: too little stake, one signer twice, another round, wrong signatures", func(f *injector, a *sim.Fetch, i int) bool {
		var c chain.Certificate
		if chain.Decode(a.Blocks[i].Certificate, &c, chain.MaxBlockBytes) != nil || len(c.Signatures) == 0 {
			return false // another fault has changed it
		}
		switch one := f.IntN(len(c.Signatures)); f.IntN(9) {
		case 0:
			c.Signatures = c.Signatures[:one]
		case 1: // of one validator, and the others are named without a signature that is theirs
			for j := range c.Signatures {
				c.Signatures[j] = c.Signatures[one]
			}
		case 2:
			c.Round++
		case 3:
			c.Height++
		case 4:
			c.BlockHash[f.IntN(32)] ^= 1
		case 5:
			c.Signatures[one][f.IntN(64)] ^= 1
		case 6: // too little stake, in good order
			c = firstSignerOf(c)
		case 7:
			c.Signers, c.Signatures = nil, nil
		default: // a signer that does not exist
			c.Signers = append(c.Signers, 1)
			c.Signatures = append(c.Signatures, c.Signatures[one])
		}
		a.Blocks[i].Certificate = chain.Encode(&c)
		return true
	}),

	define("catchup-endless", "a peer claims heights far above all others, and never sends their blocks", func(f *injector) {
		liars := f.lie(func(a *sim.Fetch) bool {
			a.Blocks, a.Err = nil, nil
			a.Lost = f.IntN(2) == 0
			return true
		})
		f.OnSendAlways(func(m *sim.Message) {
			if !slices.Contains(liars, m.From) || m.Kind != replica.FrameState {
				return
			}
			s, err := chain.DecodeVoteState(m.Payload)
			if err != nil {
				return // another fault has changed it
			}
			s.Height += 1 << f.IntN(50)
			if f.IntN(10) == 0 {
				s.Height = ^uint64(0)
			}
			m.Payload = chain.Encode(s)
			f.injected()
		})
	}),

	lie("catchup-slow", "a peer responds just before the requester's timeout, or after it", func(f *injector, a *sim.Fetch) bool {
		a.Delay = f.between(13_500, 14_900)
		if f.IntN(2) == 0 {
			a.Delay = f.between(15_000, 60_000)
		}
		return true
	}),

	lie("catchup-nothing", "a peer responds at once, without blocks", func(f *injector, a *sim.Fetch) bool {
		a.Blocks, a.Err = nil, nil
		return true
	}),

	define("catchup-too-many", "a peer sends more blocks than requested, or more bytes than a response may have", func(f *injector) {
		large := make([]byte, catchup.MaxAnswerBytes+1)
		f.lie(func(a *sim.Fetch) bool {
			if len(a.Blocks) == 0 {
				return false
			}
			last := &a.Blocks[len(a.Blocks)-1]
			if f.IntN(4) == 0 {
				last.Certificate = large
				return true
			}
			for len(a.Blocks) <= a.Request.Count {
				a.Blocks = append(a.Blocks, *last)
			}
			return true
		})
	}),

	lie("catchup-half", "a peer sends the first blocks of a response, and then the connection breaks", func(f *injector, a *sim.Fetch) bool {
		a.Blocks = a.Blocks[:f.IntN(len(a.Blocks)+1)]
		a.Err = errors.New("stream reset")
		return true
	}),

	define("catchup-flip-flop", "a peer gains trust with good responses, and sends bad ones among them", func(f *injector) {
		asked := map[*sim.Node]int{}
		f.lie(func(a *sim.Fetch) bool {
			asked[a.By]++
			i := f.anyBlock(a)
			if asked[a.By]%2 == 1 || i < 0 {
				return false
			}
			b := &a.Blocks[i]
			switch f.IntN(3) {
			case 0:
				b.Certificate = f.bytes(len(b.Certificate))
			case 1:
				b.Block[f.IntN(len(b.Block))] ^= 1
			default:
				a.Blocks = a.Blocks[:i]
				a.Lost = f.IntN(2) == 0
			}
			return true
		})
	}),

	define("catchup-claims-low", "a peer claims to have decided nothing: it gets no requests, and the others resend everything to it", func(f *injector) {
		liars := f.CorruptSome(f.Rand)
		f.fallBehind()
		f.OnSendAlways(func(m *sim.Message) {
			if slices.Contains(liars, m.From) && m.Kind == replica.FrameState {
				m.Payload = chain.Encode(&chain.VoteState{Height: f.Uint64N(2)})
				f.injected()
			}
		})
	}),
)

func firstSignerOf(c chain.Certificate) chain.Certificate {
	signers := make([]byte, len(c.Signers))
	for i, b := range c.Signers {
		if b != 0 {
			signers[i] = b & -b
			break
		}
	}
	c.Signers, c.Signatures = signers, c.Signatures[:1]
	return c
}

// lie makes some validators Byzantine, to the end of the run, but only in their responses to nodes that catch up. change modifies a response,
// and reports whether it did. Honest nodes are stopped long enough to need many blocks.
func (f *injector) lie(change func(*sim.Fetch) bool) []*sim.Node {
	liars := f.CorruptSome(f.Rand)
	f.OnFetch(func(a *sim.Fetch) {
		if slices.Contains(liars, a.By) && change(a) {
			f.injected()
		}
	})
	f.fallBehind()
	return liars
}

// lie is a fault of peers that change a response, as [injector.lie] does.
func lie(name, about string, change func(f *injector, a *sim.Fetch) bool) sim.Fault {
	return define(name, about, func(f *injector) {
		f.lie(func(a *sim.Fetch) bool { return change(f, a) })
	})
}

// lieAboutOne is a fault of peers that change a random block of each response.
func lieAboutOne(name, about string, change func(f *injector, a *sim.Fetch, i int) bool) sim.Fault {
	return lie(name, about, func(f *injector, a *sim.Fetch) bool {
		i := f.anyBlock(a)
		return i >= 0 && change(f, a, i)
	})
}

// anyBlock is a random block of a response; -1 if it has none, or another fault has emptied it.
func (f *injector) anyBlock(a *sim.Fetch) int {
	if len(a.Blocks) == 0 {
		return -1
	}
	i := f.IntN(len(a.Blocks))
	if b := a.Blocks[i]; len(b.Block) == 0 || len(b.Certificate) == 0 {
		return -1
	}
	return i
}

// fallBehind stops honest nodes long enough that they must catch up: those without stake all at once, validators one at a time, since the chain
// must continue.
func (f *injector) fallBehind() {
	honest := func(nodes []*sim.Node) []*sim.Node {
		return slices.DeleteFunc(slices.Clone(nodes), func(n *sim.Node) bool { return n.Byzantine })
	}
	validators := len(f.Validators())
	f.While(f.between(100, 1000), func() uint64 {
		pause := f.between(300, 3000)
		for _, n := range honest(f.Nodes[validators:]) {
			n.Stop(pause)
		}
		return pause + f.between(200, 2000)
	})
	f.While(f.between(100, 1000), func() uint64 {
		pause := f.between(300, 4000)
		if n := f.pick(honest(f.Validators())); n != nil {
			n.Stop(pause)
		}
		return pause + f.between(300, 2000)
	})
}
