package explorer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// How much the pages list.
const (
	pageLots     = 200
	pageTxs      = 50
	pageFairness = 200
)

// blockPage has a block, its lottery and its transactions.
type blockPage struct {
	*httpapi.Block
	Lottery    *lottery
	Txs        []shownTx
	From, Next int // places of the first transaction and of the one after the last; Next is 0 on the last page
	Newest     uint64
	First      uint64 // whose block is here
	Members    int    // of its validator set
}

func (e *Explorer) block(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	b, err := e.findBlock(ctx, c.Param("id"))
	if err != nil {
		return err
	}
	h := &b.Block.Header
	round, err := number(c, "round", h.Round, chain.MaxRound)
	if err != nil {
		return err
	}
	from, err := number(c, "from", 0, chain.MaxBlockTxs)
	if err != nil {
		return err
	}
	d, err := ch.Draw(ctx, h.Height, round)
	if err != nil {
		return err
	}
	body := blockPage{Block: b, Lottery: lotteryOf(d, round == h.Round, pageLots), Newest: ch.Tip(), First: e.backend.Node().FirstHeight, Members: d.Set.Len()}
	count := len(b.Block.Txs)
	body.From = min(int(from), count)
	to := min(body.From+pageTxs, count)
	for i, raw := range b.Block.Txs[body.From:to] {
		t, err := shownTxOf(&httpapi.Tx{Raw: raw, Final: true, Height: h.Height, Index: body.From + i})
		if err != nil {
			return fmt.Errorf("block %d: %w", h.Height, err)
		}
		body.Txs = append(body.Txs, *t)
	}
	if to < count {
		body.Next = to
	}
	height := strconv.FormatUint(h.Height, 10)
	return e.show(c, http.StatusOK, "block.html", page{Title: "Block " + height, JSON: "/blocks/" + height, Body: &body})
}

func (e *Explorer) findBlock(ctx context.Context, id string) (*httpapi.Block, error) {
	ch := e.backend.Chain()
	var hash chain.Hash
	if hash.UnmarshalText([]byte(id)) == nil {
		b, err := ch.BlockByHash(ctx, hash)
		if errors.Is(err, httpapi.ErrNotFound) {
			err = httpapi.Fail(api.CodeBlockNotFound, "no final block here has this hash")
		}
		return b, err
	}
	height, err := strconv.ParseUint(id, 10, 64)
	if err != nil || height == 0 {
		return nil, httpapi.Fail(api.CodeBadParameter, "a block is named by its height, from 1, or by its hash of 64 hexadecimal digits")
	}
	b, err := ch.BlockAt(ctx, height)
	if errors.Is(err, httpapi.ErrNotFound) {
		err = httpapi.Fail(api.CodeBlockNotFound, fmt.Sprintf("there is no block %s yet; the newest is %s", count(height), count(ch.Tip())))
	}
	return b, err
}

// number reads a query parameter.
func number(c echo.Context, name string, normal, most uint64) (uint64, error) {
	given := c.QueryParam(name)
	if given == "" {
		return normal, nil
	}
	n, err := strconv.ParseUint(given, 10, 64)
	if err != nil || n > most {
		return 0, httpapi.Fail(api.CodeBadParameter, fmt.Sprintf("%s must be a number from 0 to %s", name, count(most)))
	}
	return n, nil
}

// shownTx is a transaction and where it is.
type shownTx struct {
	chain.Tx
	ID     chain.Hash
	Final  bool
	Height uint64
	Index  int
	Size   int
}

func shownTxOf(tx *httpapi.Tx) (*shownTx, error) {
	t, err := chain.DecodeTx(tx.Raw)
	if err != nil {
		return nil, err
	}
	return &shownTx{Tx: t.Tx, ID: t.Tx.ID(), Final: tx.Final, Height: tx.Height, Index: tx.Index, Size: len(tx.Raw)}, nil
}

// txPage is a transaction. While it waits, Missing are the nonces that its sender has to use first.
type txPage struct {
	shownTx
	Missing []uint64
	Made    time.Time // its block; zero while it waits
}

