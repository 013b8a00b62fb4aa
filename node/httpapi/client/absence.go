package client

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// showsAbsence reports whether an error answers the question, unless a node that is reachable knows more. A node that
// lacks the blocks in question cannot tell, so the client then waits for the nodes that are down.
func (q question[T]) showsAbsence(err error, from *visit) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return q.acceptsPruned && errors.Is(err, errNoHistory)
	}

	hasAllBlocks := fmt.Sprint(e.Details["firstHeight"]) == "1"
	switch e.Code {
	case api.CodeTxNotFound:
		return hasAllBlocks
	case api.CodeBlockNotFound:
		isAboveNewest := e.Details["height"] != nil
		return hasAllBlocks || isAboveNewest
	case api.CodeAssetNotFound:
		asset, ok := assetOfPath(q.path)
		return ok && asset.Height() <= from.height
	}
	return false
}

// assetOfPath returns the asset that [Client.Asset] asks for, by its name or its number.
func assetOfPath(path string) (chain.AssetID, bool) {
	text := strings.TrimPrefix(path, "/assets/")
	if name, err := chain.ParseAssetName(text); err == nil {
		return name.ID, true
	}
	number, err := strconv.ParseUint(text, 10, 64)
	return chain.AssetID(number), err == nil
}
