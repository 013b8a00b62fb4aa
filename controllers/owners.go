package controllers

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
)

// shared reports whether the chain has, or is meant to have, validators of other owners. Otherwise a validator without
// a pod counts as lost.
func (o *observation) shared() bool {
	s := &o.net.Spec
	return s.Join != nil || s.Peering != nil || s.Owner != "" || o.chain != nil && len(o.chain.validators.Owners) > 0
}

// foreignValidators are those of other owners: on a shared chain, all that no pod of this network is known to have run.
func (o *observation) foreignValidators() map[chain.Address]bool {
	if !o.shared() || o.chain == nil || o.genesis == nil {
		return nil
	}
	others := map[chain.Address]bool{}
	for _, v := range o.chain.validators.Validators {
		others[v.Address] = true
	}
	for _, b := range o.genesis.Bonds {
		if b.Staker == o.treasury {
			delete(others, b.Validator)
		}
	}
	for _, record := range o.history {
		delete(others, record.Address)
	}
	return others
}

// ownerStatus lists the owners as a node reports them.
func (c *chainView) ownerStatus() (list []v1alpha1.OwnerStatus) {
	for _, one := range c.validators.Owners {
		list = append(list, v1alpha1.OwnerStatus{
			Name:       one.Name,
			Share:      share(uint64(one.Stake), c.validators.TotalStake),
			Validators: int32(one.Validators),
			Online:     int32(one.Online),
		})
	}
	return list
}
