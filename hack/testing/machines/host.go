package machines

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Host is a network namespace with a working directory. At first it has only loopback.
type Host struct {
	Name string
	Dir  string
	// Thread holds the namespace: `ip link add … netns THREAD` puts a link into it.
	Thread int

	t     *testing.T
	env   []string // of its programs, besides PATH and HOME
	work  chan func()
	ended chan struct{}
}

// NewHost makes a host that lasts until the test ends.
func NewHost(t *testing.T, name string) *Host {
	t.Helper()
	h := &Host{Name: name, Dir: t.TempDir(), t: t, work: make(chan func()), ended: make(chan struct{})}
	isolated := make(chan error)
	go func() {
		var err error
		h.Thread, err = isolateThread()
		isolated <- err
		for err == nil {
			select {
			case f := <-h.work:
				f()
			case <-h.ended:
				return
			}
		}
	}()
	if err := <-isolated; err != nil {
		t.Fatalf("make a network namespace: %v", err)
	}
	t.Cleanup(func() { close(h.ended) })
	h.Shell("ip link set lo up")
	return h
}

// inside calls f on the thread of the namespace. The sockets and processes that f creates belong to the namespace from then on.
func (h *Host) inside(f func() error) error {
	result := make(chan error)
	select {
	case h.work <- func() { result <- f() }:
		return <-result
	case <-h.ended:
		return net.ErrClosed
	}
}

func (h *Host) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, program, args...)
	c.Dir, c.SysProcAttr = h.Dir, endsWithThread()
	c.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + h.Dir}, h.env...)
	return c
}

// run runs a program to its end, and fails the test if the program fails.
func (h *Host) run(program string, args ...string) (stdout, stderr string) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), patience)
	defer cancel()
	var out, complaint bytes.Buffer
	c := h.command(ctx, program, args...)
	c.Stdout, c.Stderr = &out, &complaint
	err := h.inside(c.Start)
	if err == nil {
		err = c.Wait()
	}
	if err != nil {
		h.t.Fatalf("on %s: %s %s: %v\n%s%s", h.Name, program, strings.Join(args, " "), err, &out, &complaint)
	}
	return out.String(), complaint.String()
}

// Shell runs a script, given as for fmt.Sprintf, and fails the test at its first error.
func (h *Host) Shell(format string, args ...any) {
	h.t.Helper()
	h.run("sh", "-ec", fmt.Sprintf(format, args...))
}

// Dial connects from this host to an IP address and port. Nothing else happens on the host meanwhile, so the address should answer at once.
func (h *Host) Dial(ctx context.Context, network, address string) (c net.Conn, err error) {
	err = h.inside(func() error {
		c, err = new(net.Dialer).DialContext(ctx, network, address)
		return err
	})
	return c, err
}

// Forward passes TCP connections from an address of this host on to another address, as a load balancer does.
func (h *Host) Forward(from, to string) {
	h.t.Helper()
	var l net.Listener
	if err := h.inside(func() (err error) { l, err = net.Listen("tcp", from); return err }); err != nil {
		h.t.Fatal(err)
	}
	done := make(chan struct{})
	h.t.Cleanup(func() { l.Close(); <-done })
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		to.Close()
	}
	go func() {
		defer close(done)
		for {
			outer, err := l.Accept()
			if err != nil {
				return
			}
			inner, err := h.Dial(h.t.Context(), "tcp", to)
			if err != nil {
				outer.Close()
				continue
			}
			go pipe(inner, outer)
			go pipe(outer, inner)
		}
	}()
}

// Switch connects hosts with each other.
type Switch struct {
	host  *Host
	ports int
}

// NewSwitch makes a switch whose links have this name on the hosts.
func NewSwitch(t *testing.T, name string) *Switch {
	t.Helper()
	s := &Switch{host: NewHost(t, name)}
	s.host.Shell("ip link add switch up type bridge mcast_snooping 0")
	return s
}

// Connect gives a host a link to the switch, with an address such as 10.0.0.1/24.
func (s *Switch) Connect(h *Host, address string) {
	h.t.Helper()
	s.ports++
	s.host.Shell("ip link add port%d up master switch type veth peer name %s netns %d", s.ports, s.host.Name, h.Thread)
	if strings.Contains(address, ":") {
		address += " nodad" // usable at once
	}
	h.Shell("ip address add %s dev %s; ip link set %[2]s up", address, s.host.Name)
}
