//go:build linux

package linearizable

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// caller is one way to use the API, shared by several goroutines. After an error, a call is repeated unchanged.
type caller interface {
	// pay returns the height of the block in which the transfer is final.
	pay(ctx context.Context, t transfer) (height uint64, err error)
	read(ctx context.Context, account chain.Address) (*api.Account, error)
}

// transfer is the nonce-th payment of a key.
type transfer struct {
	key           keys.PrivateKey
	to            chain.Address
	nonce, amount uint64
}

func (t transfer) sign(genesis chain.Hash) (id chain.Hash, raw []byte) {
	tx := chain.Tx{
		Kind: chain.TxTransfer, From: t.key.Public(), Nonce: t.nonce, To: t.to, Amount: t.amount,
		Fee: chain.DefaultParams().MinFee,
	}
	return tx.ID(), chain.Encode(&chain.SignedTx{Tx: tx, Signature: t.key.Sign(chain.TxMessage(genesis, &tx))})
}

// goReader reads with the Go client.
type goReader struct{ net *client.Network }

func (r goReader) read(ctx context.Context, account chain.Address) (*api.Account, error) {
	return r.net.RetryingNode().Account(ctx, account, false)
}

// payer uses Pay of the Go client.
type payer struct{ goReader }

func (p *payer) pay(ctx context.Context, t transfer) (uint64, error) {
	name := fmt.Sprintf("%s-%d", chain.Address(t.key.Public()), t.nonce)
	receipt, err := p.net.Pay(ctx, t.key, name, client.Payment{To: t.to, Asset: "POS", Amount: t.amount}, nil)
	if err != nil {
		return 0, err
	}
	return receipt.Height, nil
}

// submitter uses Submit and WaitFinal of the Go client.
type submitter struct {
	goReader
	t *testing.T
}

func (s *submitter) pay(ctx context.Context, t transfer) (uint64, error) {
	// A killed node loses its pool, so the wait must end, and the transaction must be sent again.
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()

	id, raw := t.sign(s.net.Genesis())
	_, submitErr := s.net.RetryingNode().Submit(ctx, raw) // a repeated transaction is refused, and still becomes final
	tx, err := s.net.RetryingNode().WaitFinal(ctx, id)
	if err == nil {
		return tx.Height, nil
	}

	deadline, _ := ctx.Deadline()
	if submitErr == nil && ctx.Err() == nil && time.Now().Before(deadline) {
		s.t.Errorf("WaitFinal gave up on an accepted transaction before its deadline: %v", err)
	}
	return 0, err
}

// plainHTTP uses no client library.
type plainHTTP struct {
	url            string
	genesis        chain.Hash
	sendsMinHeight bool

	mu      sync.Mutex
	highest uint64 // of all answers
}

func (p *plainHTTP) pay(ctx context.Context, t transfer) (uint64, error) {
	id, raw := t.sign(p.genesis)
	path := fmt.Sprintf("/transactions/%s?wait=final&timeout=1s", id)
	var outcome api.Outcome
	if err := p.ask(ctx, http.MethodPut, path, fmt.Appendf(nil, `{"transaction":"%x"}`, raw), &outcome); err != nil {
		return 0, err
	}
	if outcome.Status != "final" {
		return 0, fmt.Errorf("transaction %s is %s", id, outcome.Status)
	}

	p.saw(outcome.Transaction.Height)
	return outcome.Transaction.Height, nil
}

func (p *plainHTTP) read(ctx context.Context, address chain.Address) (*api.Account, error) {
	var account api.Account
	if err := p.ask(ctx, http.MethodGet, "/accounts/"+address.String(), nil, &account); err != nil {
		return nil, err
	}

	p.saw(account.Height)
	return &account, nil
}

func (p *plainHTTP) saw(height uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.highest = max(p.highest, height)
}

func (p *plainHTTP) minHeight() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.highest
}

// ask sends one request. It trusts the answer without comparing heights, so that only the node keeps reads fresh.
func (p *plainHTTP) ask(ctx context.Context, method, path string, body []byte, answer any) error {
	ctx, cancel := context.WithTimeout(ctx, 4*time.Second) // a paused node does not answer
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, p.url+"/api/v1"+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if p.sendsMinHeight {
		query := request.URL.Query()
		query.Set("minHeight", strconv.FormatUint(p.minHeight(), 10))
		request.URL.RawQuery = query.Encode()
	}

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, content)
	}
	return json.Unmarshal(content, answer)
}
