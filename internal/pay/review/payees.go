package review

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Row is a payment that has yet to be made.
type Row struct {
	chain.Part
	// Number is its place among all payments of a request, from 1.
	Number int
}

// RowsOf numbers the payments of a transaction, which follow so many others.
func RowsOf(parts []chain.Part, before int) []Row {
	rows := make([]Row, len(parts))
	for i, part := range parts {
		rows[i] = Row{Part: part, Number: before + i + 1}
	}
	return rows
}

// PayeeWarnings warns of frozen holdings, and of payees that are signing keys of the accounts that pay.
func (r *Reviewer) PayeeWarnings(ctx context.Context, rows []Row) []Warning {
	var payers []chain.Address
	for _, row := range rows {
		if row.From != row.To {
			payers = addMissing(payers, row.From)
		}
	}
	return append(r.frozenWarnings(ctx, rows), r.SigningKeyWarnings(ctx, payers, rows)...)
}

func (r *Reviewer) frozenWarnings(ctx context.Context, rows []Row) (warnings []Warning) {
	if r.readFreezes(ctx, rows) != nil {
		warnings = append(warnings, Warning{Text: notChecked("a frozen holding")})
	}

	var frozen []Row
	for _, row := range rows {
		if r.holdings[holding{row.From, row.Asset}].Frozen {
			warnings = addMissing(warnings, Warning{Text: fmt.Sprintf("the account %s is frozen, so it cannot pay", row.From)})
		}
		if r.holdings[holding{row.To, row.Asset}].Frozen {
			frozen = append(frozen, row)
		}
	}

	const until = "until the asset's issuer unfreezes it"
	switch {
	case len(frozen) == 0:
		return warnings
	case len(rows) == 1:
		text := fmt.Sprintf("the payee %s is frozen, so the payment is held up %s", frozen[0].To, until)
		return append(warnings, About(frozen, text))
	}
	text := fmt.Sprintf("a payee is frozen: %s. That holds up other rows too, %s", describeRows(frozen), until)
	return append(warnings, About(frozen, text))
}

// holding is an asset in an account.
type holding struct {
	account chain.Address
	asset   chain.AssetID
}

// readFreezes reads the holdings of the parties of some rows, in the assets that can be frozen.
func (r *Reviewer) readFreezes(ctx context.Context, rows []Row) error {
	parties := map[chain.AssetID][]chain.Address{}
	for _, row := range rows {
		parties[row.Asset] = append(parties[row.Asset], row.From, row.To)
	}

	for id, accounts := range parties {
		asset, err := r.catalog.Numbered(ctx, id)
		if err == nil && id != chain.POS && asset.Control != api.ControlNone {
			err = r.readHoldings(ctx, asset, distinct(accounts))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// SigningKeyWarnings has a warning for each of the accounts whose keys some rows pay. At the first account that no node
// shows, it stops with a warning about that.
func (r *Reviewer) SigningKeyWarnings(ctx context.Context, accounts []chain.Address, rows []Row) (warnings []Warning) {
	err := r.lookUp(ctx, func(ctx context.Context, nodes *client.Client) error {
		for _, address := range accounts {
			if r.accounts[address] == nil {
				account, err := nodes.Account(ctx, address, false)
				if err != nil {
					return err
				}
				r.accounts[address] = account
			}
			warnings = append(warnings, paysKeysOf(address, r.accounts[address].CurrentKeys().Keys, rows)...)
		}
		return nil
	})
	if err != nil && len(rows) > 0 {
		warnings = append(warnings, Warning{Text: notChecked("being signing keys")})
	}
	return warnings
}

// paysKeysOf has a warning if some rows pay the signing keys of an account.
func paysKeysOf(address chain.Address, keys []chain.Address, rows []Row) []Warning {
	var toKeys []Row
	for _, row := range rows {
		if row.To != address && row.To != row.From && slices.Contains(keys, row.To) {
			toKeys = append(toKeys, row)
		}
	}

	const advice = "Its owner may be unable to spend from it: ask for the address of their account"
	switch {
	case len(toKeys) == 0:
		return nil
	case len(rows) == 1:
		return []Warning{About(toKeys, fmt.Sprintf("the payee %s is a signing key of %s. %s", toKeys[0].To, address, advice))}
	}
	return []Warning{About(toKeys, fmt.Sprintf("a payee is a signing key of %s: %s. %s", address, describeRows(toKeys), advice))}
}

// describeRows names the first rows with their payees.
func describeRows(rows []Row) string {
	described := make([]string, len(rows))
	for i, row := range rows {
		described[i] = fmt.Sprintf("%s in row %d", row.To, row.Number)
	}
	return firstOf(described, maxListed)
}
