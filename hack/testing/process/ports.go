package process

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

// The ports lie below those that the kernel assigns, so that no outgoing connection takes that of a stopped node. Each
// test program claims one range, so that no other test program takes it either. The tests of the TypeScript and Python
// clients claim the same ranges, in devnet.ts and fixtures.py.
const (
	firstPort = 11000
	rangeSize = 1000
	ranges    = 19
)

// portRange hands out its ports in turn, and begins again after the last one.
type portRange struct {
	claim net.Listener // on the first port, until the program ends
	first int

	mu   sync.Mutex
	last int // the offset of the last port that was handed out
}

var ownRange = sync.OnceValues(claimRange)

func claimRange() (*portRange, error) {
	for _, i := range rand.Perm(ranges) {
		first := firstPort + i*rangeSize
		claim, err := net.Listen("tcp", Loopback(first))
		if err == nil {
			return &portRange{claim: claim, first: first}, nil
		}
	}
	return nil, errors.New("all port ranges are in use: run fewer test programs at once")
}

// find offers the first of count consecutive ports to try, until it succeeds.
func (r *portRange) find(count int, try func(first int) error) (first int, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for range rangeSize {
		if r.last+count >= rangeSize {
			r.last = 0
		}
		first = r.first + r.last + 1
		r.last += count

		err = try(first)
		if err == nil {
			return first, nil
		}
	}
	return 0, fmt.Errorf("find %d free ports: %w", count, err)
}

// TakePort offers ports to bind until it succeeds, and returns that port.
func TakePort(bind func(port int) error) (int, error) {
	r, err := ownRange()
	if err != nil {
		return 0, err
	}
	return r.find(1, bind)
}

// Ports returns the first of count consecutive ports that are free for TCP and UDP.
func Ports(t testing.TB, count int) int {
	t.Helper()
	first, err := freePorts(count)
	must(t, err)
	return first
}

func freePorts(count int) (int, error) {
	r, err := ownRange()
	if err != nil {
		return 0, err
	}
	return r.find(count, func(first int) (err error) {
		for i := range count {
			err = errors.Join(err, checkFree(first+i))
		}
		return err
	})
}

func checkFree(port int) error {
	tcp, err := net.Listen("tcp", Loopback(port))
	if err != nil {
		return err
	}
	defer tcp.Close()

	udp, err := net.ListenPacket("udp", Loopback(port))
	if err != nil {
		return err
	}
	return udp.Close()
}

// Loopback is the address of a port on 127.0.0.1.
func Loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

var must = require.NoError
