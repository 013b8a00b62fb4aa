package recovery

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// DefaultSkip is the usual [Request].Skip.
const DefaultSkip = 10_000

// ErrNotHalted means that the chain needs no recovery.
var ErrNotHalted = errors.New("the chain has not lost its quorum")

// ErrNoMembers means that a request drops every validator.
var ErrNoMembers = errors.New("no validator survives: replace at least one")

// Request is what owners decide about a recovery.
type Request struct {
	Drop    []chain.Address // lost validators that leave the set
	Replace []Replacement   // lost validators whose bonds move to new ones; only if no validator survives
	Reason  string

	// AcceptLoss allows a record that may lose final blocks. It has no effect where none can be lost.
	AcceptLoss bool
	// Skip is how many empty blocks then follow, to cover the heights of the lost ones.
	Skip uint64
}

// Replacement is a new validator for a lost one.
type Replacement struct {
	Lost    chain.Address
	Address chain.Address
	Keys    chain.ValidatorKeys
}

// UnaccountedError names validators that a request keeps, although they cannot be survivors or no node hears them.
type UnaccountedError struct {
	Validators []chain.Address
	Causes     []string // one for each validator
}

// Error names the first validator and its cause.
func (e *UnaccountedError) Error() string {
	message := fmt.Sprintf("the validator %s cannot continue the chain: %s", e.Validators[0], e.Causes[0])
	if more := len(e.Validators) - 1; more > 0 {
		message += fmt.Sprintf("; nor can %d more", more)
	}
	return message
}

// Plan returns the adopted records and a new one, with which the validators that are not lost continue the chain.
//
// It needs a report from at least one node with the highest block. Reports may be stale or false: each member checks
// the record itself before it votes. The error may be an [ErrMayLose], an [ErrNotHalted] or an [*UnaccountedError].
func Plan(reports []*Report, req Request) (*List, error) {
	s, err := newSurvey(reports)
	if err != nil {
		return nil, err
	}
	p := &planner{survey: s, req: req, lost: map[chain.Address]bool{}}
	for _, a := range req.named() {
		p.lost[a] = true
	}
	p.lock = s.highestLock(p.lost)
	p.halted, _ = s.state.halted(s.genesis, s.height, p.lock.previous)

	if err := p.checkLost(); err != nil {
		return nil, err
	}
	earlier, replaced := p.earlierRecords()
	record, err := p.draft(replaced)
	if err != nil {
		return nil, err
	}
	return p.finish(earlier, record)
}

// named lists the lost validators.
func (r *Request) named() []chain.Address {
	all := slices.Clone(r.Drop)
	for _, replacement := range r.Replace {
		all = append(all, replacement.Lost)
	}
	return all
}

// planner makes one record.
type planner struct {
	*survey
	req    Request
	lost   map[chain.Address]bool
	lock   lock
	halted *stake.Set
}

// checkLost refuses a request for a chain that runs, and one that names a stranger or a working validator.
func (p *planner) checkLost() error {
	for _, r := range p.top {
		if r.HasQuorum && !r.isPending() && p.state.Set.Quorum(p.workingStake(r)) {
			return fmt.Errorf("%w: the node of %s hears validators with more than two thirds of the stake", ErrNotHalted, r.Address)
		}
	}

	for _, a := range p.req.named() {
		_, isHalted := p.halted.Index(a)
		_, inState := p.state.Set.Index(a)
		if !isHalted && !inState {
			return fmt.Errorf("%s is not a validator of height %d", a, p.height)
		}

		isWorking := p.isHeard(a)
		if own := p.reportOf(a); own != nil {
			isWorking = p.whyLost(own) == ""
		}
		if isHalted && isWorking {
			return fmt.Errorf("the validator %s is online, so it is not lost", a)
		}
	}
	return nil
}

// workingStake is the stake of a node and of those that it hears, except for validators that say that they are lost.
func (p *planner) workingStake(r *Report) (sum uint64) {
	for _, v := range validatorsOf(p.state.Set) {
		isOnline := v.Address == r.Address || slices.ContainsFunc(r.Online, func(o Online) bool { return o.Address == v.Address })
		if own := p.reportOf(v.Address); isOnline && (own == nil || p.whyLost(own) == "") {
			sum += v.Stake
		}
	}
	return sum
}

// earlierRecords returns what the new list contains besides the new record, and those of them that it replaces.
func (p *planner) earlierRecords() (earlier []chain.Recovery, replaced []chain.Hash) {
	settled := map[chain.Hash]bool{}
	for _, r := range p.pathTo(p.lock.previous) {
		settled[r.ID] = true
		for _, id := range r.Replaces {
			settled[id] = true
		}
	}

	for _, r := range p.known {
		earlier = append(earlier, r.Recovery)
		if !settled[r.ID] {
			replaced = append(replaced, r.ID)
		}
	}
	slices.SortFunc(replaced, chain.Hash.Compare)
	return earlier, replaced
}

