package main

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"
	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

// The writer, MinIO and the node get SIGKILL ten times each under a stream of payments. POSNET_KILL_SEED asks for another
// order and other instants.
func TestProcessArchiveVerifiesAfterWriterServerAndNodeWereKilled(t *testing.T) {
	t.Parallel()
	require.Long(t, "kills and restarts servers many times")
	rng := rand.New(rand.NewPCG(setting(t, "POSNET_KILL_SEED", "1"), 13))
	b := newBackedUpNet(t)
	b.above(b.Nodes[0], 1, patience)
	stream := startStream(b.processNet)
	b.startWriter()

	victims := slices.Repeat([]string{"writer", "server", "node"}, 10)
	rng.Shuffle(len(victims), func(i, j int) { victims[i], victims[j] = victims[j], victims[i] })
	kills := map[string]int{}
	for _, victim := range victims {
		// The writer stores a segment only every five seconds, so a random instant would hardly ever hit one.
		kills[victim]++
		if victim != "node" && kills[victim]%5 == 1 {
			b.awaitPut()
			pause(t.Context(), time.Duration(rng.IntN(5000))*time.Microsecond)
		} else {
			pause(t.Context(), time.Duration(rng.IntN(300))*time.Millisecond)
		}
		b.checkWriter()

		switch victim {
		case "writer":
			b.killWriter()
			b.startWriter()
		case "server":
			b.server.Kill()
			if kills[victim] == 1 {
				b.awaitComplaint()
			}
			stream.awaitMore(2)
			b.server.Start()
		case "node":
			b.Nodes[0].Kill()
			b.Start(b.Nodes[0])
			stream.awaitMore(1)
		}
	}

	last := stream.stop()
	b.awaitStored(last)
	b.killWriter()
	b.read("verify", "--min-height", fmt.Sprint(b.storedHeight()))
	b.checkRestore(&stream.payments)
	b.checkObjects()
	t.Logf("%d payments up to block %d", len(stream.final), last)
}

// paymentStream pays up to ten times a second.
type paymentStream struct {
	payments // may be read after stop
	count    atomic.Int64
	stopping atomic.Bool
	running  errgroup.Group
}

func startStream(n *processNet) *paymentStream {
	s := &paymentStream{net: n, final: map[chain.Hash]uint64{}}
	s.running.Go(func() error {
		for !s.stopping.Load() {
			ctx, cancel := context.WithTimeout(n.t.Context(), patience)
			err := s.send(ctx, 0)
			cancel()
			if err != nil {
				return err
			}
			s.count.Add(1)
			pause(n.t.Context(), 100*time.Millisecond) // each payment costs a block
		}
		return nil
	})
	n.t.Cleanup(func() { _ = s.running.Wait() })
	return s
}

func (s *paymentStream) awaitMore(count int64) {
	s.net.t.Helper()
	want := s.count.Load() + count
	s.net.Until(patience, "more payments are final", func(context.Context) error {
		if got := s.count.Load(); got < want {
			return fmt.Errorf("%d of %d are", got, want)
		}
		return nil
	})
}

// stop returns the height of the last payment.
func (s *paymentStream) stop() uint64 {
	s.net.t.Helper()
	s.stopping.Store(true)
	if err := s.running.Wait(); err != nil {
		s.net.t.Fatal(err)
	}
	return slices.Max(slices.Collect(maps.Values(s.final)))
}

// awaitComplaint waits until the writer has noticed that the server is down.
func (b *backedUpNet) awaitComplaint() {
	b.t.Helper()
	const advice = "that the server runs"
	b.Until(patience, "the writer reports the server", func(context.Context) error {
		if !strings.Contains(b.writerLog.String(), advice) {
			return fmt.Errorf("its log lacks %q", advice)
		}
		return nil
	})
}

// checkRestore compares a node that was restored from the archive with the original.
func (b *backedUpNet) checkRestore(paid *payments) {
	t := b.t
	t.Helper()
	restored := b.Add("restored", "--api-token-file", filepath.Join(b.Dir, "tokens"))
	restored.Client.Token = b.token
	b.read("restore", "--data-dir", restored.Dir)
	b.Start(restored)

	paid.arrived()
	paid.kept()
	b.sameChain()

	want, err := b.Nodes[0].Client.Account(t.Context(), b.faucet.Public(), false)
	if err != nil {
		t.Fatal(err)
	}
	got, err := restored.Client.Account(t.Context(), b.faucet.Public(), false)
	if err != nil {
		t.Fatal(err)
	}
	if got.Balance != want.Balance || got.NextNonce != want.NextNonce {
		t.Errorf("the restored payer is %+v, want %+v", got, want)
	}
}

// checkObjects fails unless every object is encrypted, and has no secret even for the holder of the identity.
func (b *backedUpNet) checkObjects() {
	t := b.t
	t.Helper()
	payee := b.payee()
	secrets := b.secrets()
	hasPayments := false

	for name, sealed := range b.server.Objects() {
		plain, err := unseal(sealed, b.identity)
		if err != nil {
			t.Errorf("%s is not a whole encrypted object: %v", name, err)
		}
		if bytes.Contains(sealed, payee[:]) {
			t.Errorf("%s shows the payee without the identity", name)
		}
		hasPayments = hasPayments || bytes.Contains(plain, payee[:])

		for _, secret := range secrets {
			if bytes.Contains(plain, secret) {
				t.Errorf("%s has a private key or a token", name)
			}
		}
	}
	if !hasPayments {
		t.Error("no decrypted object names the payee, so the search for keys proves nothing")
	}
}

func unseal(sealed []byte, identity age.Identity) ([]byte, error) {
	compressed, err := age.Decrypt(bytes.NewReader(sealed), identity)
	if err != nil {
		return nil, err
	}
	plain, err := zstd.NewReader(compressed, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	defer plain.Close()
	return io.ReadAll(plain)
}

// secrets returns the tokens, and each key of the validator as bytes, in hexadecimal, and as in its file.
func (b *backedUpNet) secrets() [][]byte {
	b.t.Helper()
	secrets := [][]byte{[]byte(b.token), []byte(b.readOnly), []byte(b.server.SecretKey)}
	for _, name := range []string{"account.pem", "node.pem", "validator/consensus.pem", "validator/vrf.pem"} {
		file, err := os.ReadFile(filepath.Join(b.Nodes[0].Dir, name))
		block, _ := pem.Decode(file)
		if block == nil {
			b.t.Fatalf("%s has no key: %v", name, err)
		}
		seed := block.Bytes[len(block.Bytes)-32:]
		secrets = append(secrets, seed, hex.AppendEncode(nil, seed), base64.StdEncoding.AppendEncode(nil, block.Bytes))
	}
	return secrets
}
