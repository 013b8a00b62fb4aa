//go:build unix

package process

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Command prepares a process that is free of the user's settings, and that is killed with its children when ctx ends.
// The first argument is the program.
func Command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Env = slices.DeleteFunc(os.Environ(), isUserSetting)
	cmd.SysProcAttr = ownGroup()
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // a child of another group may hold the output open
	return cmd
}

func isUserSetting(variable string) bool {
	name, _, _ := strings.Cut(strings.ToUpper(variable), "=")
	slowsStart := name == "NODE_EXTRA_CA_CERTS" // of Node.js; no test needs those authorities
	return strings.HasPrefix(name, "POSNET_") || strings.HasSuffix(name, "_PROXY") || slowsStart
}

// Run runs a [Command] that prepares a test. Its error includes the output.
func Run(program string, args ...string) error {
	cmd := Command(context.Background(), append([]string{program}, args...)...)
	cmd.WaitDelay = 0 // an overloaded machine may need longer to read the output
	output, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%.200s: %w: %s", cmd, err, output)
	}
	return nil
}
