package invoices

import "github.com/posnet/posnet/node/chain"

// maxKept is how many invoices from before protocol version 4 a finder keeps for all accounts, in about 200 MiB. Without a
// limit, a million would end a desk's pod. Beyond it, a search is as complete, but each new invoice costs another read.
const maxKept = 500_000

// roomFor returns how many invoices the other accounts leave for the history of one.
func (f *Finder) roomFor(account chain.Address) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	room := f.maxKept
	for other, h := range f.histories {
		if other != account {
			room -= int(h.size.Load())
		}
	}
	return room
}

// keepOnly drops the payments of all invoices but the wanted ones.
func (p *progress) keepOnly(wanted []claim) {
	kept := payments{} // deleting from a map frees no memory
	p.only = map[chain.Hash]bool{}
	for _, c := range wanted {
		p.only[c.invoice] = true
		if known, ok := p.payments[c.invoice]; ok {
			kept[c.invoice] = known
		}
	}
	p.payments = kept
}

// include adds the wanted invoices to only, and reports whether any is new. The earlier ones stay, up to a limit, so that a
// desk's waiting requests do not make each other read again.
func (p *progress) include(wanted []claim, limit int) bool {
	before := len(p.only)
	for _, c := range wanted {
		p.only[c.invoice] = true
	}

	hasNew := len(p.only) > before
	if hasNew && len(p.only) > limit {
		p.keepOnly(wanted)
	}
	return hasNew
}
