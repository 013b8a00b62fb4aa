package writer

import (
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

// neighbours reports what others have written at the archive's location: branches that the writer has no record of, and
// other chains. Its methods belong to the goroutine of [Writer.Run].
type neighbours struct {
	cfg    *Config
	asker  *asker
	status *reporter

	// seen has the unknown branches that no node was found to follow. If one does later, the cursor refuses its blocks.
	seen []chain.Hash
}

// list returns an [archive.UnknownBranchError] if a node follows an unknown branch. Any other unknown branch is a warning,
// because a rehearsal must not stop the backup of its original.
func (n *neighbours) list(ctx context.Context) error {
	unknown, err := n.cfg.Archive.UnknownBranches(ctx)
	if err != nil {
		return err
	}

	var warnings []string
	for _, b := range unknown {
		warning := fmt.Sprintf("the archive also has the blocks %d to %d of the recovery %s, which no node was found to follow, "+
			"so the backup continues without it. If the owners have adopted that recovery, delete nothing: stop this writer, "+
			"and all nodes that lack it. If it was a rehearsal, end it; you may then delete the objects with that fingerprint "+
			"in their names",
			b.First, b.Last, b.Fingerprint)
		warnings = append(warnings, warning)
		if slices.Contains(n.seen, b.Fingerprint) {
			continue
		}

		if follower := n.findFollower(ctx, b); follower != nil {
			return fmt.Errorf("%w, and which %s follows", &archive.UnknownBranchError{UnknownBranch: b}, follower.Address())
		}
		n.seen = append(n.seen, b.Fingerprint)
		n.cfg.Log.Warn("the archive has a branch of other nodes", "detail", warning)
	}

	n.status.update(func(s *progress.Status) { s.Warnings = warnings })
	n.listChains(ctx)
	return nil
}

// findFollower returns a node that has the last block of a branch, or nil.
func (n *neighbours) findFollower(ctx context.Context, b archive.UnknownBranch) Node {
	for _, node := range n.cfg.Nodes {
		if block := n.asker.blockAt(ctx, node, b.Last); block != nil && block.Hash == b.LastHash {
			return node
		}
	}
	return nil
}

// listChains keeps the earlier result after a failure: credentials may allow listing only the chain's own directory.
func (n *neighbours) listChains(ctx context.Context) {
	chains, err := n.cfg.Archive.Chains(ctx)
	if err != nil {
		n.cfg.Log.Debug("failed to list other chains at the location", "error", err)
		return
	}
	others := slices.DeleteFunc(chains, func(hash chain.Hash) bool { return hash == n.cfg.Archive.GenesisHash() })
	n.status.otherChains(others)
}

// blockAt returns a node's block of a height without verifying it, or nil if the node does not give it.
func (a *asker) blockAt(ctx context.Context, node Node, height uint64) *archive.Block {
	answer, err := a.ask(ctx, node, height)
	if err != nil || len(answer.Blocks) == 0 {
		return nil
	}
	blocks, err := a.cfg.Archive.DecodeBlocks(answer.Blocks[:1], nil)
	if err != nil || blocks[0].Header.Height != height {
		return nil
	}
	return &blocks[0]
}
