package explorer

import (
	"context"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// recoveryNote is what pages say about the recovery that the node has adopted last.
type recoveryNote struct {
	Height  uint64 // of its block; 0: there is no recovery
	Pending string // what it waits for, or "" once its block is final
	Skips   string // how many empty blocks are left, or "" if there are none
}

func recoveryNoteOf(s *api.Status) recoveryNote {
	if s.Recovery == nil || s.CatchingUp && s.Recovery.Pending {
		return recoveryNote{}
	}
	note := recoveryNote{Height: s.Recovery.BlockHeight}
	if s.Recovery.Pending {
		note.Pending = "the recovery " + s.Recovery.Fingerprint.String() + " is pending"
	}
	if s.SkipsBlocks() {
		note.Skips = api.DescribeSkip(s.Height, s.Recovery.EmptyBlocksLeft)
	}
	for _, w := range s.Warnings {
		if w.Reason == api.ReasonRecovering && s.Recovery.Pending {
			note.Pending = w.Message
		}
	}
	return note
}

// shownRecovery is the record in a block.
type shownRecovery struct {
	*chain.Recovery
	Continuing, Barred recoveryValidators
}

// recoveryValidators are as many as fit a page.
type recoveryValidators struct {
	Listed []recoveryValidator
	More   int
}

type recoveryValidator struct {
	Address  chain.Address
	Stake    uint64
	Replaces *chain.Address // the lost validator whose bonds a new one takes over
}

// shownRecoveryOf returns nil for a block without a record.
func shownRecoveryOf(b *chain.Block) *shownRecovery {
	record := b.Recovery()
	if record == nil {
		return nil
	}
	return &shownRecovery{
		Recovery:   record,
		Continuing: listRecoveryValidators(record.Members, record.Heirs),
		Barred:     listRecoveryValidators(record.Removed, nil),
	}
}

// listRecoveryValidators takes no heirs, or one for each validator.
func listRecoveryValidators(all []chain.RecoveryValidator, heirs []chain.Heir) (list recoveryValidators) {
	all, list.More = upTo(pageLots, all)
	for i, v := range all {
		shown := recoveryValidator{Address: v.Address, Stake: v.Stake}
		if i < len(heirs) {
			shown.Replaces = &heirs[i].Lost
		}
		list.Listed = append(list.Listed, shown)
	}
	return list
}

// isCarried reports whether the next block has a record that carries the block of a height.
func isCarried(ctx context.Context, ch httpapi.Chain, height uint64) bool {
	head, err := ch.HeadAt(ctx, height+1) // fails if there is none yet
	if err != nil || !head.Recovery {
		return false
	}
	next, err := ch.BlockAt(ctx, height+1)
	if err != nil {
		return false
	}
	record := next.Block.Recovery()
	return record != nil && record.Carries(height)
}
