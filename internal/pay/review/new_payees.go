package review

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// maxNewPayees is how many new payees a note names. Each of them takes a request.
const maxNewPayees = 10

// maxNewPayeesOfList is that limit for all requests of a [NewListReviewer] together.
const maxNewPayeesOfList = 5

// NewPayeeNote names the payees that the chain has never seen, and says if the nodes did not tell of some. It is "" if all
// are known. Call it after [Reviewer.Warnings], whose balances it uses.
func (r *Reviewer) NewPayeeNote(ctx context.Context, parts []chain.Part) string {
	empty, err := r.emptyPayees(ctx, parts)
	note := r.describeEmptyPayees(ctx, empty)
	switch unchecked := notChecked("being unknown to the chain"); {
	case err == nil:
		return note
	case note == "":
		return unchecked
	default:
		return note + ". Also, " + unchecked
	}
}

func (r *Reviewer) describeEmptyPayees(ctx context.Context, empty []chain.Address) string {
	checked := min(len(empty), maxNewPayees)
	if r.isBrief {
		checked = min(checked, maxNewPayeesOfList-r.lookedUp)
		r.lookedUp += checked
	}
	var unseen []chain.Address
	err := r.lookUp(ctx, func(ctx context.Context, nodes *client.Client) (err error) {
		unseen, err = neverSeen(ctx, nodes, empty[:checked])
		return err
	})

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

// emptyPayees lists the payees that have no POS, and have never held another asset. Those that pay too are left out. With
// an error, it lists those that it has found so far.
func (r *Reviewer) emptyPayees(ctx context.Context, parts []chain.Part) (empty []chain.Address, err error) {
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

	err = r.readUntilKnown(ctx, payees)
	return slices.DeleteFunc(payees, func(payee chain.Address) bool {
		held := r.balances[payee]
		isEmpty := r.isWhole[payee] && len(held) == 1 && held[0].Amount == 0
		return !isEmpty
	}), err
}

// readUntilKnown reads balances until it can tell of each account whether it is empty. Strangers can give an account any
// number of assets. So after a cut answer it follows no cursor, but asks again without the accounts that have filled it.
func (r *Reviewer) readUntilKnown(ctx context.Context, accounts []chain.Address) error {
	for {
		if complete, err := r.read(ctx, accounts); complete || err != nil {
			return err
		}

		rest := slices.DeleteFunc(slices.Clone(accounts), func(a chain.Address) bool { return len(r.balances[a]) > 1 })
		if len(rest) == len(accounts) {
			return errors.New("a page of balances is too short") // no node cuts one so early
		}
		accounts = rest
	}
}

// neverSeen lists the addresses that have neither stake nor an account in the state. Only a proof tells an address that
// was never used from one that has spent all its POS. It asks for all at once, so there must be few.
func neverSeen(ctx context.Context, nodes *client.Client, addresses []chain.Address) (unseen []chain.Address, _ error) {
	accounts := make([]*api.Account, len(addresses))
	reads, ctx := errgroup.WithContext(ctx)
	for i, address := range addresses {
		reads.Go(func() (err error) {
			accounts[i], err = nodes.Account(ctx, address, true)
			return err
		})
	}
	if err := reads.Wait(); err != nil {
		return nil, err
	}

	for i, account := range accounts {
		hasRecord := account.Proof != nil && len(account.Proof.Value) > 0
		if !hasRecord && account.Stake == (api.AccountStake{}) {
			unseen = append(unseen, addresses[i])
		}
	}
	return unseen, nil
}
