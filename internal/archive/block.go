package archive

import (
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/stake"
)

// Block is an encoded block whose body is the one that its header names. Its signatures are not verified.
type Block struct {
	Raw         []byte
	Certificate []byte // of this block
	Header      chain.Header
	Hash        chain.Hash
	Signature   chain.Signature // of the forger

	Transactions int
	Empty        bool // it has neither transactions nor evidence
}

// Time is the time in the header.
func (b *Block) Time() time.Time { return time.UnixMilli(int64(b.Header.Time)).UTC() }

// DecodeBlocks reads consecutive blocks of the archive's chain. certificate is that of the last one.
func (a *Archive) DecodeBlocks(raws [][]byte, certificate []byte) ([]Block, error) {
	if len(raws) == 0 {
		return nil, errors.New("there is no block")
	}

	var blocks []Block
	for _, raw := range raws {
		if version, height, _, isNewer := chain.NewerBlock(raw); isNewer {
			return nil, fmt.Errorf("block %d has version %d of the protocol, which needs a newer release", height, version)
		}
		b, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
		if err != nil {
			return nil, err
		}
		h := &b.Header
		if h.Genesis != a.cfg.Genesis {
			return nil, fmt.Errorf("block %d is of another chain, %s", h.Height, h.Genesis)
		}

		if n := len(blocks); n > 0 {
			parent := &blocks[n-1]
			if h.Height != parent.Header.Height+1 || h.Parent != parent.Hash {
				return nil, fmt.Errorf("block %d does not follow block %d", h.Height, parent.Header.Height)
			}
			parent.Certificate = chain.Encode(b.Certificate)
		}
		blocks = append(blocks, Block{
			Raw: raw, Certificate: certificate, Header: *h, Hash: h.Hash(), Signature: b.Signature,
			Transactions: len(b.Txs), Empty: len(b.Txs) == 0 && len(b.Evidence) == 0,
		})
	}
	return blocks, nil
}

// CheckFinal verifies that a member of a set has forged a block, and that the set has made it final. The caller must
// know whether that set is the chain's.
func (a *Archive) CheckFinal(b *Block, set *stake.Set) error {
	height := b.Header.Height
	if set.Hash() != b.Header.Set {
		return fmt.Errorf("block %d names other validators than those of its height", height)
	}

	forger, ok := set.Index(b.Header.Forger)
	if !ok || !keys.Verify(set.At(forger).Keys.Consensus, chain.HeaderMessage(a.cfg.Genesis, b.Hash), b.Signature) {
		return fmt.Errorf("block %d lacks the signature of its forger", height)
	}

	var certificate chain.Certificate
	err := chain.Decode(b.Certificate, &certificate, snapshot.MaxCertificateBytes)
	if err == nil {
		err = a.cfg.Recoveries.VerifyCertificate(set, a.cfg.Genesis, height, b.Hash, &certificate, nil)
	}
	if err != nil {
		return fmt.Errorf("block %d is not proven final: %w", height, err)
	}
	return nil
}
