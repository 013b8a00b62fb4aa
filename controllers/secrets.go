package controllers

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// ceremonyBytes is the length of the ceremony secret.
const ceremonyBytes = 32

// secretNamed reads a Secret from the API server, nil if there is none. The operator may neither list nor watch Secrets.
func (r *Reconciler) secretNamed(ctx context.Context, n *v1alpha1.PoSNetwork, name string) (*corev1.Secret, error) {
	s := &corev1.Secret{}
	if found, err := read(ctx, r.Reader, n, name, s); err != nil || !found {
		return nil, err
	}
	return s, refuseForeign(n, s)
}

// ensureSecret returns the stored Secret of a name, and creates it if there is none. After a crash, or if another operator has created
// it, the next reconcile reads it.
func (r *Reconciler) ensureSecret(ctx context.Context, n *v1alpha1.PoSNetwork, name string, generate func(random [32]byte) *corev1.Secret) (*corev1.Secret, error) {
	stored, err := r.secretNamed(ctx, n, name)
	if err != nil || stored != nil {
		return stored, err
	}
	var random [32]byte
	rand.Read(random[:]) // never fails
	stored = generate(random)
	return stored, r.create(ctx, stored)
}

// ensureCeremonySecret creates the secret that pods share with the operator, once.
func (p *pass) ensureCeremonySecret(ctx context.Context) error {
	name := desired.CeremonyName(p.o.net.Name)
	stored, err := p.r.ensureSecret(ctx, p.o.net, name, func(random [ceremonyBytes]byte) *corev1.Secret {
		return desired.CeremonySecret(p.o.net, base64.StdEncoding.EncodeToString(random[:]))
	})
	if err != nil {
		return err
	}
	content, err := base64.StdEncoding.DecodeString(string(stored.Data[desired.CeremonyKey]))
	if err != nil || len(content) < ceremonyBytes {
		return blocked(v1alpha1.ReasonCeremonySecretInvalid,
			"Secret %s does not hold %d random bytes as base64 under %q: delete it, and the operator creates a new one", name, ceremonyBytes, desired.CeremonyKey)
	}
	p.ceremonySecret, p.secret = stored, content
	return nil
}

// accountAddress derives the address from the key in a treasury or faucet Secret, not from the address stored with it.
func accountAddress(s *corev1.Secret) (chain.Address, error) {
	key, err := keys.ParsePrivatePEM(s.Data[desired.AccountKey])
	if err != nil {
		return chain.Address{}, fmt.Errorf("%s of Secret %s: %w", desired.AccountKey, s.Name, err)
	}
	return chain.Address(key.Public()), nil
}

// ensureAccount creates the key of the treasury or the faucet, once, before the genesis: later, a new key would own nothing.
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
		return chain.Address{}, blocked(v1alpha1.ReasonTreasuryMismatch, "%v; restore the right key, or delete the Secret while there is no genesis", err)
	}
	return address, nil
}

// checkAccounts reports a lost or wrong key. It never creates one.
func (p *pass) checkAccounts(ctx context.Context) error {
	if !p.d.genesis.Exists() && p.o.genesis == nil || p.o.foreignGenesis {
		return nil
	}
	treasury := desired.TreasuryName(p.o.net.Name)
	stored, err := p.r.secretNamed(ctx, p.o.net, treasury)
	if err != nil {
		return err
	}
	switch {
	case stored == nil:
		p.found.add(v1alpha1.ReasonTreasuryMissing,
			"Secret %s with the key of the treasury is missing: the chain continues, but nothing can move its stake or sign its decisions; restore the Secret from a backup, the operator creates no new one", treasury)
	case p.o.genesis != nil:
		address, err := accountAddress(stored)
		if err != nil {
			p.found.add(v1alpha1.ReasonTreasuryMismatch, "%v; restore the Secret from a backup", err)
		} else if p.o.net.Spec.Join == nil && !isTreasury(p.o.genesis.Genesis, address) {
			p.found.add(v1alpha1.ReasonTreasuryMismatch,
				"Secret %s holds the key of %s, which is not the treasury of the genesis; restore the right one from a backup", treasury, address)
		}
	}
	mismatch := func(one policy.Problem) bool { return one.Reason == v1alpha1.ReasonGenesisMismatch }
	if !p.o.net.Spec.Faucet.Enabled || slices.ContainsFunc(*p.found, mismatch) { // the genesis may have no faucet
		return nil
	}
	faucet := desired.FaucetName(p.o.net.Name)
	if stored, err = p.r.secretNamed(ctx, p.o.net, faucet); stored == nil && err == nil {
		p.found.add(v1alpha1.ReasonFaucetMissing, "Secret %s with the key of the faucet is missing; restore it from a backup, the operator creates no new one", faucet)
	}
	return err
}

// isTreasury reports whether an address has bonded the stake of a genesis from a ceremony.
func isTreasury(g *chain.Genesis, a chain.Address) bool {
	return len(g.Bonds) > 0 && g.Bonds[0].Staker == a
}
