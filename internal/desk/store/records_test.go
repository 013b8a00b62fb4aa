package store_test

import (
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/node/chain"
)

func TestACrashWhileARequestIsRetiredOrRevivedLosesNoMark(t *testing.T) {
	t.Parallel()
	disk, random := vfs.NewCrashableMem(), rand.New(rand.NewPCG(1, 2))
	var crashes []*vfs.MemFS
	isWatched := false
	s, err := store.Open(errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		for percent := 0; isWatched && op.Kind.ReadOrWrite() == errorfs.OpIsWrite && percent <= 100; percent += 50 {
			crashes = append(crashes, disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: random}))
		}
		return nil
	})), "/data", chain.Hash{1})
	must(t, err)

	id, text, mark := chain.Hash{2}, []byte("text\n"), store.Mark{Time: time.Unix(1, 0).UTC(), By: "boss", Reason: "late"}
	must(t, s.Create(id, store.Origin{Mark: mark}, text))
	must(t, s.Reject(id, mark))
	want, err := s.Load(id)
	must(t, err)

	isWatched = true
	must(t, s.SaveRecord(id, want, text))
	must(t, s.Retire(id))
	must(t, s.End(id, store.End{Mark: mark}))
	if revived, err := s.Load(id); err != nil || revived.Ended == nil {
		t.Fatalf("got %+v, %v", revived, err)
	}

	for i, crashed := range crashes {
		s, err := store.Open(crashed, "/data", chain.Hash{1})
		must(t, err)
		got, err := s.Load(id)
		got.Ended = nil
		if copied, _ := s.ReadCopy(id, chain.Sum(text)); err != nil || !reflect.DeepEqual(got, want) || string(copied) != string(text) {
			t.Fatalf("crash %d leaves %+v, %q, %v", i, got, copied, err)
		}
	}
}
