package staking

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
)

// Proposals lists the open proposals, those with the most stake first, without votes that would not count in the next block. The state has
// only their ids, not what they would change.
func (m *StateView) Proposals() ([]api.Decision, error) {
	var ballots []ledger.Ballot
	if _, err := ledger.Load(m.State, ledger.BallotsKey(), &ballots); err != nil {
		return nil, err
	}
	all := []api.Decision{}
	for _, b := range ballots {
		i, member := m.Set.Index(b.Voter)
		if !member || m.Params.Expired(b.ValidUntil, m.Height+1, m.Now) {
			continue
		}
		at := slices.IndexFunc(all, func(p api.Decision) bool { return p.Id == b.Decision })
		if at < 0 {
			at, all = len(all), append(all, api.Decision{Id: b.Decision})
		}
		vote := api.Vote{Voter: b.Voter, Stake: api.Units(m.Set.At(i).Stake), ValidUntil: b.ValidUntil}
		if t, ok := chain.TimeUntil(b.ValidUntil); ok {
			vote.ValidUntilTime = new(api.TimeOf(t))
		}
		all[at].Stake += vote.Stake
		all[at].Votes = append(all[at].Votes, vote)
		all[at].Enough = m.Set.Quorum(uint64(all[at].Stake)) // only if the set has changed since the last vote
	}
	slices.SortStableFunc(all, func(a, b api.Decision) int { return cmp.Compare(b.Stake, a.Stake) })
	return all, nil
}
