package warnings

import (
	"log/slog"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/replica"
)

const (
	// warnAfter is how long most warnings must last before they are logged.
	warnAfter = 5 * time.Second
	// startTime replaces it for those that are normal while the other nodes of a network start.
	startTime = time.Minute
)

// kinds has each reason of a warning, except for a full disk and a stop, which the replica logs.
var kinds = map[string]incidentKind{
	api.WarningChainHalted: {slog.LevelError, 0, "chain halted", "chain resumed"},
	api.ReasonLoopStuck: {slog.LevelError, time.Second,
		"node stuck: its disk or its log output may hang", "node no longer stuck"},
	api.WarningTwoCopies: {slog.LevelError, 0, "two copies of a validator run", "second copy of a validator no longer seen"},
	api.WarningJailed:    {slog.LevelError, 0, "validator slashed and jailed", "validator no longer jailed"},
	api.ReasonWrongAccountKey: {slog.LevelError, 0,
		"wrong account key: the validator does not vote", "account key no longer wrong"},
	api.WarningNotAdmitted: {slog.LevelWarn, warnAfter,
		"node no longer admitted to the private chain", "node admitted to the private chain again"},
	api.WarningCannotSign: {slog.LevelError, warnAfter, "validator cannot sign", "validator can sign again"},
	api.ReasonListening:   {slog.LevelWarn, startTime, "no quorum reachable since the start", "quorum reached"},
	api.WarningNoPeers:    {slog.LevelWarn, startTime, "no peers reachable", "peers reachable again"},
	api.ReasonAwaitingChain: {slog.LevelWarn, startTime,
		"no peer has sent the chain's blocks", "no longer waiting for the chain's blocks"},
	api.ReasonRecovering: {slog.LevelWarn, warnAfter, "recovery pending", "recovery completed"},
	api.WarningSkippingBlocks: {slog.LevelWarn, warnAfter,
		"payments paused: the recovery makes empty blocks", "payments resumed after the recovery"},
	api.WarningRecoveryDiffers: {slog.LevelWarn, warnAfter,
		"recovery mismatch with other nodes", "recovery mismatch no longer seen"},
	api.WarningRestored: {slog.LevelWarn, warnAfter,
		"restored ledger has no validators", "restored ledger has validators or a recovery"},
	api.WarningClocksDiffer: {slog.LevelWarn, warnAfter, "clock skew between nodes", "clock skew no longer seen"},
	api.WarningTrustTooOld:  {slog.LevelWarn, warnAfter, "trusted block too old", "trusted block no longer too old"},
	api.WarningPeerNotPrivate: {slog.LevelWarn, warnAfter,
		"private chain exposed by a peer", "no connected peer exposes the private chain"},
	api.WarningPeersArePrivate: {slog.LevelWarn, warnAfter, PrivatePeersIgnored, "private peers no longer ignored"},
}

// observation is what a node knows at one check.
type observation struct {
	now      time.Duration // the uptime
	view     *replica.View
	warnings []api.Warning
	slowSync time.Duration // the mean time of a sync while the disk is slow, or 0
	poolFull bool          // a transaction was refused with pool_full since the last check

	stuck, behind, alone bool
}

// isCurrent reports whether the view shows the chain and its validators as they are now.
func (o *observation) isCurrent() bool { return !o.stuck && !o.behind && !o.view.DiskFull }

// warningLog turns observations into log lines.
type warningLog struct {
	incidents  incidents
	validators validatorLog
	height     uint64 // at the last check
}

func newWarningLog(cfg *Config) *warningLog {
	return &warningLog{
		incidents: incidents{log: cfg.Log, open: map[string]*incident{}},
		validators: validatorLog{
			log: cfg.Log, self: cfg.Self, podOf: cfg.PodOf, jailNote: cfg.JailNote,
			seen: map[chain.Address]bool{}, leftAt: map[chain.Address]time.Duration{},
		},
	}
}