func (e *Explorer) transaction(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	var id chain.Hash
	if id.UnmarshalText([]byte(c.Param("id"))) != nil {
		return httpapi.Fail(api.CodeBadParameter, "a transaction is named by its id of 64 hexadecimal digits")
	}
	height := ch.Tip()
	tx, err := ch.Tx(ctx, id)
	if errors.Is(err, httpapi.ErrNotFound) {
		return httpapi.Fail(api.CodeTxNotFound, "this node knows no transaction with this id: it may not have arrived yet, was refused, or is older than what the node keeps")
	}
	if err != nil {
		return err
	}
	t, err := shownTxOf(tx)
	if err != nil {
		return fmt.Errorf("transaction %s: %w", id, err)
	}
	body := txPage{shownTx: *t}
	if !t.Final {
		body.Missing = ch.MissingNonces(id)
	} else {
		b, err := ch.BlockAt(ctx, t.Height)
		if err != nil {
			return err
		}
		body.Made = time.UnixMilli(int64(b.Block.Header.Time))
	}
	return e.show(c, http.StatusOK, "transaction.html", page{Title: "Transaction " + id.Short(), Live: !t.Final, Height: height, JSON: "/transactions/" + id.String(), Body: &body})
}

// validatorsPage has the validators of the next block, the others with the reason, and their luck.
type validatorsPage struct {
	*api.Validators
	Members, Others []api.Validator
	Fairness        *fairness
	More, MoreOut   int // that are not listed
	status          api.Status
}

// Tolerance says whether the chain survives one more failure.
func (p *validatorsPage) Tolerance() tolerance { return toleranceOf(&p.status) }

// Needs reports whether the chain halts if a validator stops.
func (p *validatorsPage) Needs(v *api.Validator) bool { return isIndispensable(v, &p.status) }

func (e *Explorer) validators(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	v, err := ch.Validators(ctx, 0)
	if err != nil {
		return err
	}
	blocks, _, err := e.recent.list(ctx, ch)
	if err != nil {
		return err
	}
	slices.SortStableFunc(v.Validators, func(a, b api.Validator) int { return cmp.Compare(b.Stake, a.Stake) })
	members := sort.Search(len(v.Validators), func(i int) bool { return v.Validators[i].Stake == 0 })
	body := validatorsPage{Validators: v, Fairness: fairnessOf(blocks, pageFairness), status: ch.Status()}
	body.Members, body.More = upTo(pageLots, v.Validators[:members])
	body.Others, body.MoreOut = upTo(pageLots, v.Validators[members:])
	return e.show(c, http.StatusOK, "validators.html", page{Title: "Validators", Live: true, Height: v.Height - 1, JSON: "/validators", Body: &body})
}

func upTo[T any](most int, all []T) (some []T, more int) {
	n := min(most, len(all))
	return all[:n], len(all) - n
}

func (e *Explorer) rules(c echo.Context) error {
	r, err := e.backend.Chain().Rules(c.Request().Context())
	if err != nil {
		return err
	}
	return e.show(c, http.StatusOK, "rules.html", page{Title: "Rules", Live: true, Height: r.Height, JSON: "/params", Body: r})
}

// search redirects to the page of a height, a hash, an id, an address or the name of an account.
func (e *Explorer) search(c echo.Context) error {
	q := strings.TrimSpace(c.QueryParam("q"))
	if height, err := strconv.ParseUint(strings.NewReplacer(",", "", " ", "", "#", "").Replace(q), 10, 64); err == nil && len(q) < 32 {
		return redirect(c, "/blocks/"+strconv.FormatUint(height, 10))
	}
	switch named := e.names().accountsNamed(q); {
	case len(named) == 1:
		return redirect(c, "/accounts/"+named[0].String())
	case len(named) > 1:
		return httpapi.Fail(api.CodeBadParameter, "several accounts have this name: search for the address")
	}
	if address, err := chain.ParseAddress(q); err == nil {
		return redirect(c, "/accounts/"+address.String())
	} else if strings.HasPrefix(strings.ToLower(q), "pos1") {
		return httpapi.Fail(api.CodeBadParameter, err.Error())
	}
	var hash chain.Hash
	if hash.UnmarshalText([]byte(strings.ToLower(q))) != nil {
		return httpapi.Fail(api.CodeBadParameter, "search for the height or the hash of a block, the id of a transaction, "+
			"or the name or address of an account; a memo is found on its account's page")
	}
	_, err := e.backend.Chain().BlockByHash(c.Request().Context(), hash)
	switch {
	case err == nil:
		return redirect(c, "/blocks/"+hash.String())
	case errors.Is(err, httpapi.ErrNotFound):
		return redirect(c, "/transactions/"+hash.String())
	}
	return err
}
