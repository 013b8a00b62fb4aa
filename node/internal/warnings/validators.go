package warnings

import (
	"log/slog"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/pkg/telemetry"
)

// These reasons are only logged. The API lists the validators instead.
const (
	reasonOffline = "ValidatorOffline"
	reasonBehind  = "ValidatorBehind"
)

// validatorLog finds the validators that are offline or behind, and logs those that leave or enter the set.
type validatorLog struct {
	log      *slog.Logger
	self     chain.Address
	podOf    func(chain.Address) string
	jailNote func(chain.Address) string

	last   *replica.View                   // at the last comparison of the sets, or nil
	seen   map[chain.Address]bool          // the members that have been present since this node started
	leftAt map[chain.Address]time.Duration // the uptime at which each former member left the set
}

// addOffline adds a problem for each other member of the set that is offline or behind.
func (l *validatorLog) addOffline(v *replica.View, found map[string]problem) {
	for i := range v.Set.Len() {
		member := v.Set.At(i)
		switch {
		case member.Address == l.self:
		case v.OnlineBy[member.Address]:
			l.seen[member.Address] = true
		case v.TrailingBy[member.Address]:
			l.seen[member.Address] = true
			found[reasonBehind+member.Address.String()] = l.behind(&member)
		case l.seen[member.Address] || v.Validator: // a follower need not be connected to every validator
			found[member.Address.String()] = l.offline(&member)
		}
	}
}

// offlinePods returns the known pods of the other members that are offline.
func (l *validatorLog) offlinePods(v *replica.View) (pods []string) {
	for i := range v.Set.Len() {
		member := v.Set.At(i).Address
		if pod := l.podOf(member); pod != "" && member != l.self && !v.IsPresent(member) {
			pods = append(pods, pod)
		}
	}
	slices.Sort(pods)
	return pods
}

func (l *validatorLog) offline(member *stake.Validator) problem {
	p := problem{
		incidentKind: incidentKind{slog.LevelWarn, startTime, "validator offline", "validator online again"},
		subject:      append(l.names(member), "reason", reasonOffline),
		resolved:     untilOnline(member.Address),
	}
	if l.seen[member.Address] {
		p.after, p.lasted = warnAfter, replica.PresenceWindow*time.Millisecond
	}
	return p
}

// behind is the problem of a member that trails. Like that of an offline one, it lasts until the member is online.
func (l *validatorLog) behind(member *stake.Validator) problem {
	return problem{
		incidentKind: incidentKind{slog.LevelWarn, warnAfter, "validator too far behind to vote", "validator caught up"},
		subject:      append(l.names(member), "reason", reasonBehind),
		resolved:     untilOnline(member.Address),
	}
}

// untilOnline keeps an incident open until a validator votes. One that is removed from the set must enter it again.
func untilOnline(validator chain.Address) func(*observation) bool {
	return func(o *observation) bool { return o.isCurrent() && o.view.OnlineBy[validator] }
}

func (l *validatorLog) logSetChanges(o *observation) {
	before, v := l.last, o.view
	l.last = v
	if before == nil || before.Height == 0 { // a new node would report the history of the chain as news
		return
	}

	for _, member := range onlyIn(before.Set, v.Set) {
		log := l.log.With(l.names(&member)...).With("height", v.Height, telemetry.Optional("detail", l.jailNote(member.Address)))
		switch {
		case member.Address == l.self:
			log.Warn("validator left the set: this node no longer votes")
		case before.TrailingBy[member.Address]:
			log.Warn("validator left the set while behind", "reason", reasonBehind)
		case l.seen[member.Address] && !before.OnlineBy[member.Address]:
			log.Warn("validator left the set while offline", "reason", reasonOffline)
		default:
			log.Info("validator left the set")
		}
		l.leftAt[member.Address] = o.now
		delete(l.seen, member.Address)
	}

	for _, member := range onlyIn(v.Set, before.Set) {
		log := l.log.With(l.names(&member)...).With("height", v.Height)
		if left, returns := l.leftAt[member.Address]; returns {
			log.Info("validator entered the set again", "duration", (o.now - left).Round(time.Second))
		} else {
			log.Info("validator entered the set")
		}
		delete(l.leftAt, member.Address)
	}
}

// onlyIn returns the members of a set that the other lacks.
func onlyIn(set, other *stake.Set) (members []stake.Validator) {
	for i := range set.Len() {
		if _, shared := other.Index(set.At(i).Address); !shared {
			members = append(members, set.At(i))
		}
	}
	return members
}

// names returns the attributes that identify a validator.
func (l *validatorLog) names(v *stake.Validator) []any {
	return []any{l.pod(v.Address), "validator", v.Address.String(), "peer", gossip.IDOf(v.Keys.Peer).String()}
}

// pod returns the attribute of a validator's pod. If that is unknown it is empty, and the log leaves it out.
func (l *validatorLog) pod(validator chain.Address) slog.Attr {
	return telemetry.Optional("pod", l.podOf(validator))
}
