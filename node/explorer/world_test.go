package explorer_test

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/staking"
)

// world is a chain in memory: the accounts and transactions of [httpapitest.Solo], forged by as many validators as a test wants.
type world struct {
	*httpapitest.Solo
	Set *stake.Set
	// LateEvery has every so many heights decided in round 1 instead of 0. 0: none.
	LateEvery  uint64
	owners     []string // of the first validators of Set
	away       []int    // the positions in Set of the validators that are offline
	behind     []int    // those of away that are heard, and only behind
	catchingUp bool
	gifts      keys.PrivateKey // of the explorer's faucet; zero: it has none
	peers      []api.Peer      // of a private node; nil: the node is not private

	names      atomic.Pointer[explorer.Names]
	maxEntries int              // that a request reads; 0: the default
	periodRows int              // that the page of a period has; 0: the default
	now        func() time.Time // the explorer's clock; nil: the real one
	// entries replaces those of the chain, unless it is nil.
	entries func(context.Context, api.EntryQuery) (*api.EntryPage, error)

	mu     sync.Mutex
	blocks []*httpapi.Block
}

// newWorld makes a chain with a validator for each stake, in POS.
func newWorld(t testing.TB, stakes ...uint64) *world {
	t.Helper()
	validators := make([]stake.Validator, 0, len(stakes))
	for i, pos := range stakes {
		seed := [keys.SeedSize]byte{0: byte(i), 1: byte(i >> 8), 2: 1}
		key := func(kind byte) chain.PublicKey {
			seed[3] = kind
			return chain.PublicKey(keys.FromSeed(seed).Public())
		}
		validators = append(validators, stake.Validator{
			Address: chain.Address(key(0)), Stake: pos * chain.UnitsPerPOS,
			Keys: chain.ValidatorKeys{Consensus: key(1), VRF: key(2), Peer: key(3)},
		})
	}
	set, err := stake.NewSet(validators)
	if err != nil {
		t.Fatalf("make the validators: %v", err)
	}
	return &world{Solo: httpapitest.New(t), Set: set, away: []int{1}}
}

