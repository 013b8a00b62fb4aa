package controllers

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// What to send is computed in each reconcile from the state of the chain, and not stored: an operator may end at any moment, and two of
// them do no harm.

const (
	// stakeWithin is how long a transaction of the operator is valid, in milliseconds.
	stakeWithin = 5 * 60 * 1000
	// feesForPod is how many of the least fee a pod's account gets. It needs one to register, and one for each vote on a decision.
	feesForPod = 10
	// stakeFee is how many times the least fee the treasury pays, so that others do not keep it out of a full pool.
	stakeFee = 10
	// spareChanges is how many later changes of each pod's stake an owner's treasury should be able to pay for. Leaving is one.
	spareChanges = 10
)

func (o *observation) enforcesStake() bool {
	if declared := o.net.Spec.Validators.StakePolicy; declared != "" {
		return declared == v1alpha1.StakeEnforce
	}
	return o.genesis != nil && o.genesis.Params.Version() >= 2 // what users did by hand before stays
}

// stakePlan is the current and the declared stake of the treasury.
type stakePlan struct {
	account              *chainclient.Account // of the treasury; nil: not known, or the declared stake is refused
	bonds                []policy.Bond
	newValidators        []chain.Address // pods with declared stake that are not registered
	voters               []chain.Address // those that are registered, on a shared chain
	later                uint64          // what pods that are not registered will cost, apart from the fees for newValidators
	others, othersOnline uint64          // stake of the members without one of these bonds
}

// decideStake lists the current and the declared stake of the treasury with each validator. Stake with validators that are no pods, such
// as one that lost its volume, is unbonded once every declared validator has joined: until then one may be a pod of unknown address.
// Stake with validators of other owners stays.
func (o *observation) decideStake(replicas int32, found *problems) stakePlan {
	plan := stakePlan{account: o.account}
	if o.account == nil {
		return plan
	}
	wanted := desired.Replicas(o.net)
	last := max(replicas, wanted)
	for _, v := range o.pods {
		last = max(last, v.ordinal+1)
	}
	externalStake, counted, complete := maps.Clone(o.account.Bonds), map[chain.Address]bool{}, true
	for ordinal := range last {
		stake := uint64(0)
		if ordinal < wanted {
			stake, _ = desired.Stake(o.net, ordinal) // stakeOf has refused an invalid one
		}
		if least := o.params.Staking.MinStake; stake > 0 && stake < least {
			found.add(v1alpha1.ReasonInvalidSpec, "validator %d is declared with %s POS, and the validator set of this chain needs %s: no stake is changed", ordinal, pos(stake), pos(least))
			return stakePlan{}
		}
		a, known := o.address(ordinal)
		delete(externalStake, a)
		counted[a] = true
		v := o.validator(a)
		if !known || v.Address != a { // not registered
			plan.expect(o, ordinal, stake)
			complete = complete && known && stake == 0
			continue
		}
		if stake > 0 && o.shared() {
			plan.voters = append(plan.voters, a)
		}
		complete = complete && (stake == 0 || v.Stake > 0)
		plan.bonds = append(plan.bonds, bondOf(fmt.Sprintf("validator %d", ordinal), &v, o.account.Bonds[a], policy.Declared(stake, v.Bonded, v.Shares)))
	}
	foreign := o.foreignValidators()
	for _, v := range o.chain.validators.Validators { // in the order of their addresses
		switch has := externalStake[v.Address]; {
		case counted[v.Address]:
		case has > 0 && complete && !foreign[v.Address]:
			plan.bonds = append(plan.bonds, bondOf("validator "+v.Address.String(), &v, has, 0))
		case v.Stake > 0:
			plan.others += v.Bonded
			if v.Online {
				plan.othersOnline += v.Bonded
			}
		}
	}
	if plan.leavesNoValidator(o) {
		found.add(v1alpha1.ReasonInvalidSpec, "no validator is declared with stake, and no other owner has one that could continue the chain: no stake is changed")
		return stakePlan{}
	}
	return plan
}

