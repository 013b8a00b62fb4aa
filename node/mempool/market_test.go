package mempool_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/mempool"
)

var (
	bank, acme, mill, shop = newUser(101), newUser(102), newUser(103), newUser(104)
	traders                = []user{bank, acme, mill, shop}
	forger                 = newUser(105)
)

// The assets of the bank in a market. At most 100 of each can be outstanding, and acme and mill begin with 20.
var euro, bolt = chain.AssetAt(1, 0), chain.AssetAt(1, 1)

// market is a pool on the real ledger.
type market struct {
	*testing.T
	pool    *mempool.Pool
	dropped map[chain.Hash]chain.RefusalCode

	genesis    chain.Hash
	version    uint64 // of the next block
	values     map[string][]byte
	tree       *tree.Flat
	last       *ledger.Outcome
	signatures *keys.SignatureCache
	tickets    uint64 // how many sign has used
}

func (m *market) Get(key []byte) ([]byte, error) { return m.values[string(key)], nil }

// marketOfVersion2 has no block yet. Each trader has the balance, and the least fee is 10.
func marketOfVersion2(t *testing.T, balance uint64, cfg mempool.Config) *market {
	g := &chain.Genesis{ChainID: "market", Time: 1_800_000_000_000, Params: params()}
	g.Params.Authority = bank.addr
	for _, u := range traders {
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: u.addr, Balance: balance})
	}
	g.Validators = []chain.GenesisValidator{{Address: forger.addr, Keys: chain.ValidatorKeys{
		Consensus: newUser(106).key.Public(), VRF: newUser(107).key.Public(), Peer: newUser(108).key.Public(),
	}}}
	g.Bonds = []chain.GenesisBond{{Staker: forger.addr, Validator: forger.addr, Amount: 1 << 40}}
	g.Sort()

	m := &market{
		T: t, genesis: g.Hash(), version: 2, values: map[string][]byte{}, tree: tree.NewFlat(nil),
		dropped: map[chain.Hash]chain.RefusalCode{}, signatures: keys.NewSignatureCache(1 << 10),
	}
	first, err := ledger.FromGenesis(g)
	m.must(err)
	m.store(first)

	var dry ledger.DryRunner
	cfg.Genesis = m.genesis
	cfg.Params = g.Params
	cfg.Version = m.version
	cfg.State = m
	cfg.Cached = m.cached
	cfg.PublicKeys = m.signatures
	cfg.Check = func(state ledger.Reader, tx *chain.Tx) error { return dry.Try(state, m.genesis, tx) }
	cfg.OnDrop = func(tx *mempool.Tx, why chain.RefusalCode) { m.dropped[tx.ID] = why }
	m.pool, err = mempool.New(cfg)
	m.must(err)
	return m
}

func newMarket(t *testing.T, balance uint64, cfg mempool.Config) *market {
	m := marketOfVersion2(t, balance, cfg)
	m.version = 3
	m.commit(m.sign(issue(bank, chain.ControlFreeze)), m.sign(issue(bank, chain.ControlNone)))
	m.commit(m.sign(deal(bank,
		part(bank, acme, euro, 20), part(bank, mill, euro, 20), part(bank, acme, bolt, 20), part(bank, mill, bolt, 20))))
	return m
}

func (m *market) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

// cached knows each account and holding at every other height.
func (m *market) cached(some []ledger.Party, found func(i int, a ledger.Account)) {
	for i := range some {
		addr := some[i].Address
		a, exists := m.party(some[i])
		if exists && (uint64(addr[0])+m.last.System.Height)%2 == 0 {
			some[i].Slot = 1
			found(i, a)
		}
	}
}

// party is what a cache reports of an account or a holding.
func (m *market) party(p ledger.Party) (a ledger.Account, exists bool) {
	if p.Asset == chain.POS {
		a = m.account(p.Address)
	}
	return a, m.values[keyOf(p)] != nil
}

func keyOf(p ledger.Party) string {
	if p.Asset == chain.POS {
		return string(ledger.AccountKey(p.Address))
	}
	return string(ledger.HoldingKey(p.Address, p.Asset))
}

func (m *market) account(addr chain.Address) ledger.Account {
	a, err := ledger.ReadAccount(m, addr)
	m.must(err)
	return a
}

// execute returns the outcome of the next block. Without onRefusal, all transactions must apply.
func (m *market) execute(txs [][]byte, onRefusal func(int, error)) *ledger.Outcome {
	m.Helper()
	out, err := ledger.Apply(m, m.tree, ledger.Input{
		Genesis: m.genesis, Version: m.version, Height: m.last.System.Height + 1, Time: m.last.System.Time + 1000,
		Forger: forger.addr, Txs: txs, Decoded: m.pool.Decoded, Refused: onRefusal,
	})
	m.must(err)
	return out
}

// store changes the state, and does not tell the pool.
func (m *market) store(out *ledger.Outcome) {
	for _, kv := range out.Changes {
		m.values[string(kv.Key)] = kv.Value
	}
	if _, err := m.tree.Commit(out.Tree); err != nil {
		m.Fatal(err)
	}
	m.last = out
}

