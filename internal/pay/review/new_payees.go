package review

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// maxNewPayees is how many new payees a note names. Each of them takes a request.
const maxNewPayees = 10

// NewPayeeNote names the payees that the chain has never seen. It is "" if there are none, or the nodes do not tell.
// Call it after [Reviewer.Warnings], whose balances it uses.
func (r *Reviewer) NewPayeeNote(ctx context.Context, parts []chain.Part) string {
	empty := r.emptyPayees(ctx, parts)

	ctx, cancel := withLookupLimit(ctx)
	defer cancel()
	checked := min(len(empty), maxNewPayees)
	unseen, err := r.neverSeen(ctx, empty[:checked])

	const advice = "with its owner, because a payment cannot be taken back"
	switch others := len(empty) - checked; {
	case len(unseen) == 0 && others == 0 && err == nil:
		return ""
	case len(unseen) == 0 && len(empty) == 1:
		return fmt.Sprintf("the payee %s has no POS and has never held an asset. Check the address %s", empty[0], advice)
	case len(unseen) == 0:
		return fmt.Sprintf("%d payees have no POS and have never held an asset. Check each address %s", len(empty), advice)
	case others > 0:
		return fmt.Sprintf("the chain has never seen %s, and %d more of the payees have no POS and have never held an asset. "+
			"Check each address %s", firstOf(unseen, checked), others, advice)
	case len(unseen) == 1:
		return fmt.Sprintf("the chain has never seen the payee %s. Check the address %s", unseen[0], advice)
	}
	return fmt.Sprintf("the chain has never seen the payees %s. Check each address %s", firstOf(unseen, checked), advice)
}

// emptyPayees lists the payees that have no POS, and have never held another asset. Those that pay too are left out.
func (r *Reviewer) emptyPayees(ctx context.Context, parts []chain.Part) []chain.Address {
	skipped := map[chain.Address]bool{}
	for _, p := range parts {
		skipped[p.From] = true
	}
	var payees []chain.Address
	for _, p := range parts {
		if !skipped[p.To] {
			skipped[p.To] = true
			payees = append(payees, p.To)
		}
	}

	for some := range slices.Chunk(payees, api.MaxAccounts) { // each request has its own time limit
		if !r.read(ctx, some) {
			break
		}
	}
	return slices.DeleteFunc(payees, func(payee chain.Address) bool {
		held := r.balances[payee]
		isEmpty := r.isWhole[payee] && len(held) == 1 && held[0].Amount == 0
		return !isEmpty
	})
}

// neverSeen lists the addresses that have neither stake nor an account in the state. Only a proof tells an address that
// was never used from one that has spent all its POS.
func (r *Reviewer) neverSeen(ctx context.Context, addresses []chain.Address) (unseen []chain.Address, err error) {
	for _, address := range addresses {
		account, err := quietly(r.nodes).Account(ctx, address, true)
		if err != nil {
			return nil, err
		}
		hasRecord := account.Proof != nil && len(account.Proof.Value) > 0
		if !hasRecord && account.Stake == (api.AccountStake{}) {
			unseen = append(unseen, address)
		}
	}
	return unseen, nil
}
