package terminal_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/pkg/program/terminal"
)

func TestOnlyThePartOfAPathThatExistsIsShown(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, rest := range []string{"xyzzy", "xyzzy.pem", "xyzzy/xyzzy", "xyzzy\nxyzzy", "xyzzy\x00", strings.Repeat("xyzzy", 1000)} {
		_, cause := os.Open(filepath.Join(dir, rest))
		err := terminal.HideSecret(fmt.Errorf("read %s: %w", rest, cause))

		file, ok := errors.AsType[*fs.PathError](err)
		if !ok || file.Path != filepath.Join(dir, "…") || strings.Contains(err.Error(), "xyzzy") {
			t.Errorf("%.20q: want only %s, got %v", rest, dir, err)
		}
		if !errors.Is(err, errors.Unwrap(cause)) {
			t.Errorf("%.20q: the cause is lost: %v", rest, err)
		}
	}
}

func TestAnErrorWithoutAMissingFileStaysWhole(t *testing.T) {
	t.Parallel()
	forbidden := &fs.PathError{Op: "open", Path: t.TempDir(), Err: fs.ErrPermission}
	for _, err := range []error{nil, errors.New("it is empty"), forbidden} {
		if got := terminal.HideSecret(err); !errors.Is(got, err) {
			t.Errorf("want %v, got %v", err, got)
		}
	}
}
