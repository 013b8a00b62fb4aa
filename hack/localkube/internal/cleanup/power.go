package cleanup

import (
	"fmt"
	"syscall"
	"time"

	"github.com/posnet/posnet/hack/localkube/internal/cgroup"
	"github.com/posnet/posnet/hack/localkube/internal/layout"
)

// PowerOff ends the processes of the worker that l describes, and removes what a machine loses with its power: control
// groups, sockets and mounts. Its disk stays.
func PowerOff(l layout.Layout) error {
	trees, err := cgroup.Detect()
	if err != nil {
		return err
	}
	if err := endAtOnce(func() []int { return trees.Processes(l.Cgroup()) }); err != nil {
		return err
	}

	for _, step := range Plan(Found{Groups: trees.Groups(l.Cgroup()), Dirs: []string{l.Volatile()}}) {
		if err := do(step); err != nil {
			return err
		}
	}
	return nil
}

// endAtOnce kills processes until list has none. All are stopped first, so that none reacts to the end of another.
func endAtOnce(list func() []int) error {
	deadline := time.Now().Add(patience)
	for pids := list(); len(pids) > 0; pids = list() {
		if time.Now().After(deadline) {
			return fmt.Errorf("the processes %v will not end: look for a hung disk, and try again", pids)
		}
		for _, signal := range []syscall.Signal{syscall.SIGSTOP, syscall.SIGKILL} {
			for _, pid := range pids {
				_ = syscall.Kill(pid, signal) // it may have ended by itself
			}
		}
		time.Sleep(20 * time.Millisecond)
	}
	return nil
}
