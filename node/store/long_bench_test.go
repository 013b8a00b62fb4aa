package store

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// BenchmarkLongChain commits blocks of 10,000 transfers between 100,000 of the accounts there are, as fast as they come, with
// the state tree, fsync and pruning, and with the caches that a node has with 16 GiB of memory. It reports the last
// hundred blocks. The cost grows with what is there already, and where the caches do not hold what is used (64 MiB are those of a
// container with 512):
//
//	POSNET_BENCH_ACCOUNTS=10000000 go test ./node/store -run '^$' -bench LongChain -benchtime 200x
//	POSNET_BENCH_ACCOUNTS=400000 POSNET_BENCH_CACHE_MIB=64 go test ./node/store -run '^$' -bench LongChain -benchtime 200x
func BenchmarkLongChain(b *testing.B) {
	const txs, inUse, last = 10_000, 100_000, 100
	accounts := settingOf(b, "POSNET_BENCH_ACCOUNTS", inUse, inUse)
	caches := int64(settingOf(b, "POSNET_BENCH_CACHE_MIB", 16, 512)) << 20
	s := importedStore(b, accounts, Options{}.WithCaches(caches))
	defer func() {
		if err := s.Close(); err != nil {
			b.Fatal(err)
		}
	}()
	rnd := rand.New(rand.NewPCG(1, 2))
	var spent time.Duration
	var commits []time.Duration
	height := uint64(1)
	for b.Loop() {
		if len(commits) == last { // forget those before
			spent, commits = 0, commits[:0]
		}
		b.StopTimer()
		height++
		before := processorTime(b)
		c := benchBlock(b, s, rnd, height, txs, inUse) // the tree is in it, and some hashing for the sake of the test
		b.StartTimer()
		start := time.Now()
		if err := s.Commit(c); err != nil {
			b.Fatal(err)
		}
		commits = append(commits, time.Since(start))
		for more := true; more; {
			var err error
			if more, err = s.Prune(100); err != nil {
				b.Fatal(err)
			}
		}
		spent += processorTime(b) - before
	}
	slices.Sort(commits)
	b.ReportMetric(float64(spent.Microseconds())/float64(len(commits)*txs), "cpu-us/tx")
	b.ReportMetric(float64(commits[len(commits)*99/100].Microseconds())/1000, "p99-ms/commit")
}

// settingOf reads a number of the environment.
func settingOf(b *testing.B, name string, least, usual int) int {
	b.Helper()
	text := os.Getenv(name)
	if text == "" {
		return usual
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < least {
		b.Fatalf("%s=%q is no number from %d on", name, text, least)
	}
	return n
}

// importedStore has so many accounts at height 1.
func importedStore(b *testing.B, accounts int, opts Options) *Store {
	b.Helper()
	dir := filepath.Join(b.TempDir(), "db")
	i, err := NewImport(vfs.Default, dir, opts)
	if err != nil {
		b.Fatal(err)
	}
	all := make([]KV, accounts)
	for n := range all {
		all[n] = benchAccount(n, 0)
	}
	slices.SortFunc(all, func(x, y KV) int { return bytes.Compare(x.Key, y.Key) })
	for n := range all {
		if err := i.Add(all[n].Key, all[n].Value); err != nil {
			b.Fatal(err)
		}
	}
	if _, err := i.Build(1, nil); err != nil {
		b.Fatal(err)
	}
	err = i.Commit(Base{Genesis: genesisHash, GenesisFile: genesisBytes, Height: 1, BlockHash: blockHash(1), Block: block(1), Certificate: []byte("c")})
	if err != nil {
		b.Fatal(err)
	}
	s, err := Open(vfs.Default, dir, opts)
	if err != nil {
		b.Fatal(err)
	}
	return s
}

// processorTime is what this process has taken so far, of all processors.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
