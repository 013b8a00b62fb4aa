package view

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/node/chain"
)

// IsStrangerToTreasury reports whether a key is known to have never signed for the treasury: it is not that of the
// address, and the account has never changed its keys. account and protocol are nil if they are unknown.
func IsStrangerToTreasury(
	key, treasury chain.Address, account *chainclient.Account, protocol *v1alpha1.ProtocolStatus,
) bool {
	switch {
	case key == treasury:
		return false
	case treasury.IsZero():
		return true
	case account != nil:
		return !account.KeysChanged
	}
	return protocol != nil && uint64(protocol.Version) < chain.Version3
}
