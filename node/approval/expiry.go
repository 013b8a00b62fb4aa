package approval

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
)

const (
	usualValidity    = 7 * 24 * time.Hour
	exchangeValidity = time.Hour
	// longestOption is how long an account lets another one decide whether it gives, unless it accepts more.
	longestOption = 2 * time.Hour
)

// ErrLongExpiry means that an account would give under an expiry that it has not accepted. Only the sender can cancel a
// transaction, and any holder of the complete file can send it until then.
var ErrLongExpiry = errors.New("the transaction is valid for more than two hours, and only its sender can cancel it")

// Validity is for how long a new file should be valid: seven days, or an hour if an account other than the sender gives.
func Validity(tx *chain.Tx) time.Duration {
	if slices.ContainsFunc(tx.Payments(), func(p chain.Part) bool { return p.From != tx.From }) {
		return exchangeValidity
	}
	return usualValidity
}

// CheckExpiry returns an [ErrLongExpiry] if account gives in another account's transaction that is valid for more than
// two hours after now. accepted is a later validUntil to which the account agrees, or 0.
func CheckExpiry(tx *chain.Tx, account chain.Address, now time.Time, accepted uint64) error {
	gives := slices.ContainsFunc(tx.Payments(), func(p chain.Part) bool { return p.From == account })
	if account == tx.From || !gives {
		return nil
	}

	isTime := tx.ValidUntil >= chain.FirstTime // the time of a future height is unknown
	soon := isTime && tx.ValidUntil <= uint64(now.Add(longestOption).UnixMilli())
	covered := isTime == (accepted >= chain.FirstTime) && tx.ValidUntil <= accepted
	if tx.ValidUntil != 0 && (soon || covered) {
		return nil
	}
	return fmt.Errorf("%w: its expiry is %s", ErrLongExpiry, chain.FormatUntil(tx.ValidUntil))
}
