//go:build !race || full

package store

import (
	"bytes"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/node/chain"
)

func reopen(t *testing.T, fs vfs.FS, s *Store) *Store {
	t.Helper()
	mustClose(t, s)
	return mustOpen(t, fs, Options{})
}

// wantRecoveries checks the stored format and records. The formats are literals, because released programs read them.
func wantRecoveries(t *testing.T, s *Store, wantFormat, wantRecords string) {
	t.Helper()
	if got, err := get(s.db, formatKey); err != nil || string(got) != wantFormat {
		t.Errorf("the format is %q (%v), want %q", got, err, wantFormat)
	}
	got, err := s.Recoveries()
	if err != nil || string(got) != wantRecords || (got == nil) != (wantRecords == "") {
		t.Errorf("the recoveries are %.20q (%v), want %.20q", got, err, wantRecords)
	}
}

func TestTheFormatKeepsBothMarksInAnyOrderAndAcrossAMigration(t *testing.T) {
	t.Parallel()
	type step struct {
		do              func(*Store) error
		format, records string
	}
	adopt := func(records string) func(*Store) error {
		return func(s *Store) error { return s.SetRecoveries([]byte(records)) }
	}
	private := func(s *Store) error { return s.MarkPrivate(true) }
	public := func(s *Store) error { return s.MarkPrivate(false) }
	commit := func(s *Store) error { return commitNext(s, 4) }

	for name, c := range map[string]struct {
		old   bool
		steps []step
	}{
		"never recovered":     {false, []step{{commit, "\x05", ""}, {private, "\x05p", ""}, {public, "\x05", ""}}},
		"old, not recovered":  {true, []step{{private, "\x03p", ""}, {commit, "\x05p", ""}}},
		"recovered twice":     {false, []step{{adopt("a"), "\x05r", "a"}, {commit, "\x05r", "a"}, {adopt("b"), "\x05r", "b"}}},
		"private first":       {false, []step{{private, "\x05p", ""}, {adopt("a"), "\x05pr", "a"}, {public, "\x05r", "a"}}},
		"recovered first":     {false, []step{{adopt("a"), "\x05r", "a"}, {private, "\x05pr", "a"}}},
		"old":                 {true, []step{{adopt("a"), "\x03r", "a"}, {commit, "\x05r", "a"}}},
		"old and private":     {true, []step{{private, "\x03p", ""}, {adopt("a"), "\x03pr", "a"}, {commit, "\x05pr", "a"}}},
		"after the migration": {true, []step{{commit, "\x05", ""}, {adopt("a"), "\x05r", "a"}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, restarts := range []bool{false, true} {
				fs := vfs.NewMem()
				s := mustRun(t, fs, Options{}, 3)
				if c.old {
					asFormat3(t, s)
					s = reopen(t, fs, s)
				}
				for _, step := range c.steps {
					noError(t, step.do(s))
					if restarts {
						s = reopen(t, fs, s)
					}
					wantRecoveries(t, s, step.format, step.records)
				}
				noError(t, check(s))
				mustClose(t, s)
			}
		})
	}
}

func TestAFormatWithOtherMarksIsRefused(t *testing.T) {
	t.Parallel()
	for _, stored := range []string{"", "\x05x", "\x05rp", "\x05rr", "\x05prx", "\x06r", "r"} {
		fs := vfs.NewMem()
		s := mustRun(t, fs, Options{}, 1)
		noError(t, s.db.Set(formatKey, []byte(stored), pebble.Sync))
		mustClose(t, s)

		if _, err := Open(fs, "data", Options{}); !errors.Is(err, ErrFormat) {
			t.Errorf("the format %q gives %v, want %v", stored, err, ErrFormat)
		}
	}
}

func TestACrashLeavesTheRecoveriesWithTheirMarkOrNeither(t *testing.T) {
	t.Parallel()
	records := strings.Repeat("record", 20_000) // several blocks of the log
	var (
		adopting atomic.Bool
		mu       sync.Mutex
		crashes  []*vfs.MemFS
	)
	mem := vfs.NewCrashableMem()
	fs := crashBefore(mem, func(int, errorfs.Op) bool { return adopting.Load() }, func(left *vfs.MemFS, _ string) {
		mu.Lock()
		defer mu.Unlock()
		crashes = append(crashes, left)
	})
	s := mustRun(t, fs, Options{}, 3)
	adopting.Store(true)
	noError(t, s.SetRecoveries([]byte(records)))
	adopting.Store(false)
	acknowledged := mem.CrashClone(vfs.CrashCloneCfg{})
	mustClose(t, s)

	s = mustOpen(t, acknowledged, Options{})
	wantRecoveries(t, s, "\x05r", records)
	mustClose(t, s)

	lost := 0
	for _, left := range crashes {
		s := mustOpen(t, left, Options{})
		if s.recovered {
			wantRecoveries(t, s, "\x05r", records)
		} else {
			wantRecoveries(t, s, "\x05", "")
			lost++
		}
		noError(t, check(s))
		mustClose(t, s)
	}
	if lost == 0 {
		t.Errorf("none of %d crashes came before the write was durable", len(crashes))
	}
}

