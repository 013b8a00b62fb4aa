package node

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// The reasons of warnings that are not reasons of a state of the node.
const (
	reasonClocksDiffer = "ClocksDiffer"
	reasonNoPeers      = "NoPeers"
	reasonCannotSign   = "CannotSign"
	reasonTrustTooOld  = "TrustTooOld"
)

const (
	// haltedAfter is how long a block must be due before the chain counts as halted, as for the operator: a round with an absent validator
	// takes seconds.
	haltedAfter = 30 * time.Second
	// warnAfter is how long other warnings must last before they are logged: every start has some for a moment.
	warnAfter = 5 * time.Second
)

// watchWarnings updates the warnings of the API once a second, and logs them.
func (c *chainNode) watchWarnings(ctx context.Context) error {
	logged := warningLog{}
	return every(ctx, time.Second, func() error {
		found := c.findWarnings()
		c.warnings.Store(&found)
		for _, w := range logged.update(uptime(), found) {
			c.log.Warn("needs attention", "reason", w.Reason, "detail", w.Message)
		}
		return nil
	})
}

func (c *chainNode) findWarnings() []api.Warning {
	v := c.reader.View()
	var out []api.Warning
	add := func(reason, message string) {
		if message != "" {
			out = append(out, api.Warning{Reason: reason, Message: message})
		}
	}
	// Without peers a node does not know whether the chain has halted.
	hears := v.HeardQuorum || len(c.net.Peers()) > 0
	if since := c.dueSince.Load(); since != 0 && hears && !behind(c.catchup.Progress()) {
		if lasts := uptime() - time.Duration(since); lasts >= haltedAfter {
			add(api.WarningChainHalted, haltedChain(v, time.Now().Add(-lasts)))
		}
	}
	if self := c.identity.Public.Address; !behind(c.catchup.Progress()) {
		add(reasonCannotSign, cannotSign(v, self, c.lastSignedAtStart.Height))
	}
	add(reasonAwaitingValidators, missingValidators(v))
	add(reasonClocksDiffer, c.net.ClockDifference())
	add(reasonTrustTooOld, oldTrust(c.trustedTime, uint64(time.Now().UnixMilli()), v.Params.Staking.Unbonding))
	add(reasonNoPeers, strings.Join(c.net.SeedErrors(), "; "))
	return out
}

// oldTrust warns when a node joined from a block that is older than the weak subjectivity period, which is the unbonding time. That is 0 in
// version 1 of the protocol, where no stake is unbonded.
func oldTrust(trusted, now, unbonding uint64) string {
	if trusted == 0 || unbonding == 0 || now < trusted+unbonding {
		return ""
	}
	const hour = 3_600_000
	return fmt.Sprintf("this node joined from a trusted block that is %d hours old: the weak subjectivity period is %d hours, after which former validators could forge another chain (long-range attack); "+
		"compare the hash of a new block with that of a node you trust, then restart this one", (now-trusted)/hour, unbonding/hour)
}

// cannotSign returns why a validator that has caught up may not or cannot sign; "" if it can.
func cannotSign(v *replica.View, self chain.Address, signed uint64) string {
	switch _, member := v.Set.Index(self); {
	case member && !v.Validator:
		return fmt.Sprintf("validator %s was registered with other keys than this node has, so the node does not vote; replace a lost validator by one with a new account: posnet init in a new directory", self)
	case member && signed > v.Height+1:
		return fmt.Sprintf("this validator's sign-state is at block %d, the chain at %d: it signs nothing until the chain passes that. For another chain, make new keys with posnet init in a new directory", signed, v.Height)
	}
	return ""
}

// haltedChain describes since when a chain has been halted, and which validators are missing.
func haltedChain(v *replica.View, since time.Time) string {
	text := fmt.Sprintf("block %d has been due since %s and does not become final: ", v.Height+1, since.UTC().Format(time.RFC3339))
	if v.Set.Quorum(v.Online) && len(v.OtherVersions) > 0 {
		return text + differentVersions(v)
	}
	if v.Set.Quorum(v.Online) {
		return text + "validators with enough stake are online, so look at their clocks, disks and logs"
	}
	var offline []stake.Validator
	for i := range v.Set.Len() {
		if m := v.Set.At(i); !v.OnlineBy[m.Address] {
			offline = append(offline, m)
		}
	}
	return text + fmt.Sprintf("offline are %s; online are validators with %s of %s POS, and it takes more than two thirds",
		heaviest(offline), chain.FormatPOS(v.Online), chain.FormatPOS(v.Set.Total()))
}

// differentVersions lists which validators vote for which version of the protocol.
func differentVersions(v *replica.View) string {
	var others []stake.Validator
	version := uint64(0)
	for i := range v.Set.Len() {
		if m := v.Set.At(i); v.OtherVersions[m.Address] != 0 {
			others, version = append(others, m), v.OtherVersions[m.Address]
		}
	}
	return fmt.Sprintf("validators want different versions of the protocol: this node wants version %d, and version %d is proposed by %s. It continues when more than two thirds "+
		"of the stake want the same: set or remove the upgrade on some nodes, see \"Upgrade the protocol\" in docs/operations.md", v.Version, version, heaviest(others))
}

// namedValidators is how many validators are named in a message.
const namedValidators = 3

// heaviest names the validators with the most stake, and counts the others.
func heaviest(all []stake.Validator) string {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b stake.Validator) int { return cmp.Compare(b.Stake, a.Stake) })
	var names []string
	for _, m := range all[:min(len(all), namedValidators)] {
		names = append(names, fmt.Sprintf("%s (%s POS)", m.Address, chain.FormatPOS(m.Stake)))
	}
	text := strings.Join(names, ", ")
	if n := len(all) - len(names); n > 0 {
		text += fmt.Sprintf(" and %d more", n)
	}
	return text
}

// warningLog has the uptime at which each warning that lasts is to be logged, by its reason, since messages may change all the time.
type warningLog map[string]time.Duration

// update returns which of the warnings to log now: each reason once, until it is resolved.
func (l warningLog) update(now time.Duration, found []api.Warning) (fresh []api.Warning) {
	for reason := range l {
		if !slices.ContainsFunc(found, func(w api.Warning) bool { return w.Reason == reason }) {
			delete(l, reason)
		}
	}
	isolated := slices.ContainsFunc(found, func(w api.Warning) bool { return w.Reason == reasonNoPeers })
	for _, w := range found {
		if w.Reason == reasonNoPeers || w.Reason == reasonAwaitingValidators && isolated {
			continue // the cause is logged for each seed
		}
		if due, known := l[w.Reason]; !known {
			l[w.Reason] = now + warnAfter
		} else if now >= due {
			l[w.Reason] = math.MaxInt64 // never again
			fresh = append(fresh, w)
		}
	}
	return fresh
}
