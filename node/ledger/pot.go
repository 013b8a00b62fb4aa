package ledger

import (
	"math"
	"math/bits"

	"github.com/posnet/posnet/node/chain"
)

const (
	// RewardInterval is the time that brings one block reward from version 3 on, in milliseconds.
	RewardInterval = 10_000
	// PotShares is the number of block rewards that the pot holds at most. Each block gets one such share of the pot.
	PotShares = 1000
)

// drawReward mints what is due, and returns the reward of this block. From version 3 on, time fills a pot and blocks
// drain it slowly: more blocks mint nothing, and a forger gains little by setting its clock ahead.
func (x *execution) drawReward() uint64 {
	if x.version < chain.Version3 {
		return x.mint(x.params.BlockReward)
	}

	pot := x.system.Protocol.Pot
	if !x.upgraded { // the parent of the first block was rewarded under other rules, or is a genesis of any age
		due := mulSaturating(x.params.BlockReward, intervalsBetween(x.system.Time, x.in.Time))
		full := mulSaturating(x.params.BlockReward, PotShares)
		room := full - min(pot, full) // a decision may have lowered the block reward
		pot += x.mint(min(due, room))
	}

	reward := pot / PotShares
	x.system.Protocol.Pot = pot - reward
	return reward
}

// mint adds an amount to the supply, as far as the largest supply allows, and returns what it added.
func (x *execution) mint(amount uint64) uint64 {
	minted := min(amount, chain.MaxSupply-x.system.Supply)
	x.system.Supply += minted
	return minted
}

// intervalsBetween is the number of reward intervals that begin after one time and until another.
func intervalsBetween(from, to uint64) uint64 {
	return max(from, to)/RewardInterval - from/RewardInterval
}

// mulSaturating is a·b, or the largest number if that does not fit.
func mulSaturating(a, b uint64) uint64 {
	high, low := bits.Mul64(a, b)
	if high != 0 {
		return math.MaxUint64
	}
	return low
}
