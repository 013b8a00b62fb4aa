package notary

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// MaxPathBytes caps an encoded [Path].
const MaxPathBytes = 8 << 20

// encodedPath is a [Path] as peers send it, and as a node stores it.
type encodedPath struct {
	_        struct{} `cbor:",toarray"`
	Recovery chain.Hash
	Blocks   []encodedBlock
}

type encodedBlock struct {
	_                               struct{} `cbor:",toarray"`
	Header, Certificate, Validators []byte
}

// Encode returns the canonical encoding.
func (p *Path) Encode() []byte {
	e := encodedPath{Recovery: p.Recovery}
	for _, b := range p.Blocks {
		e.Blocks = append(e.Blocks, encodedBlock{Header: b.Header, Certificate: b.Certificate, Validators: b.Validators})
	}
	return chain.Encode(&e)
}

// DecodePath reads what [Path.Encode] returns. It proves nothing before [Path.Check].
func DecodePath(b []byte) (*Path, error) {
	var e encodedPath
	if err := chain.Decode(b, &e, MaxPathBytes); err != nil {
		return nil, fmt.Errorf("read the proof of a block: %w", err)
	}

	p := &Path{Recovery: e.Recovery, Blocks: make([]Block, len(e.Blocks))}
	for i, b := range e.Blocks {
		p.Blocks[i] = Block{Header: b.Header, Certificate: b.Certificate, Validators: b.Validators}
	}
	return p, nil
}