// leavesNoValidator reports whether the only owner of a chain wants to leave it. The API server cannot know that.
func (plan *stakePlan) leavesNoValidator(o *observation) bool {
	stays := func(b policy.Bond) bool { return b.Wanted+b.Others > 0 }
	return o.shared() && plan.others+plan.later == 0 && !slices.ContainsFunc(plan.bonds, stays)
}

// expect adds a pod that has not registered yet.
func (plan *stakePlan) expect(o *observation, ordinal int32, stake uint64) {
	if stake == 0 {
		return
	}
	plan.later += stake + stakeFee*o.params.MinFee
	if a, answers := o.answeredAddress(ordinal); answers {
		plan.newValidators = append(plan.newValidators, a)
	} else {
		plan.later += (feesForPod + stakeFee) * o.params.MinFee
	}
}

func bondOf(name string, v *chainclient.Validator, has, wanted uint64) policy.Bond {
	return policy.Bond{
		Name: name, Validator: v.Address, Has: has, Wanted: wanted, Others: v.Bonded - min(has, v.Bonded), Member: v.Stake > 0, Online: v.Online,
	}
}

// syncStake sends the transactions that change the stake to what is declared, and records why some of it cannot change now, which is
// also why a smaller network waits for its validators to leave the set.
func (p *pass) syncStake(ctx context.Context) error {
	r, o, plan, scale := p.r, p.o, &p.d.stake, &p.d.scale
	if plan.account == nil || o.treasuryKey == nil || o.chain.halted {
		return nil
	}
	budget := &policy.TreasuryBudget{Balance: o.account.Balance, Fee: stakeFee * o.params.MinFee}
	txs, missing := r.fundValidators(ctx, o, plan.newValidators, budget)
	d := policy.Stakes(plan.bonds, plan.others, plan.othersOnline, o.params.Staking.MinStake, budget)
	if d.Waits != "" && scale.Reason == v1alpha1.ReasonLeavingSet {
		scale.Reason, scale.Message = v1alpha1.ReasonScaleDownRefused, d.Waits
	}
	if missing += d.Missing + plan.later; missing > budget.Balance {
		if o.shared() {
			missing += spareChanges * uint64(desired.Replicas(o.net)) * budget.Fee
		}
		p.found.add(v1alpha1.ReasonTreasuryEmpty, "the treasury %s has %s POS left and needs %s for the declared stake: send it some, or declare less", o.treasury, pos(budget.Balance), pos(missing))
		d.Waits = cmp.Or(d.Waits, "that waits until the treasury has enough POS")
	}
	if p.d.stakeWaits = d.Waits; o.account.Waiting {
		return nil // the next transaction depends on the last one
	}
	for _, b := range d.Change {
		txs = append(txs, chain.Tx{Kind: chain.TxAdjust, To: b.Validator, Amount: b.Wanted - min(b.Has, b.Wanted), Payload: chain.TargetPayload(b.Wanted)})
	}
	if missing == 0 { // with what is left: a treasury that was shared out is no problem
		fees, _ := r.fundValidators(ctx, o, plan.voters, budget)
		txs = append(txs, fees...)
	}
	sent, err := r.submit(ctx, o, txs)
	if sent > 0 {
		r.Events.Eventf(o.net, nil, corev1.EventTypeNormal, "StakeChanged", "SyncStake", "Sent %d transactions to bring the stake to what is declared", sent)
	}
	if err != nil {
		p.d.stakeWaits = fmt.Sprintf("a node refuses the transaction, and the operator tries again: %v", err)
	}
	return nil
}

// fundValidators creates transactions that give fees to pods that have none. missing is the cost of those beyond the budget.
func (r *Reconciler) fundValidators(ctx context.Context, o *observation, list []chain.Address, budget *policy.TreasuryBudget) (txs []chain.Tx, missing uint64) {
	least := o.params.MinFee
	for _, a := range list {
		switch has, err := r.Nodes.Account(ctx, o.chain.host, o.apiToken, a); {
		case !answered(err), has.Balance >= least:
		case budget.Pay(feesForPod * least):
			txs = append(txs, chain.Tx{Kind: chain.TxTransfer, To: a, Amount: feesForPod * least})
		default:
			missing += feesForPod*least + budget.Fee
		}
	}
	return txs, missing
}

