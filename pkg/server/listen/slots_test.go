package listen

import "testing"

func TestAClientIsAnAddressOrASubnetOfIPv6(t *testing.T) {
	t.Parallel()
	for remote, want := range map[string]string{
		"192.0.2.7:80": "192.0.2.7/32", "[::ffff:192.0.2.7]:80": "192.0.2.7/32",
		"[2001:db8:1:2:3:4:5:6]:80": "2001:db8:1:2::/64", "[fe80::7%eth0]:80": "fe80::/64", "@": "invalid Prefix",
	} {
		if got := ClientOf(remote).String(); got != want {
			t.Errorf("%s is of %s, want %s", remote, got, want)
		}
	}
}

func TestOneClientLeavesSomeToOthers(t *testing.T) {
	t.Parallel()
	for all, want := range map[int]int{1: 1, 2: 2, 4: 3, 8: 6, 4096: 3072} {
		if got := MaxPerClient(all); got != want {
			t.Errorf("of %d one client gets %d, want %d", all, got, want)
		}
	}
	s, one, other := NewSlots(4, 3), ClientOf("192.0.2.7:1"), ClientOf("192.0.2.8:1")
	taken := 0
	for s.TryAcquire(one) {
		taken++
	}
	if taken != 3 || s.Full() {
		t.Fatalf("one client has %d, want three and one left", taken)
	}
	if !s.TryAcquire(other) || s.TryAcquire(other) || !s.Full() {
		t.Fatal("another has the last")
	}
	if s.Release(one); !s.TryAcquire(other) {
		t.Fatal("what is given back can be taken again")
	}
	s.Release(one)
	s.Release(one)
	s.Release(other)
	s.Release(other)
	if len(s.by) != 0 || s.taken != 0 {
		t.Errorf("%d slots of %d clients stay taken", s.taken, len(s.by))
	}
}
