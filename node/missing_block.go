package node

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// reasonHistoryMissing is the reason of a node that needs a block which no peer has.
const reasonHistoryMissing = "HistoryMissing"

// replaceStateAfter is how long the next block must be missing from all peers before a node replaces its blocks by a state of the peers: one
// that has the block may be about to connect.
const replaceStateAfter = 10 * time.Second

// watchMissingBlock checks whether a peer has the next block. It returns [errReplaceState] when none had it for long and the node may download a
// state instead.
func (c *chainNode) watchMissingBlock(ctx context.Context) error {
	before, since := "", time.Now()
	return every(ctx, time.Second, func() error {
		missing := c.findMissingBlock()
		c.missingBlock.Store(&missing)
		if missing != "" && missing != before {
			c.log.Warn("block missing", "detail", missing)
		}
		if missing == "" || before == "" {
			since = time.Now()
		}
		if missing != "" && time.Since(since) >= replaceStateAfter && c.mayReplaceState() {
			return errReplaceState
		}
		before = missing
		return nil
	})
}

// findMissingBlock returns "" if a connected peer has the next block, and otherwise what is missing and what helps.
func (c *chainNode) findMissingBlock() string {
	next, first := c.reader.View().Height+1, uint64(0)
	for _, p := range c.net.Peers() {
		switch {
		case p.Height < next:
		case p.Base <= next:
			return ""
		case first == 0 || p.Base < first:
			first = p.Base
		}
	}
	if first == 0 {
		return ""
	}
	text := fmt.Sprintf("no connected peer has block %d, their blocks begin at height %d: ", next, first)
	_, prunes := c.live.blocksToKeep()
	mayJoin := next == 1 || prunes
	flags := "--trust-height and --trust-hash of a newer block, as a node that you trust shows it"
	switch {
	case c.mayReplaceState():
		return text + "if this lasts, the node replaces its state with a peer's snapshot"
	case mayJoin && c.cfg.NetworkUID != "":
		return text + "the node replaces its state with a peer's snapshot once the operator has named a trusted block"
	case mayJoin:
		return text + "connect to one that has it, or start with " + flags
	}
	return text + "connect to one that has it, or start with --keep-blocks and with " + flags + ": it then deletes its blocks and keeps its keys"
}

// mayReplaceState reports whether a node may replace its state and its blocks by a newer state of the peers.
func (c *chainNode) mayReplaceState() bool {
	trust, height := c.live.trusted.Load(), c.reader.View().Height
	_, prunes := c.live.blocksToKeep()
	return trust != nil && trust.Height > height && (height == 0 || prunes)
}

// checkTrustedBlock fails when the chain's block at the trusted height is not the trusted one. Only a certified block counts: otherwise any
// peer could end the node.
func (c *chainNode) checkTrustedBlock(raw, rawCert []byte) error {
	trust, err := c.cfg.trust()
	if err != nil || trust == nil || c.reader.View().Height+1 != trust.Height {
		return err
	}
	if got, ok := c.certifiedHash(raw, rawCert, trust.Height); ok && got != trust.Hash {
		return fmt.Errorf("the chain's block %d is %s, and this node trusts only %s: check --trust-height and --trust-hash against a source you trust; "+
			"if they are right, the validators of this chain have forked it", trust.Height, got, trust.Hash)
	}
	return nil
}

// certifiedHash returns the hash of the next block; ok is false if that or its certificate is invalid: the replica refuses it.
func (c *chainNode) certifiedHash(raw, rawCert []byte, height uint64) (hash chain.Hash, ok bool) {
	var cert chain.Certificate
	b, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
	if err != nil || b.Header.Height != height || chain.Decode(rawCert, &cert, chain.MaxBlockBytes) != nil {
		return hash, false
	}
	hash = b.Header.Hash()
	return hash, c.reader.View().Set.VerifyCertificate(c.hash, height, hash, &cert, nil) == nil
}
