package listen

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"testing"
)

func TestBothWildcardsAreAllAddresses(t *testing.T) {
	t.Parallel()
	for _, all := range []string{"0.0.0.0", "::"} {
		for loopback, family := range map[string]string{"127.0.0.1": "0.0.0.0", "::1": "::"} {
			t.Run(all+" at "+loopback, func(t *testing.T) {
				t.Parallel()
				if one, err := TCP(t.Context(), loopback, 0); err != nil {
					t.Skipf("this machine has no %s: %v", loopback, err)
				} else {
					_ = one.Close()
				}
				l, err := TCP(t.Context(), all, 0)
				if err != nil {
					t.Fatal(err)
				}
				defer func() { _ = l.Close() }()
				c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", net.JoinHostPort(loopback, strconv.Itoa(l.Addr().(*net.TCPAddr).Port)))
				if err != nil {
					t.Fatal(err)
				}
				_ = c.Close()
				if ips, err := IPs(t.Context(), netip.MustParseAddr(all)); err != nil || !slices.Contains(ips, netip.MustParseAddr(family)) {
					t.Errorf("libraries are told to listen on %v, %v", ips, err)
				}
			})
		}
	}
}

func TestOneAddressIsItself(t *testing.T) {
	t.Parallel()
	for _, ip := range []string{"127.0.0.1", "::1", "10.0.0.7"} {
		a := netip.MustParseAddr(ip)
		if got, err := IPs(t.Context(), a); err != nil || len(got) != 1 || got[0] != a {
			t.Errorf("%s stands for %v, %v", ip, got, err)
		}
	}
}
