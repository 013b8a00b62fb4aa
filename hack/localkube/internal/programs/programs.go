// Package programs gets the programs that a cluster is made of, once, and keeps them in the user's cache directory.
//
// They come from the first of three places that can deliver: packages of conda-forge, the official releases, the compiler. The first
// takes a minute, the last twenty.
package programs

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/posnet/posnet/hack/localkube/internal/build"
	"github.com/posnet/posnet/hack/localkube/internal/progress"
)

// Names are the programs of a complete set. Each can be started by its name from the set's directory.
var Names = []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", "kubectl", "coredns", "helm"}

// unused is how long programs that nothing asked for are kept.
const unused = 30 * 24 * time.Hour

const whichExist = "`micromamba search --channel conda-forge kubernetes-server` and https://kubernetes.io/releases list the versions that exist"

// Store is where programs are kept, and what it takes to get those that are missing.
type Store struct {
	Cache    string
	Version  Version // of Kubernetes
	Releases Releases
	Builder  build.Builder
}

// Set is where the programs of one cluster are.
type Set struct {
	Dir   string // of all Names
	Pause string // the program of the pause image
}

// CacheDir is where programs are kept: $XDG_CACHE_HOME/posnet/localkube, or ~/.cache in its place.
func CacheDir() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find the cache directory (set XDG_CACHE_HOME): %w", err)
	}
	return filepath.Join(dir, "posnet", "localkube"), nil
}

// Ensure gets what is missing and returns where everything is. A second call at the same time waits for the first.
func (s Store) Ensure(ctx context.Context, report *progress.Reporter) (Set, error) {
	set, missing, err := s.find()
	if err != nil || !missing {
		return set, err
	}
	unlock, err := s.lock(ctx, report)
	if err != nil {
		return Set{}, err
	}
	defer unlock()
	if set, missing, err = s.find(); err != nil || !missing { // another call may have got them while this one waited
		return set, err
	}
	s.prune()
	if set.Pause, err = s.Builder.Build(ctx, report, build.Pause); err != nil {
		return Set{}, err
	}
	if !exists(set.Dir) {
		if set.Dir, err = s.get(ctx, report); err != nil {
			return Set{}, err
		}
	}
	return set, nil
}

// find returns where the programs are or will be, and marks them as used.
func (s Store) find() (set Set, missing bool, err error) {
	if set.Pause, err = s.Builder.Path(build.Pause); err != nil {
		return Set{}, false, err
	}
	compiled, err := s.compiledDir()
	if err != nil {
		return Set{}, false, err
	}
	set.Dir = s.dir()
	if !exists(set.Dir) && exists(compiled) && s.compiledWillDo() {
		set.Dir = compiled
	}
	now := time.Now()
	for _, path := range []string{set.Pause, set.Dir} {
		_ = os.Chtimes(path, now, now)
	}
	return set, !exists(set.Pause) || !exists(set.Dir), nil
}

// dir is named after everything that decides what is in it.
func (s Store) dir() string {
	key := sha256.Sum256(fmt.Appendf(nil, "%q %q", packages(s.Version), s.Releases.list(s.Version, "")))
	return filepath.Join(s.Cache, fmt.Sprintf("kubernetes-%x", key[:4]))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// get fetches or compiles the programs and returns their directory.
func (s Store) get(ctx context.Context, report *progress.Reporter) (string, error) {
	noPackages := s.collect(s.dir(), func(dir string) error { return s.install(ctx, report, dir) })
	if noPackages == nil || ctx.Err() != nil {
		return s.dir(), interrupted(ctx)
	}
	if !errors.Is(noPackages, errNoManager) {
		report.Say("%v\nThe official releases are tried next.", noPackages)
		noPackages = errors.New("the package manager failed, as shown above")
	}
	noReleases := s.collect(s.dir(), func(dir string) error { return s.download(ctx, report, dir) })
	if noReleases == nil || ctx.Err() != nil {
		return s.dir(), interrupted(ctx)
	}
	// A release that is not what was published, or that is not there, is for the user to know. The compiler would hide it.
	if !errors.Is(noReleases, errUnreachable) {
		return "", noReleases
	}
	if !s.compiledWillDo() {
		return "", fmt.Errorf("cannot install Kubernetes %s: %w, and %w; %s", s.Version.Number, noPackages, noReleases, whichExist)
	}
	dir, err := s.compile(ctx, report, noPackages, noReleases)
	if ctx.Err() != nil {
		return "", interrupted(ctx)
	}
	return dir, err
}

func interrupted(ctx context.Context) error {
	if ctx.Err() == nil {
		return nil
	}
	return fmt.Errorf("interrupted, and nothing half-installed is left (%w)", ctx.Err())
}

// collect lets fill gather programs in a directory that gets its name when they are complete.
func (s Store) collect(dir string, fill func(string) error) error {
	partial := filepath.Join(s.Cache, "partial")
	defer os.RemoveAll(partial)
	if err := errors.Join(os.RemoveAll(partial), os.Mkdir(partial, 0o755)); err != nil {
		return fmt.Errorf("make a directory for the programs: %w", err)
	}
	if err := fill(partial); err != nil {
		return err
	}
	if err := os.Rename(partial, dir); err != nil {
		return fmt.Errorf("keep the programs: %w", err)
	}
	return nil
}

// lock keeps two calls from getting the same programs.
func (s Store) lock(ctx context.Context, report *progress.Reporter) (unlock func(), err error) {
	if err := os.MkdirAll(s.Cache, 0o755); err != nil {
		return nil, fmt.Errorf("make the cache of programs: %w", err)
	}
	file, err := os.OpenFile(filepath.Join(s.Cache, "lock"), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open the lock of the cache: %w", err)
	}
	err = report.Await(ctx, "wait for another localkube to install", func() (bool, error) {
		err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if errors.Is(err, unix.EWOULDBLOCK) {
			return false, nil
		}
		return err == nil, err
	})
	if err != nil {
		file.Close()
		return nil, fmt.Errorf("wait for another localkube to install: %w", err)
	}
	return func() { file.Close() }, nil
}

// prune deletes what has not been used for long.
func (s Store) prune() {
	entries, _ := os.ReadDir(s.Cache)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && entry.Name() != "lock" && time.Since(info.ModTime()) > unused {
			_ = os.RemoveAll(filepath.Join(s.Cache, entry.Name()))
		}
	}
}
