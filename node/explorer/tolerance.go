package explorer

import (
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/stake"
)

// tolerance says whether the chain survives one more failure, judging by the validators that this node hears.
type tolerance struct {
	Known    bool    // the node is not catching up, and so has recent votes
	Quorum   bool    // the validators that are online can make blocks final
	Survives bool    // they still can after any one of them stops
	Online   float64 // their part of the stake
	Behind   float64 // the part of those that are too far behind to vote
}

func toleranceOf(s *api.Status) tolerance {
	if s.CatchingUp || s.TotalStake == 0 {
		return tolerance{}
	}
	return tolerance{
		Known:    true,
		Quorum:   stake.Quorum(uint64(s.OnlineStake), uint64(s.TotalStake)),
		Survives: s.FaultTolerant,
		Online:   float64(s.OnlineStake) / float64(s.TotalStake),
		Behind:   float64(s.TrailingStake) / float64(s.TotalStake),
	}
}

// isIndispensable reports whether the chain has a quorum now, and would lose it without a validator.
func isIndispensable(v *api.Validator, s *api.Status) bool {
	online, total := uint64(s.OnlineStake), uint64(s.TotalStake)
	if !v.Online || s.CatchingUp || !stake.Quorum(online, total) {
		return false
	}
	others := online - min(online, uint64(v.Stake))
	return !stake.Quorum(others, total)
}