// Serve makes the API with the explorer on it.
func (w *world) Serve(t testing.TB, o httpapi.Options) *httpapi.Server {
	t.Helper()
	site := explorer.New(w, explorer.Options{FaucetKey: w.gifts, Names: w.names.Load})
	if w.maxEntries > 0 {
		site.LimitEntries(w.maxEntries)
	}
	if w.periodRows > 0 {
		site.LimitRows(w.periodRows)
	}
	if w.now != nil {
		site.SetClock(w.now)
	}
	o.Site = site
	s, err := httpapi.New(w, o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// ForgeMany makes so many blocks, the first with what waits.
func (w *world) ForgeMany(n int) {
	for range n {
		w.Forge()
	}
}

// Forge makes a final block of what waits and returns its height.
func (w *world) Forge() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	h := w.Solo.Forge()
	plain, err := w.Solo.BlockAt(context.Background(), h)
	if err != nil {
		panic(err) // it was made just now
	}
	b, body := *plain, *plain.Block
	b.Block = &body
	if w.LateEvery > 0 && h%w.LateEvery == 0 {
		body.Header.Round = 1
	}
	body.Header.Set, body.Header.Forger = w.Set.Hash(), w.Set.At(w.Set.Winner(w.seed(h), h, body.Header.Round)).Address
	b.Hash = body.Header.Hash()
	w.blocks = append(w.blocks, &b)
	return h
}

func (w *world) seed(height uint64) chain.Hash {
	d, err := w.Solo.Draw(context.Background(), height, 0)
	if err != nil {
		panic(err) // callers ask for heights that are there
	}
	return d.Seed
}

// Chain implements [httpapi.Backend].
func (w *world) Chain() httpapi.Chain { return w }

// Node implements [httpapi.Backend].
func (w *world) Node() api.Node {
	n := w.Solo.Node()
	n.ChainID = "demo"
	n.Private = w.peers != nil
	return n
}

// BlockAt implements [httpapi.Chain].
func (w *world) BlockAt(ctx context.Context, height uint64) (*httpapi.Block, error) {
	if _, err := w.Solo.BlockAt(ctx, height); err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.blocks[height-1], nil
}

// HeadAt implements [httpapi.Chain].
func (w *world) HeadAt(ctx context.Context, height uint64) (*httpapi.BlockHead, error) {
	b, err := w.BlockAt(ctx, height)
	if err != nil {
		return nil, err
	}
	return b.Head(), nil
}

// BlockByHash implements [httpapi.Chain].
func (w *world) BlockByHash(_ context.Context, hash chain.Hash) (*httpapi.Block, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if i := slices.IndexFunc(w.blocks, func(b *httpapi.Block) bool { return b.Hash == hash }); i >= 0 {
		return w.blocks[i], nil
	}
	return nil, httpapi.ErrNotFound
}

// Draw implements [httpapi.Chain].
func (w *world) Draw(ctx context.Context, height, round uint64) (*httpapi.Draw, error) {
	d, err := w.Solo.Draw(ctx, height, 0)
	if err != nil {
		return nil, err
	}
	return &httpapi.Draw{Draw: w.Set.Draw(d.Seed, height, round), Set: w.Set}, nil
}

// Status implements [httpapi.Chain].
func (w *world) Status() api.Status {
	s := w.Solo.Status()
	total := api.Units(w.Set.Total())
	s.Validators, s.TotalStake, s.OnlineStake = w.Set.Len(), total, total
	online := map[chain.Address]bool{}
	for i := range w.Set.Len() {
		v := w.Set.At(i)
		online[v.Address] = !slices.Contains(w.away, i)
		if !online[v.Address] {
			s.OnlineStake -= api.Units(v.Stake)
		}
		if slices.Contains(w.behind, i) {
			s.TrailingStake += api.Units(v.Stake)
		}
	}
	s.FaultTolerant = w.Set.FaultTolerant(online)
	s.CatchingUp = w.catchingUp
	s.Privacy = w.privacy()
	return s
}

// Validators implements [httpapi.Chain].
func (w *world) Validators(ctx context.Context, height uint64) (*api.Validators, error) {
	out, err := w.Solo.Validators(ctx, height)
	if err != nil {
		return nil, err
	}
	out.SetHash, out.TotalStake = w.Set.Hash(), api.Units(w.Set.Total())
	out.Validators = slices.DeleteFunc(out.Validators, func(v api.Validator) bool { return v.Stake > 0 })
	for i := range w.Set.Len() {
		out.Validators = append(out.Validators, w.member(i))
	}
	out.Owners = staking.Owners(out.Validators)
	return out, nil
}

func (w *world) member(i int) api.Validator {
	v := w.Set.At(i)
	out := staking.Describe(v.Address, &ledger.Validator{Keys: v.Keys, Bonded: v.Stake}, w.Set)
	out.PeerID, out.Online = httpapitest.PeerID, !slices.Contains(w.away, i)
	out.Trailing = slices.Contains(w.behind, i)
	if i < len(w.owners) {
		out.Owner = w.owners[i]
	}
	return out
}

// Stake implements [httpapi.Chain].
func (w *world) Stake(ctx context.Context, addr chain.Address) (*api.StakeOfAccount, error) {
	out, err := w.Solo.Stake(ctx, addr)
	if i, member := w.Set.Index(addr); err == nil && member {
		own := w.member(i)
		out.Own = &own
	}
	return out, err
}

// Entries implements [httpapi.Chain].
func (w *world) Entries(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
	if w.entries != nil {
		return w.entries(ctx, q)
	}
	return w.Solo.Entries(ctx, q)
}

// Events implements [httpapi.Chain].
func (w *world) Events(ctx context.Context, cursor string) (*httpapi.EventPage, error) {
	page, err := w.Solo.Events(ctx, cursor)
	if err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range page.Events {
		e := &page.Events[i]
		e.Block = w.blocks[e.Block.Header.Height-1].Head()
	}
	return page, nil
}
