package desired

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/absentlimit"
	"github.com/posnet/posnet/node/chain"
)

// ChainID is that of a new chain: the declared one, else "<name>.<namespace>", shortened if it is too long.
func ChainID(n *v1alpha1.PoSNetwork) string {
	if n.Spec.ChainID != "" {
		return n.Spec.ChainID
	}
	id := n.Name + "." + n.Namespace
	if len(id) <= 63 {
		return id
	}
	// Keep the IDs of long namespaces different that differ only at the end.
	return id[:54] + "-" + chain.Sum([]byte(id)).Short()
}

// Params are the parameters of a chain that begins with a version of the protocol, with the defaults of that version.
func Params(n *v1alpha1.PoSNetwork, version uint64) (chain.Params, error) {
	s, p := n.Spec.Params, chain.DefaultParams()
	if version < 2 {
		p = chain.ParamsV1()
		if s.Staking != nil {
			return p, errors.New("spec.params.staking needs version 2 of the protocol")
		}
	}
	staking := cmp.Or(s.Staking, &v1alpha1.StakingSpec{})
	for _, f := range []struct {
		name string
		to   *uint64
		from any
	}{
		{"minTxs", &p.MinTxs, s.MinTxs}, {"maxTxs", &p.MaxTxs, s.MaxTxs}, {"maxIdle", &p.MaxIdle, s.MaxIdle}, {"maxBytes", &p.MaxBytes, s.MaxBytes},
		{"minFee", &p.MinFee, s.MinFee}, {"blockReward", &p.BlockReward, s.BlockReward},
		{"setDelay", &p.SetDelay, s.SetDelay}, {"clockDrift", &p.ClockDrift, s.ClockDrift},
		{"timeouts.propose", &p.ProposeTimeout, s.Timeouts.Propose}, {"timeouts.proposeStep", &p.ProposeTimeoutStep, s.Timeouts.ProposeStep},
		{"timeouts.prevote", &p.PrevoteTimeout, s.Timeouts.Prevote}, {"timeouts.prevoteStep", &p.PrevoteTimeoutStep, s.Timeouts.PrevoteStep},
		{"timeouts.precommit", &p.PrecommitTimeout, s.Timeouts.Precommit}, {"timeouts.precommitStep", &p.PrecommitTimeoutStep, s.Timeouts.PrecommitStep},
		{"slashPermille", &p.SlashPermille, s.SlashPermille}, {"evidenceMaxAge", &p.EvidenceMaxAge, s.EvidenceMaxAge},
		{"staking.minStake", &p.Staking.MinStake, staking.MinStake}, {"staking.unbonding", &p.Staking.Unbonding, staking.Unbonding},
		{"staking.commissionPermille", &p.Staking.CommissionPermille, staking.CommissionPermille},
		{"staking.absentLimit", &p.Staking.AbsentLimit, absentlimit.Declared(n)},
	} {
		if err := setParam(f.to, f.from); err != nil {
			return p, fmt.Errorf("spec.params.%s: %w", f.name, err)
		}
	}
	if s.Authority != "" {
		var err error
		if p.Authority, err = chain.ParseAddress(string(s.Authority)); err != nil {
			return p, fmt.Errorf("spec.params.authority: %w", err)
		}
	}
	if staking.Closed {
		p.Staking.Closed = 1
	}
	if err := p.Check(); err != nil {
		return p, fmt.Errorf("spec.params: %w", err)
	}
	return p, nil
}

// setParam sets a parameter to a value of the spec, unless that is left out.
func setParam(to *uint64, from any) (err error) {
	switch from := from.(type) {
	case int64:
		*to = cmp.Or(uint64(from), *to)
	case *int64:
		if from != nil {
			*to = uint64(*from)
		}
	case *metav1.Duration:
		if from != nil {
			*to = uint64(from.Milliseconds())
		}
	case v1alpha1.POS:
		if from != "" {
			*to, err = chain.ParsePOS(string(from))
		}
	}
	return err
}

// Replicas is the declared number of validator pods.
func Replicas(n *v1alpha1.PoSNetwork) int32 {
	return *cmp.Or(n.Spec.Validators.Replicas, new(int32(4)))
}

// Stake is the declared stake of the validator of an ordinal, in base units.
func Stake(n *v1alpha1.PoSNetwork, ordinal int32) (uint64, error) {
	stake := n.Spec.Validators.Stake
	for _, o := range n.Spec.Validators.Overrides {
		if o.Ordinal == ordinal {
			stake = o.Stake
		}
	}
	v, err := chain.ParsePOS(string(cmp.Or(stake, "1000")))
	if err != nil {
		return 0, fmt.Errorf("spec.validators: stake of ordinal %d: %w", ordinal, err)
	}
	return v, nil
}

// Accounts are the accounts whose keys the operator has made.
type Accounts struct {
	Treasury chain.Address
	Faucet   chain.Address // zero without a faucet
}

