package review

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// maxListed is how many lookalikes or rows a warning names.
const maxListed = 3

// confusable maps lower-case characters that are easy to mistake for each other to one of them.
var confusable = strings.NewReplacer("0", "o", "1", "i", "l", "i", "2", "z", "5", "s", "8", "b", "rn", "m", "vv", "w")

// looksLike reports whether two IDs are of different assets with the same or a confusable symbol.
func looksLike(a, b string) bool { return a != b && outline(a) == outline(b) }

func outline(asset string) string {
	symbol, _, _ := strings.Cut(asset, ".")
	return confusable.Replace(strings.ToLower(symbol))
}

// lookalikeWarnings has a warning for each asset of a deal that looks like one that its recipients or the approvers hold.
// It also warns if they hold both, since anyone can send them some of an imitation beforehand.
func (r *Reviewer) lookalikeWarnings(ctx context.Context, tx *chain.Tx) []string {
	ids, parties := partiesByAsset(tx)
	if len(ids) == 0 {
		return nil
	}

	var everyone []chain.Address
	for _, id := range ids {
		everyone = addMissing(everyone, parties[id]...)
	}
	complete, _ := r.read(ctx, everyone) // an error makes it incomplete

	var warnings []string
	for _, id := range ids {
		asset, err := r.catalog.Numbered(ctx, id) // the command reads it anyway, and the catalog keeps it
		if err != nil {
			complete = false
			break
		}
		if warning := lookalikeWarning(asset, parties[id], r.balances); warning != "" {
			warnings = append(warnings, warning)
		}
	}
	if !complete {
		warnings = append(warnings, "not all holdings could be compared with the assets of this deal: check their IDs")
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

// lookalikeWarning is "" if none of the parties holds a lookalike of the asset.
func lookalikeWarning(asset amounts.Asset, parties []chain.Address, balances map[chain.Address][]api.Balance) string {
	var holders []chain.Address
	var lookalikes []string
	for _, party := range parties {
		for _, held := range balances[party] {
			if held.Amount != 0 && looksLike(asset.Name, held.Asset) {
				holders = addMissing(holders, party)
				lookalikes = addMissing(lookalikes, held.Asset)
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
