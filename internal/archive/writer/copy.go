package writer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	// statePollInterval is the pause while a node pins a state or computes its manifest, and after a request has failed.
	statePollInterval = 500 * time.Millisecond
	// firstManifestWait is how long that may take at first, and lastManifestWait is enough for the largest snapshot that an
	// archive can describe, at 10 MB a second.
	firstManifestWait = 30 * time.Minute
	lastManifestWait  = 32 * time.Hour
	// releaseWait is the pause after a node has offered too old a state, which it releases after a minute without requests.
	releaseWait = 70 * time.Second
	// attempts is how often a request is sent before the next node is tried.
	attempts = 3
)

var (
	errNoProof      = errors.New("it cannot prove its validators from the genesis")
	errStillListing = errors.New("it is still computing the manifest")
)

// writeError is a failure that another node would not cure.
type writeError struct{ error }

func (e writeError) Unwrap() error { return e.error }

// copier stores the chunks of a recent state, and no manifest.
type copier struct {
	archive *archive.Archive
	asker   *asker
	genesis *chain.Genesis
	base    bool
	// anchor is a block that the node must have, so that its state is of the archive's branch. Height 0: none is known.
	anchor cursor
	// above is a height that the state must exceed. A node may still offer a state that it has pinned earlier.
	above uint64

	node         Node
	needsProof   bool
	manifestWait time.Duration
}

// fromAny copies the state of one of some nodes. A manifest takes as long as the state is large, so nodes that are still
// computing theirs get twice the time in the next round. One that never ends then does not keep the others from their turn.
func (c copier) fromAny(ctx context.Context, nodes []Node) (*archive.State, error) {
	for c.manifestWait = firstManifestWait; ; c.manifestWait *= 2 {
		state, err := c.tryEach(ctx, nodes)
		if !errors.Is(err, errStillListing) || c.manifestWait >= lastManifestWait {
			return state, err
		}
	}
}

// tryEach tries nodes in their order. It prefers one that can prove the state.
func (c copier) tryEach(ctx context.Context, nodes []Node) (*archive.State, error) {
	var failures []error
	for _, needsProof := range []bool{true, false} {
		var withoutProof []Node
		for _, node := range nodes {
			c.node, c.needsProof = node, needsProof
			state, err := c.run(ctx)
			_, ofWrite := errors.AsType[writeError](err)
			switch {
			case err == nil || ofWrite || ctx.Err() != nil:
				return state, err
			case errors.Is(err, errNoProof):
				withoutProof = append(withoutProof, node)
			case len(failures) < maxNamed:
				failures = append(failures, fmt.Errorf("the state of %s: %w", node.Address(), err))
			}
		}
		nodes = withoutProof
	}
	return nil, cmp.Or(errors.Join(failures...), errors.New("no node has a recent state"))
}

func (c copier) run(ctx context.Context) (*archive.State, error) {
	if err := c.checkAnchor(ctx); err != nil {
		return nil, err
	}
	described, err := c.awaitManifest(ctx)
	if err != nil {
		return nil, err
	}
	state, err := c.archive.CheckState(c.genesis, described)
	if err != nil {
		return nil, err
	}
	state.Base, state.Periodic = c.base, !c.base

	for i := range state.Manifest.Chunks() {
		chunk, err := retried(ctx, func() ([]byte, error) { return c.node.RawChunk(ctx, state.Height, uint64(i)) })
		if err == nil {
			err = state.CheckChunk(i, chunk)
		}
		if err != nil {
			return nil, fmt.Errorf("chunk %d: %w", i, err)
		}
		if err := c.write(ctx, state, i, chunk); err != nil {
			return nil, writeError{err}
		}
	}
	return state, nil
}

// checkAnchor also notices a node that has become private since it was asked last.
func (c copier) checkAnchor(ctx context.Context) error {
	if c.anchor.height == 0 {
		return c.asker.probe(ctx, c.node)
	}

	answer, err := c.asker.ask(ctx, c.node, c.anchor.height)
	if err != nil {
		return err
	}
	blocks, err := c.archive.DecodeBlocks(answer.Blocks[:min(1, len(answer.Blocks))], nil)
	if err != nil || blocks[0].Hash != c.anchor.hash {
		return fmt.Errorf("it does not have the archive's block %d", c.anchor.height)
	}
	return nil
}

func (c copier) write(ctx context.Context, state *archive.State, index int, chunk []byte) error {
	if err := c.asker.checkPrivacy(); err != nil {
		return err
	}
	return c.archive.WriteChunk(ctx, state, index, chunk)
}

func (c copier) awaitManifest(ctx context.Context) (*wire.State, error) {
	var height uint64
	for deadline := time.Now().Add(c.manifestWait); time.Now().Before(deadline); {
		raw, err := retried(ctx, func() ([]byte, error) { return c.node.RawState(ctx, height) })
		if err != nil {
			return nil, err
		}
		wait := statePollInterval
		described, err := wire.DecodeState(raw)
		switch {
		case err != nil:
			return nil, err
		case 0 < described.Height && described.Height <= c.above:
			height, wait = 0, releaseWait
		case described.Height > 0 && c.needsProof && len(described.Proof) == 0:
			return nil, errNoProof
		case len(described.Manifest) > 0:
			return described, nil
		default:
			height = described.Height
		}

		if !pause.For(ctx, wait) {
			return nil, ctx.Err()
		}
	}
	if height > 0 {
		return nil, fmt.Errorf("%w after %s", errStillListing, c.manifestWait)
	}
	return nil, fmt.Errorf("it has offered no recent state within %s", c.manifestWait)
}

// retried repeats a request that fails, as it does while a node is busy with others.
func retried(ctx context.Context, request func() ([]byte, error)) ([]byte, error) {
	answer, err := request()
	for n := 1; err != nil && n < attempts && pause.For(ctx, statePollInterval); n++ {
		answer, err = request()
	}
	return answer, err
}
