package cluster

import (
	"fmt"
	"os"
	"strconv"
	"syscall"

	"github.com/posnet/posnet/hack/localkube/internal/preflight"
)

// Exec replaces this process by a program inside the control plane's namespaces; it returns only if it cannot.
func (c *Cluster) Exec(args []string) error {
	pid, err := supervisor(c.Layout)
	if err != nil {
		return err
	}
	nsenter, err := preflight.Find("nsenter")
	if err != nil {
		return err
	}
	argv := append([]string{"nsenter", "--target", strconv.Itoa(pid), "--mount", "--net", "--"}, args...)
	if err := syscall.Exec(nsenter, argv, os.Environ()); err != nil {
		return fmt.Errorf("run nsenter: %w", err)
	}
	return nil
}
