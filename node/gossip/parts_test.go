package gossip

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"testing"

	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
)

func FuzzFrames(f *testing.F) {
	f.Add(append(appendHead(nil, FrameVote, 3), "abc"...))
	f.Add([]byte{0xff, 0xff, 0xff, 0x7f, 1})
	f.Add([]byte{0x80, 0x00, 2})
	stream := frameReader()
	f.Fuzz(func(t *testing.T, b []byte) {
		stream.Fuzz(t, b)
		r := bufio.NewReader(bytes.NewReader(b))
		kind, size, err := readHead(r)
		if err != nil {
			return
		}
		body, err := readBody(r, size)
		if err != nil {
			if !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Fatalf("a frame that ends early: %v", err)
			}
			return
		}
		if len(body) > frameLimits[kind] {
			t.Fatalf("%d bytes of a %s", len(body), kind)
		}
		if again := append(appendHead(nil, kind, len(body)), body...); !bytes.HasPrefix(b, again) {
			t.Fatalf("%x was read as %x: two encodings of one frame", b, again)
		}
	})
}

func TestAnOutboxKeepsToItsBounds(t *testing.T) {
	t.Parallel()
	vote := func(s string) frame { return frame{kind: FrameVote, payload: []byte(s)} }
	state := func(s string) frame { return frame{kind: FrameVoteState, payload: []byte(s)} }
	for _, c := range []struct {
		name    string
		put     []frame
		dropped int
		want    string
	}{
		{"in order", []frame{vote("a"), vote("b")}, 0, "ab"},
		{"only the newest vote state waits, and goes first", []frame{state("1"), vote("a"), state("2"), state("33")}, 0, "33a"},
		{"too many items", []frame{vote("a"), vote("b"), vote("c"), vote("d"), vote("e")}, 1, "abcd"},
		{"too many bytes", []frame{vote("aaaa"), vote("bbbb"), vote("cccc"), vote("d")}, 1, "aaaabbbbd"},
		{"a vote state has a place of its own", []frame{vote("a"), vote("b"), vote("c"), vote("d"), state("s"), vote("e")}, 1, "sabcd"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			o, dropped := newOutbox(4, 10), 0
			for _, f := range c.put {
				if !o.put(f) {
					dropped++
				}
				sum := 0
				for _, x := range o.items {
					sum += len(x.payload)
				}
				if sum != o.bytes || len(o.items) > 4 || sum > 10 {
					t.Fatalf("%d items of %d bytes, counted as %d", len(o.items), sum, o.bytes)
				}
			}
			got := ""
			for _, f := range o.drain() {
				got += string(f.payload)
			}
			if got != c.want || dropped != c.dropped {
				t.Fatalf("want %q and %d dropped, got %q and %d", c.want, c.dropped, got, dropped)
			}
			if len(o.drain()) != 0 || o.bytes != 0 {
				t.Fatal("an emptied outbox is empty")
			}
		})
	}
}

func TestAddressesFromPeersAreTakenWithCare(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		addr          string
		remote, local bool
	}{
		{"/ip4/10.0.0.7/tcp/8010", true, true},
		{"/ip4/10.0.0.7/udp/8010/quic-v1", true, true},
		{"/ip6/fd00::7/tcp/8010", true, true},
		{"/ip4/127.0.0.1/tcp/8010", false, true},
		{"/ip4/0.0.0.0/tcp/8010", false, false},
		{"/ip4/169.254.169.254/tcp/80", false, false},
		{"/ip4/224.0.0.1/udp/1/quic-v1", false, false},
		{"/ip4/10.0.0.7/tcp/80/ws", false, false},
		{"/ip4/10.0.0.7/udp/8010", false, false},
		{"/dns4/metadata.internal/tcp/80", false, false},
	} {
		a := ma.StringCast(c.addr)
		if address.Dialable(a, false) != c.remote || address.Dialable(a, true) != c.local {
			t.Errorf("%s: want %t from afar and %t from here", c.addr, c.remote, c.local)
		}
	}
	id := mustID(t)
	if _, ok := (known{ID: []byte("nonsense")}).info(true); ok {
		t.Error("a peer id that is none was taken")
	}
	if info, ok := (known{ID: []byte(id), Addrs: [][]byte{{1, 2, 3}}}).info(true); !ok || len(info.Addrs) > 0 {
		t.Errorf("a peer without a valid address, which a relay may reach: %v, %t", info.Addrs, ok)
	}
}

func TestKeysAndPeerIDsAreTwoWritingsOfOneThing(t *testing.T) {
	t.Parallel()
	key := chain.PublicKey(newKey(t).Public())
	id := IDOf(key)
	if back, err := KeyOf(id); err != nil || back != key {
		t.Fatalf("want %s back, got %s, %v", key, back, err)
	}
	if _, err := KeyOf("QmSomethingElse"); !errors.Is(err, ErrNotEd25519) {
		t.Fatalf("want ErrNotEd25519, got %v", err)
	}
}

func TestAConfigurationThatCannotWorkIsRefused(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*Config){
		"no key":                   func(c *Config) { c.Key = Config{}.Key },
		"no genesis":               func(c *Config) { c.Genesis = chain.Hash{} },
		"no callback":              func(c *Config) { c.OnFrame = nil },
		"a listen name, not an IP": func(c *Config) { c.ListenIP = "localhost" },
		"a seed without port":      func(c *Config) { c.Seeds = []string{"host"} },
		"a port out of range":      func(c *Config) { c.Port = 70_000 },
	} {
		cfg := idleConfig(t)
		change(&cfg)
		if n, err := New(cfg); err == nil {
			_ = n.Close()
			t.Errorf("%s: want an error", name)
		}
	}
}
