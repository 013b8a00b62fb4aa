package gossip

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/libp2p/go-libp2p/core/network"
	"golang.org/x/sync/semaphore"

	"github.com/posnet/posnet/node/chain"
)

// Limits of what nodes that lag or join fetch.
const (
	// MaxBlocks caps the blocks of one answer.
	MaxBlocks = 128
	// MaxHeaders caps the headers of one answer.
	MaxHeaders = 256
	// MaxCertificateBytes caps an encoded certificate.
	MaxCertificateBytes = 1 << 20

	maxAnswerBytes    = 4 << 20 // of an answer with more than one block or header
	maxHeaderBytes    = 1 << 10
	maxSetBytes       = 1 << 20
	maxHeaderReads    = 16 << 20 // bytes read from the store for one answer
	maxHeaderRequests = 4        // at the same time
	maxPartRequests   = 8        // at the same time
)

// BlockSource is the store of decided blocks.
type BlockSource interface {
	// BlockAndCertificate returns the encodings of the block of a height and of its certificate, or two nils when it is
	// not (or no longer) stored. An error is a failure of the store.
	BlockAndCertificate(height uint64) (block, cert []byte, err error)
}

// SnapshotSource is a [BlockSource] that also serves snapshot sync. Any other source serves no snapshots, and has all blocks from
// height 1.
type SnapshotSource interface {
	// Base is the first height whose block is stored.
	Base() uint64
	// Offer, Manifest and Chunk return parts of a snapshot in the encoding of package snapshot; nil: there is none.
	Offer() ([]byte, error)
	Manifest(height uint64) ([]byte, error)
	Chunk(height, index uint64) ([]byte, error)
	// Proof returns the encoded proof of the block of a height, or of a later one; nil: there is none.
	Proof(height uint64) ([]byte, error)
	// Header returns a header with what verifies it, or nil. The validator set is left out if it has the hash known.
	Header(height uint64, known chain.Hash) (*CertifiedHeader, error)
}

// CertifiedBlock is an encoded block with its certificate. Only their sizes have been checked.
type CertifiedBlock struct {
	Block, Certificate []byte
}

// CertifiedHeader is a header, its certificate and the validator set of its height, encoded.
type CertifiedHeader struct {
	Header, Certificate, Set []byte
	SetHash                  chain.Hash // not sent
	Read                     int        // not sent: bytes read from the store
}

// Part is a kind of part of a snapshot.
type Part uint64

// The parts.
const (
	PartOffer Part = iota + 1
	PartManifest
	PartChunk
	PartProof
)

type blocksAsk struct {
	_    struct{} `cbor:",toarray"`
	From uint64
	Max  uint64
}

type partAsk struct {
	_      struct{} `cbor:",toarray"`
	Part   Part
	Height uint64
	Index  uint64
}

type headersAsk struct {
	_    struct{} `cbor:",toarray"`
	From uint64
	Max  uint64
	Set  chain.Hash // the validator set that need not be sent
}

type baseAsk struct {
	_ struct{} `cbor:",toarray"`
}

type baseAnswer struct {
	_    struct{} `cbor:",toarray"`
	Base uint64
}

// serveHistory registers the protocols of what cfg.Blocks has.
func (n *Network) serveHistory() {
	if n.cfg.Blocks != nil {
		serve(n, n.protos.blocks, 32, n.serveBlocks)
	}
	from, ok := n.cfg.Blocks.(SnapshotSource)
	if !ok {
		return
	}
	serve(n, n.protos.base, 8, func(_ network.Stream, _ *baseAsk, w *bufio.Writer) error {
		return writeParts(w, chain.Encode(&baseAnswer{Base: from.Base()}))
	})
	serve(n, n.protos.snapshot, 32, limited(maxPartRequests, func(ask *partAsk, w *bufio.Writer) error {
		return n.servePart(from, ask, w)
	}))
	serve(n, n.protos.headers, 64, limited(maxHeaderRequests, func(ask *headersAsk, w *bufio.Writer) error {
		return n.serveHeaders(from, ask, w)
	}))
}

// limited allows an answer to at most so many peers at the same time.
func limited[T any](requests int64, answer func(*T, *bufio.Writer) error) handler[T] {
	slots := semaphore.NewWeighted(requests)
	return func(_ network.Stream, ask *T, w *bufio.Writer) error {
		if !slots.TryAcquire(1) {
			return errors.New("too many nodes are syncing from this one")
		}
		defer slots.Release(1)
		return answer(ask, w)
	}
}

// serveBlocks sends decided blocks: two parts for each height, the certificate and the block.
func (n *Network) serveBlocks(_ network.Stream, ask *blocksAsk, w *bufio.Writer) error {
	sent := 0
	for i := range min(ask.Max, MaxBlocks) {
		block, cert, err := n.cfg.Blocks.BlockAndCertificate(ask.From + i)
		if err != nil {
			n.log.Error("failed to serve a block", slog.Uint64("height", ask.From+i), slog.Any("error", err))
			return err
		}
		if block == nil || (i > 0 && sent+len(block)+len(cert) > maxAnswerBytes) {
			return nil
		}
		if err := writeParts(w, cert, block); err != nil {
			return err
		}
		sent += len(block) + len(cert)
		n.cfg.Metrics.Message("block", "out", len(block))
	}
	return nil
}

