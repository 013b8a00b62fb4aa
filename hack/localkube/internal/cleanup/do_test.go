package cleanup

import (
	"os"
	"syscall"
	"testing"
)

// `ip netns add`, typed while the cluster ran, mounts /run/netns on itself once more.
func TestAMountPointThatAnotherProgramUsesStays(t *testing.T) {
	t.Parallel()
	if os.Getuid() != 0 {
		t.Skip("missing here: needs root")
	}
	dir := t.TempDir()
	if err := syscall.Mount(dir, dir, "", syscall.MS_BIND, ""); err != nil {
		t.Skipf("nothing can be mounted here: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	if err := do(Step{Kind: Rmdir, Target: dir}); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(dir); err != nil {
		t.Error(err)
	}
}
