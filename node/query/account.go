package query

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/staking"
	"github.com/posnet/posnet/node/store"
)

// Account implements httpapi.Chain.
func (c *Chain) Account(_ context.Context, addr chain.Address, proof bool) (*api.Account, error) {
	var proven [][]byte
	if proof {
		proven = [][]byte{ledger.AccountKey(addr), ledger.KeysKey(addr)}
	}
	view, m, err := c.latest(proven...)
	if err != nil {
		return nil, err
	}
	defer view.Close()
	return c.account(view, m, addr, proof)
}

// account reads an account from a view, which for a proof must be opened for the account and its keys.
func (c *Chain) account(view *store.View, m *staking.StateView, addr chain.Address, proof bool) (*api.Account, error) {
	acc, err := ledger.ReadAccount(m.State, addr)
	if err != nil {
		return nil, err
	}
	atStake, err := c.accountStake(view, m, addr)
	if err != nil {
		return nil, err
	}
	out := &api.Account{
		Address: addr, Balance: api.Units(acc.Balance), Nonce: acc.Nonce, Stake: atStake.Total,
		Height: m.Height, BlockTime: new(api.TimeOfMillis(m.Time)), MinFee: new(api.Units(m.Params.MinFee)),
	}
	if out.Protocol, err = c.versionOf(m); err != nil {
		return nil, err
	}
	if out.Protocol >= chain.Version3 {
		if out.Keys, err = keysOf(m.State, addr, acc.Serial); err != nil {
			return nil, err
		}
	}
	if out.NextNonce, err = c.from.Pool().NextNonce(addr); err != nil {
		return nil, err
	}
	if !proof {
		return out, nil
	}

	out.Proof, err = c.prove(view, m.Height, ledger.AccountKey(addr))
	if err == nil && acc.Serial > 0 {
		out.KeysProof, err = c.prove(view, m.Height, ledger.KeysKey(addr))
	}
	return out, err
}

// keysOf returns the keys of an account with a serial. Most accounts have their own key, which takes no read.
func keysOf(state ledger.Reader, addr chain.Address, serial uint64) (*api.Keys, error) {
	if serial == 0 {
		return api.KeysOf(chain.OwnKeys(addr), 0), nil
	}
	keys, _, err := ledger.ReadKeys(state, addr)
	return api.KeysOf(keys, serial), err
}

// knownVersion is the protocol version of the state at a height.
type knownVersion struct{ height, version uint64 }

// versionOf returns the protocol version of a state. It reads that once for each height, since every account has it.
func (c *Chain) versionOf(state *staking.StateView) (uint64, error) {
	if known := c.version.Load(); known != nil && known.height == state.Height {
		return known.version, nil
	}

	version, err := ledger.ReadVersion(state.State)
	if err != nil {
		return 0, err
	}
	c.version.Store(&knownVersion{height: state.Height, version: version})
	return version, nil
}

// prove proves the record of a key, or that there is none, in the state after a block. The view must be opened for the key.
func (c *Chain) prove(view *store.View, height uint64, key []byte) (*api.AccountProof, error) {
	if height == 0 {
		return nil, fmt.Errorf("%w: proofs need a certificate, and the chain has no block yet", httpapi.ErrUnavailable)
	}
	value, err := view.State(key)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	p, err := view.Prove(key)
	if err != nil {
		return nil, err
	}
	encoded, err := p.MarshalBinary()
	if err != nil {
		return nil, err
	}
	head, err := c.head(view, height)
	if err != nil {
		return nil, err
	}
	cert, err := view.Certificate(height)
	if err != nil {
		return nil, err
	}
	out := &api.AccountProof{Height: height, StateRoot: head.Header.State, Header: head.Header, Tree: encoded, Value: value}
	return out, chain.Decode(cert, &out.Certificate, chain.MaxBlockBytes)
}