func TestRecoveriesThatDoNotFitTheDiskChangeNothing(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	s := mustRun(t, fs, Options{}, 3)
	defer mustClose(t, s)

	fs.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: MinFree + 1000, TotalBytes: 1 << 30})
	if err := s.SetRecoveries(make([]byte, 2000)); !errors.Is(err, ErrNoSpace) {
		t.Fatalf("got %v, want %v", err, ErrNoSpace)
	}
	noError(t, s.MarkPrivate(true)) // writes the format from memory
	wantRecoveries(t, s, "\x05p", "")

	fs.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: 1 << 30, TotalBytes: 1 << 30})
	noError(t, s.SetRecoveries([]byte("a")))
	wantRecoveries(t, s, "\x05pr", "a")
}

func TestAStoreWithoutAGenesisTakesNoRecoveries(t *testing.T) {
	t.Parallel()
	s := mustOpen(t, vfs.NewMem(), Options{})
	defer mustClose(t, s)
	if err := s.SetRecoveries([]byte("a")); !errors.Is(err, ErrNoGenesis) {
		t.Errorf("got %v, want %v", err, ErrNoGenesis)
	}

	noError(t, initialize(s))
	wantRecoveries(t, s, "\x05", "")
}

// recoveryBlock is block 3 of the script, with a record whose heir has so many stakers.
func recoveryBlock(t *testing.T, stakers int) *chain.Block {
	t.Helper()
	heir := chain.RecoveryValidator{
		Address: chain.Address{1}, Stake: 1,
		Keys: chain.ValidatorKeys{Consensus: chain.PublicKey{2}, VRF: chain.PublicKey{3}, Peer: chain.PublicKey{4}},
	}
	lost := chain.RecoveryValidator{Address: chain.Address{5}, Stake: 1}
	r := &chain.Recovery{
		Genesis: genesisHash, Height: 3, Parent: blockHash(2), Round: 2, AcceptLoss: true, EmptyUntil: 3, Reason: "lost",
		Members: []chain.RecoveryValidator{heir}, Removed: []chain.RecoveryValidator{lost},
		Heirs: []chain.Heir{{Address: heir.Address, Lost: lost.Address}},
	}
	for i := range stakers {
		r.Heirs[0].Stakers = append(r.Heirs[0].Stakers, chain.Address{byte(i >> 8), byte(i)})
	}
	noError(t, r.Check())

	b := new(chain.Block)
	noError(t, chain.Decode(block(3), b, chain.MaxBlockBytes))
	b.Evidence = [][]byte{chain.Encode(r)}
	b.Header.Round, b.Header.VRFProof, b.Header.Evidence = r.Round, nil, chain.MerkleRoot(b.Evidence)
	return b
}

func TestTheBlockOfARecordIsReadBackWhetherPackedOrNot(t *testing.T) {
	t.Parallel()
	for stakers, wantPacked := range map[int]bool{0: true, 80: true, 16_000: false} {
		fs := vfs.NewMem()
		s := mustRun(t, fs, Options{}, 2)
		b := recoveryBlock(t, stakers)
		c, err := next(s, 3)
		noError(t, err)
		c.Block, c.BlockHash = chain.Encode(b), b.Header.Hash()
		noError(t, s.Commit(c))
		s = reopen(t, fs, s)

		if stored, err := get(s.db, heightKey(blockSpace, 3)); err != nil || isPacked(stored) != wantPacked {
			t.Errorf("%d stakers: packed is %t (%v)", stakers, isPacked(stored), err)
		}
		if got, err := s.Block(3); err != nil || !bytes.Equal(got, c.Block) {
			t.Errorf("%d stakers: the block differs (%v)", stakers, err)
		}
		if got, err := s.Certificate(2); err != nil || !bytes.Equal(got, certificate(2)) {
			t.Errorf("%d stakers: the certificate of its parent differs (%v)", stakers, err)
		}
		mustClose(t, s)
	}
}
