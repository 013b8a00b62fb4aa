package archivetest

import (
	"bytes"
	"slices"

	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/snapshot"
)

// chunkItems is how many keys and values a chunk of a large state has.
const chunkItems = 20_000

// splitState returns the present state in two chunks, or in more if it is large.
func (c *Chain) splitState() (chunks [][]byte) {
	var items [][]byte // keys and values in turn
	c.must(c.store.ScanState(nil, nil, func(key, value []byte) bool {
		if key[0] < ledger.LocalPrefix {
			items = append(items, bytes.Clone(key), bytes.Clone(value))
		}
		return true
	}))

	for len(items) > 2*chunkItems {
		chunks, items = append(chunks, encodeChunk(items[:chunkItems])), items[chunkItems:]
	}
	half := len(items) / 4 * 2
	return append(chunks, encodeChunk(items[:half]), encodeChunk(items[half:]))
}

// ForgetStates frees the chunks of all heights so far.
func (c *Chain) ForgetStates() {
	for i := range c.heights {
		c.heights[i].chunks = nil
	}
}

func encodeChunk(items [][]byte) []byte {
	chunk := chain.AppendArray(nil, uint64(len(items)))
	for _, item := range items {
		chunk = chain.AppendBytes(chunk, item)
	}
	return chunk
}

// State is a snapshot as a node offers it. A test may change its fields.
type State struct {
	wire.State // without its manifest, which [State.Described] makes

	Seed   chain.Hash
	Chunks [][]byte
}

// State returns the state after a block, with its proof.
func (c *Chain) State(h uint64) *State {
	c.t.Helper()
	at := c.heights[h]
	s := &State{
		Height: h, Block: chain.Encode(at.block), Certificate: chain.Encode(at.certificate), Set: at.set.Encode(),
		Seed: c.heights[h-1].seed, Chunks: slices.Clone(at.chunks),
	}

	history := &notary.History{First: 1, Recoveries: c.Recoveries, Read: func(h uint64) (*notary.Block, error) {
		at := c.heights[h]
		return &notary.Block{
			Header: chain.Encode(&at.block.Header), Certificate: chain.Encode(at.certificate), Validators: at.set.Encode(),
		}, nil
	}}
	path, err := notary.ProveBlock(c.t.Context(), c.Genesis, history, h)
	c.must(err)

	s.Recovery = path.Recovery
	for _, b := range path.Blocks {
		s.Proof = append(s.Proof, wire.Step{Header: b.Header, Certificate: b.Certificate, Set: b.Validators})
	}
	return s
}

// Described returns the description of the state, with a manifest that lists its chunks.
func (s *State) Described() *wire.State {
	header, _ := chain.CutHeader(s.Block) // a reader refuses a block that has none
	manifest := snapshot.Manifest{Block: chain.Sum(header), Seed: s.Seed}
	for _, chunk := range s.Chunks {
		sum := chain.Sum(chunk)
		manifest.Sums = append(manifest.Sums, sum[:]...)
		manifest.Bytes += uint64(len(chunk))
	}

	described := s.State
	described.Manifest = chain.Encode(&manifest)
	return &described
}
