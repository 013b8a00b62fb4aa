package wan

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// testRouter has two hosts and the benchmark's device. It returns their other ends.
func testRouter(t *testing.T, l Link) (*router, []net.Conn) {
	var devices []io.ReadWriteCloser
	var ends []net.Conn
	for range 3 {
		device, end := net.Pipe()
		devices, ends = append(devices, device), append(ends, end)
	}
	r := newRouter(devices)
	r.link.Store(&l)
	t.Cleanup(r.close)
	return r, ends
}

func packetTo(device, bytes int) []byte {
	data := make([]byte, bytes)
	data[0] = 4 << 4
	copy(data[16:], address(device).AsSlice())
	return data
}

// arrival reads one packet, and returns the time since began.
func arrival(t *testing.T, end net.Conn, began time.Time) time.Duration {
	t.Helper()
	if _, err := end.Read(make([]byte, maxPacket)); err != nil {
		t.Fatal(err)
	}
	return time.Since(began)
}

var slow = Link{Delay: 40 * time.Millisecond, BitsPerSecond: 1e6} // 1,250 bytes take 10 ms

func TestPacketsBetweenHostsQueueAreDelayedAndCount(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r, ends := testRouter(t, slow)
		began := time.Now()
		ends[0].Write(packetTo(1, 1250))
		ends[0].Write(packetTo(1, 1250))

		for _, want := range []time.Duration{50 * time.Millisecond, 60 * time.Millisecond} {
			if got := arrival(t, ends[1], began); got != want {
				t.Errorf("a packet arrived after %s, want %s", got, want)
			}
		}
		if got := r.sent.Load(); got != 2500 {
			t.Errorf("%d bytes were counted, want 2500", got)
		}
	})
}

func TestPacketsOfTheBenchmarkAreNeitherDelayedNorCounted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r, ends := testRouter(t, slow)
		began := time.Now()
		for from, to := range map[int]int{2: 0, 1: 2} {
			ends[from].Write(packetTo(to, 1250))
			if got := arrival(t, ends[to], began); got != 0 || r.sent.Load() != 0 {
				t.Errorf("from %d to %d took %s, and %d bytes were counted", from, to, got, r.sent.Load())
			}
		}
	})
}

func TestAFullUplinkDropsPacketsUntilItHasRoom(t *testing.T) {
	t.Parallel()
	up := newUplink(0)
	now, taken := time.Unix(0, 0), 0
	for range 100 {
		if _, ok := up.send(now, 1250, slow); ok {
			taken++
		}
	}
	if taken != 11 {
		t.Errorf("it took %d packets at once, want one to send and 100 ms of others", taken)
	}
	if _, ok := up.send(now.Add(10*time.Millisecond), 1250, slow); !ok {
		t.Error("it drops a packet after one has left")
	}
}

func TestALossyLinkLosesItsShareOfPackets(t *testing.T) {
	t.Parallel()
	up, lost := newUplink(0), 0
	for range 100_000 {
		if _, ok := up.send(time.Unix(0, 0), 1250, Link{Loss: 0.01}); !ok {
			lost++
		}
	}
	if lost < 900 || lost > 1100 {
		t.Errorf("%d of 100,000 packets were lost, want about 1,000", lost)
	}
}

func TestOnlyIPv4PacketsForADeviceHaveADestination(t *testing.T) {
	t.Parallel()
	elsewhere, ipv6 := packetTo(1, 20), packetTo(1, 40)
	elsewhere[17]++
	ipv6[0] = 6 << 4

	r := &router{devices: make([]io.ReadWriteCloser, 3)}
	for name, data := range map[string][]byte{
		"empty": nil, "cut": packetTo(1, 20)[:19], "IPv6": ipv6, "another subnet": elsewhere,
		"the subnet itself": packetTo(-1, 20), "no device": packetTo(3, 20),
	} {
		if device, known := r.destination(data); known {
			t.Errorf("%s goes to device %d", name, device)
		}
	}
}
