package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// accountAddress derives the address from the key in a treasury or faucet Secret, not from the address stored with it.
func accountAddress(s *corev1.Secret) (chain.Address, error) {
	key, err := keys.ParsePrivatePEM(s.Data[desired.AccountKey])
	if err != nil {
		return chain.Address{}, fmt.Errorf("%s of Secret %s: %w", desired.AccountKey, s.Name, err)
	}
	return chain.Address(key.Public()), nil
}

// ensureAccounts creates the keys of the treasury and, if the spec enables it, of the faucet.
func (r *Reconciler) ensureAccounts(ctx context.Context, n *v1alpha1.PoSNetwork) (desired.Accounts, error) {
	treasury, err := r.ensureAccount(ctx, n, desired.TreasuryName(n.Name))
	if err != nil {
		return desired.Accounts{}, err
	}
	if !n.Spec.Faucet.Enabled {
		return desired.Accounts{Treasury: treasury}, nil
	}

	faucet, err := r.ensureAccount(ctx, n, desired.FaucetName(n.Name))
	if err != nil {
		return desired.Accounts{}, err
	}
	return desired.Accounts{Treasury: treasury, Faucet: faucet}, nil
}

// ensureAccount creates the key of the treasury or the faucet, once, before the genesis: later, a new key would own
// nothing.
func (r *Reconciler) ensureAccount(ctx context.Context, n *v1alpha1.PoSNetwork, name string) (chain.Address, error) {
	stored, err := r.ensureSecret(ctx, n, name, func(seed [keys.SeedSize]byte) *corev1.Secret {
		key := keys.FromSeed(seed)
		return desired.AccountSecret(n, name, keys.MarshalPrivatePEM(key), chain.Address(key.Public()).String())
	})
	if err != nil {
		return chain.Address{}, err
	}
	address, err := accountAddress(stored)
	if err != nil {
		return chain.Address{}, blocked(v1alpha1.ReasonTreasuryMismatch,
			"%v; restore the right key, or delete the Secret while there is no genesis", err)
	}
	return address, nil
}

// storedAccounts reads the addresses of the treasury and the faucet. That of a missing or invalid key is zero.
func (r *Reconciler) storedAccounts(ctx context.Context, n *v1alpha1.PoSNetwork) (desired.Accounts, error) {
	treasury, err := r.secretNamed(ctx, n, desired.TreasuryName(n.Name))
	if err != nil {
		return desired.Accounts{}, err
	}
	faucet, err := r.secretNamed(ctx, n, desired.FaucetName(n.Name))
	if err != nil {
		return desired.Accounts{}, err
	}

	var accounts desired.Accounts
	if treasury != nil {
		accounts.Treasury, _ = accountAddress(treasury)
	}
	if faucet != nil {
		accounts.Faucet, _ = accountAddress(faucet)
	}
	return accounts, nil
}

// checkAccounts reports a lost or wrong key of the treasury or the faucet. It never creates one.
func (r *Reconciler) checkAccounts(
	ctx context.Context, o *observation, genesis policy.GenesisDecision, genesisProblems problems,
) (problems, error) {
	n := o.net
	hasGenesis := genesis.Exists() || o.genesis != nil
	if !hasGenesis || o.foreignGenesis {
		return nil, nil
	}

	treasury, err := r.secretNamed(ctx, n, desired.TreasuryName(n.Name))
	if err != nil {
		return nil, err
	}
	found := o.checkTreasury(treasury)

	mayLackFaucet := hasReason(genesisProblems, v1alpha1.ReasonGenesisMismatch)
	if !n.Spec.Faucet.Enabled || mayLackFaucet {
		return found, nil
	}
	faucet, err := r.secretNamed(ctx, n, desired.FaucetName(n.Name))
	if err != nil {
		return found, err
	}
	if faucet == nil {
		found.add(v1alpha1.ReasonFaucetMissing,
			"Secret %s with the key of the faucet is missing; restore it from a backup, the operator creates no new one",
			desired.FaucetName(n.Name))
		return found, nil
	}
	if _, invalid := accountAddress(faucet); invalid != nil {
		found.add(v1alpha1.ReasonFaucetMissing, "%v; restore the Secret from a backup", invalid)
	}
	return found, nil
}

// checkTreasury compares the Secret of the treasury, which may be nil, with the genesis.
func (o *observation) checkTreasury(stored *corev1.Secret) (found problems) {
	name := desired.TreasuryName(o.net.Name)
	if stored == nil {
		found.add(v1alpha1.ReasonTreasuryMissing,
			"Secret %s with the key of the treasury is missing: the chain can run without it, but nothing can move its "+
				"stake or sign its decisions; restore the Secret from a backup, the operator creates no new one", name)
		return found
	}
	if o.genesis == nil {
		return nil
	}

	address, err := accountAddress(stored)
	switch {
	case err != nil:
		found.add(v1alpha1.ReasonTreasuryMismatch, "%v; restore the Secret from a backup", err)
	case o.net.Spec.Join == nil && !isTreasury(o.genesis.Genesis, address):
		found.add(v1alpha1.ReasonTreasuryMismatch,
			"Secret %s holds the key of %s, which is not the treasury of the genesis; restore the right one from a backup",
			name, address)
	}
	return found
}

// isTreasury reports whether an address has bonded the stake of a genesis from a ceremony.
func isTreasury(g *chain.Genesis, a chain.Address) bool {
	return len(g.Bonds) > 0 && g.Bonds[0].Staker == a
}
