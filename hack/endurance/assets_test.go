//go:build unix

package endurance

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
)

const (
	deposit = 1_000_000_000_000 // of each holder of a new asset

	frozen  = string(chain.RefusedFrozen)
	noFunds = string(chain.RefusedBalance)
)

// issue creates an asset of the bank, and gives each holder a deposit.
func issue(a *actor, control chain.Control, holders ...account) chain.AssetName {
	terms := chain.Issue{Name: "EURB", Decimals: 2, Limit: chain.MaxSupply, Control: control}
	send(a, bank, chain.Tx{Kind: chain.TxIssue, Payload: chain.IssuePayload(terms)})
	newest := fromReference(a, func(b *reference.Ledger) chain.AssetID {
		return slices.Max(slices.Collect(maps.Keys(b.Assets))) // only one actor issues at a time
	})

	var deposits []chain.Part
	for _, holder := range holders {
		if control == chain.ControlAllowlist {
			send(a, bank, freeze(holder, newest, false))
		}
		deposits = append(deposits, part(bank, holder, newest, deposit))
	}
	send(a, bank, deal(deposits...))
	a.awaitBlocks(0)
	return chain.AssetName{Name: terms.Name, ID: newest}
}

func freeze(holder account, asset chain.AssetID, isFrozen bool) chain.Tx {
	return chain.Tx{Kind: chain.TxFreeze, To: holder.address, Fee: urgentFee, Payload: chain.FreezePayload(asset, isFrozen)}
}

func take(holder account, asset chain.AssetID, amount uint64) chain.Tx {
	return chain.Tx{Kind: chain.TxTake, To: holder.address, Fee: urgentFee, Payload: chain.TakePayload(asset, amount)}
}

// tradeUnderControl has a trader spend more than its deposit at several nodes, while the bank takes from that deposit
// and freezes the receiver.
func tradeUnderControl(a *actor) {
	giver, receiver := traders[0], traders[1]
	control := []chain.Control{chain.ControlFreeze, chain.ControlAllowlist}[a.turns%2]
	asset := issue(a, control, giver, receiver).ID

	attempt := func(sender account, tx chain.Tx) func(*actor) {
		return func(a *actor) { sign(a, sender, tx).settle(a, anyNode(a), frozen, noFunds) }
	}
	spend := attempt(giver, deal(part(giver, receiver, asset, deposit/3)))
	redeem := attempt(giver, deal(part(giver, bank, asset, deposit/2)))
	a.together(
		spend, spend, redeem, redeem, redeem,
		attempt(bank, take(giver, asset, deposit/2)),
		attempt(bank, freeze(receiver, asset, true)),
	)
	send(a, bank, take(receiver, asset, 1))
}

// freezeWhilePaying freezes a customer whose payments wait at all nodes. The forger must finish its block although it
// has to refuse them and their payers resend them. A payroll slows the execution, so that they have time to do so.
func freezeWhilePaying(a *actor) {
	var parts []func(*actor)
	for _, n := range slices.Concat(a.connected(), a.validators, a.validators) {
		parts = append(parts, func(a *actor) {
			var told outcome
			for told.reason != frozen {
				told = sign(a, customer, deal(part(customer, shop, a.euro.ID, 1))).settle(a, n, frozen)
			}
		})
	}

	orders := append(payroll(a), sign(a, bank, freeze(customer, a.euro.ID, true)))
	parts = append(parts, func(a *actor) {
		a.awaitBlocks(2)
		sendBatch(a, pick(a, a.validators...), orders)
	})
	a.together(parts...)

	send(a, bank, freeze(customer, a.euro.ID, false))
}

// payroll pays 3,000 employees, after the payments with the usual fee.
func payroll(a *actor) (orders []*order) {
	for team := range slices.Chunk(employees(), 100) {
		var wages []chain.Part
		for _, employee := range team {
			wages = append(wages, part(employer, employee, chain.POS, 1+a.rand.Uint64N(100)))
		}
		tx := deal(wages...)
		tx.Fee = raisedFee * tx.Weight(0)
		orders = append(orders, sign(a, employer, tx))
	}
	return orders
}

var employees = sync.OnceValue(func() (all []account) {
	for i := range 3000 {
		all = append(all, newAccount(fmt.Sprint("employee ", i)))
	}
	return all
})

// sendBatch submits orders in one request, and makes each final.
func sendBatch(a *actor, n *node, orders []*order) {
	var batch [][]byte
	for _, o := range orders {
		batch = append(batch, o.raw)
	}
	a.until(n.Name+" answers a batch", func(ctx context.Context) error {
		_, err := n.Client.SubmitBatch(ctx, batch)
		return err
	})

	for _, o := range orders {
		o.settle(a, n)
	}
}
