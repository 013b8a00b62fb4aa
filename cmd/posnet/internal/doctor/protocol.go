package doctor

import (
	"fmt"

	"github.com/posnet/posnet/node/httpapi/api"
)

// checkProtocol warns if the chain could have a newer version of the protocol, and the node is not set to switch to it, or
// has switched alone.
func checkProtocol(s *subject) Finding { return judgeProtocol(s.self().node) }

// judgeProtocol gets the answer of the examined node, or nil.
func judgeProtocol(n *api.Node) Finding {
	if n == nil || n.Protocol == nil || n.State != api.StateRunning || n.Height == 0 {
		return ok("not known without a running node that has the newest block")
	}

	p := n.Protocol
	next := p.Version + 1
	switch {
	case p.Known <= p.Version:
		return ok("version %d, the newest that this node supports", p.Version)
	case p.Upgrade > 0 && p.Upgrade <= n.Height:
		return warn("remove its upgrade, and agree with all owners on a new height; see docs/upgrading.md#upgrade-the-protocol",
			"height %d has passed without a switch, so this node votes against every block of version %d", p.Upgrade, p.Version)
	case p.Upgrade > 0:
		return ok("version %d, and this node votes for a switch from height %d on", p.Version, p.Upgrade)
	}

	how := fmt.Sprintf("agree on a height, and start each with --upgrade %d@HEIGHT", next)
	if n.NetworkUID != "" { // a pod
		how = fmt.Sprintf("set spec.upgrade.version to %d", next)
	}
	return warn(fmt.Sprintf("once the nodes of all owners support version %d, %s; see docs/upgrading.md#upgrade-the-protocol", next, how),
		"the chain has version %d, and this node supports version %d", p.Version, p.Known)
}
