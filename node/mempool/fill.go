package mempool

import "github.com/posnet/posnet/node/chain"

// Fill sets each element of raws that is nil to the waiting transaction whose id has the same position in ids, if there
// is one. Both have the same length. An id does not cover signatures and approvals, so the caller may expect other bytes.
func (p *Pool) Fill(raws [][]byte, ids []chain.Hash) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	for i := range raws {
		if raws[i] != nil {
			continue
		}
		if tx := p.byID[ids[i]]; tx != nil {
			raws[i] = tx.Raw
		}
	}
}
