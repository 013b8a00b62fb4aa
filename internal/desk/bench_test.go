//go:build unix

package desk_test

import (
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
)

// unsyncedFS makes files quickly.
type unsyncedFS struct{ vfs.FS }

type unsyncedFile struct{ vfs.File }

func (unsyncedFile) Sync() error { return nil }

func (u unsyncedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := u.FS.Create(name, category)
	return unsyncedFile{file}, err
}

func (u unsyncedFS) OpenDir(name string) (vfs.File, error) {
	file, err := u.FS.OpenDir(name)
	return unsyncedFile{file}, err
}

func liveBytes() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// diskUse returns the inodes below a directory, and their size in blocks of 4 KiB.
func diskUse(dir string) (inodes, bytes int64, _ error) {
	const block = 4 << 10
	err := filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			inodes++
			bytes += (info.Size() + block - 1) / block * block
		}
		return err
	})
	return inodes, bytes, err
}

// reportCPU runs a benchmark, and adds its processor time, which depends less on what else the machine does.
func reportCPU(b *testing.B, step func()) {
	used := func() time.Duration {
		var usage syscall.Rusage
		require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}

	before := used()
	for b.Loop() {
		step()
	}
	b.ReportMetric((used()-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
}

// benchmarkWaiting measures the list and the history with 100 waiting payments, and then also with a run of 10,000 rows.
func benchmarkWaiting(b *testing.B) {
	o := newOffice(b)
	measure := func(name string) {
		for page, path := range map[string]string{"list": "/", "history": "/history"} {
			b.Run(page+"/"+name, func(b *testing.B) {
				before := o.asked.Load()
				reportCPU(b, func() { o.page("GET", path) })
				b.ReportMetric(float64(o.asked.Load()-before)/float64(b.N), "requests/op")
			})
		}
	}

	o.enterBills(100)
	measure("100")
	o.page("GET", o.longRun(10_000).Link)
	measure("100-and-a-run")
}

// BenchmarkPages measures a desk with 100 and with 100,000 records of single payments: its start, its memory, its files
// and its pages, also with waiting requests. The time of a page includes that of the node.
func BenchmarkPages(b *testing.B) {
	b.Run("waiting", benchmarkWaiting)

	o := newOffice(b)
	old := o.pay(o.propose("old"))
	o.SetRecent(0)
	o.settle()
	o.restart()
	pages, paid := o.pagesToTime()
	pages["old"] = old.Link // its record has no directory

	for _, records := range []int{100, 100_000} {
		o.Desk = o.newDesk(unsyncedFS{vfs.Default}, o.dir)
		o.copyRecord(paid, records-2-int(o.copied))
		b.Run(fmt.Sprintf("start/%d", records), func(b *testing.B) {
			o.Desk = nil
			before := liveBytes()
			reportCPU(b, o.restart)
			b.ReportMetric(float64(liveBytes()-before)/(1<<20), "live-MiB")

			inodes, bytes, err := diskUse(o.dir)
			o.must(err)
			b.ReportMetric(float64(inodes), "inodes")
			b.ReportMetric(float64(bytes)/(1<<20), "disk-MiB")
		})

		for _, name := range slices.Sorted(maps.Keys(pages)) {
			b.Run(fmt.Sprintf("%s/%d", name, records), func(b *testing.B) {
				reportCPU(b, func() { o.page("GET", pages[name]) })
			})
		}
	}
}
