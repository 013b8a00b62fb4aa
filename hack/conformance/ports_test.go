//go:build unix

package conformance

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"syscall"
)

// The ports lie below those that the kernel assigns, so that no outgoing connection takes that of a stopped node.
const firstPort, portCount = 15000, 4000

var (
	portOffset = rand.Uint32N(portCount) // keeps several runs of the suite apart
	portsTried atomic.Uint32
	errNoPort  = errors.New("no port is free")
)

func nextPort() int { return firstPort + int((portOffset+portsTried.Add(1))%portCount) }

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

func listen() (net.Listener, error) {
	for range portCount {
		if l, err := net.Listen("tcp", loopback(nextPort())); err == nil {
			return l, nil
		}
	}
	return nil, errNoPort
}

// freePort is a port for a node.
func freePort() (int, error) {
	l, err := listen()
	if err != nil {
		return 0, err
	}
	return l.Addr().(*net.TCPAddr).Port, l.Close()
}

// closedPort holds a port without listening on it, so that connections are refused until release is called.
func closedPort() (port int, release func(), err error) {
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return 0, nil, err
	}
	syscall.CloseOnExec(socket)
	release = func() { _ = syscall.Close(socket) }

	for range portCount {
		port = nextPort()
		if syscall.Bind(socket, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}}) == nil {
			return port, release, nil
		}
	}
	release()
	return 0, nil, errNoPort
}
