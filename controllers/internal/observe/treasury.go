package observe

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// queryTreasury finds the treasury. On chains where stake can be unbonded, it also reads its account and its key.
func (r *Reader) queryTreasury(ctx context.Context, o *view.Observation) error {
	if o.Genesis == nil {
		return nil
	}
	canUnbond := o.Chain != nil && o.Validators().Protocol() >= 2
	needsKey := canUnbond && o.Cluster().EnforcesStake()

	var stored *corev1.Secret
	if needsKey || o.Network.Spec.Join != nil {
		var err error
		if stored, err = r.Objects.Secret(ctx, desired.TreasuryName(o.Network.Name)); err != nil {
			return err
		}
	}

	o.Treasury = treasuryOf(o.Network, o.Genesis, stored, func(a chain.Address) (*chainclient.Account, error) {
		if o.Chain == nil || o.Chain.Host == "" {
			return nil, errors.New("no node reports the state of the chain")
		}
		return r.Nodes.Account(ctx, o.Chain.Host, o.Pods.TokenFor(o.Chain.Host), a)
	})
	if canUnbond && !o.Treasury.IsZero() && o.Chain.Host != "" {
		r.queryTreasuryAccount(ctx, o)
	}
	if !needsKey || stored == nil {
		return nil
	}

	key, err := keys.ParsePrivatePEM(stored.Data[desired.AccountKey])
	isUsable := err == nil && !view.IsStrangerToTreasury(key.Public(), o.Treasury, o.Account, o.Network.Status.Protocol)
	if isUsable { // otherwise CheckAccounts reports it
		o.TreasuryKey = &key
	}
	return nil
}

// accountReader reads an account from the chain.
type accountReader func(chain.Address) (*chainclient.Account, error)

// treasuryOf is the address of the treasury; zero if it is unknown. stored is its Secret, and may be nil.
func treasuryOf(n *v1alpha1.PoSNetwork, g *view.Genesis, stored *corev1.Secret, read accountReader) chain.Address {
	if n.Spec.Join == nil {
		if len(g.Bonds) == 0 {
			return chain.Address{}
		}
		return g.Bonds[0].Staker // as in every genesis from a ceremony
	}

	// A new key that comes without the account's address may be one of the present treasury.
	named, own := kube.NamedAccount(stored)
	isStored := named != own
	keysCanChange := n.Status.Protocol != nil && uint64(n.Status.Protocol.Version) >= chain.Version3
	if known, err := chain.ParseAddress(n.Status.Treasury); err == nil && !isStored && keysCanChange {
		named = known
	}
	if named == own || own.IsZero() {
		return named
	}

	usesOwn, err := usesOwnAccount(read, own, named, isStored)
	if err != nil {
		usesOwn = n.Status.Treasury == own.String()
	}
	if usesOwn {
		return own
	}
	return named
}

// usesOwnAccount reports whether the treasury is the key's own account, although the status names another one, or the
// Secret does (isStored). Up to 0.5.0 it always was, so that name may be a leftover.
func usesOwnAccount(read accountReader, own, named chain.Address, isStored bool) (bool, error) {
	ofName, err := read(named)
	if err != nil {
		return false, err
	}
	// A key that was removed from the account may be stolen, and its thief can give it POS.
	mayBeRemoved := isStored && ofName.KeysChanged
	if ofName.Keys.Has(own) || mayBeRemoved {
		return false, nil
	}

	ofKey, err := read(own)
	if err != nil {
		return false, err
	}
	hasPOS := func(a *chainclient.Account) bool { return a.Balance > 0 || a.Leaving > 0 || len(a.Bonds) > 0 }
	return hasPOS(ofKey) || !hasPOS(ofName), nil
}

func (r *Reader) queryTreasuryAccount(ctx context.Context, o *view.Observation) {
	params, paramsErr := r.Nodes.Params(ctx, o.Chain.Host, o.Pods.TokenFor(o.Chain.Host))
	account, accountErr := r.Nodes.Account(ctx, o.Chain.Host, o.Pods.TokenFor(o.Chain.Host), o.Treasury)
	if failure := cmp.Or(paramsErr, accountErr); failure != nil {
		recordFailure(o, "the chain's rules and the treasury's account", failure)
		return // the rest of the reconcile does without them
	}

	o.Params = params
	o.Account = account
	r.queryUnlisted(ctx, o)
	r.queryRemainingStake(ctx, o)

	m := r.Memory
	m.unchangedBonds = nextUnchangedBonds(m.unchangedBonds, o.Chain, account)
	o.UnchangedBonds = m.unchangedBonds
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
