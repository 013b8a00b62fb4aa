package faults

import (
	"math"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

var byzantineVotes = group(byzantineGroup,
	define("equivocating-voter", "a validator sends some nodes a vote for one block, and others for another or nil", func(f *injector) {
		p := []float64{1, 0.2, 0.02}[f.IntN(3)] // a careful one is detected later
		f.attackers(func(a *attacker) {
			blocks := []chain.Hash{{}} // nil, and what was proposed lately
			a.onReceive(func(m *sim.Message) {
				if p := proposalIn(m); p != nil {
					blocks = append(blocks[:1], append(blocks[max(1, len(blocks)-3):], p.BlockHash)...)
				}
			})
			a.onSend(func(m *sim.Message) {
				v := a.ownVote(m)
				if v == nil || !a.chance(p) {
					return
				}
				other := blocks[a.IntN(len(blocks))]
				if other == v.Vote.BlockHash {
					other = chain.Hash{}
				}
				if other == v.Vote.BlockHash {
					other = chain.Sum([]byte{byte(a.IntN(256))})
				}
				contrary := a.vote(v.Vote.Kind, v.Vote.Height, v.Vote.Round, other)
				if a.chance(0.5) {
					m.Payload = contrary
				} else {
					a.send([]*sim.Node{m.To}, replica.FrameVote, contrary)
				}
				a.injected()
			})
		})
	}),

	byzantine("equivocating-forger", "a forger sends two valid blocks to two parts of the network, and votes for both", func(a *attacker) {
		a.onWin(func(t *turn) {
			first, second := t.honestBody(t.round), t.honestBody(t.round)
			second.time++
			if len(second.txs) > 1 && a.chance(0.5) {
				second.txs = second.txs[:len(second.txs)-1]
			}
			one, two := a.halves()
			x, y := t.forge(first), t.forge(second)
			if x == nil || y == nil {
				return
			}
			t.propose(one, x)
			if !a.chance(0.8) {
				two = append(one, two...) // some see both at once
			}
			t.propose(two, y)
			a.injected()
		})
	}),

	define("equivocating-reproposal", "a winner of a later round proposes earlier blocks again, another to each node, and claims quorums that never existed", func(f *injector) {
		f.loseProposals()
		f.attackers(func(a *attacker) {
			var seen []*chain.Block // of the height
			a.onReceive(func(m *sim.Message) {
				p := proposalIn(m)
				if p == nil {
					return
				}
				if len(seen) > 0 && seen[0].Header.Height != p.Height || len(seen) > 8 {
					seen = nil
				}
				seen = append(seen, p.block)
			})
			a.onWin(func(t *turn) {
				mine := t.block()
				if mine == nil {
					return
				}
				if t.round == 0 || len(seen) == 0 || seen[0].Header.Height != t.view.Height+1 {
					one, _ := a.halves() // so that there is a later round
					t.propose(one, mine)
					return
				}
				for _, n := range a.others() {
					b := seen[a.IntN(len(seen))]
					switch valid := int64(a.between(0, t.round-1)); {
					case a.chance(0.2):
						a.send([]*sim.Node{n}, replica.FrameProposal, a.signed(mine, mine.Header.Height, t.round))
					case valid >= int64(b.Header.Round):
						p := chain.SignedProposal{Height: b.Header.Height, Round: t.round, ValidRound: valid, BlockHash: b.Header.Hash(), Block: chain.Encode(b)}
						p.Signature = a.Consensus.Sign(chain.ProposalMessage(a.GenesisHash, &p))
						a.send([]*sim.Node{n}, replica.FrameProposal, chain.Encode(&p))
						a.injected()
					}
				}
				a.send(a.others(), replica.FrameVote, a.votes(t.view.Height+1, t.round, seen[0].Header.Hash())...)
			})
		})
	}),

	define("amnesia", "a validator ignores its lock, and votes for the next block", func(f *injector) {
		f.loseProposals()
		f.attackers(func(a *attacker) {
			a.dropVotes() // it votes below, once a round, which is no evidence
			var height, last uint64
			var locked chain.Hash
			voted := map[uint64]bool{}
			choose := func(h, round uint64, block chain.Hash) {
				if h != height {
					height, last, locked = h, 0, chain.Hash{}
					clear(voted)
				}
				if voted[round] {
					return
				}
				voted[round] = true
				if round > last && !locked.IsZero() && block != locked {
					a.injected()
				}
				last, locked = max(round, last), block
				a.send(a.others(), replica.FrameVote, a.votes(h, round, block)...)
			}
			see := func(m *sim.Message) {
				if p := proposalIn(m); p != nil {
					if v, ok := a.view(); ok && p.Height == v.Height+1 {
						choose(p.Height, p.Round, p.BlockHash)
					}
				}
			}
			a.onReceive(see)
			a.onSend(see)
			a.onRound(func(t *turn) {
				a.After(t.view.Params.ProposeTimeout, func() {
					if now, ok := a.view(); ok && now.Height == t.view.Height && now.Round == t.round {
						choose(t.view.Height+1, t.round, chain.Hash{})
					}
				})
			})
		})
	}),

	byzantine("silent", "a validator receives everything and sends nothing", func(a *attacker) {
		a.withhold(func(*sim.Message) bool { return true })
	}),

	byzantine("silent-votes", "a validator proposes and never votes", func(a *attacker) {
		a.withhold(func(m *sim.Message) bool { return a.ownVote(m) != nil })
	}),

	byzantine("withheld-block", "a forger sends its votes to all, and its block to one peer or none", func(a *attacker) {
		receiver := perHeight(func() *sim.Node {
			if all := a.others(); a.chance(0.7) {
				return all[a.IntN(len(all))]
			}
			return nil
		})
		a.withhold(func(m *sim.Message) bool {
			p := a.ownProposal(m)
			return p != nil && m.To != receiver(p.Height)
		})
	}),

	byzantine("late-proposal", "a forger's block arrives at the others' timeout: at some just before, at some just after", func(a *attacker) {
		a.onSend(func(m *sim.Message) {
			if p := a.ownProposal(m); p != nil {
				timeout := a.Genesis.Params.ProposeTimeout + p.Round*a.Genesis.Params.ProposeTimeoutStep
				m.Delay = a.between(timeout-min(timeout, 30), timeout+30)
				a.injected()
			}
		})
	}),

	byzantine("split-precommit", "a validator sends its precommits only to some, so that they decide alone", func(a *attacker) {
		receivers := perHeight(func() []*sim.Node {
			some, _ := a.halves()
			return some
		})
		a.withhold(func(m *sim.Message) bool {
			v := a.ownVote(m)
			return v != nil && v.Vote.Kind == chain.Precommit && !slices.Contains(receivers(v.Vote.Height), m.To)
		})
	}),

	byzantine("stale-votes", "old votes and proposals of all validators, of earlier heights and rounds, arrive again", func(a *attacker) {
		old := a.collect(512, func(m *sim.Message) bool { return m.Kind != replica.FrameState && m.Kind != replica.FrameEvidence })
		a.repeat(50, func(replica.View) {
			for range min(len(*old), 4) {
				m := (*old)[a.IntN(len(*old))]
				a.inject(m.Kind, m.Payload)
			}
		})
	}),

	byzantine("future-votes", "a validator votes in rounds and heights far ahead, up to the largest numbers", func(a *attacker) {
		a.repeat(50, func(v replica.View) {
			h := v.Height + 1
			rounds := []uint64{v.Round, v.Round + 1, v.Round + 2, v.Round + 100, 1 << 31, chain.MaxRound - 1, chain.MaxRound, chain.MaxRound + 1}
			heights := []uint64{h, h, h, h, h + 1, h + 2, h + 1000, 1 << 62, math.MaxUint64}
			for range 8 {
				height, round := heights[a.IntN(len(heights))], rounds[a.IntN(len(rounds))]
				if height == h && round == v.Round {
					continue // the node itself votes there, and two votes are another fault
				}
				a.inject(replica.FrameVote, a.vote(chain.VoteKind(1+a.IntN(2)), height, round, chain.Hash{}))
			}
		})
	}),

	byzantine("round-rush", "a validator votes nil in the next rounds as soon as one begins, to make the others follow", func(a *attacker) {
		a.dropVotes()                                                            // it votes below
		rounds := perHeight(func() map[uint64]bool { return map[uint64]bool{} }) // in which it has voted
		a.repeat(20, func(v replica.View) {
			for round, voted := v.Round, rounds(v.Height+1); round <= v.Round+2; round++ {
				if !voted[round] {
					voted[round] = true
					a.inject(replica.FrameVote, a.votes(v.Height+1, round, chain.Hash{})...)
				}
			}
		})
	}),

	byzantine("vote-for-unknown-block", "a validator votes for blocks that no node has", func(a *attacker) {
		a.onSend(func(m *sim.Message) {
			if v := a.ownVote(m); v != nil { // the same for all, which is no evidence
				block := chain.Sum([]byte("unknown"), chain.Uint64(v.Vote.Height), chain.Uint64(v.Vote.Round))
				m.Payload = a.vote(v.Vote.Kind, v.Vote.Height, v.Vote.Round, block)
				a.injected()
			}
		})
	}),

	byzantine("impersonation", "votes in the names of honest validators, signed with another key", func(a *attacker) {
		a.repeat(40, func(v replica.View) {
			for _, victim := range a.Validators() {
				if victim == a.Node {
					continue
				}
				vote := chain.Vote{Kind: chain.VoteKind(1 + a.IntN(2)), Height: v.Height + 1 + a.Uint64N(2), Round: v.Round + a.Uint64N(3)}
				if a.chance(0.5) {
					vote.BlockHash = chain.Sum([]byte("no block"))
				}
				payload := a.voteOf(victim.Address(), vote)
				if a.chance(0.2) { // with the identity point as key this signature would be valid
					payload = chain.Encode(&chain.SignedVote{Vote: vote, Validator: victim.Address()})
				}
				a.inject(replica.FrameVote, payload)
			}
		})
	}),

	forger("future-time-forger", "a forger's blocks are as far ahead of the clock as voters accept, to delay honest forgers", func(t *turn) *chain.Block {
		d := t.honestBody(t.round)
		d.time = max(d.time, t.Now+t.view.Params.ClockDrift*(1+t.round)-t.Uint64N(20))
		return t.forge(d)
	}),

	byzantine("block-flood", "a forger signs blocks for all future rounds that it will win, perhaps several for each, to fill the others' memory", func(a *attacker) {
		p := []float64{0, 0.3}[a.IntN(2)] // several for one round are evidence
		a.onRound(func(t *turn) {
			for ahead := t.round + 1; ahead < t.round+60; ahead++ {
				if !a.wins(t.view, ahead) {
					continue
				}
				d := t.honestBody(ahead)
				if a.chance(0.5) {
					d.txs = nil
				}
				for ok := true; ok; ok = a.chance(p) {
					a.sendBlock(t.forge(d))
					d.time++
				}
			}
		})
	}),
)

// loseProposals drops the proposals of some rounds to some nodes while the faults last. That causes later rounds and locks, which attacks
// need.
func (f *injector) loseProposals() {
	p := 0.2 + 0.5*f.Float64()
	var height, round uint64
	deaf := map[*sim.Node]bool{}
	f.OnSend(func(m *sim.Message) {
		if m.Kind == replica.FrameState {
			return
		}
		of := proposalIn(m)
		if of != nil && (of.Height != height || of.Round != round) {
			height, round = of.Height, of.Round
			clear(deaf)
			if f.chance(p) {
				for _, n := range f.Nodes {
					deaf[n] = f.IntN(3) > 0
				}
			}
		}
		if deaf[m.To] && (of != nil || f.IntN(3) == 0) {
			m.Copies = 0
		}
	})
}
