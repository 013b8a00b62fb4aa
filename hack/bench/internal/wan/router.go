package wan

import (
	"io"
	"math/rand/v2"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxQueued is how long a packet may wait for its uplink. Later ones are dropped, as by a router whose buffer is full.
	maxQueued = 100 * time.Millisecond
	// maxUnderWay is how many packets of one host can be between their departure and their arrival.
	maxUnderWay = 1 << 14
	// maxPacket is the MTU of the devices.
	maxPacket = 1500
)

// subnet has the addresses of the devices, in their order from .1 on.
var subnet = netip.MustParsePrefix("10.78.0.0/24")

func address(device int) netip.Addr {
	ip := subnet.Addr().As4()
	ip[3] = byte(device + 1)
	return netip.AddrFrom4(ip)
}

// Link describes the connection of every host.
type Link struct {
	Delay         time.Duration // one way
	BitsPerSecond float64       // that a host can send to all others together; 0: no limit
	Loss          float64       // the share of packets that are lost at random, from 0 to 1
}

// uplink is the connection over which a host sends one packet after the other.
type uplink struct {
	busyUntil time.Time
	random    *rand.Rand // chooses the packets that are lost
}

func newUplink(host int) *uplink { return &uplink{random: rand.New(rand.NewPCG(uint64(host), 1))} }

// send returns when a packet arrives, or false if it is dropped.
func (u *uplink) send(now time.Time, bytes int, l Link) (arrival time.Time, ok bool) {
	if u.busyUntil.Before(now) {
		u.busyUntil = now
	}
	if u.busyUntil.Sub(now) > maxQueued {
		return time.Time{}, false
	}
	if l.BitsPerSecond > 0 {
		u.busyUntil = u.busyUntil.Add(time.Duration(8 * float64(bytes) * float64(time.Second) / l.BitsPerSecond))
	}
	return u.busyUntil.Add(l.Delay), u.random.Float64() >= l.Loss
}

// router passes IPv4 packets between devices. The last device is the benchmark's: its packets are neither delayed nor counted.
type router struct {
	devices []io.ReadWriteCloser // each read or write is one packet
	link    atomic.Pointer[Link]
	sent    atomic.Int64 // bytes
	running sync.WaitGroup
}

type packet struct {
	data    []byte
	to      int
	arrival time.Time
}

func newRouter(devices []io.ReadWriteCloser) *router {
	r := &router{devices: devices}
	r.link.Store(&Link{})
	for from := range devices {
		underWay := make(chan packet, maxUnderWay)
		r.running.Go(func() { r.receive(from, underWay) })
		r.running.Go(func() { r.deliver(underWay) })
	}
	return r
}

// receive takes the packets of a device until it is closed.
func (r *router) receive(from int, underWay chan<- packet) {
	defer close(underWay)
	own := len(r.devices) - 1

	up := newUplink(from)
	for {
		data := make([]byte, maxPacket)
		n, err := r.devices[from].Read(data)
		if err != nil {
			return
		}
		data = data[:n]

		to, known := r.destination(data)
		switch {
		case !known:
		case from == own || to == own:
			r.write(to, data)
		default:
			r.sent.Add(int64(n))
			if arrival, ok := up.send(time.Now(), n, *r.link.Load()); ok {
				underWay <- packet{data, to, arrival}
			}
		}
	}
}

func (r *router) deliver(underWay <-chan packet) {
	for p := range underWay {
		time.Sleep(time.Until(p.arrival))
		r.write(p.to, p.data)
	}
}

func (r *router) write(to int, data []byte) {
	_, _ = r.devices[to].Write(data) // IP may lose a packet
}

// destination returns the device to which a packet is addressed.
func (r *router) destination(data []byte) (device int, known bool) {
	const headerBytes, destinationAt = 20, 16
	if len(data) < headerBytes || data[0]>>4 != 4 {
		return 0, false
	}
	ip := [4]byte(data[destinationAt:])
	device = int(ip[3]) - 1
	return device, subnet.Contains(netip.AddrFrom4(ip)) && device >= 0 && device < len(r.devices)
}

func (r *router) close() {
	for _, device := range r.devices {
		device.Close()
	}
	r.running.Wait()
}
