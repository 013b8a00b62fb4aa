package client

import (
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The lifetime of a transaction and the largest random part of it: in blocks on chains of version 1, in milliseconds on others.
const (
	expiryBlocks, spreadBlocks = 20_000, 1 << 15
	expiryMillis, spreadMillis = 3_600_000, 1 << 20
)

// Expiry returns the default validUntil for a transaction that the account signs now: an hour and some minutes from
// now. Protocol version 1 has no expiry by time, so there it is a height, which a busy chain reaches in 5 to 12 minutes
// and an idle one in some days.
//
// A part of the value is random. Otherwise two programs that choose the same nonce for equal payments could sign the
// same transaction. It would be executed once, and both would report their payment as made.
func Expiry(a *api.Account) uint64 {
	if !knowsTimes(a) {
		return a.Height + expiryBlocks + rand.Uint64N(spreadBlocks)
	}
	return Until(a, expiryMillis*time.Millisecond) + rand.Uint64N(spreadMillis)
}

// Until returns the validUntil, in Unix milliseconds, for a transaction that expires after d. It needs protocol version
// 2 or later. It counts from the local clock or the time of the last block, whichever is later, because an idle chain
// may have made its last block long ago.
func Until(a *api.Account, d time.Duration) uint64 {
	return uint64(max(a.BlockTime.UnixMilli(), time.Now().UnixMilli()) + d.Milliseconds())
}

func knowsTimes(a *api.Account) bool { return a.Protocol >= 2 && a.BlockTime != nil }

// Expired reports whether a transaction with this validUntil can no longer get into a block. It judges by the height
// and the block time at which the account was read, not by the local clock.
func Expired(a *api.Account, validUntil uint64) bool {
	rules, now := chain.ParamsV1(), uint64(0)
	if knowsTimes(a) {
		rules, now = chain.DefaultParams(), uint64(a.BlockTime.UnixMilli())
	}
	return rules.Expired(validUntil, a.Height+1, now+1)
}

// Fee returns the minimum fee that the node has reported with an account.
func Fee(a *api.Account) uint64 {
	if a.MinFee == nil { // the schema does not require it
		return 0
	}
	return uint64(*a.MinFee)
}