// submit sends transactions of the treasury in their order, up to the first that a node refuses, and returns how many it took.
func (r *Reconciler) submit(ctx context.Context, o *observation, txs []chain.Tx) (sent int, err error) {
	until := max(o.account.Time, uint64(r.Now().UnixMilli())) + stakeWithin
	for i, tx := range txs {
		tx.From = o.treasury
		tx.Nonce, tx.Fee, tx.ValidUntil = o.account.Nonce+1+uint64(i), stakeFee*o.params.MinFee, until
		raw := chain.Encode(&chain.SignedTx{Tx: tx, Signature: o.treasuryKey.Sign(chain.TxMessage(o.genesis.Hash(), &tx))})
		if err := r.Nodes.Submit(ctx, o.chain.host, o.apiToken, raw); err != nil {
			return i, err
		}
	}
	return len(txs), nil
}

// stakeDiffers describes where the stake on the chain differs from the declared one, and what happens next; empty: nowhere.
func (d *decision) stakeDiffers(o *observation) string {
	var differ []string
	for _, b := range d.stake.bonds {
		if b.Differs() {
			differ = append(differ, fmt.Sprintf("%s has %s POS of the treasury, and %s are declared", b.Name, pos(b.Has), pos(b.Wanted)))
		} else if v := o.validator(b.Validator); b.Wanted == 0 && v.Stake > v.Bonded && o.shared() { // an owner that leaves deletes its pods next
			differ = append(differ, b.Name+" still counts for a few blocks")
		}
	}
	if n := len(d.stake.newValidators); n > 0 {
		differ = append(differ, fmt.Sprintf("%d more validators register", n))
	}
	next := "the operator is changing that"
	switch {
	case !o.enforcesStake():
		next = "spec.validators.stakePolicy is Report, so it stays"
	case o.treasuryKey == nil:
		next = "it stays, since the operator lacks the key of the treasury"
	case o.net.Spec.Paused:
		next = "spec.paused is set, so it stays"
	case d.stakeWaits != "":
		next = d.stakeWaits
	}
	return policy.FirstOf(differ, 5, ", ", "%s; "+next)
}

// keptInSet describes the validators of an owner that leaves which stake of other accounts keeps in the set; empty: there are none.
func (plan *stakePlan) keptInSet(o *observation) string {
	if !o.shared() || plan.later > 0 || slices.ContainsFunc(plan.bonds, func(b policy.Bond) bool { return b.Wanted > 0 }) {
		return ""
	}
	var kept []string
	for _, b := range plan.bonds {
		if b.Member {
			kept = append(kept, fmt.Sprintf("%s stays in the set with %s POS of other accounts", b.Name, pos(b.Others)))
		}
	}
	return policy.FirstOf(kept, 5, ", ", "%s; deleting this network takes that stake offline: first ask those accounts to unstake, "+
		"or have each such validator barred with posnet tx decide --bar")
}

// stakeDiffersV1 is stakeDiffers for chains where stake cannot be unbonded.
func stakeDiffersV1(o *observation, replicas int32) string {
	var differ []string
	for ordinal := range replicas {
		declared, _ := desired.Stake(o.net, ordinal) // with an invalid one no replicas are decided
		if a, ok := o.address(ordinal); ok && o.validator(a).Bonded != declared {
			differ = append(differ, fmt.Sprintf("validator %d has %s POS of %s", ordinal, pos(o.validator(a).Bonded), pos(declared)))
		}
	}
	for _, c := range o.claims {
		ordinal, _ := desired.ClaimOrdinal(o.net.Name, c.Name)
		a, _ := o.address(ordinal)
		if v := o.validator(a); ordinal >= replicas && v.Bonded > 0 {
			counts := ""
			if v.Stake > 0 {
				counts = ", which count as offline"
			}
			differ = append(differ, fmt.Sprintf("validator %d was scaled away with %s POS%s", ordinal, pos(v.Bonded), counts))
		}
	}
	return policy.FirstOf(differ, 5, ", ", "%s; the operator changes no stake on a chain of version 1 of the protocol, where it cannot be unbonded: see spec.upgrade")
}

