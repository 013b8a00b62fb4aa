package nodecmd

import (
	"bytes"
	"log/slog"
	"math"
	"os"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/posnet/posnet/node"
)

// The limit is the process's own, so what is set here is taken back; not in parallel.
func TestALimitSetByHandGoesBeforeTheContainers(t *testing.T) {
	before := debug.SetMemoryLimit(-1)
	defer debug.SetMemoryLimit(before)
	t.Setenv("GOMEMLIMIT", "1GiB") // read by the runtime at its start, so here only a sign to keep off
	debug.SetMemoryLimit(1 << 30)
	var out bytes.Buffer
	limitMemory(t.Context(), slog.New(slog.NewTextHandler(&out, nil)), memlimit.FromCgroup)
	if got := debug.SetMemoryLimit(-1); got != 1<<30 {
		t.Errorf("the limit is %d, want what was set", got)
	}
	if strings.Contains(out.String(), "WARN") {
		t.Error(out.String())
	}
}

func TestWithoutAContainerNothingIsLimited(t *testing.T) {
	before := debug.SetMemoryLimit(-1)
	defer debug.SetMemoryLimit(before)
	limitMemory(t.Context(), slog.New(slog.DiscardHandler), memlimit.FromCgroup)
	if got := debug.SetMemoryLimit(-1); got != before && got == math.MaxInt64 {
		t.Errorf("the limit went from %d to none", before)
	}
}

// A VerticalPodAutoscaler changes the limit of a container that runs.
func TestTheLimitFollowsThatOfTheContainer(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	t.Setenv("GOMEMLIMIT", "") // restores it afterwards
	if err := os.Unsetenv("GOMEMLIMIT"); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		limit := uint64(1000 << 20)
		limitMemory(t.Context(), slog.New(slog.DiscardHandler), func() (uint64, error) { return atomic.LoadUint64(&limit), nil })
		if got := debug.SetMemoryLimit(-1); got != 900<<20 {
			t.Errorf("at the start it is %d", got)
		}
		atomic.StoreUint64(&limit, 2000<<20)
		time.Sleep(memoryRefresh)
		synctest.Wait()
		if got := debug.SetMemoryLimit(-1); got != 1800<<20 {
			t.Errorf("after the change it is %d", got)
		}
	})
}

func TestTheCacheFollowsTheMemoryThereIs(t *testing.T) {
	t.Parallel()
	const none = math.MaxInt64
	for _, c := range []struct {
		name                 string
		limit, machine, want int64
	}{
		{"an eighth of the limit", 512 << 20, 64 << 30, 64 << 20},
		{"of a large one", 16 << 30, 64 << 30, 2 << 30},
		{"never less than a block needs", 64 << 20, 64 << 30, node.MinCacheBytes},
		{"no limit: a 32nd of the machine", none, 16 << 30, 512 << 20},
		{"no limit, small machine", none, 1 << 30, 64 << 20},
		{"no limit, large machine: others need some, too", none, 1 << 40, 1 << 30},
		{"nothing known", none, 0, 64 << 20},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if got := cacheSize(c.limit, c.machine); got != c.want {
				t.Errorf("%d MiB, want %d", got>>20, c.want>>20)
			}
		})
	}
}
