package client

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/notary"
)

func get[T any](ctx context.Context, c *Client, path string, query url.Values) (*T, error) {
	out := new(T)
	if err := c.call(ctx, http.MethodGet, path, query, nil, out); err != nil {
		return nil, err
	}
	return out, nil
}

// Ping returns nil if the API answers.
func (c *Client) Ping(ctx context.Context) error {
	_, err := get[api.Pong](ctx, c, "/ping/", nil)
	return err
}

// Node is who the node is and what it is doing.
func (c *Client) Node(ctx context.Context) (*api.Node, error) {
	return get[api.Node](ctx, c, "/node", nil)
}

// Attest has the node prove its identity under the secret of a ceremony; nonce
// is [chain.NonceBytes] fresh random bytes. [chain.Attestation.Check] checks it.
func (c *Client) Attest(ctx context.Context, nonce []byte) (*chain.Attestation, error) {
	out := new(chain.Attestation)
	return out, c.call(ctx, http.MethodPost, "/node/attest", nil, api.AttestRequest{Nonce: hex.EncodeToString(nonce)}, out)
}

// Status is the state of the chain.
func (c *Client) Status(ctx context.Context) (*api.Status, error) {
	return get[api.Status](ctx, c, "/status", nil)
}

// Genesis is the chain's genesis file, parsed; file has its bytes.
func (c *Client) Genesis(ctx context.Context) (g *chain.Genesis, file []byte, err error) {
	err = c.ask(ctx, 0, false, func(ctx context.Context, node *Client) (any, error) {
		if err := node.request(ctx, http.MethodGet, "/genesis", nil, nil, &file); err != nil {
			return nil, err
		}
		if g, err = chain.ParseGenesis(file); err != nil {
			return nil, &unexpectedResponse{address: node.Address(), code: http.StatusOK, text: "GET /genesis with no genesis", err: err, cut: cutOff(file)}
		}
		return nil, nil
	})
	if err != nil {
		return nil, nil, err
	}
	return g, file, nil
}

// Blocks is a page of the chain, newest first. cursor "" is the newest block,
// limit 0 the API's default.
func (c *Client) Blocks(ctx context.Context, cursor string, limit int) (*api.BlockPage, error) {
	return get[api.BlockPage](ctx, c, "/blockchain/", page(cursor, limit))
}

// Block is one block; id is a height, a hash or "latest".
func (c *Client) Block(ctx context.Context, id string) (*api.Block, error) {
	return get[api.Block](ctx, c, "/blocks/"+url.PathEscape(id), nil)
}

// Draw is the lottery of a block; round nil is the one it was forged in.
func (c *Client) Draw(ctx context.Context, id string, round *uint64) (*api.Draw, error) {
	q := url.Values{}
	if round != nil {
		q.Set("round", strconv.FormatUint(*round, 10))
	}
	return get[api.Draw](ctx, c, "/blocks/"+url.PathEscape(id)+"/draw", q)
}

// Account is the balance, nonce and stake of an address.
func (c *Client) Account(ctx context.Context, addr chain.Address, proof bool) (*api.Account, error) {
	q := url.Values{}
	if proof {
		q.Set("proof", "true")
	}
	return get[api.Account](ctx, c, "/accounts/"+addr.String(), q)
}

// StakeOf is what an account has with each validator, and what comes back when.
func (c *Client) StakeOf(ctx context.Context, addr chain.Address) (*api.StakeOfAccount, error) {
	return ofAccount[api.StakeOfAccount](ctx, c, addr, "/stake", nil)
}

// ofAccount gets something below an account. Nodes of 0.1.0 knew nothing there, and took the rest of the path for a part of the address.
func ofAccount[T any](ctx context.Context, c *Client, addr chain.Address, path string, query url.Values) (*T, error) {
	out, err := get[T](ctx, c, "/accounts/"+addr.String()+path, query)
	if e, ok := errors.AsType[*Error](err); ok && e.Code == api.CodeBadParameter && strings.Contains(e.Message, addr.String()+path) {
		e.Code, e.Message = api.CodeNotFound, "the node knows no such request"
	}
	return out, err
}

