package txcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/cmd/posnet/internal/genesis"
	"github.com/posnet/posnet/cmd/posnet/internal/verifycmd"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
)

// errNoRecoveries says nothing about the proof that needed them.
var errNoRecoveries = errors.New("the node did not report its recoveries")

// readProof reads a proof from a path, and checks it.
func (s *notariser) readProof(ctx context.Context, path string, file chain.Hash) (*notary.Fact, error) {
	p, err := verifycmd.Load(path)
	if err != nil {
		return nil, err
	}
	return s.checkProof(ctx, p, file)
}

// checkProof checks a proof against the chain of the node.
func (s *notariser) checkProof(ctx context.Context, p *notary.Proof, file chain.Hash) (*notary.Fact, error) {
	recoveries, err := s.recoveriesFor(ctx, p)
	if err != nil {
		return nil, err
	}
	return p.CheckWith(s.engine.Genesis(), recoveries, file)
}

// recoveriesFor returns the recoveries of the node, or nil. They also show that an older proof is of an abandoned
// branch, but a proof that names none can be checked without them.
func (s *notariser) recoveriesFor(ctx context.Context, p *notary.Proof) (*recovery.List, error) {
	ctx, cancel := context.WithTimeout(ctx, optionalRequestTimeout)
	defer cancel()

	list, err := genesis.NodeRecoveries(ctx, s.client)
	if err != nil && !p.Recovery.IsZero() {
		return nil, fmt.Errorf("%w: %w", errNoRecoveries, err)
	}
	return list, nil
}
