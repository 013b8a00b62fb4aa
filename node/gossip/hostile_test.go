package gossip

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"testing"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"google.golang.org/protobuf/proto"

	"github.com/posnet/posnet/node/chain"
)

// attacker is a libp2p host that violates the protocols.
type attacker struct {
	host.Host
	protos protocols
	target peer.ID
}

// connectAttacker connects an attacker to n. prepare may replace its stream handlers, which discard everything.
func connectAttacker(t *testing.T, n *node, prepare func(*attacker)) *attacker {
	t.Helper()
	cfg, err := idleConfig(t).withDefaults()
	if err != nil {
		t.Fatal(err)
	}
	h, err := newHost(cfg, nil, &announced{live: func() Settings { return Settings{} }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = h.Close() })
	v := &attacker{h, protocolsOf(testGenesis), n.ID()}
	h.SetStreamHandler(v.protos.consensus, func(s network.Stream) { _, _ = io.Copy(io.Discard, s) })
	if prepare != nil {
		prepare(v)
	}
	// libp2p gives a dial on loopback five seconds, which a busy machine may exceed.
	eventually(t, "a dial ends in time", func() bool {
		err = h.Connect(network.WithForceDirectDial(t.Context(), "no backoff"), n.host.Peerstore().PeerInfo(n.ID()))
		return !errors.Is(err, context.DeadlineExceeded)
	})
	if err != nil {
		t.Fatalf("connect: %v", err)
	}
	return v
}

func (v *attacker) open(t *testing.T, p protocol.ID) network.Stream {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	s, err := v.NewStream(ctx, v.target, p)
	if err != nil {
		t.Fatalf("open stream: %v", err)
	}
	return s
}

// writeAll writes until the stream is closed.
func writeAll(s network.Stream, b []byte) {
	_ = s.SetWriteDeadline(time.Now().Add(testTimeout))
	_, _ = s.Write(b)
}

func hello() []byte {
	return append(appendHead(nil, frameHello, processIDBytes), 1, 2, 3, 4, 5, 6, 7, 8)
}

func TestHostileFramesBanTheirSender(t *testing.T) {
	t.Parallel()
	uvarint := func(v uint64) []byte { return binary.AppendUvarint(nil, v) }
	with := func(parts ...[]byte) []byte { return bytes.Join(append([][]byte{hello()}, parts...), nil) }
	for _, c := range []struct {
		name  string
		bytes []byte
		want  Offence
	}{
		{"a vote above its cap", with(uvarint(MaxVoteBytes+2), []byte{byte(FrameVote)}), OffenceOversized},
		{"a proposal above its cap", with(uvarint(chain.MaxProposalBytes+2), []byte{byte(FrameProposal)}), OffenceOversized},
		{"a draft above its cap", with(uvarint(chain.MaxProposalBytes+2), []byte{byte(FrameDraft)}), OffenceOversized},
		{"a seal above its cap", with(uvarint(chain.MaxSealBytes+2), []byte{byte(FrameSeal)}), OffenceOversized},
		{"a request above its cap", with(uvarint(chain.MaxTxRequestBytes+2), []byte{byte(FrameTxRequest)}), OffenceOversized},
		{"half a fingerprint", with(uvarint(17), []byte{byte(frameClique)}, make([]byte, 16)), OffenceMalformed},
		{"a length of petabytes", with(bytes.Repeat([]byte{0xff}, 9), []byte{1}), OffenceOversized},
		{"a length not in its shortest form", with([]byte{0x82, 0x00, byte(FrameVote), 'x'}, []byte{0x82, 0x00, 2, 2}), OffenceMalformed},
		{"a kind nobody knows", with(uvarint(2), []byte{99, 0}, uvarint(2), []byte{99, 0}), OffenceMalformed},
		{"no kind at all", with([]byte{0}), OffenceMalformed},
		{"two greetings", with(hello()), OffenceMalformed},
		{"no greeting", []byte{2, byte(FrameVote), 'x'}, OffenceMalformed},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			n := start(t, nil)
			good := connect(t, n)
			waitConnected(t, n, good)
			v := connectAttacker(t, n, nil)
			// Some offences ban only the second time.
			eventually(t, "the attacker is banned", func() bool {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				if s, err := v.NewStream(ctx, v.target, v.protos.consensus); err == nil {
					writeAll(s, c.bytes)
					_, _ = s.Read(make([]byte, 1))
					_ = s.Reset()
				}
				return n.banned(c.want) == 1
			})
			eventually(t, "it is disconnected", func() bool { return !n.isConnected(v.ID()) })
			ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
			defer cancel()
			if err := v.Connect(network.WithForceDirectDial(ctx, "test"), n.host.Peerstore().PeerInfo(n.ID())); err == nil {
				eventually(t, "and not let in again", func() bool { return v.Network().Connectedness(n.ID()) != network.Connected })
			}
			if len(n.got()) != 0 || !n.knows(good) {
				t.Fatal("a hostile frame was delivered, or the good peer is gone")
			}
		})
	}
}

