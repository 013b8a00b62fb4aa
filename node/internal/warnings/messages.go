package warnings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// MissingValidators lists the validators that a node waits for, those with the most stake first. It returns "" once
// the node has heard enough, and while it waits for a recovery instead.
func MissingValidators(v *replica.View) string {
	if len(v.Missing) == 0 || v.Recovery != nil {
		return ""
	}
	return fmt.Sprintf("not seen online since this node started: %s; a quorum needs more than two thirds of the stake, "+
		"and %s of %s POS are online",
		heaviest(v.Missing), chain.FormatPOS(v.Responded), chain.FormatPOS(v.Set.Total()))
}

// oldTrust warns when a node joined from a block that is older than the weak subjectivity period, which is the
// unbonding time. That is 0 in version 1 of the protocol, where no stake is unbonded. All three are in milliseconds.
func oldTrust(trusted, now, unbonding uint64) string {
	if trusted == 0 || unbonding == 0 || now < trusted+unbonding {
		return ""
	}
	const hour = 3_600_000
	return fmt.Sprintf("this node joined from a trusted block that is %d hours old: "+
		"the weak subjectivity period is %d hours, after which former validators could forge another chain "+
		"(long-range attack); compare the hash of a new block with that of a node you trust, then restart this one",
		(now-trusted)/hour, unbonding/hour)
}

// CannotSign returns why this node's validator may not or cannot sign in the open height, or "" if it can.
func CannotSign(v *replica.View, self chain.Address) string {
	if _, member := v.Set.Index(self); !member {
		return ""
	}
	if !v.Validator {
		return fmt.Sprintf("validator %s was registered with other keys than this node has, so the node does not vote; "+
			"replace a lost validator by one with a new account: posnet init in a new directory", self)
	}
	switch v.Obstacle {
	case replica.LostLog:
		return fmt.Sprintf("this validator has voted for block %d, and its consensus log lacks those votes: "+
			"it abstains until the others have decided that block. If they have no quorum without it, "+
			"the chain needs a recovery, see docs/troubleshooting.md#cannotsign", v.Height+1)
	case replica.SignedAhead:
		return fmt.Sprintf("this validator's sign-state is at block %d, the chain at %d: "+
			"it signs nothing until the chain passes that. "+
			"For another chain, make new keys with posnet init in a new directory", v.SignedHeight, v.Height)
	default:
		return ""
	}
}

// haltedChain describes since when a chain has been halted, and the likely cause.
func haltedChain(v *replica.View, since time.Time) string {
	text := fmt.Sprintf("block %d has been due since %s and does not become final: ",
		v.Height+1, since.UTC().Format(time.RFC3339))
	switch {
	case v.DiskFull: // the node handles no votes, so it cannot tell which validators are online
		return text + DiskFull
	case v.Recovery != nil && len(v.Recovery.Waiting) > 0:
		return text + "the recovery " + v.Recovery.Record.ID.Short() + " is pending"
	case !v.Set.Quorum(v.Online):
		return text + lackingValidators(v)
	case len(v.OtherVersions) > 0:
		return text + differentVersions(v)
	}
	return text + "validators with enough stake are online, so look at their clocks, disks and logs"
}

// perhapsCutOff is the doubt about a halt that a node without peers reports.
func perhapsCutOff(self gossip.PeerID) string {
	return ". This node has no peer, so the chain may continue without it, or with a second copy of its validator. " +
		"A private chain refuses it if it is barred, or if it is no member and no owner lists " + self.String() + " as a guest"
}

// lackingValidators lists the validators that are missing for a quorum: those that are down, and those that trail.
func lackingValidators(v *replica.View) string {
	var offline, behind []stake.Validator
	for i := range v.Set.Len() {
		switch member := v.Set.At(i); {
		case v.TrailingBy[member.Address]:
			behind = append(behind, member)
		case !v.OnlineBy[member.Address]:
			offline = append(offline, member)
		}
	}

	var text string
	if len(offline) > 0 {
		text += "offline validators: " + heaviest(offline) + "; "
	}
	if len(behind) > 0 {
		text += "validators that are behind, and vote once they have caught up: " + heaviest(behind) + "; "
	}
	return text + fmt.Sprintf("%s of %s POS are online, and a quorum needs more than two thirds",
		chain.FormatPOS(v.Online), chain.FormatPOS(v.Set.Total()))
}

// differentVersions lists the validators that vote for another version of the protocol than this node.
func differentVersions(v *replica.View) string {
	var others []stake.Validator
	var otherVersion uint64
	for i := range v.Set.Len() {
		member := v.Set.At(i)
		if version := v.OtherVersions[member.Address]; version != 0 {
			others = append(others, member)
			otherVersion = version
		}
	}
	return fmt.Sprintf("validators want different versions of the protocol: this node wants version %d, "+
		"and version %d is proposed by %s. It continues when more than two thirds of the stake want the same: "+
		"set or remove the upgrade on some nodes, see \"Upgrade the protocol\" in docs/upgrading.md",
		v.Version, otherVersion, heaviest(others))
}

// namedPeers is how many peers are named in a message.
const namedPeers = 3

// openPeers names the members and guests that are not private, or returns "" if there are none.
func openPeers(peers []gossip.Peer) string {
	var names []string
	for _, p := range peers {
		if !p.Open {
			continue
		}
		role := string(p.Admission)
		if p.Owner != "" {
			role += ", owner " + p.Owner
		}
		names = append(names, fmt.Sprintf("%s (%s)", p.ID, role))
	}
	if len(names) == 0 {
		return ""
	}

	text := strings.Join(names[:min(len(names), namedPeers)], ", ")
	if len(names) > namedPeers {
		text += fmt.Sprintf(" and %d more", len(names)-namedPeers)
	}
	return "anyone can copy the chain from " + text + ": every node needs --private-chain or spec.private"
}

// namedValidators is how many validators are named in a message.
const namedValidators = 3

// heaviest names the validators with the most stake, and counts the others.
func heaviest(all []stake.Validator) string {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b stake.Validator) int { return cmp.Compare(b.Stake, a.Stake) })

	var names []string
	for _, v := range all[:min(len(all), namedValidators)] {
		names = append(names, fmt.Sprintf("%s (%s POS)", v.Address, chain.FormatPOS(v.Stake)))
	}
	text := strings.Join(names, ", ")
	if unnamed := len(all) - len(names); unnamed > 0 {
		text += fmt.Sprintf(" and %d more", unnamed)
	}
	return text
}
