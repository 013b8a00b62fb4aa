package warnings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// ifPermanentlyLost follows the list of the validators that a halted chain misses.
const ifPermanentlyLost = ". If they are permanently lost, the others can continue the chain: see docs/recovery.md"

// Recovering says what a pending recovery waits for, or returns "" if none is pending. self is the node's validator.
func Recovering(v *replica.View, self chain.Address) string {
	if v.Recovery == nil {
		return ""
	}
	record := v.Recovery.Record
	subject := "the recovery " + record.ID.String()

	var waiting []stake.Validator
	for i := range record.Set.Len() {
		if member := record.Set.At(i); member.Address != self && slices.Contains(v.Recovery.Waiting, member.Address) {
			waiting = append(waiting, member)
		}
	}

	switch {
	case v.Recovery.Problem != "":
		return fmt.Sprintf("this validator cannot vote under %s: %s; see \"When a recovery stalls\" in docs/recovery.md",
			subject, v.Recovery.Problem)
	case v.Height+1 < record.Height:
		return fmt.Sprintf("%s continues from block %d, and this node has block %d: it needs a peer that has adopted it too",
			subject, record.Height-1, v.Height)
	case len(waiting) > 0:
		return fmt.Sprintf("%s waits for %s: every member must run and adopt it", subject, heaviest(waiting))
	}
	return fmt.Sprintf("all members have adopted %s, and vote on block %d", subject, v.Height+1)
}

// skippingBlocks says how many empty blocks a recovery still makes, or returns "" if it makes none.
func skippingBlocks(v *replica.View) string {
	left := v.Recoveries.EmptyBlocksLeft(v.Height)
	if left == 0 {
		return ""
	}
	return api.DescribeSkip(v.Height, left)
}

// OtherRecoveries names the nodes that have not adopted the same recovery as this one, or returns "" if there are none.
func OtherRecoveries(others []gossip.OtherRecovery) string {
	if len(others) == 0 {
		return ""
	}

	var parts []string
	for _, other := range others[:min(len(others), namedPeers)] {
		parts = append(parts, other.String())
	}
	if unnamed := len(others) - len(parts); unnamed > 0 {
		parts = append(parts, fmt.Sprintf("%d more differ", unnamed))
	}

	text := strings.Join(parts, "; ") + ". Only nodes with the same recovery connect"
	if others[0].Theirs.IsZero() { // and so are all the others
		return text
	}
	return text + ": ask the other owners which one is right, and see docs/recovery.md"
}
