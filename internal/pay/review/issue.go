package review

import (
	"context"
	"fmt"
	"net/url"

	"github.com/posnet/posnet/node/chain"
)

// issueWarnings says whether the issuer has such an asset already, and what a lost or stolen key would do to the new one.
func (r *Reviewer) issueWarnings(ctx context.Context, tx *chain.Tx) ([]string, error) {
	issue, err := tx.Issue()
	if err != nil {
		return nil, err
	}
	account, err := r.nodes.Account(ctx, tx.From, false)
	if err != nil {
		return nil, err
	}

	var warnings []string
	if earlier := r.earlierIssues(ctx, tx, issue.Name); len(earlier) > 0 {
		warnings = append(warnings, fmt.Sprintf("this account has already issued %s, and this makes another asset with such "+
			"letters. For more of an asset, its issuer pays with it", firstOf(earlier, maxListed)))
	}
	keys := account.CurrentKeys()
	if risk := riskOfOneKey(keys.Admin, len(keys.Keys)); risk != "" {
		warnings = append(warnings, risk+". Let 2 of 3 keys administer the issuer: see docs/lost-keys.md#an-issuer")
	}
	if issue.Limit == chain.MaxSupply {
		remedy := r.reader.Choose("--limit sets a lower one", "Ask for an issue with a lower one")
		warnings = append(warnings, fmt.Sprintf("the issuer's keys can mint up to %s %s, and this limit never changes. %s",
			chain.FormatAmount(issue.Limit, issue.Decimals), issue.Name, remedy))
	}
	return warnings, nil
}

// earlierIssues lists the assets of an issuer whose letters look like the new ones, as far as the nodes tell in time.
// An asset is among its issuer's balances only once it is minted, so this also reads the issuer's latest transactions.
func (r *Reviewer) earlierIssues(ctx context.Context, tx *chain.Tx, letters string) (names []string) {
	_, _ = r.read(ctx, []chain.Address{tx.From})
	for _, held := range r.balances[tx.From] {
		if isOwed := held.Amount < 0; isOwed && looksLike(letters, held.Asset) {
			names = append(names, held.Asset)
		}
	}

	ctx, cancel := withLookupLimit(ctx)
	defer cancel()
	sent, err := quietly(r.nodes).History(ctx, tx.From, url.Values{"direction": {"out"}, "kinds": {"all"}, "limit": {"100"}})
	if err != nil {
		return names
	}
	for _, t := range sent.Transactions {
		if t.Tx.Issue != nil && looksLike(letters, t.Tx.Asset) {
			names = addMissing(names, t.Tx.Asset)
		}
	}
	return names
}

// riskOfOneKey is empty if an issuer survives both the loss and the theft of one key. admin of its keys can mint.
func riskOfOneKey(admin, keys int) string {
	switch {
	case keys == 1:
		return "the issuer has one key: its loss ends minting, and a thief can mint and lock the issuer out"
	case admin == 1:
		return "the thief of one key of the issuer can mint, and lock the issuer out"
	case admin == keys:
		return "the loss of one key of the issuer ends minting"
	}
	return ""
}
