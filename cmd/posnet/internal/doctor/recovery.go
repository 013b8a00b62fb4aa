package doctor

import (
	"errors"
	"io/fs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	doPlanAgain = `plan the recovery again: see "When a recovery stalls" in docs/recovery.md`
	doCompare   = "ask the other owners for the recovery file, compare its fingerprint with them, and adopt it: see docs/recovery.md"
	doAdopt     = "have the owners of the other nodes adopt the same recovery: see docs/recovery.md"
)

// checkRecovery reports how far the node is with a recovery, and the nodes that have another one.
func checkRecovery(s *subject) Finding {
	ours, err := s.adoptedRecovery()
	switch {
	case errors.Is(err, fs.ErrPermission):
		return warn("run this command as the user of the node", "%v", err)
	case err != nil:
		return fault("get an undamaged copy of the recovery file from another owner", "%v", err)
	}

	found := []Finding{judgeOwnRecovery(s.self().node, ours)}
	for _, a := range s.seeds().answers {
		if s.isRunningOnThisChain(a.node.Node) && fingerprintOf(a.node.Node) != ours {
			other := gossip.OtherRecovery{Node: a.node.client.Address(), Theirs: fingerprintOf(a.node.Node), Ours: ours}
			found = append(found, judgeOtherRecovery(other))
		}
	}

	// The node also knows of validators that are no seeds.
	if me := s.self().node; me != nil && len(found) == 1 {
		for _, w := range me.Warnings {
			if w.Reason == api.WarningRecoveryDiffers {
				found = append(found, warn("", "%s", w.Message))
			}
		}
	}
	return worst(found)
}

// adoptedRecovery returns the fingerprint that the node has, or would start with. It is zero without a recovery.
func (s *subject) adoptedRecovery() (chain.Hash, error) {
	if me := s.self().node; me != nil {
		return fingerprintOf(me), nil
	}
	return s.cfg.FindRecovery()
}

// isRunningOnThisChain reports whether an answer, which may be nil, is of a node that has opened this chain.
func (s *subject) isRunningOnThisChain(n *api.Node) bool {
	g := s.genesis().Genesis
	return n != nil && n.State != api.StateStarting && g != nil && n.GenesisHash == g.Hash().String()
}

func fingerprintOf(n *api.Node) chain.Hash {
	if n.Recovery == nil {
		return chain.Hash{}
	}
	return n.Recovery.Fingerprint
}

// judgeOwnRecovery takes the answer of the examined node, or nil if it does not run.
func judgeOwnRecovery(me *api.Node, ours chain.Hash) Finding {
	switch {
	case me != nil && me.RefusedRecovery != nil && me.RefusedRecovery.Fingerprint == "":
		return fault("give the node an undamaged copy of the recovery file", "%s", me.RefusedRecovery.Message)
	case me != nil && me.RefusedRecovery != nil:
		return fault(doPlanAgain, "%s", me.RefusedRecovery.Message)
	case ours.IsZero():
		return ok("none is adopted")
	case me == nil:
		return ok("the node starts with %s", ours)
	case me.Recovery.Problem != "":
		return fault(doPlanAgain, "this validator cannot vote under %s: %s", ours, me.Recovery.Problem)
	case me.Reason == api.ReasonRecovering:
		return warn(doAdopt, "%s", me.Message)
	case me.Recovery.Pending:
		return ok("%s is adopted, and the node does not have its block %d yet", ours, me.Recovery.BlockHeight)
	}
	return ok("%s is in block %d", ours, me.Recovery.BlockHeight)
}

// judgeOtherRecovery finds a fault only in a node that is certainly left behind.
func judgeOtherRecovery(other gossip.OtherRecovery) Finding {
	switch {
	case other.Theirs.IsZero():
		return warn(doAdopt, "%s", other)
	case other.Ours.IsZero():
		return fault(doCompare, "%s", other)
	}
	return warn("ask the other owners which recovery is the newest: see docs/recovery.md", "%s", other)
}
