package doctor

import (
	"os"
	"strings"

	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/httpapi/connection"
)

// connectionChecks has a check only if a connection directory is named. A node needs none.
func connectionChecks() []check {
	if strings.TrimSpace(os.Getenv(connection.DirVariable)) == "" {
		return nil
	}
	return []check{connectionCheck}
}

var connectionCheck = check{"connection", checkConnection, lateNetwork}

// checkConnection makes a request that needs a token, as commands do. It only warns, since a node ignores these settings.
func checkConnection(s *subject) Finding {
	do := "correct the files in " + connection.DirVariable + ": commands and clients use them, and a node does not"
	settings, err := connection.Load("")
	if err != nil {
		return warn(do, "%v", err)
	}

	source := settings.Dir
	if source == "" {
		source = "the environment"
		do = "check POSNET_NODE and POSNET_API_TOKEN"
	}
	if len(settings.Nodes) == 0 && settings.Dir == "" {
		return ok("commands ask a node on this machine, unless POSNET_NODE or %s names another", connection.DirVariable)
	}
	if len(settings.Nodes) == 0 {
		return ok("%s names no node to ask", source)
	}

	nodes, err := client.NewFailover(nil)
	if err != nil {
		return warn(do, "%v", err)
	}
	defer nodes.Close()

	if _, err := nodes.TryingOnce().Pool(s.ctx, "", 1); err != nil {
		return warn(do, "%v", err)
	}
	return ok("%s answers with the settings of %s", nodes.Address(), source)
}
