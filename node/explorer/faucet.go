package explorer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/labstack/echo/v4"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// The amount of one gift, how many gifts are possible at once, and the rate in the long run, for all visitors together.
const (
	faucetAmount = 10 * chain.UnitsPerPOS
	faucetBurst  = 20
	faucetRate   = rate.Limit(0.2) // a second
)

// The longest time that a gift may wait in the pool: in blocks for version 1 of the protocol, otherwise in milliseconds.
const (
	faucetBlocks = 1000
	faucetMillis = 10 * 60 * 1000
)

// faucet sends test tokens from an account.
type faucet struct {
	key     keys.PrivateKey
	backend httpapi.Backend
	gifts   *rate.Limiter
	origin  http.CrossOriginProtection

	mu sync.Mutex // one nonce after the other
}

func (f *faucet) serve(c echo.Context) error {
	if err := f.origin.Check(c.Request()); err != nil {
		return httpapi.Fail(api.CodeBadRequest, "the faucet accepts only requests from its own page")
	}
	const longest = 4 << 10
	if err := httpapi.LimitBody(c, longest); err != nil {
		return err
	}
	to, err := chain.ParseAddress(c.FormValue("to"))
	if err != nil {
		return httpapi.Fail(api.CodeBadParameter, err.Error())
	}
	if !f.gifts.Allow() {
		return httpapi.Fail(api.CodeRateLimited, "the faucet has given away its tokens of the last minutes: try again later")
	}
	id, err := f.give(c.Request().Context(), to)
	if err != nil {
		return err
	}
	return redirect(c, "/transactions/"+id.String())
}

func (f *faucet) give(ctx context.Context, to chain.Address) (id chain.Hash, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	ch := f.backend.Chain()
	own, err := ch.Account(ctx, f.key.Public(), false)
	if err != nil {
		return id, fmt.Errorf("give test tokens: %w", err)
	}
	tx := chain.Tx{
		Kind: chain.TxTransfer, From: own.Address, Nonce: own.NextNonce, To: to, Amount: faucetAmount, Fee: uint64(*own.MinFee),
		ValidUntil: own.Height + faucetBlocks, Memo: []byte("faucet"),
	}
	if own.Protocol >= 2 {
		tx.ValidUntil = uint64(max(own.BlockTime.UnixMilli(), time.Now().UnixMilli())) + faucetMillis
	}
	id, err = ch.Submit(ctx, chain.SignTx(ch.Status().GenesisHash, &tx, f.key.Sign))
	if refusal, ok := errors.AsType[*chain.Refusal](err); ok && refusal.Code == chain.RefusedBalance {
		return id, httpapi.Fail(api.CodeUnavailable, "the faucet is empty")
	}
	return id, err
}
