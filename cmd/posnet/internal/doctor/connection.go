package doctor

import (
	"os"
	"strings"

	"github.com/posnet/posnet/internal/connection"
	"github.com/posnet/posnet/node/httpapi/client"
)

// connectionChecks has a check only if a connection directory is named. A node needs none.
func connectionChecks() []check {
	if strings.TrimSpace(os.Getenv(connection.DirVariable)) == "" {
		return nil
	}
	return []check{{"connection", checkConnection, lateNetwork}}
}

// checkConnection makes a request that needs a token, as commands do. It only warns, since a node ignores the directory.
func checkConnection(s *subject) Finding {
	const do = "correct the files in " + connection.DirVariable + ": commands and clients use them, and a node does not"
	settings, err := connection.Load("")
	if err != nil {
		return warn(do, "%v", err)
	}
	if len(settings.Nodes) == 0 {
		return ok("%s names no node to ask", settings.Dir)
	}

	nodes, err := client.NewFailover(nil)
	if err != nil {
		return warn(do, "%v", err)
	}
	defer nodes.Close()

	if _, err := nodes.TryingOnce().Pool(s.ctx, "", 1); err != nil {
		return warn(do, "%v", err)
	}
	return ok("%s answers with the settings of %s", nodes.Address(), settings.Dir)
}
