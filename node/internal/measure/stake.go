package measure

import (
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
)

// stakeState remembers what the gauges of stake show, so that the event loop reads the state once for each height.
type stakeState struct {
	height    uint64 // the height whose state was read last
	complete  bool   // whether the gauges show all of that state
	unbonding unbondingTotal
}

// recordStake sets the gauges that are read from the state of a new height. It ignores errors: the replica meets
// them, too, and ends the node.
func (r *Recorder) recordStake(v *replica.View) {
	if r.stakes.complete && r.stakes.height == v.Height {
		return
	}
	state := r.cfg.Store.StateReader()

	var own ledger.Validator
	registered, err := ledger.Load(state, ledger.ValidatorKey(r.cfg.Self), &own)
	if err != nil {
		return
	}
	r.recordOwnStake(v, &own, registered)

	var queue ledger.Unbonding
	if _, err := ledger.Load(state, ledger.UnbondingKey(), &queue); err != nil {
		return
	}
	r.stakes.complete = r.stakes.unbonding.follow(state, &queue)
	r.stakes.height = v.Height
	r.cfg.Metrics.Rules.Leaving.Set(float64(r.stakes.unbonding.sum))
}

// recordOwnStake sets the gauges of this node's validator, and the reasons that keep it out of the set.
func (r *Recorder) recordOwnStake(v *replica.View, own *ledger.Validator, registered bool) {
	m := &r.cfg.Metrics.Validator
	m.Jailed.Set(boolean(own.JailedAt != 0))
	m.Bonded.Set(float64(own.Bonded))
	m.RewardsDue.Set(float64(own.Record.Due))

	_, member := v.Set.Index(r.cfg.Self)
	outside := registered && !member
	setReason := func(reason string, applies bool) { m.Outside.WithLabelValues(reason).Set(boolean(outside && applies)) }

	rules := &v.Params.Staking
	isBarred, isJailed, lacksStake := own.Record.Barred != 0, own.JailedAt != 0, own.Bonded < max(1, rules.MinStake)
	reachedLimit := rules.AbsentLimit > 0 && own.Record.Missed >= rules.AbsentLimit
	onlyMissed := own.Record.Missed > 0 && !isBarred && !isJailed && !lacksStake // a decision may have raised the limit since
	setReason("absent", reachedLimit || onlyMissed)
	setReason("barred", isBarred)
	setReason("jailed", isJailed)
	setReason("stake", lacksStake)
}
