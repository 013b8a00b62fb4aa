package gossip

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/posnet/posnet/node/chain"
)

// FrameKind is the type of the payload of a consensus frame. Its values are part of the protocol.
type FrameKind byte

// The kinds of frame.
const (
	FrameProposal  FrameKind = 1 // chain.SignedProposal
	FrameVote      FrameKind = 2 // chain.SignedVote, at most MaxVoteBytes
	FrameVoteState FrameKind = 3 // chain.VoteState
	FrameEvidence  FrameKind = 4 // chain.Evidence
	FrameDraft     FrameKind = 5 // chain.Draft
	FrameSeal      FrameKind = 6 // chain.Seal; see [Network.BroadcastSeal]

	FrameShortDraft FrameKind = 7  // chain.ShortDraft; see [Network.BroadcastDraft]
	FrameTxRequest  FrameKind = 8  // chain.TxRequest
	FrameTxAnswer   FrameKind = 9  // chain.TxAnswer
	frameClique     FrameKind = 10 // the sender's fingerprint; see [Network.cliqueFingerprint]

	// frameHello is the first frame of a stream: the process id of the sender.
	frameHello FrameKind = 0
)

// MaxVoteBytes caps an encoded vote.
const MaxVoteBytes = 1 << 10

var frameNames = map[FrameKind]string{
	FrameProposal:  "proposal",
	FrameVote:      "vote",
	FrameVoteState: "vote_state",
	FrameEvidence:  "evidence",
	FrameDraft:     "proposal", // it carries the block of one
	FrameSeal:      "seal",

	FrameShortDraft: "proposal",
	FrameTxRequest:  "missing",
	FrameTxAnswer:   "missing",
}

// String is the label in metrics.
func (k FrameKind) String() string { return frameNames[k] }

// hasBlock reports whether frames of a kind carry a proposed block, or a part of one.
func (k FrameKind) hasBlock() bool {
	return k == FrameProposal || k == FrameDraft || k == FrameShortDraft || k == FrameTxAnswer
}

// frameLimits is the maximum size of a payload by kind. Other kinds are unknown.
var frameLimits = map[FrameKind]int{
	frameHello: processIDBytes, FrameProposal: chain.MaxProposalBytes, FrameVote: MaxVoteBytes,
	FrameVoteState: chain.MaxVoteStateBytes, FrameEvidence: chain.MaxEvidenceBytes,
	FrameDraft: chain.MaxProposalBytes, FrameSeal: chain.MaxSealBytes,
	FrameShortDraft: chain.MaxProposalBytes, FrameTxRequest: chain.MaxTxRequestBytes, FrameTxAnswer: chain.MaxTxAnswerBytes,
	frameClique: len(chain.Hash{}),
}

var (
	errOversized = errors.New("frame is above the cap of its kind")
	errMalformed = errors.New("frame is malformed")
)

// A frame is: uvarint n ‖ kind (1 byte) ‖ payload (n-1 bytes).

func appendHead(b []byte, kind FrameKind, size int) []byte {
	return append(binary.AppendUvarint(b, uint64(size)+1), byte(kind))
}

// readHead reads the head of a frame. The size of the payload is within the limit of its kind.
func readHead(r io.ByteReader) (kind FrameKind, size int, err error) {
	n, err := readUvarint(r)
	if err != nil {
		return 0, 0, err
	}
	if n == 0 {
		return 0, 0, fmt.Errorf("%w: it has no kind", errMalformed)
	}
	b, err := r.ReadByte()
	if err != nil {
		return 0, 0, unexpectedEOF(err)
	}
	kind = FrameKind(b)
	limit, known := frameLimits[kind]
	if !known {
		return kind, 0, fmt.Errorf("%w: kind %d is unknown", errMalformed, b)
	}
	if n-1 > uint64(limit) {
		return kind, 0, fmt.Errorf("%w: a %s of %d bytes, at most %d are allowed", errOversized, kind, n-1, limit)
	}
	return kind, int(n - 1), nil
}

// maxUvarint is the most bytes of an encoded length. Four are enough for every limit.
const maxUvarint = 4

// readUvarint reads a length in its shortest form. It returns io.EOF only before the first byte.
func readUvarint(r io.ByteReader) (uint64, error) {
	var v uint64
	for i := range maxUvarint {
		b, err := r.ReadByte()
		if err != nil {
			if i > 0 {
				err = unexpectedEOF(err)
			}
			return 0, err
		}
		v |= uint64(b&0x7f) << (7 * i)
		if b < 0x80 {
			if b == 0 && i > 0 {
				return 0, fmt.Errorf("%w: its length is not in the shortest form", errMalformed)
			}
			return v, nil
		}
	}
	return 0, fmt.Errorf("%w: its length has more than %d bytes", errOversized, maxUvarint)
}

// chunk is how much memory is allocated for a payload before any of it has arrived.
const chunk = 64 << 10

// readBody reads size bytes. It allocates at most twice what has arrived, or a chunk.
func readBody(r *bufio.Reader, size int) ([]byte, error) {
	body := make([]byte, min(size, chunk))
	for got := 0; ; {
		if _, err := io.ReadFull(r, body[got:]); err != nil {
			return nil, unexpectedEOF(err)
		}
		got = len(body)
		if got == size {
			return body, nil
		}
		grown := make([]byte, min(size, 2*got))
		copy(grown, body)
		body = grown
	}
}

func unexpectedEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}
