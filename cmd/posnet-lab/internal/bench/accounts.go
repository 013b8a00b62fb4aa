package bench

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
)

// payer is the account that pays for a measurement.
type payer struct {
	keyFile string
	key     keys.PrivateKey
	account *api.Account // before the measurement
	hash    chain.Hash   // of the genesis
	params  chain.Params // of today
	sent    uint64       // transactions signed since account was read
}

// takeNonce returns the nonce of the payer's next transaction.
func (p *payer) takeNonce() uint64 {
	nonce := p.account.NextNonce + p.sent
	p.sent++
	return nonce
}

// whereFaucets describes where to find the key of an account with money.
const whereFaucets = `A devnet keeps its faucet's key in DATA/faucet.pem, and prints where; for a network of 'make up':
  (umask 077; kubectl -n posnet-demo get secret demo-faucet -o jsonpath='{.data.account\.pem}' | base64 -d > faucet.pem)`

func (p *payer) loadKey(cmd *cobra.Command) (err error) {
	if p.keyFile == "" {
		return errors.New("no key to pay with: give --key-file FILE. " + whereFaucets)
	}
	p.key, err = cli.LoadKey(cmd, p.keyFile)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w. %s", err, whereFaucets)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", cli.FlagOrVariable(cmd.Flags(), "key-file", "POSNET_KEY_FILE"), err)
	}
	return nil
}

// lookUp asks the first target for the account and the parameters.
func (p *payer) lookUp(ctx context.Context, t *targets) (err error) {
	ctx, cancel := t.withTimeout(ctx)
	defer cancel()
	p.hash = t.status.GenesisHash
	_, p.params, err = cli.Rules(ctx, t.clients[0])
	if err != nil {
		return err
	}
	p.account, err = t.clients[0].Account(ctx, p.key.Public(), false)
	return err
}

// accountSet is the accounts between which transfers are sent.
type accountSet struct {
	payer
	root   [keys.SignatureSize]byte
	keys   []keys.PrivateKey
	nonces []uint64 // next nonce of each account

	parts   int           // of each deal; 0: the load consists of transfers of POS
	asset   chain.AssetID // what the deals pay
	tickets bool          // the load uses tickets instead of nonces
}

// derive makes the accounts from the payer's key and nonce, so that the owner of the key can derive them again.
func (a *accountSet) derive(n int) {
	a.root = a.key.Sign(chain.Encode([]any{"posnet/bench/accounts/v1", a.hash[:], a.account.NextNonce}))
	a.keys, a.nonces = make([]keys.PrivateKey, n), slices.Repeat([]uint64{1}, n)
	parallel(n, func(i int) {
		a.keys[i] = keys.FromSeed(chain.Sum(a.root[:], chain.Uint64(uint64(i))))
	})
}

// parallel calls do for 0 to n-1 on all CPUs.
func parallel(n int, do func(i int)) {
	var all sync.WaitGroup
	workers := runtime.GOMAXPROCS(0)
	for w := range workers {
		all.Go(func() {
			for i := w * n / workers; i < (w+1)*n/workers; i++ {
				do(i)
			}
		})
	}
	all.Wait()
}

func (a *accountSet) address(i int) chain.Address { return chain.Address(a.keys[i].Public()) }

// transfer is a signed transfer, encoded as an item of a batch.
func (a *accountSet) transfer(key keys.PrivateKey, nonce uint64, to chain.Address, amount uint64) []byte {
	tx := chain.Tx{Kind: chain.TxTransfer, From: chain.Address(key.Public()), Nonce: nonce, To: to, Amount: amount, Fee: a.params.MinFee}
	return chain.Encode(chain.SignTx(a.hash, &tx, key.Sign))
}

// pay is the next transfer of an account.
func (a *accountSet) pay(from int, to chain.Address, amount uint64) []byte {
	tx := a.transfer(a.keys[from], a.nonces[from], to, amount)
	a.nonces[from]++
	return tx
}

