package payer

import (
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// Expiry is how long a transaction is valid. The zero value leaves that to the engine.
type Expiry struct {
	Given bool          // the caller has chosen At or After
	At    uint64        // a height, or Unix milliseconds; 0: no limit
	After time.Duration // from now; 0: see At
}

// resolve returns the validUntil of a transaction that the owner of an account signs now.
func (x Expiry) resolve(a *api.Account) (uint64, error) {
	switch {
	case !x.Given:
		return client.Expiry(a), nil
	case a.Protocol < 2 && (x.After > 0 || x.At >= chain.FirstTime):
		return 0, fmt.Errorf("--valid-until: this network has protocol version 1, which knows no times: give a height; the last is %d",
			a.Height)
	case x.After > 0:
		return client.Until(a, x.After), nil
	}
	return x.At, nil
}

// resolveFinite is [Expiry.resolve] for a transaction that must expire.
func (x Expiry) resolveFinite(a *api.Account) (uint64, error) {
	validUntil, err := x.resolve(a)
	if err == nil && validUntil == 0 {
		return 0, errors.New("--valid-until 0: this transaction must expire, like all that have a name: give a time such as 2h")
	}
	return validUntil, err
}

// MayStillHappen reports whether a transaction of an account can get into a later block.
func MayStillHappen(account *api.Account, tx *chain.Tx) bool {
	return tx.From == account.Address && tx.Nonce > account.Nonce && !client.Expired(account, tx.ValidUntil)
}