// Rules are the parameters of the chain as they are now, and what is voted on.
func (c *Client) Rules(ctx context.Context) (*api.Rules, error) {
	return get[api.Rules](ctx, c, "/params", nil)
}

// Validators is the set of a height; 0 is the height being decided.
func (c *Client) Validators(ctx context.Context, height uint64) (*api.Validators, error) {
	q := url.Values{}
	if height > 0 {
		q.Set("height", strconv.FormatUint(height, 10))
	}
	return get[api.Validators](ctx, c, "/validators", q)
}

// Stake is a page of bonds.
func (c *Client) Stake(ctx context.Context, cursor string, limit int) (*api.StakePage, error) {
	return get[api.StakePage](ctx, c, "/stake", page(cursor, limit))
}

// Peers lists the nodes the node is connected to.
func (c *Client) Peers(ctx context.Context) (*api.Peers, error) {
	return get[api.Peers](ctx, c, "/peers", nil)
}

// Pool is a page of the waiting transactions, in order of arrival.
func (c *Client) Pool(ctx context.Context, cursor string, limit int) (*api.PoolPage, error) {
	return get[api.PoolPage](ctx, c, "/transaction/transaction_pool/", page(cursor, limit))
}

// Submit sends a signed transaction in its encoding. It returns when the node
// has accepted it; see [Client.WaitFinal] for more.
func (c *Client) Submit(ctx context.Context, raw []byte) (chain.Hash, error) {
	encoded := hex.EncodeToString(raw)
	var out api.Accepted
	err := c.call(ctx, http.MethodPost, "/transaction/create/", nil, api.CreateRequest{Transaction: &encoded}, &out)
	return out.Id, err
}

// Transaction is a transaction with its status.
func (c *Client) Transaction(ctx context.Context, id chain.Hash) (*api.Transaction, error) {
	return get[api.Transaction](ctx, c, "/transactions/"+id.String(), nil)
}

// Proof shows that a transaction is final, without a node; see [notary.Proof.Check].
func (c *Client) Proof(ctx context.Context, id chain.Hash) (*notary.Proof, error) {
	return get[notary.Proof](ctx, c, "/transactions/"+id.String()+"/proof", nil)
}

// WaitFinal returns the transaction once it is final. It asks again until ctx
// ends, so it outlasts the API's longest wait, and passing refusals.
func (c *Client) WaitFinal(ctx context.Context, id chain.Hash) (*api.Transaction, error) {
	for {
		tx, err := get[api.Transaction](ctx, c, "/transactions/"+id.String(), waitFor(LongPoll))
		switch Code(err) {
		case api.CodeWaitTimeout:
			continue
		case api.CodeTooManyWaiters, api.CodeRateLimited, api.CodeUnavailable:
			if pause(ctx, err) == nil {
				continue
			}
		}
		if ctx.Err() != nil {
			return nil, fmt.Errorf("transaction %s is not final yet; %s: %w", id, c.WhyPending(ctx, id), context.Cause(ctx))
		}
		return tx, err
	}
}

// WhyPending describes what a transaction waits for, also after the deadline of ctx.
func (c *Client) WhyPending(ctx context.Context, id chain.Hash) string {
	if !errors.Is(ctx.Err(), context.Canceled) { // else the user interrupted, and waits for the end
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Second)
		defer cancel()
		if tx, err := c.Transaction(ctx, id); err == nil && len(tx.MissingNonces) > 0 {
			return api.WaitsFor(tx.MissingNonces)
		}
		if s, err := c.Status(ctx); err == nil {
			for _, w := range s.Warnings {
				if w.Reason == api.WarningChainHalted {
					return "it waits for the chain, which has halted: " + w.Message
				}
			}
		}
	}
	return "it still waits and may become final"
}

