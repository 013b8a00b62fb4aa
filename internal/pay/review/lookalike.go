package review

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

const (
	// lookupLimit is how long a payment waits for the holdings of its parties.
	lookupLimit = 3 * time.Second
	// maxHoldings is how many holdings are read for each [api.MaxAccounts] accounts.
	maxHoldings = 2000
	// maxListed is how many lookalikes a warning names.
	maxListed = 3
)

// confusable maps lower-case characters that are easy to mistake for each other to one of them.
var confusable = strings.NewReplacer("0", "o", "1", "i", "l", "i", "2", "z", "5", "s", "8", "b", "rn", "m", "vv", "w")

// looksLike reports whether two full names are of different assets with the same or a confusable symbol.
func looksLike(a, b string) bool { return a != b && outline(a) == outline(b) }

func outline(asset string) string {
	symbol, _, _ := strings.Cut(asset, ".")
	return confusable.Replace(strings.ToLower(symbol))
}

// lookalikeWarnings has a warning for each asset of a deal that looks like one that its recipients or the approvers hold.
// It also warns if they hold both, since anyone can send them some of an imitation beforehand.
func lookalikeWarnings(ctx context.Context, nodes *client.Client, catalog *amounts.Catalog, tx *chain.Tx) []string {
	ids, parties := partiesByAsset(tx)
	if len(ids) == 0 {
		return nil
	}

	var everyone []chain.Address
	for _, id := range ids {
		everyone = addMissing(everyone, parties[id]...)
	}
	holdings, complete := readHoldings(ctx, nodes, everyone)

	var warnings []string
	for _, id := range ids {
		asset, err := catalog.Numbered(ctx, id) // the command reads it anyway, and the catalog keeps it
		if err != nil {
			complete = false
			break
		}
		if warning := lookalikeWarning(asset, parties[id], holdings); warning != "" {
			warnings = append(warnings, warning)
		}
	}
	if !complete {
		warnings = append(warnings, "not all holdings could be compared with the assets of this deal: check their full names")
	}
	return warnings
}

// partiesByAsset lists the assets of a deal except POS, and for each its recipients and all accounts that approve.
func partiesByAsset(tx *chain.Tx) ([]chain.AssetID, map[chain.AssetID][]chain.Address) {
	var ids []chain.AssetID
	parties := map[chain.AssetID][]chain.Address{}
	approvers := []chain.Address{tx.From}
	for _, p := range tx.Payments() {
		approvers = addMissing(approvers, p.From)
		if p.Asset != chain.POS {
			ids = addMissing(ids, p.Asset)
			parties[p.Asset] = addMissing(parties[p.Asset], p.To)
		}
	}

	for _, id := range ids {
		parties[id] = addMissing(parties[id], approvers...)
	}
	return ids, parties
}

func addMissing[T comparable](list []T, values ...T) []T {
	for _, value := range values {
		if !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	return list
}

// readHoldings returns the names of the assets that accounts hold or have minted. For the largest deal it makes three
// requests, without retries. It leaves most of the remaining time to the payment.
func readHoldings(
	ctx context.Context, nodes *client.Client, accounts []chain.Address,
) (holdings map[chain.Address][]string, complete bool) {
	limit := lookupLimit
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/5)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	holdings = map[chain.Address][]string{}
	complete = true
	for some := range slices.Chunk(accounts, api.MaxAccounts) {
		query := api.BalanceQuery{Accounts: some, Assets: []string{api.AllAssets}, Limit: maxHoldings}
		page, err := TryBalances(ctx, nodes, query)
		if err != nil {
			return holdings, false
		}

		complete = complete && page.Next == ""
		for _, b := range page.Balances {
			if b.Amount != 0 {
				holdings[b.Account] = append(holdings[b.Account], b.Asset)
			}
		}
	}
	return holdings, complete
}

// lookalikeWarning is "" if none of the parties holds a lookalike of the asset.
func lookalikeWarning(asset amounts.Asset, parties []chain.Address, holdings map[chain.Address][]string) string {
	var holders []chain.Address
	var lookalikes []string
	for _, party := range parties {
		for _, held := range holdings[party] {
			if looksLike(asset.Name, held) {
				holders = addMissing(holders, party)
				lookalikes = addMissing(lookalikes, held)
			}
		}
	}
	if len(holders) == 0 {
		return ""
	}

	return fmt.Sprintf("%s looks like %s, held by %s, but is another asset. Check that its issuer %s is the one you expect",
		asset.Name, firstOf(lookalikes, maxListed), firstOf(holders, 1), asset.Issuer)
}

// firstOf lists at most n values, and counts the others.
func firstOf[T any](values []T, n int) string {
	var listed []string
	for _, value := range values[:min(n, len(values))] {
		listed = append(listed, fmt.Sprint(value))
	}

	text := strings.Join(listed, ", ")
	if len(values) > n {
		text += fmt.Sprintf(" and %d more", len(values)-n)
	}
	return text
}
