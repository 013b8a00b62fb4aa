package archive

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// SegmentBytes caps the blocks of a segment together. The largest block fits.
const SegmentBytes = chain.MaxBlockBytes

// segmentObject is the content of a segment.
type segmentObject struct {
	_           struct{} `cbor:",toarray"`
	Format      uint64
	Private     bool // as the private mark, whose loss would otherwise be unnoticed
	Blocks      [][]byte
	Certificate []byte // of the last block
}

// WriteSegment stores consecutive blocks. [Archive.EndsSegment] must be false for all but the last.
func (a *Archive) WriteSegment(ctx context.Context, blocks []Block, private bool) (Segment, error) {
	return a.writeSegment(ctx, blocks, private, false)
}

func (a *Archive) writeSegment(ctx context.Context, blocks []Block, private, earlier bool) (Segment, error) {
	first, last := &blocks[0], &blocks[len(blocks)-1]
	s := Segment{
		Branch: a.branchAt(first.Header.Height).id,
		First:  first.Header.Height,
		Last:   last.Header.Height, Hash: last.Hash,
		End: last.Header.Height, EndHash: last.Hash,
		Earlier: earlier,
	}

	o := segmentObject{Format: format, Private: private, Certificate: last.Certificate}
	for i := range blocks {
		o.Blocks = append(o.Blocks, blocks[i].Raw)
	}
	return s, a.put(ctx, s.Name(), chain.Encode(&o))
}

// SegmentContent is what a segment has.
type SegmentContent struct {
	Blocks    []Block // up to [Segment.End]
	Private   bool    // the chain was private when it was written
	Encrypted bool
}

// ReadSegment returns the blocks that the name of a segment promises. It verifies no signature.
func (a *Archive) ReadSegment(ctx context.Context, s Segment) (*SegmentContent, error) {
	o, err := a.get(ctx, s.Name())
	if err != nil {
		return nil, err
	}
	content, err := a.decodeSegment(s, o)
	if err != nil {
		return nil, a.Blame(s.Name(), err)
	}
	return content, nil
}

func (a *Archive) decodeSegment(s Segment, o object) (*SegmentContent, error) {
	var decoded segmentObject
	if err := decode(o.content, &decoded); err != nil {
		return nil, err
	}
	blocks, err := a.DecodeBlocks(decoded.Blocks, decoded.Certificate)
	if err != nil {
		return nil, err
	}

	first, last := &blocks[0], &blocks[len(blocks)-1]
	if first.Header.Height != s.First || last.Header.Height != s.Last || last.Hash != s.Hash {
		return nil, fmt.Errorf("it has the blocks %d to %d, ending in %s, which is not what its name says",
			first.Header.Height, last.Header.Height, last.Hash)
	}
	return &SegmentContent{Blocks: blocks[:s.End-s.First+1], Private: decoded.Private, Encrypted: o.encrypted}, nil
}
