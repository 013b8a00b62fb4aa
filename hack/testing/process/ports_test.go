package process

import (
	"net"
	"testing"
)

func TestPortsStayInTheRangeAndSkipThoseInUse(t *testing.T) {
	own, err := ownRange()
	must(t, err)
	busy := Ports(t, 2)
	tcp, err := net.Listen("tcp", Loopback(busy))
	must(t, err)
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", Loopback(busy+1))
	must(t, err)
	defer udp.Close()

	for range rangeSize {
		port := Ports(t, 1)
		if port == busy || port == busy+1 {
			t.Fatalf("port %d is in use", port)
		}
		if port <= own.first || port >= own.first+rangeSize {
			t.Fatalf("port %d is outside the range that begins at %d", port, own.first)
		}
	}
}

func TestAClaimedRangeIsNotClaimedAgain(t *testing.T) {
	own, err := ownRange()
	must(t, err)
	for range 10 * ranges {
		other, err := claimRange()
		must(t, err)
		must(t, other.claim.Close())
		if other.first == own.first {
			t.Fatalf("the range that begins at %d was claimed twice", own.first)
		}
	}
}
