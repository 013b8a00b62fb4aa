package node

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/store"
)

// WrongAccountKey describes a node whose account key is not the one to which its consensus key is registered. Such a
// node does not find itself in the validator set, and signs nothing.
type WrongAccountKey struct {
	Registered chain.Address // the account to which the consensus key is registered
	Loaded     chain.Address // the address of the node's account key
	Source     string        // where that key came from; see [Config.AccountKeySource]
}

const fromVariable = "the variable POSNET_KEY_FILE"

// Error names no path, because the node's status shows it to callers without a token.
func (w *WrongAccountKey) Error() string {
	remedy := "start it with the key with which it registered"
	if w.Source == fromVariable {
		remedy = "unset that variable, or " + remedy
	}
	return fmt.Sprintf("this node cannot vote: its consensus key is registered to %s, but its account key, from %s, is that of %s; "+
		"%s: a node keeps its first account.pem, also after a change of the account's keys",
		w.Registered, w.Source, w.Loaded, remedy)
}

// AccountKeySource names the setting or the file from which the node takes its account key.
func (c *Config) AccountKeySource() string {
	switch {
	case c.KeyFileFromVariable:
		return fromVariable
	case c.KeyFile != "":
		return "the setting --key-file"
	}
	return datadir.AccountFile + " in the data directory"
}

// registrationRefusal returns why the node must not register its account, or "" if it may. Commands pay with the key of
// POSNET_KEY_FILE, so it may be set by accident, and a registration would bind that key to this node permanently.
func (c *Config) registrationRefusal() string {
	if !c.KeyFileFromVariable {
		return ""
	}

	remedy := "unset it"
	if c.HasJoined() && !datadir.Has(c.DataDir, datadir.AccountFile) {
		remedy = "unset it and start with an empty data directory"
	}
	return "a node does not register with a key that only POSNET_KEY_FILE names: " +
		remedy + ", or name the node's own account key with --key-file"
}

// accountCheck finds out whether the node has a [WrongAccountKey]. A stranger cannot cause that: a registration needs
// the consensus key's signature on the account, and the owner has chosen the genesis and the recoveries.
type accountCheck struct {
	self   *chain.Identity
	source string        // of the account key
	state  ledger.Reader // at the last final block

	registered bool // the account of the consensus key is known, and never changes; only the loop uses it once that runs
	wrong      atomic.Pointer[WrongAccountKey]
}

// newAccountCheck checks what a node knows before it executes a block. record is the newest adopted recovery, or nil.
func (p *process) newAccountCheck(genesis *chain.Genesis, record *recovery.Record, state ledger.Reader) (*accountCheck, error) {
	a := &accountCheck{self: &p.identity.Public, source: p.cfg.AccountKeySource(), state: state}
	for _, v := range genesis.Validators { // a new database lacks the state of the genesis
		a.note(v.Address, v.Keys.Consensus)
	}
	if record != nil { // the state has its heirs only after a block for which they must vote
		for _, m := range record.Members {
			a.note(m.Address, m.Keys.Consensus)
		}
	}
	return a, a.update()
}

// update looks for a registration of the consensus key in the state, until it has found one.
func (a *accountCheck) update() error {
	if a.registered {
		return nil
	}

	var account chain.Address
	found, err := ledger.Load(a.state, ledger.OwnerKey(a.self.Keys.Consensus), &account)
	if errors.Is(err, store.ErrNoGenesis) {
		return nil // the database is new
	}
	if found {
		a.note(account, a.self.Keys.Consensus)
	}
	return err
}

// note takes one registration of any validator.
func (a *accountCheck) note(account chain.Address, consensusKey chain.PublicKey) {
	if consensusKey != a.self.Keys.Consensus {
		return
	}
	a.registered = true
	if account != a.self.Address {
		a.wrong.Store(&WrongAccountKey{Registered: account, Loaded: a.self.Address, Source: a.source})
	}
}

// problem describes the wrong key, or returns "" if none is known. Any goroutine may call it.
func (a *accountCheck) problem() string {
	if wrong := a.wrong.Load(); wrong != nil {
		return wrong.Error()
	}
	return ""
}