// fundingFanout is how many accounts one account funds: a pool takes only about a thousand transactions of one account.
const fundingFanout = 500

// fund gives each account a budget in two steps: the payer funds one in fundingFanout accounts, and these fund the others. All goes to
// the first node, which has executed the first step when the second begins; others may be behind.
func (s *sender) fund(ctx context.Context, budget uint64) error {
	a, n := &s.set, len(s.set.keys)
	heads := (n + fundingFanout - 1) / fundingFanout
	err := s.deliverAll(ctx, s.clients[:1], heads, "accounts that fund the others", func(stream, batch int) (txs [][]byte) {
		for h := 0; h < heads && stream == 0 && batch == 0; h++ {
			children := uint64(min(fundingFanout, n-h*fundingFanout))
			txs = append(txs, a.transfer(a.key, a.takeNonce(), a.address(h*fundingFanout), children*(budget+a.params.MinFee)+budget))
		}
		return txs
	})
	if err != nil {
		return err
	}
	return s.deliverAll(ctx, s.clients[:1], n-heads, "accounts funded", func(stream, batch int) (txs [][]byte) {
		head := (stream + batch*s.queue.streams()) * fundingFanout
		for i := head + 1; i < min(n, head+fundingFanout); i++ {
			txs = append(txs, a.pay(head, a.address(i), budget))
		}
		return txs
	})
}

// maxIdleAccounts is the most that one load may add to the state.
const maxIdleAccounts = 100_000_000

// idleAccount is an account with a balance and no transactions, and its position in the state tree.
type idleAccount struct {
	place   uint64 // first bytes of its key in the tree
	address chain.Address
}

// idleAccounts derives n accounts, sorted by their position in the state tree: each block then changes a small part of the tree,
// which is several times faster than random order and gives the same state.
func (a *accountSet) idleAccounts(n uint64) []idleAccount {
	all := make([]idleAccount, n)
	parallel(len(all), func(i int) {
		seed := chain.Sum(a.root[:], []byte("idle"), chain.Uint64(uint64(i)))
		address := chain.Address(keys.FromSeed(seed).Public())
		leaf := ledger.TreeKey(ledger.AccountKey(address))
		all[i] = idleAccount{binary.BigEndian.Uint64(leaf[:]), address}
	})
	slices.SortFunc(all, func(x, y idleAccount) int { return cmp.Compare(x.place, y.place) })
	return all
}

// populate sends one unit to each of n idle accounts, so that the load is measured with a larger state.
func (s *sender) populate(ctx context.Context, n uint64) error {
	s.progress.Show(fmt.Sprintf("making %d idle accounts", n))
	idle, size, streams := s.set.idleAccounts(n), uint64(s.queue.size), s.queue.streams()
	var next atomic.Uint64
	return s.deliverAll(ctx, s.clients, len(idle), "idle accounts", func(stream, batch int) (txs [][]byte) {
		end := next.Add(size)
		for i, to := range idle[min(n, end-size):min(n, end)] {
			from := stream + streams*((batch*s.queue.size+i)%s.queue.accountsOf(stream)) // its accounts in turn, which keeps nonces in order
			txs = append(txs, s.set.pay(from, to.address, 1))
		}
		return txs
	})
}

// deliverAll delivers the batches of each stream to some nodes, up to its first empty one, and returns when all transfers are final.
func (s *sender) deliverAll(ctx context.Context, clients []*client.Client, total int, what string, next func(stream, batch int) [][]byte) error {
	s.resetCounts()
	s.start(ctx, clients, func(c *client.Client, stream int) error {
		for batch := 0; ; batch++ {
			txs := next(stream, batch)
			if len(txs) == 0 || !s.chain.markSent(ctx, txs, time.Time{}) {
				return nil
			}
			if err := s.deliver(ctx, c, txs); err != nil {
				return err
			}
			s.progress.Show(fmt.Sprintf("%d of %d %s", s.counts().taken, total, what))
		}
	}).Wait()
	return s.chain.waitForAll(ctx)
}
