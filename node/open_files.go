package node

import (
	"cmp"
	"math"

	"github.com/posnet/posnet/node/httpapi"
)

// AmpleOpenFiles is a limit of open files at which the API holds all its [httpapi.MaxConnections].
const AmpleOpenFiles = 8192

const (
	// reservedFiles is how many files a node keeps for everything but HTTP connections. The database takes maxStoreFiles.
	// Connections with peers take 640 by default, half of them in each direction. The rest is a margin for the consensus
	// log and the sign-state.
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

	// Under a low limit the reserve would leave nothing for HTTP, so HTTP always gets a quarter.
	forHTTP := max(all/4, all-reservedFiles)

	// The private port and the debug port each get an eighth of that, and the API gets the other six eighths.
	forSidePort := max(1, forHTTP/8)
	forAPI := 6 * forSidePort

	return fileShares{
		api:      min(forAPI, httpapi.MaxConnections),
		sidePort: min(forSidePort, httpapi.MaxConnections),
		store:    min(all/4, maxStoreFiles),
	}
}

// APIConnections returns how many connections the API holds in a process that may open so many files.
func APIConnections(openFiles uint64) int { return shareFiles(openFiles).api }
