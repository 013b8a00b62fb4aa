package node

import (
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/join"
	"github.com/posnet/posnet/node/internal/lag"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/internal/warnings"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/pkg/telemetry"
)

// diskFull is the reason of a node without room to continue.
var diskFull = telemetry.Reason{
	Code:    api.ReasonDiskFull,
	Message: warnings.DiskFull,
}

// awaitingChain is the reason of a node that may not take part in height 1.
var awaitingChain = telemetry.Reason{
	Code: api.ReasonAwaitingChain,
	Message: "the chain has begun (--chain-begun), and this node has none of its blocks: " +
		"it signs nothing until a peer sends them",
}

// entering is the reason of a node that waits for its [reentry].
var entering = telemetry.Reason{
	Code:    api.ReasonEntering,
	Message: "this validator was removed from the set, and its votes do not count until it has entered again",
}

// resuming is the reason of a node for which [mayHaveMissedRemoval] holds.
var resuming = telemetry.Reason{
	Code:    api.ReasonListening,
	Message: "the node was paused, and waits for the validators to report their height",
}

// halt records why a node does not vote until a person acts. Any goroutine may use it.
type halt struct {
	metrics *metrics.Validator
	why     atomic.Pointer[telemetry.Reason]
}

// set reports a halt to the API and the metrics.
func (h *halt) set(reason, message string) {
	h.why.Store(&telemetry.Reason{Code: reason, Message: message})
	h.metrics.Stopped(reason)
}

// reason returns why the node has halted, or nil if it has not.
func (h *halt) reason() *telemetry.Reason { return h.why.Load() }

// startDelay returns why a node has not opened its chain yet: it waits, or downloads a snapshot. It is nil otherwise.
// The second result is nil unless the download is the reason.
func (s *status) startDelay() (*telemetry.Reason, *api.Download) {
	if why := s.waiting.Load(); why != nil {
		return why, nil
	}
	stats := s.download.Load()
	if stats == nil {
		return nil, nil
	}

	var problems []string
	if stats.Problem != "" {
		problems = append(problems, stats.Problem)
	}
	seeking := stats.Phase == snapshot.Discovering
	if seeking && s.cfg.PrivateChain {
		problems = append(problems, admissionAdvice(s.peerID))
	}
	if seeking && !stats.TooOld && s.downloadIgnoresPeers.Load() {
		problems = []string{warnings.PeersArePrivate} // the download does not know these peers, and would say that it has none
	}
	download := &api.Download{Seeking: seeking, Progress: join.Describe(stats), Problem: strings.Join(problems, "; ")}

	why := &telemetry.Reason{Code: api.ReasonJoiningBySnapshot, Message: download.Progress}
	if stats.TooOld && (s.cfg.Invited || s.live.HasInvitation()) {
		why.Code = api.ReasonTrustedBlockTooOld
	}
	if download.Problem != "" {
		why.Message += "; " + download.Problem
	}
	return why, download
}

// conditions are what may keep a node that has its chain from working normally.
type conditions struct {
	halted       *telemetry.Reason // why the node does not vote until a person acts, or nil
	stuck        string            // the message of a loop that hangs, or ""
	diskFull     bool
	wrongKey     string // the message of a [WrongAccountKey], or ""
	awaitsChain  bool
	catchingUp   string // how far a node that is behind has come, or ""
	missingBlock string // which block no peer has, or ""
	recovering   string // what a pending recovery waits for, or ""
	cannotSign   string // why the node's validator signs nothing in the open height, or ""
	unheard      string // which validators the node waits for, or ""
}

func (c *chainNode) conditions(v *replica.View) conditions {
	return conditions{
		halted:       c.halt.reason(),
		stuck:        c.loop.stuck(),
		diskFull:     v.DiskFull || c.store.AwaitsRoom(), // the view is outdated while a commit waits
		wrongKey:     c.account.problem(),
		awaitsChain:  v.AwaitsChain,
		catchingUp:   describeCatchingUp(c.lag.progress()),
		missingBlock: c.missingBlock.Missing(),
		recovering:   c.recovering(v),
		cannotSign:   warnings.CannotSign(v, c.loop.publisher.self),
		unheard:      c.unheard(v),
	}
}

// state returns the state of the node, and the most important reason why it does not work normally.
func (c conditions) state() (state, reason, message string) {
	withUnheard := func(message string) string {
		if c.unheard == "" {
			return message
		}
		return message + "; " + c.unheard
	}

	switch {
	case c.halted != nil:
		return api.StateStopped, c.halted.Code, withUnheard(c.halted.Message)
	case c.diskFull:
		return api.StateRunning, diskFull.Code, withUnheard(diskFull.Message)
	case c.wrongKey != "" && c.catchingUp != "":
		return api.StateCatchingUp, api.ReasonWrongAccountKey, c.wrongKey
	case c.wrongKey != "":
		return api.StateRunning, api.ReasonWrongAccountKey, c.wrongKey
	case c.catchingUp != "" && c.missingBlock != "":
		return api.StateCatchingUp, api.ReasonHistoryMissing, c.missingBlock
	case c.catchingUp != "":
		return api.StateCatchingUp, "", c.catchingUp
	case c.missingBlock != "":
		return api.StateRunning, api.ReasonHistoryMissing, withUnheard(c.missingBlock)
	case c.recovering != "":
		return api.StateRunning, api.ReasonRecovering, c.recovering
	case c.awaitsChain:
		return api.StateRunning, awaitingChain.Code, withUnheard(awaitingChain.Message)
	case c.unheard != "":
		return api.StateRunning, api.ReasonListening, c.unheard
	case c.cannotSign != "":
		return api.StateRunning, api.ReasonCannotSign, c.cannotSign
	case c.stuck != "": // last, because operators act on the reasons above; the warnings have it in any case
		return api.StateRunning, api.ReasonLoopStuck, c.stuck
	}
	return api.StateRunning, "", ""
}

// describeCatchingUp returns how far a node has come, or "" if it is not behind.
func describeCatchingUp(p lag.Progress) string {
	switch {
	case !p.Behind:
		return ""
	case p.Height == p.Target:
		return fmt.Sprintf("at height %d; it was behind a moment ago, and must keep pace for some seconds", p.Height)
	}
	return fmt.Sprintf("at height %d of %d", p.Height, p.Target)
}

// unheard lists the validators that the node waits for and the errors of its seeds, or returns "" if it waits for none.
func (c *chainNode) unheard(v *replica.View) string {
	missing := warnings.MissingValidators(v)
	if missing == "" {
		return ""
	}

	causes := c.net.SeedErrors() // that of a seed that refuses this node has the advice too
	if others := warnings.OtherRecoveries(c.net.OtherRecoveries()); others != "" {
		causes = []string{others}
	}
	if ignored := warnings.IgnoredPeers(c.net.Peers()); ignored != "" {
		causes = append(causes, ignored)
	}
	mayBeStranger := c.search != nil && !v.Validator
	if mayBeStranger && len(causes) == 0 {
		causes = []string{admissionAdvice(c.net.ID().String())}
	}
	return strings.Join(append([]string{missing}, causes...), "; ")
}

// recovering says what a pending recovery waits for, or returns "" if none is pending.
func (c *chainNode) recovering(v *replica.View) string {
	return warnings.Recovering(v, c.loop.publisher.self)
}
