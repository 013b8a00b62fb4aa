package nodecmd

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"runtime/debug"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/posnet/posnet/node"
)

// memoryShare is the fraction of the container's memory limit that becomes GOMEMLIMIT. The rest is for what the Go runtime does
// not count: the binary, and the page cache of its writes.
const memoryShare = 0.9

// Bounds of the state cache in bytes, and the fraction of memory that it takes.
const (
	minDefaultCache = 64 << 20
	maxCache        = 1 << 40
	maxDefaultCache = 1 << 30 // without a memory limit
	limitFraction   = 8
	machineFraction = 32 // smaller, since other programs run there too, such as the other nodes of a devnet
)

// cacheSize is the default size of the state cache. limit is the memory limit of the process, math.MaxInt64 for none; machine is
// the memory of the machine.
func cacheSize(limit, machine int64) int64 {
	if limit == math.MaxInt64 {
		return min(max(machine/machineFraction, minDefaultCache), maxDefaultCache)
	}
	return max(limit/limitFraction, node.MinCacheBytes)
}

// MemoryLimit is the container's limit, derived from the GOMEMLIMIT that LimitMemory set; math.MaxInt64 for none.
func MemoryLimit() int64 {
	limit := debug.SetMemoryLimit(-1)
	if limit == math.MaxInt64 {
		return limit
	}
	return int64(float64(limit) / memoryShare)
}

// machineMemory is the memory of the machine in bytes; 0: unknown.
func machineMemory() int64 {
	bytes, err := memlimit.FromSystem()
	if err != nil || bytes > math.MaxInt64 {
		return 0
	}
	return int64(bytes)
}

// memoryRefresh is how often the container's limit is read: Kubernetes can change it while the node runs.
const memoryRefresh = 10 * time.Second

// LimitMemory has GOMEMLIMIT follow the container's limit, so that the garbage collector runs more often near the limit instead of the
// process being killed at it. A GOMEMLIMIT in the environment wins.
func LimitMemory(ctx context.Context, log *slog.Logger) { limitMemory(ctx, log, memlimit.FromCgroup) }

func limitMemory(ctx context.Context, log *slog.Logger, container memlimit.Provider) {
	limit, err := memlimit.Set(memlimit.WithRatio(memoryShare), memlimit.WithProvider(container), memlimit.WithRefreshInterval(ctx, memoryRefresh))
	switch {
	case limit == math.MaxInt64, errors.Is(err, memlimit.ErrNoCgroup), errors.Is(err, memlimit.ErrCgroupsNotSupported):
		log.Debug("memory is not limited")
	case err != nil: // the node can run without it
		log.Warn("failed to read the container's memory limit", "error", err)
	default:
		log.Info("memory limit taken from the container", "limit_bytes", limit)
	}
}
