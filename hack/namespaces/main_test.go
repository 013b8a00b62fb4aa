package namespaces

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"syscall"
	"testing"
)

// enclosed is the variable that marks the second start of the test program, inside its namespaces.
const enclosed = "POSNET_TEST_ENCLOSED"

// hosts is all that names resolve to during the tests.
const hosts = "11.0.0.1 balancer.acme.example\n"

// unavailable is why the tests are skipped.
var unavailable error

func TestMain(m *testing.M) {
	flag.Parse()
	if os.Getenv(enclosed) == "" || os.Getpid() != 1 {
		unavailable = enclose()
	} else if err := mountFiles(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// enclose starts this program again in new namespaces. It returns only if it cannot.
func enclose() error {
	switch {
	case testing.Short() || os.Getenv("POSNET") == "":
		return errors.New("starts real processes: run make namespaces-test")
	case runtime.GOOS != "linux" || os.Geteuid() != 0:
		return errors.New("network namespaces need Linux and root")
	}
	unshare := []string{"unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"}
	probe := exec.Command(unshare[0], append(unshare[1:], "ip", "link", "add", "probe", "type", "veth")...)
	if out, err := probe.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot make network namespaces with unshare and ip: %w: %s", err, out)
	}
	return syscall.Exec(probe.Path, slices.Concat(unshare, os.Args), append(os.Environ(), enclosed+"=1"))
}

// mountFiles keeps temporary files in memory, where they end with the namespaces, and replaces the names of hosts.
func mountFiles() error {
	script := `mount -t tmpfs tests /run; printf %s "$0" >/run/hosts; mount --bind /run/hosts /etc/hosts`
	if out, err := exec.Command("sh", "-ec", script, hosts).CombinedOutput(); err != nil {
		return fmt.Errorf("mount the files of the tests: %w: %s", err, out)
	}
	return os.Setenv("TMPDIR", "/run")
}
