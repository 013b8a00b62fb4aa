package recoverycmd

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
)

// Heir is a new validator that may take the place of any lost one.
type Heir struct {
	Name    string // for messages
	Address chain.Address
	Keys    chain.ValidatorKeys
}

// ReplaceAll makes [PlanFlags.Plan] replace or drop every validator that the flags do not name. The first heir gets the
// one with the most stake, and so on. Validators for which no heir is left are dropped.
func (p *PlanFlags) ReplaceAll(heirs []Heir) { p.heirs = heirs }

// addHeirs completes a request as [PlanFlags.ReplaceAll] describes.
func (p *PlanFlags) addHeirs(request *recovery.Request, reports []*recovery.Report) error {
	if len(p.heirs) == 0 {
		return nil
	}
	lost := slices.Clone(haltedValidators(reports))
	for _, heir := range p.heirs {
		hasKeys := func(v chain.RecoveryValidator) bool {
			return v.Address == heir.Address || v.Keys.Consensus == heir.Keys.Consensus
		}
		if slices.ContainsFunc(lost, hasKeys) {
			return fmt.Errorf("%s has the keys of a validator: if that has survived with its volume, use --drop for the lost ones; "+
				"after a restore, it needs new keys", heir.Name)
		}
	}

	heirs := slices.DeleteFunc(slices.Clone(p.heirs), func(heir Heir) bool {
		return slices.ContainsFunc(request.Replace, func(r recovery.Replacement) bool { return r.Address == heir.Address })
	})
	lost = slices.DeleteFunc(lost, func(v chain.RecoveryValidator) bool { return isNamed(*request, v.Address) })
	slices.SortStableFunc(lost, func(a, b chain.RecoveryValidator) int { return cmp.Compare(b.Stake, a.Stake) })

	for i, v := range lost {
		if i >= len(heirs) {
			request.Drop = append(request.Drop, v.Address)
			continue
		}
		replacement := recovery.Replacement{Lost: v.Address, Address: heirs[i].Address, Keys: heirs[i].Keys}
		request.Replace = append(request.Replace, replacement)
	}
	return nil
}
