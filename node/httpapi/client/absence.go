package client

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// showsAbsence reports whether a node's "not found" or "pruned" error may be the result of the call, if no other
// reachable node has the data. Otherwise the client retries until the nodes that are down return, because they may have
// the only copy.
//
// "Not found" is conclusive only from a node that has all blocks in which the data could be. "Pruned" suffices only for
// a caller that can do without the data.
func (q question[T]) showsAbsence(err error, from *visit) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return q.acceptsPruned && errors.Is(err, errNoHistory)
	}

	if from.lossMark == nil { // it may be about another chain, or about lost blocks
		return false
	}

	hasOldest, hasNewest := fmt.Sprint(e.Details["firstHeight"]) == "1", !from.unsynced
	switch e.Code {
	case api.CodePruned:
		return q.acceptsPruned
	case api.CodeTxNotFound:
		return hasOldest && hasNewest
	case api.CodeBlockNotFound:
		isAboveNewest := e.Details["height"] != nil
		return (hasOldest || isAboveNewest) && hasNewest
	case api.CodeAssetNotFound:
		asset, ok := assetID(cmp.Or(q.asset, strings.TrimPrefix(q.path, "/assets/")))
		return ok && asset.Height() <= from.height
	}
	return false
}

// assetID reads the ID of an asset, or its number.
func assetID(text string) (chain.AssetID, bool) {
	if name, err := chain.ParseAssetName(text); err == nil {
		return name.ID, true
	}
	number, err := strconv.ParseUint(text, 10, 64)
	return chain.AssetID(number), err == nil
}
