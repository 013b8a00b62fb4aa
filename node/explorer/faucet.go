package explorer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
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

const (
	// doubleTap is how long a form without its script counts as sent already.
	doubleTap = 2 * time.Second
	// rememberedGifts is how many gifts a second tap is compared with: at least those of the last 15 minutes.
	rememberedGifts = 200
)

var errFaucetResting = errors.New("the faucet has given away its tokens of the last minutes: try again later")

// faucet sends test tokens from an account.
type faucet struct {
	key     keys.PrivateKey
	backend httpapi.Backend
	gifts   *rate.Limiter
	origin  http.CrossOriginProtection

	mu    sync.Mutex // one nonce after the other
	given []gift     // the latest, oldest first
}

// gift is a request that the faucet has paid.
type gift struct {
	to   chain.Address
	form string // the value that assets/faucet.js gives a form each time that it is shown; "" without that script
	at   time.Time
	id   chain.Hash
}

// repeats reports whether a request is the second tap on the form that has asked for an earlier gift.
func (g *gift) repeats(earlier gift) bool {
	isSameForm := g.to == earlier.to && g.form == earlier.form
	return isSameForm && (g.form != "" || g.at.Sub(earlier.at) < doubleTap)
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
	if to == f.key.Public() {
		return refuse(http.StatusBadRequest, "this is the faucet's own account: enter yours")
	}

	wanted := gift{to: to, form: httpapi.ShortenTyped(c.FormValue("form")), at: e.now()}
	id, err := f.giveOnce(c.Request().Context(), wanted, c.Request().Form.Has("form"))
	refusal, isRefused := errors.AsType[*chain.Refusal](err)
	switch {
	case errors.Is(err, errFaucetResting):
		return refuse(http.StatusTooManyRequests, err.Error())
	case isRefused && refusal.Code == chain.RefusedBalance:
		return refuse(http.StatusServiceUnavailable, "the faucet is empty")
	case isRefused:
		return refuse(api.StatusOf(string(refusal.Code)), refusal.Message)
	case err != nil:
		return err
	}
	return redirect(c, "/transactions/"+id.String())
}

// giveOnce answers a form that is sent twice with its first gift. A program sends no form, and each of its requests pays.
func (f *faucet) giveOnce(ctx context.Context, g gift, isForm bool) (id chain.Hash, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if at := slices.IndexFunc(f.given, g.repeats); at >= 0 && isForm {
		return f.given[at].id, nil
	}
	if !f.gifts.Allow() {
		return id, errFaucetResting
	}

	g.id, err = f.give(ctx, g.to)
	if err == nil && isForm {
		f.given = append(f.given[max(0, len(f.given)+1-rememberedGifts):], g)
	}
	return g.id, err
}

func (f *faucet) give(ctx context.Context, to chain.Address) (id chain.Hash, err error) {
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
