// Package warnings finds what needs attention on a running node, such as a halted chain or a wrong clock. A [Monitor]
// keeps the list that the API reports, and logs the beginning and the end of each incident.
package warnings

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/pause"
	"github.com/posnet/posnet/pkg/telemetry"
)

// haltedAfter is how long a block must be due before the chain counts as halted, as for the operator: a round with an
// absent validator takes seconds.
const haltedAfter = 30 * time.Second

const noPeerHasChain = "the chain has begun (--chain-begun), and no peer has sent its blocks: start a node that has " +
	"them. Remove the setting only if this genesis has never had a block"

// DiskFull is what a node without room tells its owner and its payers.
const DiskFull = "no room on the disk of the data directory, in bytes or inodes: " +
	"the node signs and commits nothing until there is"

// Config is what a [Monitor] needs.
type Config struct {
	Self        chain.Address // the address of this node's validator
	TrustedTime uint64        // the time in milliseconds of the block from which this run joined by snapshot, or 0

	RestoredHeight uint64 // the last block that a restore has put into the data directory, or 0
	HasSeeds       bool   // the settings name peers

	View    func() *replica.View // the state that the event loop published last
	Stuck   func() string        // the message of an event loop that hangs, or ""
	Behind  func() bool          // whether the node is catching up
	Network *gossip.Network
	Uptime  func() time.Duration // a monotonic clock
	Log     *slog.Logger

	PodOf    func(validator chain.Address) string // the name of its pod, or ""
	JailNote func(validator chain.Address) string // the cause, cost and end of its jail, or ""
	Stopped  func() *telemetry.Reason             // why the node's validator has stopped signing, or nil
	WrongKey func() string                        // why its account key is the wrong one, or ""
	Copies   *Copies

	// Exclusion returns why the node's state does not make it a member, or "". It is nil unless the chain is private.
	Exclusion func() (why string, isRegistered bool)
}

// Monitor keeps the warnings of a node. Its methods may be called from any goroutine.
type Monitor struct {
	cfg       Config
	startedAt time.Duration                 // the uptime at which it was made
	current   atomic.Pointer[[]api.Warning] // the result of the last check
	dueSince  atomic.Int64                  // the uptime since which the next block is due, or 0 if it is not
	poolFull  atomic.Bool                   // a transaction was refused with pool_full since the last check
	syncs     syncTimes
	joinedAt  time.Time // when it was made, which is right after a join by snapshot

	// Only checks use these.
	jailNote   string
	jailHeight uint64 // at which jailNote was read
}

// NewMonitor returns a monitor that has no warnings until it runs.
func NewMonitor(cfg Config) *Monitor {
	m := &Monitor{cfg: cfg, startedAt: cfg.Uptime(), joinedAt: time.Now()}
	m.current.Store(new([]api.Warning))
	return m
}

// Current returns the warnings of the last check. That of a restored node is always fresh, because its owner asks right
// after the start.
func (m *Monitor) Current() []api.Warning {
	found := *m.current.Load()
	if message := m.restored(); message != "" {
		return append([]api.Warning{{Reason: api.WarningRestored, Message: message}}, found...)
	}
	return found
}

// TrackDue notes since when the next block is due. The event loop calls it for each view that it is about to publish,
// with the view before, which is nil at first.
func (m *Monitor) TrackDue(before, next *replica.View) {
	if !next.Due {
		m.dueSince.Store(0)
		return
	}
	wasDue := before != nil && before.Due && before.Height == next.Height
	if !wasDue {
		m.dueSince.Store(int64(m.cfg.Uptime()))
	}
}

