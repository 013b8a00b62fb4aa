package doctor

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/wal"
	"github.com/posnet/posnet/pkg/files/volume"
)

const (
	fullPercent = 80      // with --keep-blocks the node itself makes room from 70 % on
	syncs       = 10      // how many are timed
	syncBytes   = 4 << 10 // written before each
	slowSync    = 20 * time.Millisecond
	doRoom      = "enlarge the disk, or let the node delete old blocks for good with --keep-blocks"
	doBackup    = "repair the backup, or enlarge the disk: the node keeps the blocks that the backup lacks, and pauses when the disk is full"
)

// dataDir is the data directory, or its closest parent that exists.
func (s *subject) dataDir() string {
	for dir := s.cfg.DataDir; ; dir = filepath.Dir(dir) {
		if info, err := os.Stat(dir); err == nil && info.IsDir() || dir == filepath.Dir(dir) {
			return dir
		}
	}
}

// checkRoom prefers the figures of the running node, since its settings may have changed after its start.
func checkRoom(s *subject) Finding {
	if free, known := volume.FreeInodes(s.files, s.dataDir()); known && free < store.MinFreeInodes {
		return fault("delete other files on that disk, or enlarge it",
			"%d inodes free: a node signs nothing with less than %d", free, store.MinFreeInodes)
	}
	if n := s.self().node; n != nil && n.Disk != nil {
		f := judgeRoom(n.Disk.UsedBytes, n.Disk.FreeBytes, n.Disk.SizeBytes)
		if waits := n.Disk.WaitsForBackup; waits != nil && *waits && n.Disk.FreeBytes >= store.MinFree {
			return warn(doBackup, "%s; pruning waits for the backup", f.Found)
		}
		if in := n.Disk.FullInSeconds; in != nil && f.Result == OK && *in < uint64((24*time.Hour).Seconds()) {
			return warn(doRoom, "%s; full in %s", f.Found, time.Duration(*in)*time.Second)
		}
		return f
	}
	used, free, _ := s.diskSpace(s.dataDir())
	if _, err := os.Stat(s.cfg.DataDir); err != nil {
		used = 0 // the files there are not the node's
	}
	size := used + free
	if s.cfg.DiskBytes > 0 {
		size = min(size, s.cfg.DiskBytes)
	}
	return judgeRoom(used, free, size)
}

func judgeRoom(used, free, size uint64) Finding {
	text := fmt.Sprintf("%s used of %s, %s free", humanize.IBytes(used), humanize.IBytes(size), humanize.IBytes(free))
	switch {
	case free < store.MinFree:
		return fault(doRoom, "%s: a node signs nothing with less than %s", text, humanize.IBytes(store.MinFree))
	case used > size/100*fullPercent:
		return warn(doRoom, "%s", text)
	}
	return ok("%s", text)
}

// inScratch calls look with a new directory on the disk of the node's data, and removes it afterwards.
func (s *subject) inScratch(look func(dir string) Finding) Finding {
	dir, err := os.MkdirTemp(s.dataDir(), ".posnet-doctor-")
	if err != nil {
		return cannotWrite(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	return look(dir)
}

func cannotWrite(err error) Finding {
	switch {
	case errors.Is(err, fs.ErrPermission):
		return fault(fmt.Sprintf("give the directory to the user of the node (this is user %d; in a pod, securityContext.fsGroup), or run as that user", os.Getuid()), "%v", err)
	case vfs.IsNoSpaceError(err):
		return fault("make room on the disk, in bytes or inodes: see the check of its room", "%v", err)
	}
	return fault("mount it for writing, or choose another --data-dir; the kernel's log (dmesg) reports a broken disk", "%v", err)
}

// checkSync times how long the disk takes to make a small write durable, which a node does seven times before a transfer is final.
func checkSync(s *subject) Finding {
	return s.inScratch(func(dir string) Finding {
		f, err := s.files.Create(filepath.Join(dir, "sync"), vfs.WriteCategoryUnspecified)
		if err != nil {
			return cannotWrite(err)
		}
		defer f.Close()
		var took []time.Duration
		for range syncs {
			if _, err := f.Write(make([]byte, syncBytes)); err != nil {
				return cannotWrite(err)
			}
			began := s.now()
			if err := f.Sync(); err != nil {
				return cannotWrite(err)
			}
			took = append(took, s.now().Sub(began))
			if s.ctx.Err() != nil {
				break
			}
		}
		return judgeSync(took)
	})
}

func judgeSync(took []time.Duration) Finding {
	slices.Sort(took)
	middle, longest := took[len(took)/2], took[len(took)-1]
	text := fmt.Sprintf("%s, at most %s", middle.Round(10*time.Microsecond), longest.Round(10*time.Microsecond))
	if middle > slowSync {
		return warn("use a faster disk (a local SSD), or one that is less busy: a transfer waits for six syncs", "%s", text)
	}
	return ok("%s", text)
}

// checkFileSystem tries the operations that a node needs besides reading and writing.
func checkFileSystem(s *subject) Finding {
	return s.inScratch(func(dir string) Finding {
		const local = "use a disk of this machine, or a block volume, with ext4 or xfs"
		a, b, c := filepath.Join(dir, "a"), filepath.Join(dir, "b"), filepath.Join(dir, "c")
		lock, err := s.files.Lock(a)
		if err != nil {
			return fault(local+"; NFS needs its lock service", "it cannot lock files, so two nodes could sign with one key: %v", err)
		}
		if err := lock.Close(); err != nil {
			return cannotWrite(err)
		}
		if err := errors.Join(os.WriteFile(b, nil, 0o600), s.files.Rename(a, b)); err != nil {
			return fault(local, "it cannot replace a file by another: %v", err)
		}
		if err := wal.SyncDir(s.files, dir); err != nil {
			return fault(local, "it cannot make the names of files durable: %v", err)
		}
		if err := s.files.Link(b, c); err != nil {
			return ok("locks, renames; no hard links: files are copied instead")
		}
		return ok("locks, renames, hard links")
	})
}
