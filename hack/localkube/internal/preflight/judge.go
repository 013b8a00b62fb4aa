package preflight

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"github.com/dustin/go-humanize"
	"golang.org/x/sys/unix"

	"github.com/posnet/posnet/hack/localkube/internal/netplan"
)

const (
	gib = 1 << 30
	// BuildSpace is what compiling Kubernetes needs: modules, the compiler's cache and its temporary files.
	BuildSpace = 8 * gib
	// StateSpace is what a cluster needs for its binaries, images and a small network's volumes.
	StateSpace = 2 * gib
	// Memory is what the control plane and a small network need.
	Memory = 3 * gib / 2
)

// Judge returns the first reason why a cluster cannot run on a machine of which f is true, nil if it can.
func Judge(f Facts) error {
	switch {
	case f.OS != "linux":
		return fmt.Errorf("the embedded cluster needs Linux and this is %s: use Docker with kind (CLUSTER=kind) or a cluster of yours (CLUSTER=current)", f.OS)
	case f.UID != 0:
		return fmt.Errorf("the embedded cluster needs root (namespaces, mounts, a network link): run it with sudo, or use CLUSTER=kind")
	}
	for _, c := range []struct {
		bit  int
		name string
	}{{unix.CAP_SYS_ADMIN, "CAP_SYS_ADMIN"}, {unix.CAP_NET_ADMIN, "CAP_NET_ADMIN"}} {
		if f.Caps&(1<<c.bit) == 0 {
			return fmt.Errorf("root lacks %s here, without which no namespace can be made: start this container privileged", c.name)
		}
	}
	switch {
	case f.CgroupErr != nil:
		return f.CgroupErr
	case f.StateFree < StateSpace:
		return fmt.Errorf("the cluster needs %s below /var/lib and its disk has %s free: make room",
			humanize.IBytes(StateSpace), humanize.IBytes(uint64(f.StateFree)))
	case f.Memory < Memory:
		return fmt.Errorf("the cluster needs %s of memory and %s are available: end something else",
			humanize.IBytes(Memory), humanize.IBytes(uint64(f.Memory)))
	}
	if _, err := netplan.Choose(f.Taken); err != nil {
		return fmt.Errorf("%w: free one of %s", err, blocks())
	}
	if len(f.Packages) > 0 && !f.Apt {
		return fmt.Errorf("programs are missing and there is no apt-get to install them: install what Debian calls %s", strings.Join(f.Packages, ", "))
	}
	return nil
}

// CanCompile returns the reason why Kubernetes cannot be compiled here, nil if it can. Its binaries go to cache.
func CanCompile(cache string) error {
	compiler, _ := exec.LookPath("go")
	return judgeCompiler(compiler, free(cache))
}

func judgeCompiler(compiler string, space int64) error {
	switch {
	case compiler == "":
		return errors.New("there is no go to compile Kubernetes with: install micromamba (https://mamba.readthedocs.io), " +
			"or Go 1.27 or later from https://go.dev/dl, and put it in root's PATH")
	case space < BuildSpace:
		return fmt.Errorf("compiling Kubernetes needs %s and the cache's disk has %s free: "+
			"install micromamba (https://mamba.readthedocs.io), make room, or point XDG_CACHE_HOME and GOCACHE elsewhere",
			humanize.IBytes(BuildSpace), humanize.IBytes(uint64(space)))
	}
	return nil
}

func blocks() string {
	var all []string
	for _, b := range netplan.Candidates() {
		all = append(all, b.String())
	}
	return strings.Join(all, ", ")
}
