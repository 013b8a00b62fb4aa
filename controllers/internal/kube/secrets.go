package kube

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// AccountAddress derives the address from the key in a treasury or faucet Secret, not from the address stored with it.
func AccountAddress(s *corev1.Secret) (chain.Address, error) {
	key, err := keys.ParsePrivatePEM(s.Data[desired.AccountKey])
	if err != nil {
		return chain.Address{}, fmt.Errorf("%s of Secret %s: %w", desired.AccountKey, s.Name, err)
	}
	return chain.Address(key.Public()), nil
}

// NamedAccount returns the address that a treasury's Secret has beside its key, and the key's own. Without the first, both
// are the key's. That of a missing or invalid key is zero. The Secret may be nil.
func NamedAccount(s *corev1.Secret) (named, own chain.Address) {
	if s == nil {
		return chain.Address{}, chain.Address{}
	}
	own, _ = AccountAddress(s)
	if stored, err := chain.ParseAddress(strings.TrimSpace(string(s.Data[desired.AddressKey]))); err == nil {
		return stored, own
	}
	return own, own
}

// StoredAccounts reads the addresses that a new genesis gives the treasury and the faucet: those of their keys. That of
// a missing or invalid key is zero.
func (k *Objects) StoredAccounts(ctx context.Context) (desired.Accounts, error) {
	treasury, err := k.Secret(ctx, desired.TreasuryName(k.Network.Name))
	if err != nil {
		return desired.Accounts{}, err
	}
	faucet, err := k.Secret(ctx, desired.FaucetName(k.Network.Name))
	if err != nil {
		return desired.Accounts{}, err
	}

	var accounts desired.Accounts
	if treasury != nil {
		accounts.Treasury, _ = AccountAddress(treasury)
	}
	if faucet != nil {
		accounts.Faucet, _ = AccountAddress(faucet)
	}
	return accounts, nil
}

// Secret reads a Secret from the API server, nil if there is none. The operator may neither list nor watch Secrets.
func (k *Objects) Secret(ctx context.Context, name string) (*corev1.Secret, error) {
	s := &corev1.Secret{}
	found, err := k.Get(ctx, name, s)
	if err != nil || !found {
		return nil, err
	}
	return s, RefuseOtherNetwork(k.Network, s)
}

// EnsureSecret returns the stored Secret of a name, and creates it if there is none. After a crash, or if another
// operator has created it, the next reconcile reads it.
func (k *Objects) EnsureSecret(
	ctx context.Context, name string, generate func(random [32]byte) *corev1.Secret,
) (*corev1.Secret, error) {
	stored, err := k.Secret(ctx, name)
	if err != nil || stored != nil {
		return stored, err
	}
	var random [32]byte
	rand.Read(random[:]) // never fails
	stored = generate(random)
	return stored, k.Create(ctx, stored)
}
