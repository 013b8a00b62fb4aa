package writer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/wire"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/pause"
)

const (
	// statePollInterval is the pause while a node pins a state or computes its manifest, and after a request has failed.
	statePollInterval = 500 * time.Millisecond
	// manifestTimeout is how long that may take. A node keeps a state for an hour.
	manifestTimeout = 30 * time.Minute
	// attempts is how often a request is sent before the next node is tried.
	attempts = 3
)

var errNoProof = errors.New("it cannot prove its validators from the genesis")

// copyState stores the chunks of a recent state, and no manifest. It prefers a node that can prove the state.
func copyState(ctx context.Context, a *archive.Archive, nodes []Node, g *chain.Genesis, base bool) (*archive.State, error) {
	var failures []error
	for _, needsProof := range []bool{true, false} {
		var withoutProof []Node
		for _, node := range nodes {
			c := copier{archive: a, node: node, genesis: g, base: base, needsProof: needsProof}
			state, err := c.run(ctx)
			switch {
			case err == nil || ctx.Err() != nil:
				return state, err
			case errors.Is(err, errNoProof):
				withoutProof = append(withoutProof, node)
			case len(failures) < maxNamed:
				failures = append(failures, fmt.Errorf("the state of %s: %w", node.Address(), err))
			}
		}
		nodes = withoutProof
	}
	return nil, errors.Join(failures...)
}

// copier copies a state from one node.
type copier struct {
	archive    *archive.Archive
	node       Node
	genesis    *chain.Genesis
	base       bool
	needsProof bool
}

func (c *copier) run(ctx context.Context) (*archive.State, error) {
	described, err := c.awaitManifest(ctx)
	if err != nil {
		return nil, err
	}
	state, err := c.archive.CheckState(c.genesis, described)
	if err != nil {
		return nil, err
	}
	state.Base = c.base

	for i := range state.Manifest.Chunks() {
		chunk, err := retried(ctx, func() ([]byte, error) { return c.node.RawChunk(ctx, state.Height, uint64(i)) })
		if err == nil {
			err = state.CheckChunk(i, chunk)
		}
		if err != nil {
			return nil, fmt.Errorf("chunk %d: %w", i, err)
		}
		if err := c.archive.WriteChunk(ctx, state, i, chunk); err != nil {
			return nil, err
		}
	}
	return state, nil
}

func (c *copier) awaitManifest(ctx context.Context) (*wire.State, error) {
	var height uint64
	for deadline := time.Now().Add(manifestTimeout); time.Now().Before(deadline); {
		raw, err := retried(ctx, func() ([]byte, error) { return c.node.RawState(ctx, height) })
		if err != nil {
			return nil, err
		}
		described, err := wire.DecodeState(raw)
		switch {
		case err != nil:
			return nil, err
		case described.Height > 0 && c.needsProof && len(described.Proof) == 0:
			return nil, errNoProof
		case len(described.Manifest) > 0:
			return described, nil
		}

		height = described.Height
		if !pause.For(ctx, statePollInterval) {
			return nil, ctx.Err()
		}
	}
	return nil, fmt.Errorf("it has made no manifest within %s", manifestTimeout)
}

// retried repeats a request that fails, as it does while a node is busy with others.
func retried(ctx context.Context, request func() ([]byte, error)) ([]byte, error) {
	answer, err := request()
	for n := 1; err != nil && n < attempts && pause.For(ctx, statePollInterval); n++ {
		answer, err = request()
	}
	return answer, err
}