func TestAPeerThatNeverReadsHarmsOnlyItself(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	good := connect(t, n)
	waitConnected(t, n, good)
	hold := make(chan struct{})
	t.Cleanup(func() { close(hold) })
	v := connectAttacker(t, n, func(v *attacker) {
		v.SetStreamHandler(v.protos.consensus, func(network.Stream) { <-hold })
	})
	eventually(t, "the attacker counts as a peer", func() bool {
		return slices.Contains(n.peerIDs(), v.ID())
	})
	big := make([]byte, 2<<20)
	const rounds = 20
	for range rounds {
		n.Broadcast(FrameProposal, big)
		// The queue of the good peer is bounded too, so wait until it is empty.
		eventually(t, "the good peer keeps up", func() bool {
			l := n.link(good.ID())
			l.out.mu.Lock()
			defer l.out.mu.Unlock()
			return len(l.out.items) == 0
		})
	}
	eventually(t, "the good peer has all", func() bool { return len(good.got()) == rounds })
	l := n.link(v.ID())
	if l == nil {
		return // given up on already
	}
	l.out.mu.Lock()
	defer l.out.mu.Unlock()
	if l.out.bytes > l.out.maxBytes {
		t.Fatalf("%d bytes wait for the attacker, at most %d may", l.out.bytes, l.out.maxBytes)
	}
}

func TestHalfAFrameTakesLittleMemoryAndBlocksNoPeer(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	good := connect(t, n)
	waitConnected(t, n, good)
	v := connectAttacker(t, n, nil)
	s := v.open(t, v.protos.consensus)
	// A proposal of a megabyte is announced, and one byte of it comes.
	writeAll(s, append(append(hello(), binary.AppendUvarint(nil, 1<<20)...), byte(FrameProposal), 'x'))
	for range 100 {
		good.Broadcast(FrameVote, []byte("vote"))
	}
	eventually(t, "the good peer's votes come through", func() bool { return len(n.got()) == 100 })
}

func TestAFloodOfFramesIsSlowedAndLeavesRoomForOthers(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	good := connect(t, n)
	waitConnected(t, n, good)
	v := connectAttacker(t, n, nil)
	s := v.open(t, v.protos.consensus)
	flooding := make(chan struct{})
	go func() {
		defer close(flooding)
		one := append(appendHead(nil, FrameVote, 1), 'f')
		b := append(hello(), bytes.Repeat(one, 200_000)...)
		_ = s.SetWriteDeadline(time.Now().Add(testTimeout))
		_, _ = s.Write(b)
	}()
	eventually(t, "the flood is at its bound", func() bool {
		l := n.link(v.ID()) // nil until the node has seen the connection
		return l != nil && l.frames.Tokens() < 1
	})
	good.Broadcast(FrameVote, []byte("good"))
	eventually(t, "the good vote comes through", func() bool {
		for _, h := range n.got() {
			if h.from == good.ID() {
				return true
			}
		}
		return false
	})
	_ = s.Reset()
	<-flooding
}

func TestGarbageInTheMeshBansItsSender(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name     string
		messages [][]byte
		want     Offence
	}{
		{"not a batch", [][]byte{[]byte("garbage"), []byte("more")}, OffenceMalformed},
		{"an empty batch", [][]byte{chain.Encode([][]byte{}), {0x80, 0}}, OffenceMalformed},
		{"forged transactions", [][]byte{chain.Encode([][]byte{[]byte("bad 1")}), chain.Encode([][]byte{[]byte("tx good"), []byte("bad 2")})}, OffenceBadSignature},
		{"a batch above its cap", [][]byte{chain.Encode([][]byte{make([]byte, maxBatchBytes)})}, OffenceOversized},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			n := start(t, nil)
			v := connectAttacker(t, n, nil)
			eventually(t, "the attacker is banned", func() bool {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				s, err := v.NewStream(ctx, v.target, v.protos.mesh)
				if err != nil {
					return n.banned(c.want) == 1
				}
				rpc := &pb.RPC{Subscriptions: []*pb.RPC_SubOpts{{Subscribe: new(true), Topicid: &v.protos.topic}}}
				for _, m := range c.messages {
					rpc.Publish = append(rpc.Publish, &pb.Message{Topic: &v.protos.topic, Data: m})
				}
				b, err := proto.Marshal(rpc)
				if err != nil {
					t.Fatal(err)
				}
				writeAll(s, append(binary.AppendUvarint(nil, uint64(len(b))), b...))
				return n.banned(c.want) == 1
			})
		})
	}
}