func (m *market) commit(txs ...[]byte) {
	m.Helper()
	m.store(m.execute(txs, nil))
	m.must(m.pool.Committed(m.last))
	m.must(m.pool.CheckIndexes())
}

func (m *market) issuerOf(id chain.AssetID) (chain.Address, error) {
	asset, err := ledger.ReadAsset(m, id)
	if err != nil {
		return chain.Address{}, err
	}
	return asset.Issuer, nil
}

func (m *market) keysOf(account chain.Address) (chain.Keys, error) {
	current, _, err := ledger.ReadKeys(m, account)
	return current, err
}

// sign adds the approvals that the state requires. By default, tx gets a new ticket, the least fee and a late expiry.
func (m *market) sign(tx chain.Tx) []byte {
	agreement, err := tx.Agreement(chain.Directory{Issuer: m.issuerOf, Keys: m.keysOf})
	m.must(err)

	var signers []chain.Signer
	for _, q := range agreement {
		for _, key := range q.Keys[:q.Threshold] {
			if s := (chain.Signer{Account: q.Account, Key: key}); !slices.Contains(signers, s) {
				signers = append(signers, s)
			}
		}
	}
	return m.signBy(tx, signers...)
}

func (m *market) signBy(tx chain.Tx, signers ...chain.Signer) []byte {
	if tx.Nonce == 0 {
		tx.Nonce = chain.LastTicket - m.tickets
		m.tickets++
	}
	if tx.Fee == 0 {
		tx.Fee = 10 * tx.Weight(len(signers))
	}
	if tx.ValidUntil == 0 {
		tx.ValidUntil = 1_000_000
	}

	signed := chain.SignedTx{Tx: tx}
	for _, s := range signers {
		key := traders[slices.IndexFunc(traders, func(u user) bool { return u.addr == s.Key })].key
		if tx.Kind == chain.TxTransfer && s.Key == tx.From {
			signed.Signature = key.Sign(chain.TxMessage(m.genesis, &tx))
		} else {
			m.must(signed.AddApproval(chain.Approve(m.genesis, tx.ID(), s, key.Sign)))
		}
	}
	return chain.Encode(&signed)
}

func (m *market) add(tx chain.Tx) *mempool.Tx {
	m.Helper()
	return mustAdd(m.T, m.pool, m.sign(tx))
}

func (m *market) refuses(raw []byte, want chain.RefusalCode) {
	m.Helper()
	_, err := m.pool.Add(raw)
	refused(m.T, err, want)
	m.must(m.pool.CheckIndexes())
}

func (m *market) selected() []*mempool.Tx { return m.pool.Select(1<<30, 1<<30) }

func (m *market) selects(want ...*mempool.Tx) {
	m.Helper()
	if got := m.selected(); !slices.Equal(got, want) {
		m.Fatalf("selected the nonces %v, want %v", nonces(got), nonces(want))
	}
}

func (m *market) hasDropped(want chain.RefusalCode, txs ...*mempool.Tx) {
	m.Helper()
	for i, tx := range txs {
		if got := m.dropped[tx.ID]; got != want || m.pool.Get(tx.ID) != nil {
			m.Fatalf("transaction %d was dropped with %q, want %q", i, got, want)
		}
	}
}

func encodings(txs []*mempool.Tx) (all [][]byte) {
	for _, tx := range txs {
		all = append(all, tx.Raw)
	}
	return all
}

func part(from, to user, asset chain.AssetID, amount uint64) chain.Part {
	return chain.Part{From: from.addr, To: to.addr, Asset: asset, Amount: amount}
}

func deal(from user, parts ...chain.Part) chain.Tx {
	return chain.Tx{Kind: chain.TxDeal, From: from.addr, Payload: chain.DealPayload(parts)}
}

func issue(from user, control chain.Control) chain.Tx {
	payload := chain.IssuePayload(chain.Issue{Name: "UNIT", Limit: 100, Control: control})
	return chain.Tx{Kind: chain.TxIssue, From: from.addr, Payload: payload}
}

func freeze(holder user, frozen bool) chain.Tx {
	return chain.Tx{Kind: chain.TxFreeze, From: bank.addr, To: holder.addr, Payload: chain.FreezePayload(euro, frozen)}
}

func take(holder user, amount uint64) chain.Tx {
	return chain.Tx{Kind: chain.TxTake, From: bank.addr, To: holder.addr, Payload: chain.TakePayload(euro, amount)}
}

// rekey gives an account the keys of some holders, of which need must approve.
func (m *market) rekey(from, account user, need uint64, holders ...user) chain.Tx {
	var list []chain.Address
	for _, u := range holders {
		list = append(list, u.addr)
	}
	set, err := chain.NewKeys(need, need, list...)
	m.must(err)

	payload := chain.KeysPayload(m.account(account.addr).Serial+1, set)
	return chain.Tx{Kind: chain.TxKeys, From: from.addr, To: account.addr, Payload: payload}
}

func withNonce(tx chain.Tx, nonce uint64) chain.Tx {
	tx.Nonce = nonce
	return tx
}

func withFee(tx chain.Tx, fee uint64) chain.Tx {
	tx.Fee = fee
	return tx
}
