package client

import (
	"context"
	"encoding/hex"
	"errors"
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
	return call[T](ctx, c, http.MethodGet, path, query, nil)
}

// post returns an empty answer with an error.
func post[T any](ctx context.Context, c *Client, path string, in any) (*T, error) {
	out, err := call[T](ctx, c, http.MethodPost, path, nil, in)
	if err != nil {
		return new(T), err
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
	return post[chain.Attestation](ctx, c, "/node/attest", api.AttestRequest{Nonce: hex.EncodeToString(nonce)})
}

// Status is the state of the chain.
func (c *Client) Status(ctx context.Context) (*api.Status, error) {
	return get[api.Status](ctx, c, "/status", nil)
}

// Genesis is the chain's genesis file, parsed; file has its bytes.
func (c *Client) Genesis(ctx context.Context) (g *chain.Genesis, file []byte, err error) {
	answer, err := question[genesisFile]{path: "/genesis", ask: askGenesis}.answer(ctx, c)
	if err != nil {
		return nil, nil, err
	}
	return answer.parsed, answer.bytes, nil
}

type genesisFile struct {
	bytes  []byte
	parsed *chain.Genesis
}

func askGenesis(ctx context.Context, node *Client) (*genesisFile, error) {
	var file []byte
	if err := node.request(ctx, http.MethodGet, "/genesis", nil, nil, &file); err != nil {
		return nil, err
	}

	g, err := chain.ParseGenesis(file)
	if err != nil {
		return nil, &unexpectedResponse{address: node.Address(), code: http.StatusOK, text: "GET /genesis with no genesis", err: err, cut: cutOff(file)}
	}
	return &genesisFile{bytes: file, parsed: g}, nil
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

// LookUpBlock is [Client.Block] for a caller that can do without a pruned block: it waits for no node that is down.
func (c *Client) LookUpBlock(ctx context.Context, height uint64) (*api.Block, error) {
	q := newQuestion[api.Block](http.MethodGet, "/blocks/"+strconv.FormatUint(height, 10), nil, nil)
	q.acceptsPruned = true
	return q.answer(ctx, c)
}

// BlockProof leads from the genesis to a block, which id names as for [Client.Block]. It is not verified:
// [Verifier.TrustedSet] does that. Nodes up to release 0.5.0 answer with not_found.
func (c *Client) BlockProof(ctx context.Context, id string) (*api.BlockProof, error) {
	return get[api.BlockProof](ctx, c, "/blocks/"+url.PathEscape(id)+"/proof", nil)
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
	return get[api.Account](ctx, c, "/accounts/"+addr.String(), withProof(proof))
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
	out, err := post[api.Accepted](ctx, c, "/transaction/create/", api.CreateRequest{Transaction: &encoded})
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
	return post[api.BatchResult](ctx, c, "/transaction/batch/", sequence(body))
}

// RawBlock is the encoding of a final block. If there is none of this height yet, the node waits for it, as long as wait says and
// a minute at most, before it answers [api.CodeBlockNotFound]; 0 is not to wait.
func (c *Client) RawBlock(ctx context.Context, height uint64, wait time.Duration) ([]byte, error) {
	raw, err := get[[]byte](ctx, c, "/blocks/"+strconv.FormatUint(height, 10)+"/raw", waitFor(wait))
	if err != nil {
		return nil, err
	}
	return *raw, nil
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
