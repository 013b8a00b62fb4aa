package controllers

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// queryTreasury reads the account of the treasury, on chains where stake can be unbonded.
func (r *Reconciler) queryTreasury(ctx context.Context, o *observation) error {
	if o.net.Spec.Join == nil && o.genesis != nil && len(o.genesis.Bonds) > 0 {
		o.treasury = o.genesis.Bonds[0].Staker // as in every genesis from a ceremony
	}
	if o.genesis == nil || o.chain == nil || o.chainProtocol() < 2 {
		return nil
	}

	if err := r.observeTreasuryKey(ctx, o); err != nil {
		return err
	}
	if o.treasury.IsZero() || o.chain.host == "" {
		return nil
	}

	params, paramsErr := r.Nodes.Params(ctx, o.chain.host, o.tokenFor(o.chain.host))
	account, accountErr := r.Nodes.Account(ctx, o.chain.host, o.tokenFor(o.chain.host), o.treasury)
	if failure := cmp.Or(paramsErr, accountErr); failure != nil {
		o.recordFailure("the chain's rules and the treasury's account", failure)
		return nil // the rest of the reconcile does without them
	}

	o.params = params
	o.account = account
	r.queryUnlisted(ctx, o)
	r.queryRemainingStake(ctx, o)

	m := r.memoryOf(o.net)
	m.steadyBonds = m.steadyBonds.next(o.chain, account)
	o.steadyBonds = m.steadyBonds
	return nil
}

// steadyBonds are the treasury's bonds with the members of the set.
type steadyBonds map[chain.Address]steadyBond

type steadyBond struct {
	worth uint64
	since uint64 // the height at which the operator first saw that worth
}

// next is the record after another look at the chain and the treasury's account.
func (last steadyBonds) next(c *chainView, treasury *chainclient.Account) steadyBonds {
	next := steadyBonds{}
	for _, v := range c.validators.Validators {
		if v.Stake == 0 {
			continue
		}
		bond, known := last[v.Address]
		if worth := treasury.Bonds[v.Address]; !known || worth != bond.worth {
			bond = steadyBond{worth: worth, since: c.status.Height}
		}
		next[v.Address] = bond
	}
	return next
}

// observeTreasuryKey reads the key of the treasury. That of a network that joins is whichever its Secret holds.
func (r *Reconciler) observeTreasuryKey(ctx context.Context, o *observation) error {
	joins := o.net.Spec.Join != nil
	if !joins && !o.enforcesStake() {
		return nil
	}
	stored, err := r.secretNamed(ctx, o.net, desired.TreasuryName(o.net.Name))
	if err != nil || stored == nil {
		return err
	}

	key, err := keys.ParsePrivatePEM(stored.Data[desired.AccountKey])
	isTreasuryKey := err == nil && (joins || chain.Address(key.Public()) == o.treasury)
	if !isTreasuryKey {
		return nil // checkAccounts reports it
	}
	o.treasury = key.Public()
	if o.enforcesStake() {
		o.treasuryKey = &key
	}
	return nil
}

// queryRemainingStake asks again for lost and leaving validators that seem to have only stake of other accounts. The
// list of validators is older than the treasury's account, and may still include stake that the treasury has withdrawn.
func (r *Reconciler) queryRemainingStake(ctx context.Context, o *observation) {
	for i, v := range o.chain.validators.Validators {
		record := o.history.of(v.Address)
		leaves := record.Address == v.Address && (record.Lost || o.declaredStake(record.Ordinal) == 0)
		if !leaves || v.Bonded == 0 || o.account.Bonds[v.Address] > 0 {
			continue
		}

		account, err := r.Nodes.Account(ctx, o.chain.host, o.tokenFor(o.chain.host), v.Address)
		if err != nil {
			o.recordFailure("validator "+v.Address.String(), err)
			continue
		}
		if own := account.Own; own != nil {
			v.Bonded, v.Shares = own.Bonded, own.Shares
			o.chain.validators.Validators[i] = v
		}
	}
}

// queryUnlisted asks for those validators of the pods and of the treasury that a full list lacks, since others have
// registered thousands.
func (r *Reconciler) queryUnlisted(ctx context.Context, o *observation) {
	if !o.chain.validators.Full {
		return
	}
	missing := maps.Clone(o.account.Bonds)
	for _, v := range o.pods {
		if a, ok := o.address(v.ordinal); ok {
			missing[a] = 0
		}
	}
	for _, v := range o.chain.validators.Validators {
		delete(missing, v.Address)
	}

	byAddress := func(a, b chain.Address) int { return bytes.Compare(a[:], b[:]) }
	for _, a := range slices.SortedFunc(maps.Keys(missing), byAddress) {
		account, err := r.Nodes.Account(ctx, o.chain.host, o.tokenFor(o.chain.host), a)
		if err != nil {
			o.recordFailure("validator "+a.String(), err)
			continue
		}
		if account.Own != nil {
			o.chain.validators.Validators = append(o.chain.validators.Validators, *account.Own)
		}
	}
}
