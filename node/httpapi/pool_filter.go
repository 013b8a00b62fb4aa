package httpapi

import (
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// readPool returns the waiting transactions after a cursor, of one sender if from is given.
func (s *Server) readPool(from *string, after uint64, limit int) (PoolPage, error) {
	if from == nil {
		return s.backend.Chain().Pool(after, limit), nil
	}
	wanted, err := chain.ParseAddress(*from)
	if err != nil {
		return PoolPage{}, fail(api.CodeBadParameter, "from: "+err.Error())
	}
	return s.backend.Chain().PoolOf(wanted, after, limit), nil
}
