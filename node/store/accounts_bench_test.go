package store

import (
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/tree"
)

// BenchmarkAccountTxs measures what the index of accounts takes for a transfer, on the disk and of the processor: 256 blocks of 1,000
// transfers between random accounts are written at once, as on a busy chain.
func BenchmarkAccountTxs(b *testing.B) {
	dir := filepath.Join(b.TempDir(), "db")
	s, err := Open(vfs.Default, dir, Options{})
	if err != nil {
		b.Fatal(err)
	}
	_, change, err := s.Tree().Apply(tree.NoVersion, 0, updates([]KV{benchAccount(0, 0)}))
	if err != nil {
		b.Fatal(err)
	}
	if err := s.Initialize(Genesis{Hash: genesisHash, State: []KV{benchAccount(0, 0)}, Tree: change}); err != nil {
		b.Fatal(err)
	}
	const blocks, txs = 256, 1000
	accounts := make([]chain.Address, 100_000)
	for i := range accounts {
		accounts[i] = chain.Address(sum("account", i))
	}
	rnd, height := rand.New(rand.NewPCG(1, 2)), uint64(0)
	began := processorTime(b)
	for b.Loop() {
		keys := make([]Place, 0, 2*blocks*txs)
		for range blocks {
			height++
			for i := range uint32(txs) {
				for _, d := range []Direction{Sent, Received} {
					keys = append(keys, AccountTxOf(&accounts[rnd.IntN(len(accounts))], d, TxLocation{Height: height, Index: i}))
				}
			}
		}
		if err := s.AddAccountTxs(SortedPlaces(keys), height); err != nil {
			b.Fatal(err)
		}
	}
	spent := processorTime(b) - began
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
	size := int64(0)
	if err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if info, failed := entry.Info(); err == nil && failed == nil && filepath.Ext(path) == ".sst" {
			size += info.Size()
		}
		return err
	}); err != nil {
		b.Fatal(err)
	}
	transfers := float64(height * txs)
	b.ReportMetric(float64(size)/transfers, "B/tx")
	b.ReportMetric(float64(spent.Nanoseconds())/1000/transfers, "cpu-us/tx")
}
