package listen

import (
	"net"
	"testing"

	"golang.org/x/sys/unix"
)

// lastAccepted remembers the socket of a connection, which the wrappers of [Limit] hide.
type lastAccepted struct {
	*net.TCPListener
	socket *net.TCPConn
}

func (l *lastAccepted) Accept() (_ net.Conn, err error) {
	l.socket, err = l.AcceptTCP()
	return l.socket, err
}

func TestTheKernelKeepsFewUnsentBytesForAConnection(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	l, err := TCP(t.Context(), "127.0.0.1", 0)
	check(err)
	defer l.Close()
	client, err := new(net.Dialer).DialContext(t.Context(), "tcp", l.Addr().String())
	check(err)
	defer client.Close()
	last := &lastAccepted{TCPListener: l.(*net.TCPListener)}
	accepted, err := Limit(last, 4).Accept()
	check(err)
	defer accepted.Close()

	raw, err := last.socket.SyscallConn()
	check(err)
	var got int
	check(raw.Control(func(fd uintptr) { got, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT) }))
	if err != nil {
		t.Skipf("this kernel lacks the option: %v", err)
	}
	if got != maxUnsent {
		t.Errorf("the limit is %d bytes, want %d", got, maxUnsent)
	}
}