func TestWhatIsOnlyTooLateIsNoOffence(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	msg := &pubsub.Message{Message: &pb.Message{Data: chain.Encode([][]byte{[]byte("late"), []byte("tx new")})}}
	if r := n.mesh.validate(t.Context(), mustID(t), msg); r != pubsub.ValidationIgnore {
		t.Fatalf("a message that is good in part is not passed on as it is, got %v", r)
	}
	if !n.has("tx new") {
		t.Fatal("its good part is taken")
	}
	if r := n.mesh.validate(t.Context(), mustID(t), &pubsub.Message{Message: &pb.Message{Data: chain.Encode([][]byte{[]byte("tx other")})}}); r != pubsub.ValidationAccept {
		t.Fatalf("a message that is all new is passed on, got %v", r)
	}
	if n.gate.Bans.Len() != 0 {
		t.Fatal("an offence was recorded")
	}
}

func mustID(t *testing.T) PeerID {
	t.Helper()
	return IDOf(newKey(t).Public())
}

func TestTooManyRequestsAtOnceAreAFlood(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *Config) { c.Blocks = chainOf{tip: 3, size: 10} })
	v := connectAttacker(t, n, nil)
	eventually(t, "the attacker is banned", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if s, err := v.NewStream(ctx, v.target, v.protos.blocks); err == nil {
			writeAll(s, []byte{0x82}) // the beginning of a request, and never more
		}
		return n.banned(OffenceFlood) == 1
	})
}

func TestHostileAnswersEndTheQuestion(t *testing.T) {
	t.Parallel()
	endless := func(part []byte) func(network.Stream) {
		return func(s network.Stream) {
			for {
				if _, err := s.Write(append(binary.AppendUvarint(nil, uint64(len(part))), part...)); err != nil {
					return
				}
			}
		}
	}
	writeAll := func(b []byte) func(network.Stream) {
		return func(s network.Stream) { writeAll(s, b); _ = s.CloseWrite() }
	}
	for _, c := range []struct {
		name   string
		answer func(network.Stream)
	}{
		{"a part above every cap", writeAll([]byte{0xff, 0xff, 0xff, 0x7f})},
		{"a length that never ends", writeAll(bytes.Repeat([]byte{0xff}, 64))},
		{"half a part", writeAll([]byte{100, 'x'})},
		{"an endless answer", endless(make([]byte, 60_000))},
		{"nothing at all", writeAll(nil)},
		{"nothing, rudely", func(s network.Stream) { _ = s.Reset() }},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			n := start(t, nil)
			v := connectAttacker(t, n, func(v *attacker) {
				for _, p := range []protocol.ID{v.protos.blocks, v.protos.pool, v.protos.peers} {
					v.SetStreamHandler(p, c.answer)
				}
			})
			ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
			defer cancel()
			got, err := n.FetchBlocks(ctx, v.ID(), 1, 8)
			if len(got) > 8 || (err == nil && len(got) != 8 && c.name != "nothing at all") {
				t.Errorf("blocks: got %d, %v", len(got), err)
			}
			if _, err := n.syncPool(ctx, v.ID(), false); err == nil && c.name != "nothing at all" {
				t.Error("pool: want an error")
			}
			if infos, err := n.askPeers(ctx, v.ID()); err == nil {
				t.Errorf("peers: want an error, got %v", infos)
			}
			if ctx.Err() != nil {
				t.Error("the questions took until the deadline")
			}
		})
	}
}

func TestASilentAnswerEndsWithItsContext(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	hold, asked := make(chan struct{}), make(chan struct{}, 8)
	t.Cleanup(func() { close(hold) })
	v := connectAttacker(t, n, func(v *attacker) {
		v.SetStreamHandler(v.protos.blocks, func(network.Stream) { asked <- struct{}{}; <-hold })
	})
	ctx, cancel := context.WithCancel(t.Context())
	go func() { <-asked; cancel() }()
	if _, err := n.FetchBlocks(ctx, v.ID(), 1, 8); err == nil {
		t.Fatal("want an error")
	}
}
