package explorer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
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

// faucetForm is the form of the faucet as it was submitted, and why that gave nothing.
type faucetForm struct {
	To, Problem string
}

// useFaucet gives to an address, or to the only account with a name.
func (e *Explorer) useFaucet(c echo.Context) error {
	f := e.faucet
	if err := f.origin.Check(c.Request()); err != nil {
		return httpapi.Fail(api.CodeBadRequest, "the faucet accepts only requests from its own page")
	}
	const longest = 4 << 10
	if err := httpapi.LimitBody(c, longest); err != nil {
		return err
	}

	typed := httpapi.ShortenTyped(strings.TrimSpace(c.FormValue("to")))
	refuse := func(status int, problem string) error {
		return e.show(c, status, "faucet.html", page{Title: "Test tokens", Body: faucetForm{To: typed, Problem: problem}})
	}
	to, err := chain.ParseAddress(typed)
	if named, _ := e.names().find(typed); err != nil && len(named) == 1 {
		to, err = named[0], nil
	}
	if err != nil {
		return refuse(http.StatusBadRequest, err.Error())
	}
	if !f.gifts.Allow() {
		return refuse(http.StatusTooManyRequests, "the faucet has given away its tokens of the last minutes: try again later")
	}

	id, err := f.give(c.Request().Context(), to)
	refusal, isRefused := errors.AsType[*chain.Refusal](err)
	switch {
	case isRefused && refusal.Code == chain.RefusedBalance:
		return refuse(http.StatusServiceUnavailable, "the faucet is empty")
	case isRefused:
		return refuse(api.StatusOf(string(refusal.Code)), refusal.Message)
	case err != nil:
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
	return ch.Submit(ctx, chain.SignTx(ch.Status().GenesisHash, &tx, f.key.Sign))
}
