package review

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
)

// issueWarnings says what a lost or stolen key of the issuer would do to a new asset.
func issueWarnings(ctx context.Context, nodes *client.Client, tx *chain.Tx, reader audience.Audience) ([]string, error) {
	issue, err := tx.Issue()
	if err != nil {
		return nil, err
	}
	account, err := nodes.Account(ctx, tx.From, false)
	if err != nil {
		return nil, err
	}

	var warnings []string
	keys := account.CurrentKeys()
	if risk := riskOfOneKey(keys.Admin, len(keys.Keys)); risk != "" {
		warnings = append(warnings, risk+". Let 2 of 3 keys administer the issuer: see docs/lost-keys.md#an-issuer")
	}
	if issue.Limit == chain.MaxSupply {
		remedy := reader.Choose("--limit sets a lower one", "Ask for an issue with a lower one")
		warnings = append(warnings, fmt.Sprintf("the issuer's keys can mint up to %s %s, and this limit never changes. %s",
			chain.FormatAmount(issue.Limit, issue.Decimals), issue.Name, remedy))
	}
	return warnings, nil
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