// joining is the next step of a running pod on its way into the validator set; empty: none.
func (plan *stakePlan) joining(o *observation, v *podView) string {
	if plan.account == nil || v.node == nil || v.node.State != policy.StateRunning {
		return ""
	}
	a := v.node.Address
	if slices.Contains(plan.newValidators, a) {
		return "it registers as a validator"
	}
	for _, b := range plan.bonds {
		if b.Validator == a && b.Differs() {
			return fmt.Sprintf("its stake changes from %s to %s POS", pos(b.Has), pos(b.Wanted))
		}
	}
	if one := o.validator(a); one.Stake == 0 && one.Bonded > 0 {
		return cmp.Or(one.Note, "it enters the validator set")
	}
	return ""
}

// stakeOf is the stake of the first n ordinals and of all others: as reported by a node, else from the genesis, else as declared.
func (o *observation) stakeOf(n int32) (s policy.StakeFacts, err error) {
	known, online := map[chain.Address]uint64{}, map[chain.Address]bool{}
	switch {
	case o.chain != nil:
		for _, v := range o.chain.validators.Validators {
			known[v.Address], online[v.Address] = v.Stake, v.Online
		}
		s.Total = o.chain.validators.TotalStake
	case o.genesis != nil:
		for _, b := range o.genesis.Bonds {
			known[b.Validator] += b.Amount
			online[b.Validator] = true // unless a node reports otherwise
			s.Total += b.Amount
		}
	}
	declared := uint64(0)
	for ordinal := range n {
		stake, err := desired.Stake(o.net, ordinal)
		if err != nil {
			return s, blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
		}
		declared += stake
		// A validator with an unknown address may hold what was declared; for others the chain has it.
		if a, ok := o.address(ordinal); ok && s.Total > 0 {
			stake = known[a]
			delete(known, a)
		}
		s.Pods = append(s.Pods, stake)
	}
	if s.Total == 0 {
		s.Total = declared
		return s, nil
	}
	// Nodes report validators that were scaled away as online for some more seconds.
	for _, c := range o.claims {
		ordinal, _ := desired.ClaimOrdinal(o.net.Name, c.Name)
		if a, ok := o.address(ordinal); ok && ordinal >= n {
			online[a] = false
		}
	}
	for a, stake := range known {
		s.External += stake
		if online[a] {
			s.ExternalOnline += stake
		}
	}
	return s, nil
}

// votingOf is the stake of each pod that votes, 0 for others.
func (o *observation) votingOf(s policy.StakeFacts) []uint64 {
	voting := make([]uint64, len(s.Pods))
	for _, v := range o.pods {
		if int(v.ordinal) < len(voting) && v.voting() {
			voting[v.ordinal] = s.Pods[v.ordinal]
		}
	}
	return voting
}

// online are the validators that vote: those that other nodes report as online, unless their own node reports that it does not vote.
func (o *observation) online() (list []policy.Online) {
	if o.chain == nil {
		return nil
	}
	own := map[chain.Address]*podView{}
	for _, v := range o.pods {
		if a, ok := o.address(v.ordinal); ok {
			own[a] = v
		}
	}
	for _, v := range o.chain.validators.Validators {
		pod := own[v.Address]
		if !v.Online || (pod != nil && pod.node != nil && !pod.participates()) {
			continue
		}
		voter := policy.Online{Stake: v.Stake}
		if pod != nil {
			voter.Machine = pod.pod.Spec.NodeName
		}
		list = append(list, voter)
	}
	return list
}
