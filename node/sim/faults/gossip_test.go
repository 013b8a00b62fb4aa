package faults_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/sim"
)

// traffic follows the transfers that clients send while the faults last.
type traffic struct {
	waiting map[chain.Hash]bool // by id
	final   int                 // transactions of any kind
	frames  map[byte]int        // by kind
	copies  int                 // of transactions, in consensus frames
}

func (tr *traffic) plan(s *sim.Simulation, _ *rand.Rand) {
	s.OnGossip(func(g *sim.Gossip) {
		if tx, err := chain.DecodeTx(g.Raw); err == nil && tx.Tx.Kind == chain.TxTransfer && tx.Tx.ValidUntil == 0 {
			tr.waiting[tx.Tx.ID()] = true
		}
	})
	s.OnSendAlways(func(m *sim.Message) {
		tr.frames[m.Kind]++
		tr.copies += txsIn(m)
	})
}

func (tr *traffic) decided(n *sim.Node, d replica.FinalBlock) {
	if n.Index > 0 {
		return
	}
	tr.final += len(d.Block.Txs)
	for _, id := range d.Outcome.TxIDs {
		delete(tr.waiting, id)
	}
}

// txsIn counts the whole transactions in an undamaged message.
func txsIn(m *sim.Message) int {
	var draft chain.Draft
	var proposal chain.SignedProposal
	var answer chain.TxAnswer
	into := map[byte]any{replica.FrameDraft: &draft, replica.FrameProposal: &proposal, replica.FrameTxAnswer: &answer}[m.Kind]
	if into == nil || chain.Decode(m.Payload, into, chain.MaxTxAnswerBytes) != nil {
		return 0
	}
	if block, err := chain.DecodeBlock(append(draft.Block, proposal.Block...), chain.MaxBlockBytes); err == nil {
		return len(block.Txs)
	}
	return len(answer.Txs)
}

// deliverAll runs four validators that are 40 ms apart, and requires that every transfer becomes final.
func deliverAll(t *testing.T, cfg sim.Config) (*traffic, sim.Result) {
	t.Helper()
	tr := &traffic{waiting: map[chain.Hash]bool{}, frames: map[byte]int{}}
	cfg.Nodes, cfg.Link, cfg.Heights = 4, 40, 15
	cfg.Faults = append(cfg.Faults, sim.Fault{Name: "traffic", Plan: tr.plan})
	cfg.Decided = tr.decided
	res := must(t, cfg)
	if len(tr.waiting) > 0 || tr.final == 0 {
		t.Errorf("%d transactions are final, and %d transfers are not", tr.final, len(tr.waiting))
	}
	return tr, res
}

func TestAPaymentCrossesEachLinkAboutOnce(t *testing.T) {
	t.Parallel()
	queued := sim.Fault{Name: "queued", Plan: func(s *sim.Simulation, _ *rand.Rand) {
		s.OnGossip(func(g *sim.Gossip) { g.Delay += 150 })
	}}
	for name, c := range map[string]struct {
		faults []sim.Fault
		most   float64 // copies of a transaction in consensus frames; gossip sends three more
	}{
		"no frame repeats what gossip has brought": {},
		"or what it is about to bring":             {faults: []sim.Fault{queued}, most: 0.3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr, res := deliverAll(t, sim.Config{Seed: 2, TxEvery: 8, CalmHeights: 5, Faults: c.faults})
			copies := float64(tr.copies) / float64(tr.final)
			if copies > c.most || res.Rounds > 0 || tr.frames[replica.FrameShortDraft] == 0 {
				t.Errorf("%.2f copies, want at most %v; %d rounds failed; frames by kind: %v", copies, c.most, res.Rounds, tr.frames)
			}
		})
	}
}

func TestEveryTransferBecomesFinalWhenPoolsDiffer(t *testing.T) {
	t.Parallel()
	seeds := []uint64{1, 2, 3}
	if testing.Short() {
		seeds = seeds[:1]
	}
	for _, name := range []string{"transaction-loss", "transaction-delay", "transaction-variants", "dead-link"} {
		for _, seed := range seeds {
			t.Run(fmt.Sprint(name, " ", seed), func(t *testing.T) {
				t.Parallel()
				cfg := sim.Config{Seed: seed, TxEvery: 40, FaultLeast: 3000, CalmHeights: 40, Faults: []sim.Fault{find(t, name)}}
				if name == "transaction-variants" {
					cfg.Version3 = 1
				}
				tr, res := deliverAll(t, cfg)
				if res.Fired[name] == 0 {
					t.Error("the fault was never injected")
				}
				if name != "dead-link" && tr.frames[replica.FrameTxAnswer] == 0 {
					t.Error("no node had to ask for a transaction")
				}
				if name == "transaction-variants" && res.Rounds > 0 {
					t.Errorf("%d rounds failed", res.Rounds)
				}
			})
		}
	}
}