func (l *warningLog) update(o *observation) {
	found := map[string]problem{}
	for _, w := range o.warnings {
		// A node with a full disk commits no blocks, whether or not the others do.
		causedByFullDisk := w.Reason == api.ReasonDiskFull || (w.Reason == api.WarningChainHalted && o.view.DiskFull)
		if !causedByFullDisk && w.Reason != api.WarningStopped {
			found[w.Reason] = l.problemOf(w, o)
		}
	}
	if o.slowSync > 0 {
		found[reasonSlowDisk] = slowDisk(o.slowSync, l.validators.pod(l.validators.self))
	}
	if o.poolFull {
		found[reasonPoolFull] = fullPool(o.view.Height, l.validators.pod(l.validators.self))
	}
	if o.behind && o.view.Height == l.height && !o.stuck && !o.view.DiskFull {
		found[api.StateCatchingUp] = l.stalledCatchUp(o.view.Height)
	}
	l.height = o.view.Height

	if o.isCurrent() {
		l.validators.logSetChanges(o)
		if _, isShutOut := found[api.WarningNotAdmitted]; !isShutOut {
			l.validators.addOffline(o.view, found)
		}
	}
	l.incidents.update(o, found)
}

func (l *warningLog) problemOf(w api.Warning, o *observation) problem {
	kind, known := kinds[w.Reason]
	if !known {
		kind = incidentKind{slog.LevelWarn, warnAfter, "warning: " + w.Reason, "warning ended: " + w.Reason}
	}
	if w.Reason == api.WarningChainHalted || w.Reason == api.ReasonListening {
		// The pods come first, because a column of a log stream shows only the beginning.
		if pods := l.validators.offlinePods(o.view); len(pods) > 0 {
			w.Message = "offline pods: " + strings.Join(pods, ", ") + "; " + w.Message
		}
	}
	p := problem{incidentKind: kind, subject: []any{"reason", w.Reason}, details: []any{"detail", w.Message}}

	height := o.view.Height
	p.resolved = func(later *observation) bool { return isResolved(w.Reason, height, later) }
	if w.Reason == api.WarningChainHalted {
		p.begins += haltCause(o)
		p.lasted = haltedAfter
		p.details = append(p.details, "height", height+1, "round", o.view.Round)
	} else if w.Reason != api.WarningTwoCopies { // which is about another pod
		p.subject = append(p.subject, l.validators.pod(l.validators.self))
	}
	return p
}

// stalledCatchUp is the problem of a node that is behind its peers, and stays at one height.
func (l *warningLog) stalledCatchUp(height uint64) problem {
	return problem{
		incidentKind: incidentKind{slog.LevelWarn, startTime,
			"node is behind and gains no blocks", "node gains blocks again"},
		subject:  []any{"reason", api.StateCatchingUp, l.validators.pod(l.validators.self)},
		details:  []any{"height", height},
		resolved: func(later *observation) bool { return later.view.Height > height },
	}
}

// isResolved reports whether a warning that was last found at some height has ended, and is not merely hidden.
func isResolved(reason string, height uint64, o *observation) bool {
	v := o.view
	switch reason {
	case api.WarningChainHalted: // a block is also no longer due when its transactions have expired
		return v.Height > height || (o.isCurrent() && !v.Due && v.Set.Quorum(v.Online))
	case api.ReasonLoopStuck:
		return true
	case api.WarningCannotSign:
		return o.isCurrent() && v.Validator
	case api.ReasonListening:
		return v.HeardQuorum
	case api.WarningNoPeers, api.WarningClocksDiffer, api.WarningRecoveryDiffers, api.WarningPeerNotPrivate,
		api.WarningPeersArePrivate:
		return !o.alone
	}
	return o.isCurrent()
}

// haltCause is the short form of [haltedChain], for the message.
func haltCause(o *observation) string {
	switch v := o.view; {
	case v.Recovery != nil && len(v.Recovery.Waiting) > 0:
		return ": recovery pending"
	case !v.Set.Quorum(v.Online) && o.alone:
		return ": no quorum, or this node is cut off"
	case !v.Set.Quorum(v.Online):
		return ": no quorum"
	case len(v.OtherVersions) > 0:
		return ": protocol version mismatch"
	}
	return " although a quorum is online"
}
