//go:build unix

package endurance

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/ledger/reference"
	"github.com/posnet/posnet/node/settlement"
)

// replay is the chain according to the reference ledger.
type replay struct {
	mu        sync.Mutex
	reference *reference.Ledger
	header    chain.Header              // of the last block
	final     map[string]client.Receipt // by name, which is a transaction's memo
}

// replayBlocks adds each block as it becomes final. Of the two nodes that it asks, one is up while the chain grows.
func replayBlocks(a *actor) {
	archives, err := nodeclient.NewFailover(nil, a.validators[0].URL(), a.follower.URL())
	a.must(err)
	defer archives.Close()

	for height := uint64(1); ; height++ {
		var raw []byte
		a.until(fmt.Sprintf("block %d is final", height), func(ctx context.Context) (err error) {
			raw, err = archives.RawBlock(ctx, height, time.Second)
			return err
		})
		block, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
		a.must(err)
		a.must(a.replay.add(block, a.journal))
	}
}

func (r *replay) add(block *chain.Block, j *journal) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	height := block.Header.Height
	if height > 1 && block.Header.Parent != r.header.Hash() {
		return fmt.Errorf("block %d does not follow the block that was final before", height)
	}
	if len(block.Evidence) > 0 {
		return fmt.Errorf("block %d has evidence against a validator", height)
	}
	if err := r.reference.Add(block); err != nil {
		return err
	}
	r.header = block.Header
	j.count("blocks")

	for _, raw := range block.Txs {
		signed, err := chain.DecodeTx(raw)
		if err != nil {
			return err
		}
		tx := &signed.Tx
		j.count("final: " + tx.Kind.String())
		if isUnnamed(tx) {
			continue
		}

		name := string(tx.Memo)
		if earlier, ok := r.final[name]; ok {
			return fmt.Errorf("%q is in block %d and in block %d", name, earlier.Height, height)
		}
		r.final[name] = client.Receipt{ID: tx.ID(), Height: height}
	}
	return nil
}

// isUnnamed reports whether a transaction is a cancellation, or one that a node sends for its own validator.
func isUnnamed(tx *chain.Tx) bool {
	return settlement.CancelsTicket(tx) || tx.Kind == chain.TxRegister || tx.Kind == chain.TxEnter
}

func (r *replay) tip() chain.Header {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.header
}

func (r *replay) height() uint64 { return r.tip().Height }

func (r *replay) isFinal(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.final[name].Height > 0
}

func (r *replay) receipts() map[string]client.Receipt {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.final)
}

// fromReference reads the reference when it includes the actor's transactions. Its later ones follow what it has read.
func fromReference[T any](a *actor, read func(*reference.Ledger) T) T {
	a.awaitBlocks(0)
	a.replay.mu.Lock()
	defer a.replay.mu.Unlock()
	a.height = a.replay.reference.Height
	return read(a.replay.reference)
}

func awaitReference(a *actor, what string, holds func(*reference.Ledger) bool) {
	a.await(what, func() bool { return fromReference(a, holds) })
}
