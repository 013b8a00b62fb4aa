// Package wan joins hosts of one machine by links with a delay, a limited bandwidth and packet loss.
//
// Each host is a network namespace with a TUN device, and this process carries the packets between them. The kernel's own TCP
// and UDP are therefore part of a measurement, and so are headers, acknowledgements and retransmissions. It needs neither root
// nor netem, but user namespaces, /dev/net/tun, and the programs ip and nsenter.
package wan

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"unsafe"

	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const deviceName = "wan"

// Congestion is a congestion control algorithm of TCP, by its name in Linux.
type Congestion string

// CUBIC is the default of Linux. BBR keeps its rate when packets are lost.
const (
	CUBIC Congestion = "cubic"
	BBR   Congestion = "bbr"
)

// Enclosure makes a new process the root of its own user and network namespaces, in which it can call [Open].
func Enclosure() syscall.SysProcAttr {
	return syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
	}
}

// WAN is hosts and their links. This process and its children reach every host without delay.
type WAN struct {
	Hosts []proc.Host

	namespaces []*os.File
	router     *router
}

// Open makes hosts whose links have no delay and no limit. The process must have been started with [Enclosure].
// A connection keeps the algorithm with which it began, so that is no part of a [Link].
func Open(ctx context.Context, hosts int, congestion Congestion) (*WAN, error) {
	if err := checkEnclosed(); err != nil {
		return nil, err
	}
	nsenter, err := workspace.Find("nsenter", "install util-linux")
	if err != nil {
		return nil, err
	}

	// After an error the process ends, and its namespaces with it.
	w := &WAN{}
	var devices []io.ReadWriteCloser
	for i := range hosts {
		namespace, device, err := newHost(ctx, i, congestion)
		if err != nil {
			return nil, err
		}
		launcher := []string{nsenter, fmt.Sprintf("--net=/proc/%d/fd/%d", os.Getpid(), namespace.Fd())}
		w.Hosts = append(w.Hosts, proc.Host{IP: address(i).String(), Launcher: launcher})
		w.namespaces = append(w.namespaces, namespace)
		devices = append(devices, device)
	}

	own, err := connect(ctx, hosts, congestion)
	if err != nil {
		return nil, err
	}
	w.router = newRouter(append(devices, own))
	return w, nil
}

// SetLink changes the links of all hosts.
func (w *WAN) SetLink(l Link) { w.router.link.Store(&l) }

// Sent is the size of all IP packets that the hosts have sent to each other, in bytes.
func (w *WAN) Sent() float64 { return float64(w.router.sent.Load()) }

// Close removes the links.
func (w *WAN) Close() {
	w.router.close()
	for _, namespace := range w.namespaces {
		namespace.Close()
	}
}

// checkEnclosed protects the machine's own network: in a new namespace, not even loopback is up.
func checkEnclosed() error {
	interfaces, err := net.Interfaces()
	if err != nil {
		return err
	}
	for _, i := range interfaces {
		if i.Flags&net.FlagUp != 0 {
			return errors.New("links need a new network namespace: run bench payments, which makes one")
		}
	}
	return nil
}

// newHost makes a network namespace, which lasts while its file is open.
func newHost(ctx context.Context, index int, congestion Congestion) (namespace, device *os.File, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // it is never unlocked, so no other goroutine runs in the namespace

		if err = syscall.Unshare(syscall.CLONE_NEWNET); err != nil {
			err = fmt.Errorf("make a network namespace: %w", err)
			return
		}
		if namespace, err = os.Open("/proc/thread-self/ns/net"); err == nil {
			device, err = connect(ctx, index, congestion)
		}
	}()
	<-done
	return namespace, device, err
}

// connect gives the namespace of the calling thread a device with its address.
func connect(ctx context.Context, index int, congestion Congestion) (*os.File, error) {
	ip, err := workspace.Find("ip", "install iproute2")
	if err != nil {
		return nil, err
	}
	device, err := openTUN()
	if err != nil {
		return nil, err
	}

	// Naming the algorithm in the route makes the figures independent of this machine's setting.
	commands := fmt.Sprintf(`link set lo up
link set %[1]s up mtu %[2]d txqueuelen %[3]d
address add %[4]s/32 dev %[1]s
route add %[5]s dev %[1]s congctl %[6]s
`, deviceName, maxPacket, maxUnderWay, address(index), subnet, congestion)
	configure := exec.CommandContext(ctx, ip, "-batch", "-")
	configure.Stdin = strings.NewReader(commands)
	if out, err := configure.CombinedOutput(); err != nil {
		return nil, errors.Join(fmt.Errorf("configure a link with ip: %w: %s", err, out), device.Close())
	}
	return device, nil
}

func openTUN() (*os.File, error) {
	const path = "/dev/net/tun"
	fd, err := syscall.Open(path, syscall.O_RDWR|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}

	var request [40]byte // a struct ifreq: the name, and then the flags
	copy(request[:], deviceName)
	binary.NativeEndian.PutUint16(request[syscall.IFNAMSIZ:], syscall.IFF_TUN|syscall.IFF_NO_PI)
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(fd), syscall.TUNSETIFF, uintptr(unsafe.Pointer(&request)))
	if errno != 0 {
		return nil, errors.Join(fmt.Errorf("make a TUN device: %w", errno), syscall.Close(fd))
	}
	return os.NewFile(uintptr(fd), path), nil
}
