package invoices

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// gapRetry is how long a gap counts before the nodes are asked again. One that has the blocks may have been down.
const gapRetry = time.Minute

// history has the payments that an account has made before protocol version 4, as far as they were read.
type history struct {
	turn chan struct{} // has a value while a goroutine uses the progress
	size atomic.Int64  // the number of invoices in payments, for the searches of other accounts
	progress
}

type progress struct {
	losses   api.LossMark // of the chain that the other fields describe
	isOver   bool         // no block before the switch is within the period, now or later
	switched time.Time    // the time of the first block of version 4; zero until it is known
	isRead   bool         // payments has all that the nodes have before the switch

	first     uint64    // the height from which the entries are read; 0 if no node has any
	gapEnd    time.Time // no node has the entries before this time; zero if none is missing
	locatedAt time.Time // by this machine's clock; zero until first and gapEnd are set
	query     api.EntryQuery
	payments  payments
	// only is nil while payments has room for every invoice. Otherwise it has those that searches have asked for, and
	// payments has no others.
	only map[chain.Hash]bool
	// assets are those that searches have asked for. While there is only one, the query may leave out the others.
	assets map[chain.AssetID]bool
}

// includeAssets notes the wanted assets, and reports whether the query may have left out entries of one.
func (p *progress) includeAssets(wanted []claim) (hasMissed bool) {
	if p.assets == nil {
		p.assets = map[chain.AssetID]bool{}
	}
	for _, c := range wanted {
		p.assets[c.payment.Asset] = true
	}
	return len(p.assets) > 1 && p.isNarrowed()
}

// narrow limits the later pages to the asset of an entry, if no other is wanted. That leaves out the fees, which are half
// of the entries of single payments. A query needs the asset's name, which the entry has and a transaction lacks.
func (p *progress) narrow(id chain.AssetID, name string) {
	if len(p.assets) == 1 && p.assets[id] && !p.isNarrowed() {
		p.query.Assets = []string{name}
	}
}

func (p *progress) isNarrowed() bool { return !slices.Contains(p.query.Assets, api.AllAssets) }

func (f *Finder) historyOf(account chain.Address) *history {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.histories[account] == nil {
		f.histories[account] = &history{turn: make(chan struct{}, 1)}
	}
	return f.histories[account]
}

// searchHistory returns the payments of some invoices that an account has made before the switch and within the period.
// gapEnd is zero unless no node has some of those blocks.
func (f *Finder) searchHistory(
	ctx context.Context, sender *api.Account, account chain.Address, wanted []claim,
) (found payments, gapEnd time.Time, _ error) {
	if sender.Height == 0 || sender.BlockTime == nil {
		return nil, gapEnd, nil
	}
	h := f.historyOf(account)
	select {
	case h.turn <- struct{}{}:
		defer func() { <-h.turn }()
	case <-ctx.Done():
		return nil, gapEnd, context.Cause(ctx)
	}

	// The time is the chain's, so that a wrong clock on this machine cannot shorten the period.
	since := sender.BlockTime.Add(-Period)
	defer func() { h.size.Store(int64(len(h.payments))) }()
	if err := f.update(ctx, &h.progress, sender, account, since, wanted); err != nil {
		if code := client.Code(err); code == api.CodePruned || code == api.CodeCursorAhead {
			h.progress = progress{} // its position is gone
		}
		return nil, gapEnd, fmt.Errorf("read the payments from before protocol version 4: %w", err)
	}

	found = payments{}
	isOld := func(p api.InvoicePayment) bool { return p.Time.Before(since) }
	for _, c := range wanted {
		if recent := slices.DeleteFunc(slices.Clone(h.payments[c.invoice]), isOld); len(recent) > 0 {
			found[c.invoice] = recent
		}
	}
	if h.gapEnd.After(since) {
		gapEnd = h.gapEnd
	}
	return found, gapEnd, nil
}

// update reads what is still to be read.
func (f *Finder) update(
	ctx context.Context, p *progress, sender *api.Account, account chain.Address, since time.Time, wanted []claim,
) error {
	if losses, _ := f.nodes.LossMark(); losses != p.losses {
		*p = progress{losses: losses}
	}
	if p.isOver {
		return nil
	}

	if p.switched.IsZero() && sender.Protocol >= chain.Version4 {
		var err error
		if p.switched, err = f.timeOfSwitch(ctx); err != nil {
			return err
		}
	}
	if sender.Protocol >= chain.Version4 && !p.switched.After(since) {
		*p = progress{losses: p.losses, isOver: true}
		return nil
	}

	if err := f.locate(ctx, p, sender, account, since); err != nil {
		return err
	}
	lacksAsset := p.includeAssets(wanted)
	lacksInvoice := p.only != nil && p.include(wanted, f.maxKept)
	if lacksAsset || lacksInvoice {
		f.rewind(p, account, since)
	}
	if p.isRead || p.first == 0 {
		return nil
	}

	p.query.Until = p.switched
	if p.switched.IsZero() { // the next block may be the switch
		p.query.Until = sender.BlockTime.Add(time.Millisecond)
	}
	room := f.roomFor(account)
	err := f.readSent(ctx, &p.query, func(part chain.Part, e *api.Entry) {
		p.narrow(part.Asset, e.Asset)
		if p.only == nil && len(p.payments) >= room {
			p.keepOnly(wanted)
		}
		if invoice, ok := part.Invoice(&chain.Name{}); ok && (p.only == nil || p.only[invoice]) {
			p.payments.add(invoice, e)
		}
	})
	p.isRead = err == nil && !p.switched.IsZero()
	return err
}

