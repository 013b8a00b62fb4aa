package writer

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/pkg/pause"
)

var errGenesisDiffers = errors.New("it has another genesis")

// With several nodes, one is left if its answer takes overdueAfter, and it then answers no probe within probeTimeout,
// while another does.
const (
	overdueAfter = 2 * time.Second
	probeTimeout = 5 * time.Second
)

var errSilent = errors.New("it has not answered in time")

// asker requests ranges of blocks, and remembers whether any node has called the chain private. Any goroutine may use it.
type asker struct {
	cfg      *Config
	private  atomic.Bool
	troubles sync.Map // by address: what was last logged about a node that has not recovered since
}

// ask returns a node's answer about the blocks from a height on.
func (a *asker) ask(ctx context.Context, node Node, from uint64) (*wire.Blocks, error) {
	if len(a.cfg.Nodes) < 2 {
		return a.request(ctx, node, from)
	}

	// Many blocks may take long on a slow link, so a shorter timeout would not do.
	ctx, cancel := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for pause.For(ctx, overdueAfter) {
			if a.isSilent(ctx, node) {
				a.noteTrouble(node, "it has not answered in time")
				cancel(errSilent)
			}
		}
	})
	defer watching.Wait()
	defer cancel(nil)

	answer, err := a.request(ctx, node, from)
	if err != nil {
		return nil, err
	}
	if answer.Synced {
		a.troubles.Delete(node.Address())
	} else {
		a.noteTrouble(node, "it is behind or hears no quorum")
	}
	return answer, nil
}

func (a *asker) noteTrouble(node Node, trouble string) {
	if last, _ := a.troubles.Swap(node.Address(), trouble); last != trouble {
		a.cfg.Log.Warn("problem with the configured nodes", "detail", node.Address()+": "+trouble+"; using the others")
	}
}

// isSilent probes all nodes, and reports whether the probe of one times out while another succeeds.
func (a *asker) isSilent(ctx context.Context, node Node) bool {
	ctx, cancel := context.WithTimeoutCause(ctx, probeTimeout, errSilent)
	var probes sync.WaitGroup
	defer probes.Wait()
	defer cancel()

	var otherAnswers atomic.Bool
	for _, other := range a.cfg.Nodes {
		if other.Address() != node.Address() {
			probes.Go(func() {
				if _, err := other.RawBlocks(ctx, math.MaxInt64); err == nil {
					otherAnswers.Store(true)
				}
			})
		}
	}
	_, err := a.request(ctx, node, math.MaxInt64)
	return errors.Is(err, errSilent) && otherAnswers.Load()
}

func (a *asker) request(ctx context.Context, node Node, from uint64) (*wire.Blocks, error) {
	raw, err := node.RawBlocks(ctx, from)
	if err != nil && errors.Is(context.Cause(ctx), errSilent) {
		return nil, errSilent
	}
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
