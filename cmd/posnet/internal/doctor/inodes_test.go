package doctor

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

type withoutInodes struct{ vfs.FS }

func (withoutInodes) FreeInodes() uint64 { return 0 }

func TestADiskWithoutInodesHasNoRoom(t *testing.T) {
	t.Parallel()
	m := newMachine()
	m.files = withoutInodes{vfs.Default}
	expect(t, checkRoom, m, newConfig(t), Fault, "0 inodes free")
}
