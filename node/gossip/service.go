package gossip

import (
	"context"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
)

const (
	serviceInterval = 200 * time.Millisecond // between the first requests to the service
	serviceBurst    = 25                     // requests before the interval grows
)

// followService finds peers through one address behind which any node may answer, while there are fewer than expected.
// DNS answers for the seeds are cached, for half a minute in most clusters, and by then all pods may have other
// addresses; this one stays, and the cluster routes it to pods that are alive. It does not wait for answers: the
// service may still route to a pod that is gone.
func (d *discovery) followService() {
	for attempts := 0; ; {
		wait := discoveryInterval
		if d.needsPeers() {
			wait = serviceBackoff(attempts)
			attempts++
			if d.serviceRequests.TryAcquire(1) {
				d.background(LookupTimeout+discoveryTimeout, d.askService)
			}
		} else {
			attempts = 0
			d.seedErrors.note(time.Now(), d.service, "", false)
		}
		if !pauseAbout(d.ctx, wait) {
			return
		}
	}
}

// serviceBackoff is the time between two requests: short for the first seconds, when all nodes may have restarted
// together, then doubling up to maxBackoff.
func serviceBackoff(attempts int) time.Duration {
	return min(serviceInterval<<min(max(attempts-serviceBurst, 0), 10), maxBackoff)
}

func (d *discovery) askService(ctx context.Context) {
	defer d.serviceRequests.Release(1)
	err := d.dialService(ctx)
	if d.ctx.Err() == nil {
		d.seedErrors.note(time.Now(), d.service, reasonOf(err), d.isAlone())
	}
	if err != nil {
		d.log.Debug("no peer found through the service", slog.String("service", d.service), slog.Any("error", err))
	}
}

// dialService dials the node that answers now. It may be this node, or one that is connected; the next request may
// reach another.
func (d *discovery) dialService(ctx context.Context) error {
	node, err := d.identify(ctx, serviceClient, d.service)
	if err != nil {
		return err
	}
	info := peer.AddrInfo{ID: node.id, Addrs: node.addrs(isLoopbackHost(d.service))}
	if len(info.Addrs) == 0 {
		return nil // it reports none that can be dialled from here
	}

	ctx, cancel := context.WithTimeout(ctx, discoveryTimeout)
	defer cancel()
	return d.dialer.dial(ctx, info)
}

// isLoopbackHost reports whether host:port is on the loopback interface. Only a node there may report loopback addresses.
func isLoopbackHost(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}
