//go:build unix

package bucket

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"
)

func TestAPutRemovesOnlyOldTemporaryFiles(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	old := time.Now().Add(-2 * abandonedAfter)
	for name, changed := range map[string]time.Time{temporaryPrefix + "old": old, temporaryPrefix + "new": time.Now(), ".other": old} {
		must(t, os.WriteFile(filepath.Join(root, name), nil, 0o600))
		must(t, os.Chtimes(filepath.Join(root, name), changed, changed))
	}

	put(t, mustOpen(t, root, Options{}), "a/b")
	got, err := fs.Glob(os.DirFS(root), "*")
	if want := []string{".other", temporaryPrefix + "new", "a"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q (%v), want %q", got, err, want)
	}
}

func TestTheGroupKeepsTheRightsThatItHasInTheVolume(t *testing.T) {
	t.Parallel()
	for volumeMode, want := range map[fs.FileMode][2]fs.FileMode{
		0o700: {0o700, 0o600},
		0o755: {0o750, 0o640},
		0o777: {0o770, 0o640},
	} {
		volume := t.TempDir()
		must(t, os.Chmod(volume, volumeMode))
		put(t, mustOpen(t, volume+"/web", Options{Create: true}), "a/b")

		for i, name := range []string{"web/a", "web/a/b"} {
			info, err := os.Stat(filepath.Join(volume, name))
			must(t, err)
			if got := info.Mode().Perm(); got != want[i] {
				t.Errorf("in a volume of mode %o, %s has %o, want %o", volumeMode, name, got, want[i])
			}
		}
	}
}

func TestSymbolicLinksAreFollowedAndLostAndFoundIsOmitted(t *testing.T) {
	t.Parallel()
	root, link := t.TempDir(), t.TempDir()+"/link"
	must(t, os.Symlink(root, link))
	must(t, os.Symlink(t.TempDir(), root+"/moved"))
	must(t, os.Mkdir(root+"/lost+found", 0o700))

	b := mustOpen(t, link, Options{Create: true})
	put(t, b, "moved/a")
	wantNames(t, b, "", "moved/")
	wantObject(t, b, "moved/a", "moved/a")
}

func TestARootThatHasDisappearedIsNotCreatedAgain(t *testing.T) {
	t.Parallel()
	root := t.TempDir() + "/web"
	b := mustOpen(t, root, Options{Create: true})
	must(t, os.Remove(root))
	wantError(t, b.Put(t.Context(), "a/b", nil), "that its volume is mounted")
}

func TestAnErrorOfTheFileSystemSaysWhatToDo(t *testing.T) {
	t.Parallel()
	for errno, want := range map[syscall.Errno]string{syscall.ENOSPC: "enlarge", syscall.EROFS: "for writing", syscall.EACCES: "access"} {
		wantError(t, adviseOnFile(&fs.PathError{Op: "write", Path: "a", Err: errno}), want)
	}
}
