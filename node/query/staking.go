package query

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/staking"
	"github.com/posnet/posnet/node/store"
)

// latest returns a view of the store, which the caller closes, with the chain as of it. The view can prove the given keys.
func (c *Chain) latest(proven ...[]byte) (view *store.View, m *staking.StateView, err error) {
	if view, err = c.from.Store.ViewProving(proven...); err != nil {
		return nil, nil, err
	}
	if m, err = c.stateView(view); err != nil {
		view.Close()
	}
	return view, m, err
}

// stateView returns the chain as of a view of the store. It is fast if the loop has published that height, since accounts are what
// clients read most.
func (c *Chain) stateView(v *store.View) (m *staking.StateView, err error) {
	tip, err := v.Tip()
	if err != nil {
		return nil, err
	}
	m = &staking.StateView{State: v.StateReader(), Genesis: c.from.Hash, Height: tip.Height}
	if now := c.view.Load(); now.Height == tip.Height {
		m.Time, m.Params, m.Set = now.Time, now.Params, now.Set
	} else {
		var system ledger.System
		var sets []ledger.SetEntry
		for _, value := range []struct {
			key  []byte
			into any
		}{{ledger.SystemKey(), &system}, {ledger.ParamsKey(), &m.Params}, {ledger.SetsKey(), &sets}} {
			if _, err := ledger.Load(m.State, value.key, value.into); err != nil {
				return nil, err
			}
		}
		m.Time = system.Time
		if m.Set, err = ledger.SetAt(sets, m.Height+1, nil); err != nil {
			return nil, err
		}
	}
	m.Now = max(m.Time, uint64(c.from.Now().UnixMilli()))
	return m, nil
}

// Stake implements httpapi.Chain.
func (c *Chain) Stake(_ context.Context, addr chain.Address) (*api.StakeOfAccount, error) {
	view, m, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	out, err := c.accountStake(view, m, addr)
	if err != nil {
		return nil, err
	}
	var accounts []chain.Address
	for _, b := range out.Validators {
		accounts = append(accounts, b.Validator)
	}
	with, err := m.Validators(append(accounts, addr))
	if err != nil {
		return nil, err
	}
	c.explainRemovals(with, m.Height+1)
	c.addPresence(with)
	if err := c.addJailNotes(m, with); err != nil {
		return nil, err
	}
	for i := range out.Validators {
		out.Validators[i].Note = staking.BondNote(&with[i])
	}
	if len(with) > len(accounts) {
		out.Own = &with[len(accounts)]
	}
	return out, nil
}

// Entering is [staking.StateView.Entering] for the latest state.
func (c *Chain) Entering(addr chain.Address) (*ledger.Validator, error) {
	view, m, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	return m.Entering(addr)
}

// addPresence adds to validators what only the node knows.
func (c *Chain) addPresence(all []api.Validator) {
	view, connected := c.view.Load(), map[chain.PublicKey]bool{c.from.Self: true}
	for _, p := range c.from.Network.Peers() {
		connected[p.Key] = true
	}
	for i := range all {
		v := &all[i]
		v.PeerID = gossip.IDOf(v.PeerKey).String()
		v.Owner = c.from.Network.OwnerOf(v.PeerKey)
		v.Online = (v.Member && view.OnlineBy[v.Address]) || (!v.Member && connected[v.PeerKey])
		v.Trailing = v.Member && view.TrailingBy[v.Address]
	}
}

// accountStake returns what an account has at stake: nearly all have nothing.
func (c *Chain) accountStake(v *store.View, m *staking.StateView, addr chain.Address) (*api.StakeOfAccount, error) {
	validators, err := v.ValidatorsOf(addr)
	if err != nil {
		return nil, err
	}
	if len(validators) == 0 {
		return m.Account(addr, nil, nil, nil)
	}
	queue, err := m.Queue()
	if err != nil {
		return nil, err
	}
	leaving, err := v.LeavingOf(addr, queue.First, staking.MaxLeaving+1)
	if err != nil {
		return nil, err
	}
	if len(leaving) > 0 {
		if m.Pace, err = c.usualInterval(m.Height); err != nil {
			return nil, err
		}
	}
	return m.Account(addr, validators, &queue, leaving)
}