// FetchBlocks asks a peer for up to count blocks from a height on. The peer may send fewer, and never sends more than 4 MiB
// unless that is one block. When the answer breaks off, the complete blocks are returned with the error.
func (n *Network) FetchBlocks(ctx context.Context, id PeerID, from uint64, count int) ([]CertifiedBlock, error) {
	count = max(0, min(count, MaxBlocks))
	groups, err := n.ask(ctx, id, n.protos.blocks, &blocksAsk{From: from, Max: uint64(count)}, count, MaxCertificateBytes, chain.MaxBlockBytes)
	out := make([]CertifiedBlock, len(groups))
	for i, g := range groups {
		out[i] = CertifiedBlock{Certificate: g[0], Block: g[1]}
		n.cfg.Metrics.Message("block", "in", len(g[1]))
	}
	if err != nil {
		return out, fmt.Errorf("fetch block %d: %w", from+uint64(len(out)), err)
	}
	if len(out) == 0 {
		n.background(requestTimeout, func(ctx context.Context) { n.askBase(ctx, id) }) // it may have deleted old blocks
	}
	return out, nil
}

// servePart answers with one part of a snapshot, or an empty answer.
func (n *Network) servePart(from SnapshotSource, ask *partAsk, w *bufio.Writer) (err error) {
	var b []byte
	switch ask.Part {
	case PartOffer:
		b, err = from.Offer()
	case PartManifest:
		b, err = from.Manifest(ask.Height)
	case PartChunk:
		b, err = from.Chunk(ask.Height, ask.Index)
	case PartProof:
		b, err = from.Proof(ask.Height)
	}
	if err != nil {
		n.log.Error("failed to serve a snapshot chunk", slog.Uint64("height", ask.Height), slog.Any("error", err))
		return err
	}
	if b == nil {
		return nil
	}
	n.cfg.Metrics.Message("snapshot", "out", len(b))
	return writeParts(w, b)
}

// FetchPart asks a peer for a part of a snapshot, of at most limit bytes. It returns nil if the peer has none.
//
// A manifest grows with the state, so an honest peer may exceed the limit: that is [chain.ErrTooLarge], and no offence.
func (n *Network) FetchPart(ctx context.Context, id PeerID, part Part, height, index uint64, limit int) ([]byte, error) {
	groups, err := n.askLeniently(ctx, id, n.protos.snapshot, &partAsk{Part: part, Height: height, Index: index}, 1, limit)
	switch {
	case part == PartManifest && isOversized(err):
		return nil, fmt.Errorf("fetch a manifest: %w: more than %d bytes", chain.ErrTooLarge, limit)
	case err != nil:
		n.reportInvalid(id, err)
		return nil, fmt.Errorf("fetch part of a snapshot: %w", err)
	case len(groups) == 0:
		return nil, nil
	}

	b := groups[0][0]
	n.cfg.Metrics.Message("snapshot", "in", len(b))
	return b, nil
}

// serveHeaders sends three parts for each height: the header, the certificate and the validator set. The set is empty if it is
// that of the previous header, or the one that the request names.
func (n *Network) serveHeaders(from SnapshotSource, ask *headersAsk, w *bufio.Writer) error {
	read, sent := 0, 0
	for i := range min(ask.Max, MaxHeaders) {
		h, err := from.Header(ask.From+i, ask.Set)
		if err != nil {
			n.log.Error("failed to serve a header", slog.Uint64("height", ask.From+i), slog.Any("error", err))
			return err
		}
		if h == nil {
			return nil
		}
		ask.Set = h.SetHash
		size := len(h.Header) + len(h.Certificate) + len(h.Set)
		if i > 0 && (sent+size > maxAnswerBytes || read > maxHeaderReads) {
			return nil
		}
		read += h.Read
		sent += size
		if err := writeParts(w, h.Header, h.Certificate, h.Set); err != nil {
			return err
		}
	}
	return nil
}

// FetchHeaders asks a peer for up to count headers from a height on, with what verifies them. known is the hash of the
// validator set that need not be sent. The peer may send fewer, or none.
func (n *Network) FetchHeaders(ctx context.Context, id PeerID, from uint64, count int, known chain.Hash) ([]CertifiedHeader, error) {
	count = max(0, min(count, MaxHeaders))
	groups, err := n.ask(ctx, id, n.protos.headers, &headersAsk{From: from, Max: uint64(count), Set: known}, count,
		maxHeaderBytes, MaxCertificateBytes, maxSetBytes)
	out := make([]CertifiedHeader, len(groups))
	for i, g := range groups {
		out[i] = CertifiedHeader{Header: g[0], Certificate: g[1], Set: g[2]}
	}
	if err != nil {
		return out, fmt.Errorf("fetch header %d: %w", from+uint64(len(out)), err)
	}
	return out, nil
}

// askBase gets the first height whose block a peer has; a peer without this protocol has all. It is a claim, but a false one does
// no harm: requests to the peer fail, or none are sent.
func (n *Network) askBase(ctx context.Context, id PeerID) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	raw, err := n.askOne(ctx, id, n.protos.base, &baseAsk{}, 16)
	if err != nil {
		return
	}
	var a baseAnswer
	if err := chain.Decode(raw, &a, 16); err != nil {
		n.reportInvalid(id, err)
		return
	}
	if l := n.link(id); l != nil {
		l.base.Store(a.Base)
	}
}
