package observe

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// queryTreasury reads the account of the treasury, on chains where stake can be unbonded.
func (r *Reader) queryTreasury(ctx context.Context, o *view.Observation) error {
	if o.Network.Spec.Join == nil && o.Genesis != nil && len(o.Genesis.Bonds) > 0 {
		o.Treasury = o.Genesis.Bonds[0].Staker // as in every genesis from a ceremony
	}
	if o.Genesis == nil || o.Chain == nil || o.Validators().Protocol() < 2 {
		return nil
	}

	if err := r.observeTreasuryKey(ctx, o); err != nil {
		return err
	}
	if o.Treasury.IsZero() || o.Chain.Host == "" {
		return nil
	}

	params, paramsErr := r.Nodes.Params(ctx, o.Chain.Host, o.Pods.TokenFor(o.Chain.Host))
	account, accountErr := r.Nodes.Account(ctx, o.Chain.Host, o.Pods.TokenFor(o.Chain.Host), o.Treasury)
	if failure := cmp.Or(paramsErr, accountErr); failure != nil {
		recordFailure(o, "the chain's rules and the treasury's account", failure)
		return nil // the rest of the reconcile does without them
	}

	o.Params = params
	o.Account = account
	r.queryUnlisted(ctx, o)
	r.queryRemainingStake(ctx, o)

	m := r.Memory
	m.unchangedBonds = nextUnchangedBonds(m.unchangedBonds, o.Chain, account)
	o.UnchangedBonds = m.unchangedBonds
	return nil
}

// nextUnchangedBonds is the record after another look at the chain and the treasury's account.
func nextUnchangedBonds(last view.UnchangedBonds, c *view.Chain, treasury *chainclient.Account) view.UnchangedBonds {
	next := view.UnchangedBonds{}
	for _, v := range c.Validators.Validators {
		if v.Stake == 0 {
			continue
		}
		bond, known := last[v.Address]
		if worth := treasury.Bonds[v.Address]; !known || worth != bond.Worth {
			bond = view.UnchangedBond{Worth: worth, Since: c.Status.Height}
		}
		next[v.Address] = bond
	}
	return next
}

// observeTreasuryKey reads the key of the treasury. That of a network that joins is whichever its Secret holds.
func (r *Reader) observeTreasuryKey(ctx context.Context, o *view.Observation) error {
	joins := o.Network.Spec.Join != nil
	if !joins && !o.Cluster().EnforcesStake() {
		return nil
	}
	stored, err := r.Objects.Secret(ctx, desired.TreasuryName(o.Network.Name))
	if err != nil || stored == nil {
		return err
	}

	key, err := keys.ParsePrivatePEM(stored.Data[desired.AccountKey])
	isTreasuryKey := err == nil && (joins || chain.Address(key.Public()) == o.Treasury)
	if !isTreasuryKey {
		return nil // CheckAccounts reports it
	}
	o.Treasury = key.Public()
	if o.Cluster().EnforcesStake() {
		o.TreasuryKey = &key
	}
	return nil
}

// queryRemainingStake asks again for lost and leaving validators that seem to have only stake of other accounts. The
// list of validators is older than the treasury's account, and may still include stake that the treasury has withdrawn.
func (r *Reader) queryRemainingStake(ctx context.Context, o *view.Observation) {
	for i, v := range o.Chain.Validators.Validators {
		record := o.History.Of(v.Address)
		leaves := record.Address == v.Address && (record.Lost || o.Cluster().DeclaredStake(record.Ordinal) == 0)
		if !leaves || v.Bonded == 0 || o.Account.Bonds[v.Address] > 0 {
			continue
		}

		account, err := r.Nodes.Account(ctx, o.Chain.Host, o.Pods.TokenFor(o.Chain.Host), v.Address)
		if err != nil {
			recordFailure(o, "validator "+v.Address.String(), err)
			continue
		}
		if own := account.Own; own != nil {
			v.Bonded, v.Shares = own.Bonded, own.Shares
			o.Chain.Validators.Validators[i] = v
		}
	}
}

// queryUnlisted asks for those validators of the pods and of the treasury that a full list lacks, since others have
// registered thousands.
func (r *Reader) queryUnlisted(ctx context.Context, o *view.Observation) {
	if !o.Chain.Validators.Full {
		return
	}
	missing := maps.Clone(o.Account.Bonds)
	for _, v := range o.Pods {
		if a, ok := o.Validators().Address(v.Ordinal); ok {
			missing[a] = 0
		}
	}
	for _, v := range o.Chain.Validators.Validators {
		delete(missing, v.Address)
	}

	byAddress := func(a, b chain.Address) int { return bytes.Compare(a[:], b[:]) }
	for _, a := range slices.SortedFunc(maps.Keys(missing), byAddress) {
		account, err := r.Nodes.Account(ctx, o.Chain.Host, o.Pods.TokenFor(o.Chain.Host), a)
		if err != nil {
			recordFailure(o, "validator "+a.String(), err)
			continue
		}
		if account.Own != nil {
			o.Chain.Validators.Validators = append(o.Chain.Validators.Validators, *account.Own)
		}
	}
}