// locate finds where the entries of the period begin, and which of them no node has.
func (f *Finder) locate(ctx context.Context, p *progress, sender *api.Account, account chain.Address, since time.Time) error {
	if p.locatedAt.IsZero() || (!p.gapEnd.IsZero() && time.Since(p.locatedAt) > gapRetry) {
		first, gapEnd, err := f.oldestEntries(ctx, sender, account, since)
		if err != nil {
			return err
		}
		if p.payments == nil || first < p.first || p.first == 0 {
			p.first, p.gapEnd = first, gapEnd
			f.rewind(p, account, since)
		}
		p.locatedAt = time.Now()
	}
	if !p.switched.IsZero() && p.gapEnd.After(p.switched) {
		p.gapEnd = p.switched
	}
	return nil
}

// rewind makes the next read begin at the first height again.
func (f *Finder) rewind(p *progress, account chain.Address, since time.Time) {
	p.query, p.payments, p.isRead = f.entriesFrom(account, p.first), payments{}, false
	p.query.Since = since
}

// timeOfSwitch returns the time of the first block of version 4, which is zero if the chain began with that.
func (f *Finder) timeOfSwitch(ctx context.Context) (time.Time, error) {
	read, err := ask(ctx, f, func(ctx context.Context) (*api.InvoiceBatch, error) {
		return f.nodes.Invoices(ctx, []chain.Hash{{}}, chain.Address{}, chain.Tag{}) // see "Invoices" in docs/protocol.md
	})
	if err != nil || read.Invoices[0].PaidAt == 0 {
		return time.Time{}, err
	}
	return time.UnixMilli(int64(read.Invoices[0].PaidAt)), nil
}

// oldestEntries asks the nodes for ever older entries, until one has the whole period. Otherwise gapEnd is the time before
// which none has any. first is the height at which they begin, or 0.
func (f *Finder) oldestEntries(
	ctx context.Context, sender *api.Account, account chain.Address, since time.Time,
) (first uint64, gapEnd time.Time, _ error) {
	gapEnd = sender.BlockTime.Time
	for height := sender.Height; ; height = first - 1 {
		older, err := f.firstHeightAt(ctx, account, height)
		if err != nil && first > 0 {
			err = fmt.Errorf("one node has none before block %d, and another, which may have them, has failed: "+
				"repeat this when it is back, or leave it out of --node: %w", first, err)
		}
		if err != nil || older == 0 {
			return first, gapEnd, err
		}
		if first = older; first == 1 {
			return first, time.Time{}, nil
		}

		switch at, err := f.timeOf(ctx, first); {
		case err != nil:
			return 0, gapEnd, err
		case at.IsZero(): // the node has just pruned it
		case !at.After(since):
			return first, time.Time{}, nil
		default:
			gapEnd = at
		}
	}
}

// timeOf returns the time of a block, or zero if no node has it.
func (f *Finder) timeOf(ctx context.Context, height uint64) (time.Time, error) {
	block, err := ask(ctx, f, func(ctx context.Context) (*api.Block, error) { return f.nodes.LookUpBlock(ctx, height) })
	switch {
	case client.Code(err) == api.CodePruned:
		return time.Time{}, nil
	case err != nil:
		return time.Time{}, err
	}
	return block.Time.Time, nil
}

// HasSeen reports whether an earlier search has found a payment of a transaction's invoices, or a gap. It asks no node.
func (f *Finder) HasSeen(tx *chain.Tx) bool {
	f.mu.Lock()
	h := f.histories[tx.From]
	f.mu.Unlock()
	if h == nil {
		return false
	}

	select {
	case h.turn <- struct{}{}:
		defer func() { <-h.turn }()
	default: // a search is under way
		return false
	}
	return slices.ContainsFunc(Claimed(tx), func(invoice chain.Hash) bool { return !h.gapEnd.IsZero() || len(h.payments[invoice]) > 0 })
}