// Validators implements httpapi.Chain.
func (c *Chain) Validators(_ context.Context, height uint64) (*api.Validators, error) {
	view, m, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	set, next := m.Set, m.Height+1
	height = cmp.Or(height, next)
	if height != next {
		if _, set, err = replica.ReadDraw(c.from.Store, height); err != nil {
			return nil, c.absent(height, err)
		}
	}
	all, err := registered(view, set)
	if err != nil {
		return nil, err
	}
	if height == next {
		if c.view.Load().Recovery != nil {
			all = withHeirs(all, set)
		}
		if err := m.Explain(all); err != nil {
			return nil, err
		}
		c.explainRemovals(all, next)
	}
	c.addPresence(all)
	return &api.Validators{
		Height: height, SetHash: set.Hash(), TotalStake: api.Units(set.Total()), CommissionPermille: new(staking.Commission(&m.Params)),
		Validators: all, Owners: staking.Owners(all),
	}, nil
}

// Owners implements httpapi.Chain. It reads the published set, not the store.
func (c *Chain) Owners() []api.Owner {
	now := c.view.Load()
	members := make([]api.Validator, now.Set.Len())
	for i := range members {
		v := now.Set.At(i)
		members[i] = api.Validator{Member: true, Stake: api.Units(v.Stake), Online: now.OnlineBy[v.Address], Owner: c.from.Network.OwnerOf(v.Keys.Peer)}
	}
	return staking.Owners(members)
}

// registered lists validators of the state: all members of a set, and as many others as there is room for.
func registered(v *store.View, set *stake.Set) (all []api.Validator, err error) {
	var bad error
	room := max(0, api.MaxValidators-set.Len())
	err = v.ScanState(ledger.ValidatorKey(chain.Address{})[:1], nil, func(key, value []byte) bool {
		address := chain.Address(key[1:])
		if _, member := set.Index(address); !member {
			if room == 0 {
				return true
			}
			room--
		}

		var w ledger.Validator
		bad = chain.Decode(value, &w, 1024)
		if bad != nil {
			return false
		}
		all = append(all, staking.Describe(address, &w, set))
		return true
	})
	return all, errors.Join(err, bad)
}

// Rules implements httpapi.Chain.
func (c *Chain) Rules(context.Context) (*api.Rules, error) {
	view, m, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	proposals, err := m.Proposals()
	if err != nil {
		return nil, err
	}
	supply, err := m.Supply()
	if err != nil {
		return nil, err
	}
	version, err := c.versionOf(m)
	if err != nil {
		return nil, err
	}
	out := &api.Rules{
		Height: m.Height, Protocol: version, Params: m.Params, TotalStake: api.Units(m.Set.Total()), Supply: new(api.Units(supply)),
		Decisions: []api.Decision{},
	}
	for _, d := range proposals {
		tx, known, err := replica.ReadProposal(view, d.Id)
		var replaces chain.Hash
		switch {
		case err != nil || !known:
		case !tx.To.IsZero():
			d.Validator, d.Barred = &tx.To, new(bool)
			*d.Barred, err = tx.Barred()
		default:
			replaces, d.Params, err = tx.ParamsChange()
			if err == nil && replaces != m.Params.Hash() {
				continue // another decision came first, and this one can never be
			}
		}
		if err != nil {
			return nil, err
		}
		out.Decisions = append(out.Decisions, d)
	}
	return out, nil
}

// Bonds implements httpapi.Chain.
func (c *Chain) Bonds(_ context.Context, cursor string, limit int) (*api.StakePage, error) {
	after, err := hex.DecodeString(cursor) // opaque to clients: the state key of the last bond they have
	if err != nil || len(after) > 128 {
		return nil, httpapi.ErrBadCursor
	}
	view, m, err := c.latest()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	page := &api.StakePage{Height: m.Height, TotalBonded: api.Units(m.Set.Total()), Bonds: []api.Bond{}}
	var bad error
	var last []byte
	err = view.ScanState([]byte{ledger.BondPrefix}, after, func(key, value []byte) bool {
		if bytes.Equal(key[1:], after) {
			return true
		}
		if len(page.Bonds) == limit {
			page.Next = new(hex.EncodeToString(last))
			return false
		}
		var bond api.Bond
		bond, bad = decodeBond(view, key, value)
		if bad != nil {
			return false
		}
		page.Bonds = append(page.Bonds, bond)
		last = bytes.Clone(key[1:])
		return true
	})
	return page, errors.Join(err, bad)
}

// decodeBond converts shares to their value.
func decodeBond(v *store.View, key, value []byte) (out api.Bond, err error) {
	var b ledger.Bond
	if err := chain.Decode(value, &b, 128); err != nil {
		return out, err
	}
	out.Validator, out.Staker = chain.Address(key[1:33]), chain.Address(key[33:65])
	var w ledger.Validator
	if _, err := ledger.Load(v.StateReader(), ledger.ValidatorKey(out.Validator), &w); err != nil {
		return out, err
	}
	out.Amount = api.Units(ledger.BondValue(&w, &b))
	return out, nil
}
