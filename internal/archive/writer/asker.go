package writer

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"

	"github.com/posnet/posnet/internal/archive/wire"
)

var errGenesisDiffers = errors.New("it has another genesis")

// asker requests ranges of blocks, and remembers whether any node has called the chain private. Any goroutine may use it.
type asker struct {
	cfg     *Config
	private atomic.Bool
}

// ask returns a node's answer about the blocks from a height on.
func (a *asker) ask(ctx context.Context, node Node, from uint64) (*wire.Blocks, error) {
	raw, err := node.RawBlocks(ctx, from)
	if err != nil {
		return nil, err
	}
	answer, err := wire.DecodeBlocks(raw)
	if err != nil {
		return nil, err
	}
	if answer.Genesis != a.cfg.Archive.GenesisHash() {
		return nil, fmt.Errorf("%w, %s", errGenesisDiffers, answer.Genesis)
	}

	if answer.Private {
		a.private.Store(true)
	}
	return answer, nil
}

// probe asks for a block that no node has.
func (a *asker) probe(ctx context.Context, node Node) error {
	_, err := a.ask(ctx, node, math.MaxInt64)
	return err
}

// checkPrivacy returns [ErrNoRecipients] if nothing more may be written.
func (a *asker) checkPrivacy() error {
	if a.private.Load() && !a.cfg.Archive.Encrypts() && !a.cfg.Unencrypted {
		return ErrNoRecipients
	}
	return nil
}
