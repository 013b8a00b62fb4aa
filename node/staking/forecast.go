package staking

import (
	"math/bits"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// Forecast predicts the validator set after transactions that are not final yet. It starts from the last scheduled
// set, and assumes that every validator stays online or offline.
type Forecast struct {
	params     chain.Params
	validators []forecastValidator
}

type forecastValidator struct {
	address chain.Address
	bonded  uint64
	member  bool
	barred  bool
	online  bool
}

// NewForecast starts a forecast from the validators that a node reports for the next block, with the codes of
// their notes.
func NewForecast(params *chain.Params, all []api.Validator) *Forecast {
	f := &Forecast{params: *params}
	for i := range all {
		v := &all[i]
		f.validators = append(f.validators, forecastValidator{
			address: v.Address, bonded: uint64(v.Bonded), member: inLatestSet(v), barred: v.Barred, online: v.Online,
		})
	}
	return f
}

// inLatestSet reports whether a validator is in the last scheduled set.
func inLatestSet(v *api.Validator) bool {
	if v.Stake > 0 {
		return v.NoteCode != api.NoteLeaves
	}
	return v.NoteCode == api.NoteJoins
}

// Affects reports whether transactions of a kind can change the validator set.
func Affects(kind chain.TxKind) bool {
	return kind == chain.TxStake || kind == chain.TxAdjust || kind == chain.TxEnter || kind == chain.TxDecide
}

// Apply adds a transaction to the forecast. A vote counts as if it decided. bond is what the sender has with the
// validator, which matters only for [chain.TxAdjust]. A malformed transaction changes nothing.
func (f *Forecast) Apply(tx *chain.Tx, bond uint64) {
	if tx.Kind == chain.TxDecide && tx.To.IsZero() {
		f.changeParams(tx)
		return
	}
	i := slices.IndexFunc(f.validators, func(v forecastValidator) bool { return v.address == tx.To })
	if i < 0 {
		return
	}

	v := &f.validators[i]
	switch tx.Kind {
	case chain.TxStake:
		v.add(tx.Amount)
		v.member = v.member || f.params.Version() < 2 // in version 1 every validator with stake is a member
	case chain.TxAdjust:
		v.adjust(tx, bond)
		v.member = v.member && f.hasEnough(v)
	case chain.TxEnter:
		f.enter(v)
	case chain.TxDecide:
		if barred, err := tx.Barred(); err == nil {
			v.barred = barred
			v.member = v.member && !barred
		}
	}
}

func (v *forecastValidator) add(amount uint64) {
	v.bonded = min(v.bonded+min(amount, chain.MaxSupply), chain.MaxSupply)
}

func (v *forecastValidator) adjust(tx *chain.Tx, bond uint64) {
	target, err := tx.Target()
	switch {
	case err != nil:
	case target > bond:
		v.add(min(tx.Amount, target-bond))
	default:
		v.bonded -= min(v.bonded, bond-target)
	}
}

func (f *Forecast) hasEnough(v *forecastValidator) bool { return v.bonded >= f.params.Staking.MinStake }

func (f *Forecast) changeParams(tx *chain.Tx) {
	_, params, err := tx.ParamsChange()
	if err != nil {
		return
	}
	f.params = *params
	for i := range f.validators {
		v := &f.validators[i]
		v.member = v.member && f.hasEnough(v)
	}
}

// enter makes a validator a member. In a full set it replaces the lightest member.
func (f *Forecast) enter(v *forecastValidator) {
	if v.member || v.barred || !f.hasEnough(v) {
		return
	}

	members := 0
	var lightest *forecastValidator
	for i := range f.validators { // ordered by address, so that the highest one loses a tie, as in the ledger
		m := &f.validators[i]
		if !m.member {
			continue
		}
		members++
		if lightest == nil || m.bonded <= lightest.bonded {
			lightest = m
		}
	}

	if lightest != nil && members >= ledger.MaxSetSize(&f.params) {
		if v.bonded <= lightest.bonded {
			return
		}
		lightest.member = false
	}
	v.member = true
}

// Presence is how much of a validator set is online. Amounts are in base units.
type Presence struct {
	Online  uint64
	Total   uint64
	Offline []chain.Address // the members that are not online
}

// Presence returns how much of the predicted set is online.
func (f *Forecast) Presence() (p Presence) {
	for _, v := range f.validators {
		if !v.member {
			continue
		}
		weight := min(v.bonded, chain.MaxSupply-p.Total) // the sender may not own what it stakes
		p.Total += weight
		if v.online {
			p.Online += weight
		} else {
			p.Offline = append(p.Offline, v.address)
		}
	}
	return p
}

// Halts reports whether a change of the set from before to p leaves the online stake without a quorum. A change that
// does not lower the online share is not the cause of a halt, and the chain itself refuses to empty the set.
func (p Presence) Halts(before Presence) bool {
	if p.Total == 0 || stake.Quorum(p.Online, p.Total) {
		return false
	}
	high, low := bits.Mul64(p.Online, before.Total)
	highBefore, lowBefore := bits.Mul64(before.Online, p.Total)
	return high < highBefore || high == highBefore && low < lowBefore
}

// Uncertain reports whether a change of the set from before to p, which [Presence.Halts] passes, may halt the chain if
// more validators are online than the node hears. It may then remove stake that the quorum needs.
func (p Presence) Uncertain(before Presence) bool {
	changesUnheard := p.Total-p.Online != before.Total-before.Online
	return changesUnheard && p.Total > 0 && !stake.Quorum(p.Online, p.Total)
}

// QuorumOnline reports whether a quorum of the set of the next block can vote, by the validators that a node reports.
// One that is behind does not count: a change that waits for it takes effect when it is online again, which no forecast
// assumes.
func QuorumOnline(all []api.Validator) bool {
	var online, total uint64
	for i := range all {
		total += uint64(all[i].Stake)
		if all[i].Online {
			online += uint64(all[i].Stake)
		}
	}
	return stake.Quorum(online, total)
}
