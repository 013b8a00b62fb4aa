package faults

import (
	"bytes"
	"math"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

var byzantineLoad = group(byzantineGroup,
	byzantine("lying-vote-state", "a node claims to have all votes, none, or some that do not exist", func(a *attacker) {
		a.drop(func(m *sim.Message) bool { return m.From == a.Node && m.Kind == replica.FrameState }) // those below go instead
		a.repeat(100, func(v replica.View) {
			for _, n := range a.others() {
				s := a.falseVoteState(v)
				a.send([]*sim.Node{n}, replica.FrameState, chain.Encode(&s))
				a.injected()
			}
		})
	}),

	byzantine("evidence-spam", "false evidence against all validators, repeated true evidence, and evidence of future heights", func(a *attacker) {
		var truth []byte // against itself, once it has contradicted itself
		confess := a.between(1, 20)
		contradiction := func(kind chain.VoteKind, height uint64) *chain.Evidence {
			return chain.NewEvidence(chain.EvidenceVotes, a.Address(), a.vote(kind, height, 0, chain.Hash{}), a.vote(kind, height, 0, a.anyHash()))
		}
		a.repeat(50, func(v replica.View) {
			if truth == nil && v.Height >= confess {
				truth = chain.Encode(contradiction(chain.Prevote, v.Height))
			}
			future := contradiction(chain.Precommit, v.Height+100)
			unknown := chain.NewEvidence(chain.EvidenceKind(4+a.IntN(9)), a.Address(), future.A, future.B)
			wrongOrder := &chain.Evidence{Kind: chain.EvidenceVotes, Validator: a.Address(), A: future.B, B: future.A}
			a.inject(replica.FrameEvidence, a.falseEvidence(v.Height+1), a.falseEvidence(max(v.Height, 1)),
				chain.Encode(future), chain.Encode(unknown), chain.Encode(wrongOrder))
		})
		// Also after the validator has been jailed.
		a.Always(100, func() uint64 {
			if truth != nil {
				a.inject(replica.FrameEvidence, truth, truth)
			}
			return a.between(50, 500)
		})
	}),

	define("mempool-spam", "hundreds of transactions that are invalid, cost nothing, or fill the pool", func(f *injector) {
		for _, n := range f.Nodes {
			n.Pool.MaxTxs, n.Pool.MaxBytes, n.Pool.MaxPerAccount = 200, 64<<10, 64 // so that they fill
		}
		f.attackers(func(a *attacker) {
			a.repeat(100, func(v replica.View) {
				for range 1 + a.IntN(8) {
					a.Submit(a.junk(v), a.Rand)
					a.injected()
				}
			})
		})
	}),

	byzantine("oversized-frames", "frames of the largest size and above, with lists that are shorter than they claim, or deeply nested", func(a *attacker) {
		caps := map[byte]int{
			replica.FrameProposal: chain.MaxProposalBytes,
			replica.FrameVote:     1024,
			replica.FrameState:    chain.MaxVoteStateBytes,
			replica.FrameEvidence: chain.MaxEvidenceBytes,
			replica.FrameDraft:    chain.MaxProposalBytes,
			replica.FrameSeal:     chain.MaxSealBytes,

			replica.FrameShortDraft: chain.MaxProposalBytes,
			replica.FrameTxRequest:  chain.MaxTxRequestBytes,
			replica.FrameTxAnswer:   chain.MaxTxAnswerBytes,
		}
		a.repeat(200, func(replica.View) {
			kind := byte(1 + a.IntN(len(caps)))
			size := min(caps[kind], 64<<10) // of the largest, one is enough
			if a.chance(0.02) {
				size = caps[kind]
			}
			size += a.IntN(2)
			var payload []byte
			switch a.IntN(4) {
			case 0:
				payload = bytes.Repeat([]byte{0x81}, size) // a list of a list of a list
			case 1:
				payload = append([]byte{0x9a, 0x00, 0xff, 0xff, 0xff}, make([]byte, size-5)...)
			case 2:
				payload = append([]byte{0x5b, 0x7f, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff}, make([]byte, size-9)...)
			default:
				payload = append([]byte{0x85}, bytes.Repeat([]byte{0xf6}, size-1)...)
			}
			a.inject(kind, payload)
		})
	}),

	byzantine("garbage-frames", "random bytes in frames of every kind, and real frames with some bytes changed, removed or duplicated", func(a *attacker) {
		real := a.collect(64, func(*sim.Message) bool { return true })
		a.repeat(30, func(replica.View) {
			var payload []byte
			if len(*real) > 0 && a.chance(0.8) {
				payload = a.damaged((*real)[a.IntN(len(*real))].Payload)
			} else {
				payload = a.bytes(a.IntN(300))
			}
			a.inject(byte(a.IntN(int(replica.FrameTxAnswer)+1)), payload)
		})
	}),
)

func (a *attacker) falseVoteState(v replica.View) chain.VoteState {
	s := chain.VoteState{Height: v.Height + 1, Round: v.Round}
	all := bytes.Repeat([]byte{0xff}, (v.Set.Len()+7)/8)
	switch a.IntN(8) {
	case 0: // nothing, in a height long gone
		s.Height = 1
	case 1:
		s.Height += 1 + a.Uint64N(1000)
	case 2:
		s.Height = math.MaxUint64
	case 3:
		s.Height = 0 // which does not exist
	case 4:
		s.Round = chain.MaxRound
	case 5: // bitmaps of a larger set
		s.Rounds = []chain.RoundState{{Round: v.Round, Prevotes: bytes.Repeat([]byte{0xff}, 2000), Precommits: bytes.Repeat([]byte{0xff}, 2000)}}
	default: // everything, the receiver's own votes among them
		for i := range uint64(chain.MaxStateRounds) {
			s.Rounds = append(s.Rounds, chain.RoundState{Round: v.Round + i, Proposal: true, Prevotes: all, Precommits: all})
		}
	}
	return s
}

func (a *attacker) junk(v replica.View) []byte {
	key := a.Account
	if a.chance(0.7) {
		key = keys.FromSeed(chain.Sum([]byte("spammer"), chain.Uint64(a.Uint64N(50))))
	}
	tx := chain.Tx{Kind: chain.TxTransfer, From: key.Public(), Nonce: 1, To: a.Address(), Amount: 1, Memo: make([]byte, chain.MaxMemoBytes)}
	switch a.IntN(6) {
	case 0: // far ahead
		tx.Nonce += a.Uint64N(2000)
	case 1: // expires at once
		tx.ValidUntil = v.Height + a.Uint64N(3)
	case 2:
		return a.bytes(chain.MaxTxBytes + a.IntN(2))
	case 3, 4: // costs nothing where there is no least fee, and takes four signatures to check
		key := func(role string) keys.PrivateKey { return keys.FromSeed(chain.Sum([]byte(role), tx.From[:])) }
		tx.Kind, tx.To, tx.Amount = chain.TxRegister, tx.From, 0
		tx.Payload = a.Registration(tx.From, key("consensus"), key("vrf"), key("peer"))
	}
	return a.SignTx(key, &tx)
}

func (a *attacker) damaged(frame []byte) []byte {
	b := slices.Clone(frame)
	for range 1 + a.IntN(4) {
		if len(b) == 0 {
			break
		}
		at := a.IntN(len(b))
		switch a.IntN(4) {
		case 0:
			b[at] = byte(a.IntN(256))
		case 1:
			b[at] ^= 1 << a.IntN(8)
		case 2:
			b = b[:at]
		default:
			b = append(b, b[at:]...)
		}
	}
	return b
}