// draft returns the record as it is if nothing can be lost.
func (p *planner) draft(replaced []chain.Hash) (*chain.Recovery, error) {
	survivors, err := p.survivors()
	if err != nil {
		return nil, err
	}
	isRepeated := len(replaced) > 0 || p.lock.previous.isPendingAt(p.height)
	if !isRepeated && p.halted.Quorum(stakeOf(survivors)) {
		return nil, fmt.Errorf("%w: the other validators hold more than two thirds of the stake", ErrNotHalted)
	}

	r := &chain.Recovery{
		Genesis: p.genesis, Replaces: replaced, Height: p.height, Parent: p.parent, Carried: p.lock.prevotes,
		Members: survivors, Removed: removedFrom(validatorsOf(p.halted), survivors, p.height, p.lock.previous),
		Reason: p.req.Reason,
	}
	if p.lock.previous != nil {
		r.Previous = p.lock.previous.ID
	}
	if err := p.addHeirs(r); err != nil {
		return nil, err
	}
	if len(r.Members) == 0 {
		return nil, ErrNoMembers
	}

	r.Round = p.firstRound(r.Members, r.Carried)
	r.EmptyUntil = r.BlockHeight()
	return r, nil
}

// survivors lists the validators that are not lost. Each must have reported, or be heard.
func (p *planner) survivors() (survivors []chain.RecoveryValidator, _ error) {
	var unaccounted UnaccountedError
	for _, v := range validatorsOf(p.halted) {
		if p.lost[v.Address] {
			continue
		}

		var cause string
		if own := p.reportOf(v.Address); own != nil {
			cause = p.whyLost(own)
		} else if !p.isHeard(v.Address) {
			cause = "none of these nodes hears it"
		}
		if cause != "" {
			unaccounted.Validators = append(unaccounted.Validators, v.Address)
			unaccounted.Causes = append(unaccounted.Causes, cause)
		}
		survivors = append(survivors, v)
	}

	if len(unaccounted.Validators) > 0 {
		return nil, &unaccounted
	}
	return survivors, nil
}

func (p *planner) addHeirs(r *chain.Recovery) error {
	hasSurvivors := len(r.Members) > 0
	replacements := slices.Clone(p.req.Replace)
	slices.SortFunc(replacements, func(a, b Replacement) int { return a.Address.Compare(b.Address) })

	for _, replacement := range replacements {
		i, isHalted := p.halted.Index(replacement.Lost)
		if !isHalted {
			continue // the record that this one follows has replaced it
		}
		if hasSurvivors {
			return errors.New("lost validators can be replaced only if none survives: drop them, and add new ones when the chain runs")
		}
		stakers, ok := p.stakersOf(replacement.Lost)
		if !ok {
			return fmt.Errorf("no report lists the stakers of %s", replacement.Lost)
		}

		member := chain.RecoveryValidator{Address: replacement.Address, Keys: replacement.Keys, Stake: p.halted.At(i).Stake}
		r.Members = append(r.Members, member)
		r.Heirs = append(r.Heirs, chain.Heir{Address: replacement.Address, Lost: replacement.Lost, Stakers: stakers})
	}
	return nil
}

// finish makes the list, and accepts a loss if that is necessary and allowed.
func (p *planner) finish(earlier []chain.Recovery, r *chain.Recovery) (*List, error) {
	if len(r.Heirs) == 0 {
		list, err := p.list(earlier, r)
		if !errors.Is(err, ErrMayLose) || !p.req.AcceptLoss {
			return list, err
		}
	} else if !p.req.AcceptLoss {
		return nil, fmt.Errorf("%w: no validator survives", ErrMayLose)
	}

	r.AcceptLoss = true
	r.EmptyUntil += min(p.req.Skip, chain.MaxRecoverySkip+1)
	for _, known := range p.known { // an earlier plan may have known of higher blocks
		r.EmptyUntil = max(r.EmptyUntil, min(known.EmptyUntil, r.BlockHeight()+chain.MaxRecoverySkip))
	}
	return p.list(earlier, r)
}

func (p *planner) list(earlier []chain.Recovery, r *chain.Recovery) (*List, error) {
	list, err := NewList(append(slices.Clone(earlier), *r))
	if err != nil {
		return nil, err
	}
	if err := list.CheckState(p.state); err != nil {
		return nil, err
	}
	return list, nil
}

func stakeOf(validators []chain.RecoveryValidator) (sum uint64) {
	for _, v := range validators {
		sum += v.Stake
	}
	return sum
}
