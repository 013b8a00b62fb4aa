package listen

import (
	"net"
	"syscall"

	"golang.org/x/sys/unix"
)

// maxUnsent is how many bytes the kernel keeps for a connection beyond those that are in flight.
const maxUnsent = 64 << 10

// limitUnsent makes writes to a connection block early if its client does not read. Otherwise the kernel takes up to
// 4 MiB, which count against the container's memory, but which no [Budget] sees.
func limitUnsent(c net.Conn) {
	socket, ok := c.(syscall.Conn)
	if !ok {
		return
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return // it is closed, as the first read will report
	}
	// A sandbox may lack the option, which is no reason not to serve.
	_ = raw.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, maxUnsent) })
}