// Run checks once a second and logs the incidents, until ctx ends.
func (m *Monitor) Run(ctx context.Context) error {
	log := newWarningLog(&m.cfg)
	return pause.Every(ctx, time.Second, func() error {
		v := m.cfg.View() // before the check, so that a halt is not noted at the height that has ended it
		found := m.check()
		m.current.Store(&found)

		now := m.cfg.Uptime()
		log.update(&observation{
			now: now, view: v, warnings: m.Current(), slowSync: m.syncs.judge(now), poolFull: m.poolFull.Swap(false),
			stuck: m.cfg.Stuck() != "", behind: m.cfg.Behind(), alone: len(m.cfg.Network.Peers()) == 0,
		})
		return nil
	})
}

func (m *Monitor) check() []api.Warning {
	var found []api.Warning
	add := func(reason, message string) {
		if message != "" {
			found = append(found, api.Warning{Reason: reason, Message: message})
		}
	}

	v := m.cfg.View()
	if stop := m.cfg.Stopped(); stop != nil {
		add(api.WarningStopped, stop.Code+": "+stop.Message)
	}
	add(api.ReasonWrongAccountKey, m.cfg.WrongKey())
	add(api.WarningPeersArePrivate, IgnoredPeers(m.cfg.Network.Peers())) // before the warnings that it causes
	m.cfg.Copies.halted.Store(m.halted(v) != "")
	add(api.WarningTwoCopies, m.cfg.Copies.describe(v))
	if v.DiskFull {
		add(api.ReasonDiskFull, DiskFull)
	}
	switch stuck := m.cfg.Stuck(); {
	case stuck != "": // the view is outdated, and would show a halted chain
		add(api.ReasonLoopStuck, stuck)
	case m.cfg.Behind():
	case v.AwaitsChain:
		add(api.ReasonAwaitingChain, noPeerHasChain)
	default:
		add(api.WarningJailed, m.jailed(v))
		message, hasLeft := m.notAdmitted(v)
		add(api.WarningNotAdmitted, message)
		if hasLeft { // it would take the members for offline
			return found
		}
		add(api.ReasonRecovering, Recovering(v, m.cfg.Self))
		add(api.WarningChainHalted, m.halted(v))
		add(api.WarningCannotSign, CannotSign(v, m.cfg.Self))
		add(api.WarningSkippingBlocks, skippingBlocks(v))
	}
	add(api.WarningRecoveryDiffers, OtherRecoveries(m.cfg.Network.OtherRecoveries()))
	if !v.Trails { // it counts no validator that is ahead, although it reaches them
		add(api.ReasonListening, MissingValidators(v))
	}
	add(api.WarningClocksDiffer, m.cfg.Network.ClockDifference())
	add(api.WarningTrustTooOld, oldTrust(m.cfg.TrustedTime, uint64(m.joinedAt.UnixMilli()), v.Params.Staking.Unbonding))
	add(api.WarningPeerNotPrivate, openPeers(m.cfg.Network.Peers()))
	if v.Recovery == nil { // otherwise its seeds are lost, or have not adopted it yet
		add(api.WarningNoPeers, strings.Join(m.cfg.Network.SeedErrors(), "; "))
	}
	return found
}

// halted describes the halt of the chain, or returns "" if the next block is not overdue.
func (m *Monitor) halted(v *replica.View) string {
	peers := m.cfg.Network.Peers()
	alone := len(peers) == 0
	if (alone || IgnoredPeers(peers) != "") && !v.HeardQuorum {
		return "" // the node cannot know whether the chain has halted
	}

	since := time.Duration(m.dueSince.Load())
	if since == 0 {
		return ""
	}
	lasts := m.cfg.Uptime() - since
	if lasts < haltedAfter {
		return ""
	}

	text := haltedChain(v, time.Now().Add(-lasts))
	if v.DiskFull || v.HasQuorumPresent() || v.Recovery != nil {
		return text
	}

	others := m.cfg.Network.OtherRecoveries()
	switch {
	case len(others) > 0 && !others[0].Theirs.IsZero():
		return text + ". The chain may continue without this node: " + others[0].String()
	case alone:
		return text + ifPermanentlyLost + perhapsCutOff(m.cfg.Network.ID())
	}
	return text + ifPermanentlyLost
}
