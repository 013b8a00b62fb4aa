package doctor

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/httpapi/api"
)

// brokenFiles is a file system that lacks something.
type brokenFiles struct {
	vfs.FS
	create, lock, link, rename, openDir error
	sync                                func() error
}

func (b brokenFiles) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := b.FS.Create(name, c)
	if b.create != nil {
		err = b.create
	}
	if err != nil || b.sync == nil {
		return f, err
	}
	return syncedFile{f, b.sync}, nil
}

func (b brokenFiles) Lock(name string) (io.Closer, error) {
	if b.lock != nil {
		return nil, b.lock
	}
	return b.FS.Lock(name)
}

func (b brokenFiles) Link(from, to string) error {
	if b.link != nil {
		return b.link
	}
	return b.FS.Link(from, to)
}

func (b brokenFiles) Rename(from, to string) error {
	if b.rename != nil {
		return b.rename
	}
	return b.FS.Rename(from, to)
}

func (b brokenFiles) OpenDir(name string) (vfs.File, error) {
	if b.openDir != nil {
		return nil, b.openDir
	}
	return b.FS.OpenDir(name)
}

type syncedFile struct {
	vfs.File
	sync func() error
}

func (f syncedFile) Sync() error { return f.sync() }

func TestRoomOfTheDisk(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	cfg.DiskBytes = 4 << 20
	if err := os.WriteFile(filepath.Join(cfg.DataDir, "some"), make([]byte, 300<<10), 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, checkRoom, m, cfg, OK, "MiB used of 4.0 MiB, 100 GiB free")
	if err := os.WriteFile(filepath.Join(cfg.DataDir, "more"), make([]byte, 3<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, checkRoom, m, cfg, Warning, "used of 4.0 MiB")
	m.free = 10 << 20
	expect(t, checkRoom, m, cfg, Fault, "signs nothing")

	// A running node knows better.
	_, peer, _ := cfg.KeyFiles()
	soon := uint64(3600)
	n := serve(t, cfg.APIPort, &fakeNode{
		PeerID: idOf(t, peer), Disk: &api.Disk{UsedBytes: 5 << 30, FreeBytes: 5 << 30, SizeBytes: 10 << 30},
	})
	expect(t, checkRoom, m, cfg, OK, "5.0 GiB used of 10 GiB")
	n.Disk.FullInSeconds = &soon
	expect(t, checkRoom, m, cfg, Warning, "full in 1h")
}

func TestSyncsAreTimed(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	slow := func(by time.Duration) func() error {
		return func() error { m.later.Add(int64(by)); return nil }
	}
	m.files = brokenFiles{FS: vfs.Default, sync: slow(50 * time.Millisecond)}
	expect(t, checkSync, m, cfg, Warning, "at most")
	m.files = brokenFiles{FS: vfs.Default, sync: func() error { return syscall.EIO }}
	expect(t, checkSync, m, cfg, Fault, "input/output error")
	m.files = brokenFiles{FS: vfs.Default, create: syscall.ENOSPC}
	expect(t, checkSync, m, cfg, Fault, "no space left")
	for _, c := range []struct {
		took []time.Duration
		want Result
	}{
		{[]time.Duration{time.Millisecond, time.Second, time.Millisecond}, OK}, // once may be chance
		{[]time.Duration{30 * time.Millisecond, time.Millisecond, 40 * time.Millisecond}, Warning},
	} {
		if got := judgeSync(c.took); got.Result != c.want {
			t.Errorf("%v: %s, want %s", c.took, got.Result, c.want)
		}
	}
}

func TestWhatTheFileSystemCannotDoIsNamed(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkFileSystem, m, cfg, OK, "hard links")
	for says, files := range map[string]brokenFiles{
		"cannot lock files":     {lock: syscall.ENOLCK},
		"cannot replace a file": {rename: syscall.ENOSYS},
		"names of files":        {openDir: syscall.EINVAL},
	} {
		files.FS = vfs.Default
		m.files = files
		expect(t, checkFileSystem, m, cfg, Fault, says)
	}
	m.files = brokenFiles{FS: vfs.Default, link: syscall.EPERM}
	expect(t, checkFileSystem, m, cfg, OK, "files are copied")
}

func TestNothingStaysOfTheChecks(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	newGenesis(t, "web", cfg)
	list := func(dir string) string {
		var names []string
		if err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
			names = append(names, path)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		return strings.Join(names, "\n")
	}
	before := list(filepath.Dir(cfg.DataDir))
	for _, f := range examine(newSubject(t.Context(), m.machine(), cfg), checks) {
		if f.Result == Fault {
			t.Errorf("%+v", f)
		}
	}
	if after := list(filepath.Dir(cfg.DataDir)); after != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}

	// Nor is a data directory made.
	empty := node.DefaultConfig()
	empty.DataDir = filepath.Join(t.TempDir(), "a", "b")
	empty.APIPort, empty.PeerPort, empty.PrivatePort = 0, 0, -1
	examine(newSubject(t.Context(), m.machine(), &empty), checks)
	if got := list(filepath.Dir(filepath.Dir(empty.DataDir))); strings.Contains(got, "\n") {
		t.Errorf("made:\n%s", got)
	}
}

func TestADirectoryThatMayNotBeWritten(t *testing.T) {
	t.Parallel()
	f := cannotWrite(&os.PathError{Op: "mkdir", Path: "/data", Err: syscall.EACCES})
	if f.Result != Fault || !strings.Contains(f.Do, "fsGroup") {
		t.Errorf("%+v", f)
	}
}
