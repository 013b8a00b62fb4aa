package bootstrap

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// ensureAccounts creates the keys of the treasury and, if the spec enables it, of the faucet.
func (s *Syncer) ensureAccounts(ctx context.Context, n *v1alpha1.PoSNetwork) (desired.Accounts, error) {
	treasury, err := s.ensureAccount(ctx, n, desired.TreasuryName(n.Name))
	if err != nil {
		return desired.Accounts{}, err
	}
	if !n.Spec.Faucet.Enabled {
		return desired.Accounts{Treasury: treasury}, nil
	}

	faucet, err := s.ensureAccount(ctx, n, desired.FaucetName(n.Name))
	if err != nil {
		return desired.Accounts{}, err
	}
	return desired.Accounts{Treasury: treasury, Faucet: faucet}, nil
}

// ensureAccount creates the key of the treasury or the faucet, once, before the genesis: later, a new key would own
// nothing.
func (s *Syncer) ensureAccount(ctx context.Context, n *v1alpha1.PoSNetwork, name string) (chain.Address, error) {
	stored, err := s.Objects.EnsureSecret(ctx, name, func(seed [keys.SeedSize]byte) *corev1.Secret {
		key := keys.FromSeed(seed)
		return desired.AccountSecret(n, name, keys.MarshalPrivatePEM(key), chain.Address(key.Public()).String())
	})
	if err != nil {
		return chain.Address{}, err
	}
	address, err := kube.AccountAddress(stored)
	if err != nil {
		return chain.Address{}, problem.Blocked(v1alpha1.ReasonTreasuryMismatch,
			"%v; restore the right key, or delete the Secret while there is no genesis: kubectl delete secret %s",
			err, name)
	}
	return address, nil
}

// CheckAccounts reports a lost or wrong key of the treasury or the faucet. It never creates one.
func (s *Syncer) CheckAccounts(
	ctx context.Context, in *Input, genesis policy.GenesisDecision, genesisProblems problem.List,
) (problem.List, error) {
	n := in.Network
	hasGenesis := genesis.Exists() || in.Genesis != nil
	if !hasGenesis || in.ForeignGenesis {
		return nil, nil
	}

	treasury, err := s.Objects.Secret(ctx, desired.TreasuryName(n.Name))
	if err != nil {
		return nil, err
	}
	found := in.checkTreasury(treasury)

	mayLackFaucet := problem.Has(genesisProblems, v1alpha1.ReasonGenesisMismatch)
	if !n.Spec.Faucet.Enabled || mayLackFaucet {
		return found, nil
	}
	faucet, err := s.Objects.Secret(ctx, desired.FaucetName(n.Name))
	if err != nil {
		return found, err
	}
	if faucet == nil {
		found.Add(v1alpha1.ReasonFaucetMissing,
			"Secret %s with the key of the faucet is missing; restore it from a backup, the operator creates no new one",
			desired.FaucetName(n.Name))
		return found, nil
	}
	if _, invalid := kube.AccountAddress(faucet); invalid != nil {
		found.Add(v1alpha1.ReasonFaucetMissing, "%v; restore the Secret from a backup", invalid)
	}
	return found, nil
}

// checkTreasury compares the Secret of the treasury, which may be nil, with the chain.
func (in *Input) checkTreasury(stored *corev1.Secret) (found problem.List) {
	name := desired.TreasuryName(in.Network.Name)
	if stored == nil {
		found.Add(v1alpha1.ReasonTreasuryMissing,
			"Secret %s with the key of the treasury is missing: the chain can run without it, but nothing can move its "+
				"stake or sign its decisions; restore the Secret from a backup, the operator creates no new one", name)
		return found
	}
	if in.Genesis == nil {
		return nil
	}

	key, err := kube.AccountAddress(stored)
	named, _ := kube.NamedAccount(stored)
	switch {
	case err != nil:
		found.Add(v1alpha1.ReasonTreasuryMismatch, "%v; restore the Secret from a backup", err)
	case in.Treasury.IsZero():
		// The genesis was stored in this reconcile, and the next one finds its treasury.
	case view.IsStrangerToTreasury(key, in.Treasury, in.Account, in.Network.Status.Protocol):
		found.Add(v1alpha1.ReasonTreasuryMismatch,
			"Secret %s holds the key of %s, which cannot sign for the treasury %s; restore the right one from a backup, "+
				"or see docs/troubleshooting.md#treasurymismatch", name, key, in.Treasury)
	case in.Network.Spec.Join != nil && named != in.Treasury && key != in.Treasury:
		found.Add(v1alpha1.ReasonTreasuryMismatch,
			"Secret %s does not name its account, so a restored network would not find its stake: give it the entry %s with %s",
			name, desired.AddressKey, in.Treasury)
	}
	return found
}
