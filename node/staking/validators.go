package staking

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// Describe returns a registered validator with its stake in a set. The note, and what only a node knows, are left to the caller.
func Describe(address chain.Address, w *ledger.Validator, set *stake.Set) api.Validator {
	v := api.Validator{
		Address: address, Bonded: api.Units(w.Bonded), Shares: api.Units(w.Shares), Due: api.Units(w.Record.Due),
		ConsensusKey: w.Keys.Consensus, VrfKey: w.Keys.VRF, PeerKey: w.Keys.Peer,
		Forged: w.Forged, Missed: w.Record.Missed, Jailed: w.JailedAt != 0, JailedAt: w.JailedAt, Barred: w.Record.Barred != 0,
	}
	if i, ok := set.Index(address); ok {
		v.Member, v.Stake = true, api.Units(set.At(i).Stake)
	}
	v.Share = share(v.Stake, api.Units(set.Total()))
	return v
}

// share is part of total in percent, cut after four decimals.
func share(part, total api.Units) string {
	millionths := chain.MulDiv(uint64(part), 1_000_000, uint64(max(total, 1)))
	return fmt.Sprintf("%d.%04d", millionths/10_000, millionths%10_000)
}

// Validators returns the validators of those accounts that have registered one, with their notes.
func (m *StateView) Validators(accounts []chain.Address) (all []api.Validator, err error) {
	for _, a := range accounts {
		var w ledger.Validator
		if known, err := ledger.Load(m.State, ledger.ValidatorKey(a), &w); err != nil {
			return nil, err
		} else if known {
			all = append(all, Describe(a, &w, m.Set))
		}
	}
	return all, m.Explain(all)
}

// BondNote explains why stake with a validator earns nothing, or soon will not; "" if it earns.
func BondNote(v *api.Validator) string {
	switch {
	case v.Note != "" && v.Member:
		return v.Note + ", and earns nothing from then on"
	case v.Note != "":
		return "it earns nothing outside of the validator set: " + v.Note
	case v.Trailing:
		return "its node is behind: it forges no blocks, and earns nothing until it has caught up"
	case !v.Online:
		return "its node is offline: it forges no blocks, and earns nothing until it is back"
	}
	return ""
}

// Supply returns the number of all POS, including bonded ones, in base units.
func (m *StateView) Supply() (uint64, error) {
	var s ledger.System
	return s.Supply, m.load(ledger.SystemKey(), &s)
}

// noteEntering promises no return: the state does not show whether the chain has halted.
const noteEntering = "its node asks to enter once it has caught up, which succeeds only while the chain makes blocks"

// Explain fills in the notes of validators and their codes: why one is not in the set of the next block, or will soon
// leave it, and what to do.
func (m *StateView) Explain(all []api.Validator) error {
	latest, from, err := m.latest()
	if err != nil {
		return err
	}
	var out []chain.Address
	var places []int
	for i := range all {
		v := &all[i]
		_, now := m.Set.Index(v.Address)
		_, later := latest.Index(v.Address)
		switch {
		case now && later:
		case now:
			v.NoteCode, v.Note = api.NoteLeaves, fmt.Sprintf("it leaves the set with block %d", from)
		case later:
			v.NoteCode, v.Note = api.NoteJoins, fmt.Sprintf("it joins the set with block %d", from)
		case m.Params.Version() < 2:
			v.NoteCode, v.Note = api.NoteExcluded, noteV1(v)
		default:
			out, places = append(out, v.Address), append(places, i)
		}
	}
	if len(out) == 0 {
		return nil
	}
	why, err := ledger.ExclusionReasons(m.State, m.Genesis, nil, out)
	if err != nil {
		return err
	}
	for i, exclusion := range why {
		v := &all[places[i]]
		if exclusion.Refusal != nil {
			v.NoteCode, v.Note = api.NoteExcluded, strings.ReplaceAll(exclusion.Refusal.Message, v.Address.String(), "it")
			if exclusion.SetFull {
				v.NoteCode = api.NoteSetFull
			}
			continue
		}
		v.NoteCode, v.Note = api.NoteMayEnter, "nothing keeps it out: "+noteEntering
		if v.JailedAt != 0 {
			v.Note = "it contradicted itself, and may join again, after 'posnet keys resume' if it has stopped for " +
				"DoubleIdentity: " + noteEntering
		} else if limit := m.Params.Staking.AbsentLimit; limit > 0 && v.Missed >= limit {
			v.Note = fmt.Sprintf("it left because it had missed %d of its own turns in a row: %s", v.Missed, noteEntering)
		}
	}
	return nil
}

func noteV1(v *api.Validator) string {
	if v.JailedAt != 0 {
		return fmt.Sprintf("it contradicted itself in block %d, and this network has protocol version 1, in which that is permanent", v.JailedAt)
	}
	return "no stake is bonded to it: bond some with 'posnet tx stake'"
}

// latest is the set that the last change leads to, and from which height on it acts.
func (m *StateView) latest() (*stake.Set, uint64, error) {
	var sets []ledger.SetEntry
	if err := m.load(ledger.SetsKey(), &sets); err != nil {
		return nil, 0, err
	}
	last := sets[len(sets)-1] // there is always one
	if last.From <= m.Height+1 {
		return m.Set, last.From, nil
	}
	set, err := stake.DecodeSet(last.Set)
	return set, last.From, err
}

// Owners groups the members of a set by the owner that they claim, largest stake first. Members without a claim are one group without
// a name. It returns nil if no member claims an owner.
func Owners(validators []api.Validator) (owners []api.Owner) {
	place, total := map[string]int{}, api.Units(0)
	for i := range validators {
		v := &validators[i]
		if !v.Member {
			continue
		}
		if _, known := place[v.Owner]; !known {
			place[v.Owner] = len(owners)
			owners = append(owners, api.Owner{Name: v.Owner})
		}
		o := &owners[place[v.Owner]]
		total += v.Stake
		o.Stake += v.Stake
		o.Validators++
		if v.Online {
			o.OnlineStake += v.Stake
			o.Online++
		}
	}
	if len(owners) == 1 && owners[0].Name == "" {
		return nil
	}
	for i := range owners {
		owners[i].Share = share(owners[i].Stake, total)
	}
	slices.SortFunc(owners, func(a, b api.Owner) int { return cmp.Or(cmp.Compare(b.Stake, a.Stake), cmp.Compare(a.Name, b.Name)) })
	return owners
}
