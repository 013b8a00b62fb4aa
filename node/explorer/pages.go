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

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// How much the pages list.
const (
	pageLots     = 200
	pageTxs      = 50
	pageFairness = 200
	rowTotals    = 3 // of a deal in the table of a block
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

	Recovery *shownRecovery // that it contains, or nil
	Carried  bool           // by the recovery in the next block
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

	node := e.backend.Node()
	body := blockPage{Block: b, Lottery: lotteryOf(d, round == h.Round, pageLots), Newest: ch.Tip(), First: node.FirstHeight, Members: d.Set.Len()}
	body.Recovery = shownRecoveryOf(b.Block)
	body.Carried = node.Recovery != nil && isCarried(ctx, ch, h.Height)

	count := len(b.Block.Txs)
	body.From = min(int(from), count)
	to := min(body.From+pageTxs, count)
	catalog := assets.NewCatalog(ch)
	for i, raw := range b.Block.Txs[body.From:to] {
		final := &httpapi.Tx{Raw: raw, Final: true, Height: h.Height, Index: body.From + i}
		t, err := shownTxOf(ctx, catalog, final, rowTotals)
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

// IsBehind reports whether a listed member of an owner is too far behind to vote.
func (p *validatorsPage) IsBehind(owner string) bool {
	return slices.ContainsFunc(p.Members, func(v api.Validator) bool { return v.Trailing && v.Owner == owner })
}

func (e *Explorer) validators(c echo.Context) error {
	ctx, ch := c.Request().Context(), e.backend.Chain()
	v, err := ch.Validators(ctx, 0)
	if err != nil {
		return err
	}
	status := ch.Status()
	blocks, _, err := e.recent.list(ctx, ch)
	if err != nil {
		return err
	}
	slices.SortStableFunc(v.Validators, func(a, b api.Validator) int { return cmp.Compare(b.Stake, a.Stake) })
	members := sort.Search(len(v.Validators), func(i int) bool { return v.Validators[i].Stake == 0 })
	body := validatorsPage{Validators: v, Fairness: fairnessOf(upToHeight(blocks, v.Height-1), pageFairness), status: status}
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
