package httpapitest

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// Record returns a well-formed recovery record that continues the chain after its last block. The chain does not adopt it.
func (s *Solo) Record() chain.Recovery {
	tip := s.View()
	lost := chain.ValidatorKeys{Consensus: Key(7).Public(), VRF: Key(8).Public(), Peer: Key(9).Public()}
	return chain.Recovery{
		Genesis: s.hash, Height: tip.Height + 1, Parent: tip.Hash, Round: chain.MinRecoveryRound, EmptyUntil: tip.Height + 1,
		Members: []chain.RecoveryValidator{{Address: s.Validator.Public(), Keys: s.keys(), Stake: 25 * chain.UnitsPerPOS}},
		Removed: []chain.RecoveryValidator{{Address: s.Spare, Keys: lost, Stake: 20 * chain.UnitsPerPOS}},
		Reason:  "Globex has gone out of business",
	}
}

// Report is an httpapi.Options.Recovery. It has an example in each field.
func (s *Solo) Report(_ context.Context, withStakers bool) (*recovery.Report, error) {
	tip, record := s.View(), s.Record()
	prevotes := []chain.SignedVote{{
		Vote: chain.Vote{Kind: chain.Prevote, Height: record.Height, BlockHash: chain.Hash{1}}, Validator: s.Spare,
	}}
	report := &recovery.Report{
		Genesis: s.hash, Height: tip.Height, Block: tip.Hash, Records: []chain.Recovery{record},
		Address: s.Validator.Public(), Lost: "its sign-state is empty", Lock: prevotes, Prevotes: prevotes,
		Online: []recovery.Online{{Address: s.Spare, Round: 1}},
	}
	report.SetState(&recovery.State{Set: tip.Set, Next: tip.Set, Protocol: tip.Params.Version(), MaxBytes: tip.Params.MaxBytes})
	if withStakers {
		report.Stakers = []recovery.Stakers{{Validator: s.Spare, Stakers: []chain.Address{s.Faucet.Public()}}}
	}
	return report, nil
}
