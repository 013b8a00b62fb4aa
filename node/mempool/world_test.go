package mempool_test

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/mempool"
)

var genesis = chain.Sum([]byte("a network for tests"))

// user is an account with its key.
type user struct {
	key  keys.PrivateKey
	addr chain.Address
}

func newUser(n uint64) user {
	var seed [keys.SeedSize]byte
	binary.BigEndian.PutUint64(seed[:], n)
	key := keys.FromSeed(seed)
	return user{key, key.Public()}
}

// model is the decided state: balances, nonces and transfers.
type model struct {
	balance, nonce map[chain.Address]uint64
	broken         error
}

func newModel() *model {
	return &model{balance: map[chain.Address]uint64{}, nonce: map[chain.Address]uint64{}}
}

func (l *model) Get(key []byte) ([]byte, error) {
	if len(key) != len(ledger.AccountKey(chain.Address{})) {
		return nil, l.broken
	}
	a := chain.Address(key[1:])
	return chain.Encode(ledger.Account{Balance: l.balance[a], Nonce: l.nonce[a]}), l.broken
}

// committed reports a block with the transactions of ids, in which some accounts have sent.
func committed(p *mempool.Pool, height, time uint64, ids []chain.Hash, senders []chain.Address) error {
	block := ledger.Outcome{TxIDs: ids, Params: params(), System: ledger.System{Height: height, Time: time}}
	for _, from := range senders {
		block.Txs = append(block.Txs, &chain.SignedTx{Tx: chain.Tx{Kind: chain.TxTransfer, From: from}})
	}
	return p.Committed(&block)
}

func (l *model) clone() *model {
	c := newModel()
	maps.Copy(c.balance, l.balance)
	maps.Copy(c.nonce, l.nonce)
	return c
}

// apply executes a transfer, or says what is wrong with it.
func (l *model) apply(tx *chain.Tx) error {
	if tx.Nonce != l.nonce[tx.From]+1 {
		return errors.New("nonce is not next")
	}
	if l.balance[tx.From] < tx.Amount+tx.Fee {
		return errors.New("balance is short")
	}
	l.nonce[tx.From]++
	l.balance[tx.From] -= tx.Amount + tx.Fee
	l.balance[tx.To] += tx.Amount
	return nil
}

func params() chain.Params {
	p := chain.DefaultParams()
	p.MinFee = 10
	return p
}

func newPool(t testing.TB, state ledger.Reader, change func(*mempool.Config)) *mempool.Pool {
	t.Helper()
	cfg := mempool.Config{Genesis: genesis, Params: params(), State: state}
	if change != nil {
		change(&cfg)
	}
	p, err := mempool.New(cfg)
	if err != nil {
		t.Fatalf("make pool: %v", err)
	}
	return p
}

// transfer is a valid body; the tests bend it.
func transfer(from, to user, nonce, amount, fee uint64) chain.Tx {
	return chain.Tx{Kind: chain.TxTransfer, From: from.addr, Nonce: nonce, To: to.addr, Amount: amount, Fee: fee}
}

func (u user) sign(tx chain.Tx) []byte { return u.signFor(genesis, tx) }

func (u user) signFor(genesis chain.Hash, tx chain.Tx) []byte {
	return chain.Encode(&chain.SignedTx{Tx: tx, Signature: u.key.Sign(chain.TxMessage(genesis, &tx))})
}

func mustAdd(t testing.TB, p *mempool.Pool, raw []byte) *mempool.Tx {
	t.Helper()
	tx, err := p.Add(raw)
	if err != nil {
		t.Fatalf("add: %v", err)
	}
	return tx
}

// refused fails unless err is a refusal with this code and a message.
func refused(t testing.TB, err error, want chain.RefusalCode) {
	t.Helper()
	var r *chain.Refusal
	if !errors.As(err, &r) {
		t.Fatalf("want refusal %s, got error %v", want, err)
	}
	if r.Code != want || r.Message == "" {
		t.Fatalf("want refusal %s, got %s: %q", want, r.Code, r.Message)
	}
}

func nonces(txs []*mempool.Tx) []uint64 {
	out := []uint64{}
	for _, tx := range txs {
		out = append(out, tx.Body.Nonce)
	}
	return out
}

// opened reports whether the pool says that it knows these bytes. What it then gives must be what they say.
func opened(t interface{ Errorf(string, ...any) }, p *mempool.Pool, raw []byte) bool {
	held, ok := p.Decoded(raw)
	tx, id := held.Tx, held.ID
	if ok && (id != tx.Tx.ID() || string(chain.Encode(tx)) != string(raw)) {
		t.Errorf("the pool gives another transaction for %x", raw)
	}
	if held.Claims != nil && !slices.Equal(held.Claims, ledger.Claims(&tx.Tx)) {
		t.Errorf("the pool gives other invoices for %x", raw)
	}

	// A draft may name any id for these bytes: none, their own, an unknown one, or that of another waiting transaction.
	named := [][]chain.Hash{nil, {chain.Sum(chain.BodyOf(raw))}, {{1}}}
	for _, other := range p.List(0, 2) {
		named = append(named, []chain.Hash{other.ID})
	}
	for _, ids := range named {
		if got, found := p.Expecting(ids)(raw); found != ok || got.Tx != tx || got.ID != id {
			t.Errorf("with the ids %v the pool gives %s (%t) for %x, and without them %s (%t)", ids, got.ID, found, raw, id, ok)
		}
	}
	return ok
}