// Genesis is the genesis of a network that begins with a version of the protocol, from the identities of all validators by ordinal.
// Any operator makes the same one of them: even the genesis time is the creation time of the PoSNetwork.
func Genesis(n *v1alpha1.PoSNetwork, version uint64, accounts Accounts, identities []chain.Identity) (*chain.Genesis, error) {
	params, err := Params(n, version)
	if err != nil {
		return nil, err
	}
	if n.Spec.Params.Authority == "" && version >= 2 {
		params.Authority = accounts.Treasury
	}
	g := &chain.Genesis{ChainID: ChainID(n), Time: uint64(n.CreationTimestamp.UnixMilli()), Params: params}
	if g.Accounts, err = genesisAccounts(n, accounts); err != nil {
		return nil, err
	}
	for ordinal, id := range identities {
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: id.Address, Keys: id.Keys})
		stake, err := Stake(n, int32(ordinal))
		if err != nil {
			return nil, err
		}
		if stake > 0 {
			g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: accounts.Treasury, Validator: id.Address, Amount: stake})
		}
	}
	if n.Spec.Params.Staking == nil {
		g.AdmitAll()
	}
	g.Sort()
	if err := g.Check(); err != nil {
		return nil, fmt.Errorf("genesis of this spec: %w", err)
	}
	return g, nil
}

func genesisAccounts(n *v1alpha1.PoSNetwork, accounts Accounts) (list []chain.GenesisAccount, failed error) {
	add := func(what string, address chain.Address, addressErr error, balance v1alpha1.POS) {
		units, err := chain.ParsePOS(string(balance))
		if err = cmp.Or(addressErr, err); err != nil && failed == nil {
			failed = fmt.Errorf("%s: %w", what, err)
		}
		list = append(list, chain.GenesisAccount{Address: address, Balance: units})
	}
	add("spec.treasury.balance", accounts.Treasury, nil, cmp.Or(n.Spec.Treasury.Balance, "1000000"))
	if n.Spec.Faucet.Enabled {
		add("spec.faucet.balance", accounts.Faucet, nil, cmp.Or(n.Spec.Faucet.Balance, "1000000"))
	}
	for i, a := range n.Spec.Allocations {
		address, err := chain.ParseAddress(string(a.Address))
		add(fmt.Sprintf("spec.allocations[%d]", i), address, err, a.Balance)
	}
	return list, failed
}

// sameBalances reports whether a genesis has the declared opening balances. The spec has no addresses of treasury and faucet.
func sameBalances(n *v1alpha1.PoSNetwork, g *chain.Genesis) (bool, error) {
	declared, err := genesisAccounts(n, Accounts{})
	left := slices.Clone(g.Accounts)
	for _, want := range slices.Backward(declared) { // allocations first
		i := slices.IndexFunc(left, func(a chain.GenesisAccount) bool {
			return a.Balance == want.Balance && (want.Address.IsZero() || a.Address == want.Address)
		})
		if i < 0 {
			return false, err
		}
		left = slices.Delete(left, i, i+1)
	}
	return len(left) == 0, err
}

// GenesisDifference describes how a genesis differs from the spec; "" if it does not. It ignores keys, which are not in the spec, and what
// the spec leaves to the accounts and the version of the protocol.
func GenesisDifference(n *v1alpha1.PoSNetwork, g *chain.Genesis) (string, error) {
	if n.Spec.ChainID != "" && g.ChainID != n.Spec.ChainID { // the default follows the namespace, which a restore may change
		return fmt.Sprintf("chainID is %q in the genesis and %q in the spec", g.ChainID, n.Spec.ChainID), nil
	}
	s, version := &n.Spec.Params, g.Params.Version()
	if s.Staking != nil && version < 2 {
		return "the spec has params.staking, and the genesis is of version 1 of the protocol, which has no such parameters", nil
	}
	params, err := Params(n, version)
	if err != nil {
		return "", err
	}
	if s.EvidenceMaxAge == 0 {
		params.EvidenceMaxAge = g.Params.EvidenceMaxAge
	}
	if s.Authority == "" {
		params.Authority = g.Params.Authority
	}
	if s.Staking == nil {
		params.Staking = g.Params.Staking
	} else {
		params.Staking.AbsentLimit = absentlimit.Compared(s.Staking.AbsentLimit, g.Params.Staking.AbsentLimit)
	}
	var differ []string
	for _, c := range g.Params.Changes(&params) {
		differ = append(differ, fmt.Sprintf("params.%s is %s in the genesis and %s in the spec", c.Name, c.From, c.To))
	}
	same, err := sameBalances(n, g)
	if !same {
		differ = append(differ, "treasury, faucet and allocations of the spec are not the opening balances of the genesis")
	}
	return strings.Join(differ, ", "), err
}