// pause waits as long as the node asked for.
func pause(ctx context.Context, err error) error {
	wait := time.Second
	if e, ok := errors.AsType[*Error](err); ok && e.RetryAfter > 0 {
		wait = min(e.RetryAfter, 10*time.Second)
	}
	select {
	case <-time.After(wait):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// waitFor is the query that has a node hold a request for so long at most.
func waitFor(d time.Duration) url.Values {
	if d <= 0 {
		return nil
	}
	return url.Values{"wait": {"final"}, "timeout": {d.String()}}
}

func page(cursor string, limit int) url.Values {
	q := url.Values{}
	if cursor != "" {
		q.Set("cursor", cursor)
	}
	if limit > 0 {
		q.Set("limit", strconv.Itoa(limit))
	}
	return q
}

// SubmitBatch sends many signed transactions in their encodings, one after the other. What the node refuses is in the
// answer, by position; an error means that it may have taken any of them.
func (c *Client) SubmitBatch(ctx context.Context, raws [][]byte) (*api.BatchResult, error) {
	size := 0
	for _, raw := range raws {
		size += len(raw) + 3
	}
	body := make([]byte, 0, size)
	for _, raw := range raws {
		body = append(body, chain.Encode(raw)...)
	}
	return c.SubmitSequence(ctx, body)
}

// SubmitSequence is [Client.SubmitBatch] for a batch that is a CBOR sequence of byte strings already.
func (c *Client) SubmitSequence(ctx context.Context, body []byte) (*api.BatchResult, error) {
	out := new(api.BatchResult)
	return out, c.call(ctx, http.MethodPost, "/transaction/batch/", nil, sequence(body), out)
}

// RawBlock is the encoding of a final block. If there is none of this height yet, the node waits for it, as long as wait says and
// a minute at most, before it answers [api.CodeBlockNotFound]; 0 is not to wait.
func (c *Client) RawBlock(ctx context.Context, height uint64, wait time.Duration) ([]byte, error) {
	var raw []byte
	err := c.call(ctx, http.MethodGet, "/blocks/"+strconv.FormatUint(height, 10)+"/raw", waitFor(wait), nil, &raw)
	return raw, err
}

// History is a page of the final transactions of an account; see the API for the query's order, direction, cursor and limit.
func (c *Client) History(ctx context.Context, addr chain.Address, query url.Values) (*api.HistoryPage, error) {
	return ofAccount[api.HistoryPage](ctx, c, addr, "/transactions", query)
}

// Events is what became final from a position on, "" being now; see the API for accounts and blocks. It waits for at most wait, and a minute,
// until there is something.
func (c *Client) Events(ctx context.Context, query url.Values, cursor string, wait time.Duration) (*api.EventPage, error) {
	q := url.Values{}
	maps.Copy(q, query)
	maps.Copy(q, page(cursor, 0))
	maps.Copy(q, waitFor(min(wait, time.Minute)))
	return get[api.EventPage](ctx, c, "/events", q)
}

// Put submits a signed transaction and returns its outcome, for which it waits at most for wait, and a minute. It may be repeated, at any
// node. An error is no outcome: the transaction may have been accepted unless the error has a code of the API.
func (c *Client) Put(ctx context.Context, raw []byte, wait time.Duration) (*api.Outcome, error) {
	tx, err := chain.DecodeTx(raw)
	if err != nil {
		return nil, err
	}
	q := waitFor(min(wait, time.Minute))
	var out *api.Outcome
	err = c.ask(ctx, held(q), true, func(ctx context.Context, node *Client) (answer any, err error) {
		out, answer, err = node.put(ctx, raw, tx.Tx.ID(), q)
		if err == nil && out.Status == "replaced" && out.By == nil {
			err = errNoHistory
		}
		return answer, err
	})
	if errors.Is(err, errNoHistory) { // no other node knows more
		err = nil
	}
	return out, err
}

// put is Put at one node. answer is the node's own, if it supports the request.
func (c *Client) put(ctx context.Context, raw []byte, id chain.Hash, q url.Values) (_ *api.Outcome, answer any, _ error) {
	encoded, out := hex.EncodeToString(raw), new(api.Outcome)
	err := c.call(ctx, http.MethodPut, "/transactions/"+id.String(), q, api.CreateRequest{Transaction: &encoded}, out)
	var strange *unexpectedResponse
	if code := Code(err); code == api.CodeMethodNotAllowed || code == api.CodeNotFound ||
		errors.As(err, &strange) && (strange.code/100 == 4 || strange.code == http.StatusNotImplemented) {
		out, err = c.postInstead(ctx, raw, id)
		return out, nil, err
	}
	if err == nil && !plausible(out, id) {
		err = &unexpectedResponse{address: c.Address(), code: http.StatusOK, text: "PUT of a transaction without an outcome"}
	}
	return out, out, err
}

// plausible reports whether an answer is the outcome of a transaction. Anything else must not count as a payment that did not happen.
func plausible(o *api.Outcome, id chain.Hash) bool {
	switch o.Status {
	case string(api.Pending):
		return o.Id == id && !o.PayAgain
	case string(api.Final):
		return o.Id == id && o.Transaction != nil && o.Transaction.Id == id
	case "expired":
		return o.Id == id && o.PayAgain
	case "replaced":
		return o.Id == id
	}
	return false
}

// postInstead is Put at a node of an older release, which has no such request, or behind a proxy that blocks PUT.
func (c *Client) postInstead(ctx context.Context, raw []byte, id chain.Hash) (*api.Outcome, error) {
	_, refused := c.Submit(ctx, raw)
	tx, err := c.Transaction(ctx, id)
	switch {
	case err == nil:
		out := &api.Outcome{Id: id, Status: string(tx.Status), Height: tx.Height}
		if tx.Status == api.Final {
			out.Transaction = tx
		}
		return out, nil
	case refused != nil && usedBefore[Code(refused)]: // perhaps by this very transaction, which the node does not find
		return nil, fmt.Errorf("the node does not report the outcome of the transaction: %v", refused)
	case refused != nil:
		return nil, refused
	}
	// The node has accepted it, and another one behind the same address may not have received it.
	return &api.Outcome{Id: id, Status: string(api.Pending)}, nil
}

// usedBefore are the refusals of a transaction that may have happened already.
var usedBefore = map[string]bool{string(chain.RefusedDuplicate): true, string(chain.RefusedNonceUsed): true, string(chain.RefusedExpired): true}

// Settle repeats [Client.Put] until the outcome of a transaction is known. When ctx ends it returns the last outcome, which is pending, or
// an error if there was none.
func (c *Client) Settle(ctx context.Context, raw []byte) (*api.Outcome, error) {
	var last *api.Outcome
	for {
		wait := LongPoll
		if end, ok := ctx.Deadline(); ok {
			wait = min(wait, time.Until(end)*9/10) // so that the answer comes in time
		}
		out, err := c.Put(ctx, raw, wait)
		switch {
		case err == nil && out.Status != "pending":
			return out, nil
		case err == nil:
			last = out
		case Refused(err):
			return nil, err
		}
		if pause(ctx, err) != nil {
			if last != nil {
				return last, nil
			}
			return nil, errors.Join(err, context.Cause(ctx))
		}
	}
}

// Refused reports whether an error is a node's final answer to the request. Other errors are temporary: no answer, a busy node, one that
// stops.
func Refused(err error) bool {
	code := Code(err)
	return code != "" && !passing[code]
}

// passing are the codes after which the same request may work.
var passing = map[string]bool{
	api.CodeTooManyWaiters: true, api.CodeRateLimited: true, api.CodeUnavailable: true, api.CodeShuttingDown: true, api.CodeAwaitingGenesis: true,
	api.CodeTimeout: true, api.CodeInternal: true, string(chain.RefusedPoolFull): true,
}
