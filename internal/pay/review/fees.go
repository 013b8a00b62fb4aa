package review

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// An account is warned when its POS cover the fees of fewer payments than these, or of fewer runs like the present one.
const (
	fewPayments = 1000
	fewRuns     = 10
)

// FeeWarning warns if little POS for fees is left after a sender has made some payments, whose fees add up to fee. It
// is "" otherwise, and asks no node. from may be nil.
func FeeWarning(from *api.Account, fee uint64, parts []chain.Part, reader audience.Audience) string {
	if from == nil || client.Fee(from) == 0 {
		return ""
	}

	free := uint64(from.Balance)
	for _, p := range parts {
		if p.Asset != chain.POS || p.From != from.Address || p.To == p.From {
			continue
		}
		if p.Amount > free {
			return "" // the amount is what is missing
		}
		free -= p.Amount
	}
	if free < fee {
		has := fmt.Sprintf("the account %s has only %s POS", from.Address, chain.FormatPOS(free))
		if free < uint64(from.Balance) {
			has = "after paying, " + has
		}
		return fmt.Sprintf("%s for the fee of %s POS. %s", has, chain.FormatPOS(fee), refillAdvice(reader))
	}

	payments := max(uint64(len(parts)), 1)
	left := (free - fee) / max(fee/payments, 1)
	if left >= max(fewPayments, fewRuns*payments) {
		return ""
	}
	return fmt.Sprintf("after this, the account %s has %s. %s", from.Address, feesLeft(free-fee, left), refillAdvice(reader))
}

// AccountFeeWarnings is [FeeWarning] for accounts whose next payments are not known: it assumes single payments of an
// asset. It reads each account, and stops at the first that no node shows.
func AccountFeeWarnings(
	ctx context.Context, nodes *client.Client, accounts []chain.Address, reader audience.Audience,
) (warnings []string) {
	ctx, cancel := withLookupLimit(ctx)
	defer cancel()

	for _, address := range accounts {
		account, err := quietly(nodes).Account(ctx, address, false)
		if err != nil {
			break
		}
		balance, fee := uint64(account.Balance), client.Fee(account)*(1+uint64(account.CurrentKeys().Pay))
		if fee > 0 && balance/fee < fewPayments {
			left := feesLeft(balance, balance/fee)
			warnings = append(warnings, fmt.Sprintf("the account %s has %s. %s", address, left, refillAdvice(reader)))
		}
	}
	return warnings
}

func feesLeft(balance, payments uint64) string {
	enough := fmt.Sprintf("%d more payments", payments)
	switch payments {
	case 0:
		enough = "no further payment"
	case 1:
		enough = "1 more payment"
	}
	return fmt.Sprintf("%s POS, which covers the fee of %s", chain.FormatPOS(balance), enough)
}

func refillAdvice(reader audience.Audience) string {
	return reader.Choose("Send POS to it", "Ask the desk's administrator to send POS to it")
}
