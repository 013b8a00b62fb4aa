package volume_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/pkg/files/volume"
)

func TestAMissingPermissionNamesTheOwnerOfTheDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	denied := fmt.Errorf("open keys: %w", fs.ErrPermission)
	if got := volume.ExplainPermission(denied, dir); got.Error() != denied.Error() {
		t.Errorf("the owner is advised to become the owner: %v", got)
	}
	full := errors.New("the disk is full")
	if got := volume.ExplainPermission(full, dir); !errors.Is(got, full) || got.Error() != full.Error() {
		t.Errorf("another error became %v", got)
	}
	if os.Getuid() != 0 {
		require.Unavailable(t, "needs root")
	}
	if err := os.Chown(dir, 65532, 65532); err != nil {
		t.Fatal(err)
	}
	got := volume.ExplainPermission(denied, dir)
	if !errors.Is(got, fs.ErrPermission) || !strings.Contains(got.Error(), "belongs to user 65532, and posnet runs as user 0") {
		t.Errorf("the owner is not named: %v", got)
	}
}
