package node

import (
	"cmp"
	"math"

	"github.com/posnet/posnet/node/httpapi"
)

// AmpleOpenFiles is a limit of open files at which the API holds all its [httpapi.MaxConnections].
const AmpleOpenFiles = 8192

const (
	// reservedFiles is what HTTP clients leave to the rest of a node, if the limit allows it: maxStoreFiles, 320
	// connections that peers open, as many that the node opens, and a margin for the consensus log and the sign-state.
	reservedFiles = 2048
	// maxStoreFiles is Pebble's default.
	maxStoreFiles = 1000
)

// fileShares divide the files that the process may open. Without them, any client could hold connections until the
// consensus log cannot open its next file, which ends the node.
type fileShares struct {
	api      int // connections to the API
	sidePort int // connections to the private port, and as many to the debug port
	store    int // files that the database keeps open
}

// shareFiles divides a limit of open files, which is 0 if it is unknown. The shares and the connections that peers may
// open fit into any limit from 1,024.
func shareFiles(limit uint64) fileShares {
	all := int(min(cmp.Or(limit, AmpleOpenFiles), math.MaxInt32))
	forHTTP := max(all/4, all-reservedFiles)
	eighth := max(1, forHTTP/8)
	return fileShares{
		api:      min(6*eighth, httpapi.MaxConnections),
		sidePort: min(eighth, httpapi.MaxConnections),
		store:    min(all/4, maxStoreFiles),
	}
}

// APIConnections returns how many connections the API holds in a process that may open so many files.
func APIConnections(openFiles uint64) int { return shareFiles(openFiles).api }
