package sim

import (
	"encoding/binary"
	"math/big"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
)

// lottery: every block was forged by the winner, and every seed follows from the previous one. It repeats each draw with big
// integers, independently of the node's code.
type lottery struct {
	height uint64
	seed   chain.Hash // of height
	won    map[chain.Address]share
}

// share is how many draws of round 0 a validator has won, and the expectation for its stake.
type share struct {
	blocks   int
	expected float64
	variance float64
}

func (l *lottery) check(n *Node, d replica.FinalBlock) {
	h := &d.Block.Header
	if l.height == 0 && h.Height == 1 {
		l.seed = chain.Sum([]byte("posnet/seed/v1"), n.GenesisHash[:])
	}
	if h.Height != l.height+1 {
		return // seen before
	}
	if d.Seed != l.seed {
		n.ReportViolation("lottery: %s drew height %d with another seed", n.Name, h.Height)
	}
	winner := l.draw(d, h.Round)
	if winner != h.Forger {
		n.ReportViolation("lottery: height %d round %d was forged by %s, %s won", h.Height, h.Round, h.Forger, winner)
	}
	if h.Round > 0 {
		l.count(d, l.draw(d, 0))
		l.height, l.seed = h.Height, chain.Sum(l.seed[:], []byte("skip"))
		return
	}
	l.count(d, winner)
	i, _ := d.Set.Index(h.Forger)
	input := slices.Concat(h.Genesis[:], l.seed[:], chain.Uint64(h.Height))
	beta, err := n.signatures.VRFVerify(d.Set.At(i).Keys.VRF, input, [keys.ProofSize]byte(h.VRFProof))
	if err != nil {
		n.ReportViolation("lottery: the VRF proof of height %d is invalid: %v", h.Height, err)
	}
	l.height, l.seed = h.Height, chain.Sum(l.seed[:], beta[:])
}

// draw is the winner of a round, drawn as docs/protocol.md specifies.
func (l *lottery) draw(d replica.FinalBlock, round uint64) chain.Address {
	height, n := d.Block.Header.Height, uint64(d.Set.Len())
	left := make([]uint64, n) // the stake of those that have not won an earlier round
	total := uint64(0)
	for i := range left {
		left[i] = d.Set.At(i).Stake
		total += left[i]
	}
	for r := round - round%n; ; r++ {
		i := 0
		for x := l.reference(height, r, total); x >= left[i]; i++ {
			x -= left[i]
		}
		if r == round {
			return d.Set.At(i).Address
		}
		total, left[i] = total-left[i], 0
	}
}

// reference is x(height, round) by Lemire's method in big integers.
func (l *lottery) reference(height, round, total uint64) uint64 {
	two64 := new(big.Int).Lsh(big.NewInt(1), 64)
	t := new(big.Int).SetUint64(total)
	biased := new(big.Int).Mod(two64, t)
	for ctr := uint64(0); ; ctr++ {
		h := chain.Sum([]byte("posnet/lottery/v1"), l.seed[:], chain.Uint64(height), chain.Uint64(round), chain.Uint64(ctr))
		product := new(big.Int).Mul(new(big.Int).SetUint64(binary.BigEndian.Uint64(h[:8])), t)
		high, low := new(big.Int).DivMod(product, two64, new(big.Int))
		if low.Cmp(biased) >= 0 {
			return high.Uint64()
		}
	}
}

// count records the winner of round 0, and how often each validator was expected to win.
func (l *lottery) count(d replica.FinalBlock, winner chain.Address) {
	for i := range d.Set.Len() {
		v := d.Set.At(i)
		s := l.won[v.Address]
		p := float64(v.Stake) / float64(d.Set.Total())
		s.expected += p
		s.variance += p * (1 - p)
		if v.Address == winner {
			s.blocks++
		}
		l.won[v.Address] = s
	}
}

// checkShares checks that no validator won more or less often than chance explains: 7 standard deviations occur in one run of 10^11.
func (l *lottery) checkShares(s *Simulation) {
	for a, won := range l.won {
		off := float64(won.blocks) - won.expected
		if won.expected >= 20 && off*off > 49*won.variance {
			s.ReportViolation("lottery: %s won %d of %d draws, %.1f were expected for its stake", a, won.blocks, l.height, won.expected)
		}
	}
}
