//go:build unix

package conformance

import (
	"net"
	"syscall"

	"github.com/posnet/posnet/hack/testing/process"
)

func listen() (l net.Listener, err error) {
	_, err = process.TakePort(func(port int) (err error) {
		l, err = net.Listen("tcp", process.Loopback(port))
		return err
	})
	return l, err
}

// closedPort holds a port without listening on it, so that connections are refused until release is called.
func closedPort() (port int, release func(), err error) {
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return 0, nil, err
	}
	syscall.CloseOnExec(socket)
	release = func() { _ = syscall.Close(socket) }

	port, err = process.TakePort(func(port int) error {
		return syscall.Bind(socket, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}})
	})
	if err != nil {
		release()
		return 0, nil, err
	}
	return port, release, nil
}
