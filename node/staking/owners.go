package staking

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Owners groups the members of a set by the owner that they claim, largest stake first. Members without a claim are one group without
// a name. It returns nil if no member claims an owner.
func Owners(validators []api.Validator) (owners []api.Owner) {
	place, total := map[string]int{}, api.Units(0)
	for i := range validators {
		v := &validators[i]
		if !v.Member {
			continue
		}
		if _, known := place[v.Owner]; !known {
			place[v.Owner] = len(owners)
			owners = append(owners, api.Owner{Name: v.Owner})
		}
		o := &owners[place[v.Owner]]
		total += v.Stake
		o.Stake += v.Stake
		o.Validators++
		if v.Online {
			o.OnlineStake += v.Stake
			o.Online++
		}
	}
	if len(owners) == 1 && owners[0].Name == "" {
		return nil
	}
	for i := range owners {
		owners[i].Share = share(owners[i].Stake, total)
	}
	slices.SortFunc(owners, func(a, b api.Owner) int { return cmp.Or(cmp.Compare(b.Stake, a.Stake), cmp.Compare(a.Name, b.Name)) })
	return owners
}
