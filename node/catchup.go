package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/catchup"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/store"
)

// applier passes the blocks that catch-up fetches to the replica.
type applier struct {
	loop    *loop
	halt    *halt
	genesis chain.Hash
	trust   *snapshot.Trust // the block of --trust-height and --trust-hash, or nil
	metrics *metrics.Catchup
	log     *slog.Logger
}

// apply has the replica execute and commit fetched blocks, on the loop: the first, and those that can share its sync. If the
// first needs a newer release, apply does not return before ctx ends.
func (a *applier) apply(ctx context.Context, blocks []catchup.Block) error {
	height := a.loop.view().Height + 1
	if err := a.checkTrustedBlock(blocks[0], height); err != nil {
		return err
	}
	group := a.group(blocks, height)

	var applyErr error
	err := a.loop.call(ctx, func() {
		before := a.loop.view().Height
		missing := withoutDecided(group, height, before)
		if len(missing) == 0 {
			return
		}
		applyErr = a.loop.replica.ApplyCertified(missing[0].Block, missing[0].Certificate, missing[1:]...)
		a.loop.publish() // before returning: catch-up reads the height next
		a.metrics.Blocks.Add(float64(a.loop.view().Height - before))
	})
	switch {
	case err != nil:
		return err
	case errors.Is(applyErr, store.ErrNoSpace):
		return errors.Join(catchup.ErrLater, applyErr) // not the fault of the peer, and temporary
	case errors.Is(applyErr, replica.ErrUpgradeNeeded):
		return a.waitForUpgrade(ctx, applyErr)
	}
	return applyErr
}

// group returns the blocks that may share a sync with the first, which has some height. They end before the trusted one,
// which is checked when it comes first.
func (a *applier) group(blocks []catchup.Block, first uint64) []replica.Fetched {
	if a.trust != nil && a.trust.Height > first {
		blocks = blocks[:min(uint64(len(blocks)), a.trust.Height-first)]
	}

	group := make([]replica.Fetched, len(blocks))
	for i, b := range blocks {
		group[i] = replica.Fetched(b)
	}
	return group
}

// withoutDecided drops the blocks up to the tip from a group that begins at the height first. A slow loop decides one
// more block from its waiting frames before each call, so it would otherwise never get to commit a group.
func withoutDecided(group []replica.Fetched, first, tip uint64) []replica.Fetched {
	return group[min(tip+1-first, uint64(len(group))):]
}

// waitForUpgrade ends catch-up until the process is replaced by a newer release: it blocks until ctx ends, while the
// API continues to serve what the node has.
func (a *applier) waitForUpgrade(ctx context.Context, cause error) error {
	a.log.Error("upgrade needed: the node cannot follow the chain", "error", cause)
	a.halt.set(api.ReasonUpgradeNeeded, cause.Error())
	<-ctx.Done()
	return ctx.Err()
}

// checkTrustedBlock fails when the chain's block at the trusted height is not the trusted one. Only a certified block
// counts: otherwise any peer could end the node.
func (a *applier) checkTrustedBlock(b catchup.Block, height uint64) error {
	if a.trust == nil || height != a.trust.Height {
		return nil
	}
	hash, certified := a.certifiedHash(b, a.trust.Height)
	if !certified || hash == a.trust.Hash {
		return nil
	}
	return fmt.Errorf("the chain's block %d is %s, and this node trusts only %s: "+
		"check --trust-height and --trust-hash against a source you trust; "+
		"if they are right, the validators of this chain have forked it", a.trust.Height, hash, a.trust.Hash)
}

// certifiedHash returns the hash of the next block. certified is false if the block or its certificate is invalid, in
// which case the replica refuses it.
func (a *applier) certifiedHash(b catchup.Block, height uint64) (hash chain.Hash, certified bool) {
	block, err := chain.DecodeBlock(b.Block, chain.MaxBlockBytes)
	if err != nil || block.Header.Height != height {
		return chain.Hash{}, false
	}
	var cert chain.Certificate
	if err := chain.Decode(b.Certificate, &cert, chain.MaxBlockBytes); err != nil {
		return chain.Hash{}, false
	}

	hash = block.Header.Hash()
	v := a.loop.view()
	if record := v.Recoveries.Governing(height); record != nil && record.Carries(height) {
		return hash, hash == record.Carried.BlockHash // no other block can be final
	}
	err = v.Recoveries.VerifyCertificate(v.Recoveries.SetAt(height, v.Set), a.genesis, height, hash, &cert, nil)
	return hash, err == nil
}
