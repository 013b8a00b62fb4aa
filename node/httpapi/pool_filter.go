package httpapi

import (
	"math"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// readPool returns the waiting transactions after a cursor, of one sender if from is given. It may return more than limit.
func (s *Server) readPool(from *string, after uint64, limit int) (PoolPage, error) {
	if from == nil {
		return s.backend.Chain().Pool(after, limit), nil
	}
	wanted, err := chain.ParseAddress(*from)
	if err != nil {
		return PoolPage{}, fail(api.CodeBadParameter, "from: "+err.Error())
	}

	page := s.backend.Chain().Pool(after, math.MaxInt) // the pool sorts all of them for any limit
	page.Txs = slices.DeleteFunc(page.Txs, func(tx PoolTx) bool {
		_, sender, _, _ := chain.Parties(tx.Raw) // the pool has decoded it
		return sender != wanted
	})
	return page, nil
}
