package payments

import (
	"io"
	"net"
	"strings"
	"sync/atomic"
)

// service forwards TCP connections as a Kubernetes Service does: an open connection stays with its node.
type service struct {
	listener net.Listener
	target   atomic.Pointer[string] // the URL of the node that gets new connections
}

func startService(url string) (*service, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	s := &service{listener: listener}
	s.route(url)

	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go s.forward(client)
		}
	}()
	return s, nil
}

func (s *service) url() string { return "http://" + s.listener.Addr().String() }

func (s *service) route(url string) { s.target.Store(&url) }

// forward copies in both directions until either side closes. The client sees an error as a closed connection.
func (s *service) forward(client net.Conn) {
	defer client.Close()
	node, err := net.Dial("tcp", strings.TrimPrefix(*s.target.Load(), "http://"))
	if err != nil {
		return
	}
	go func() {
		defer node.Close()
		_, _ = io.Copy(node, client)
	}()
	_, _ = io.Copy(client, node)
}
