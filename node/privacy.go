package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/wal"
)

// IsPrivate reports whether the node serves only members and guests: by its settings, or by its data directory.
func (c *Config) IsPrivate() bool {
	remembered := exists(filepath.Join(c.DataDir, privateFile))
	return c.PrivateChain || (remembered && !c.ForgetPrivacy)
}

// recordPrivacy makes the data directory remember c.PrivateChain. The caller has locked the directory, and serves
// nothing yet. A crash leaves the previous setting.
func recordPrivacy(c *Config) error {
	path := filepath.Join(c.DataDir, privateFile)
	_, err := os.Stat(path)
	if ignoreMissing(err) != nil {
		return fmt.Errorf("check whether the chain is private: %w", err)
	}
	remembered := err == nil

	switch {
	case c.PrivateChain == remembered:
		return nil
	case c.PrivateChain:
		const note = "This node is private until it is started with --private-chain=false.\n"
		if err := writeDurably(path, []byte(note)); err != nil {
			return fmt.Errorf("record that the chain is private: %w", err)
		}
		return nil
	case !c.ForgetPrivacy:
		return errors.New("the data directory became private during the start: start the node again")
	}

	if err := os.Remove(path); err != nil {
		return fmt.Errorf("record that the chain is open: %w", err)
	}
	c.Log.Logger.Warn("the node is no longer private: it serves the chain to any peer, and its API needs a token only with --api-token-file")
	return wal.SyncDir(vfs.Default, c.DataDir)
}

// markPrivacy makes releases without private chains refuse the database of one. A full disk does not stop the start.
func (p *process) markPrivacy(db *store.Store) error {
	err := db.MarkPrivate(p.cfg.PrivateChain)
	if errors.Is(err, store.ErrNoSpace) {
		p.log.Warn("the disk is full: the next start records in the database whether the chain is private")
		return nil
	}
	return err
}

// checkInvitedPrivacy refuses to run an open node with the invitation to a private chain, unless that is explicit. The
// invitation may have appeared after the start, when the API was open already.
func (c *Config) checkInvitedPrivacy() error {
	if c.Genesis == "" || c.PrivateChain || c.ForgetPrivacy {
		return nil
	}
	in := c.givenGenesis.load(c.Genesis).from
	if in != nil && in.Private {
		return fmt.Errorf("%s invites to a private chain: start the node with --private-chain", c.Genesis)
	}
	return nil
}

// logAdmission logs what a newcomer sends to the owner that admits it. key is the node key with which it connects.
func (p *process) logAdmission(key keys.PrivateKey) {
	p.log.Info("the chain is private: peers admit this node if it is a member, or if an owner lists it as a guest",
		"peer_id", gossip.IDOf(key.Public()).String(), "address", p.identity.Public.Address.String())
}

// admissionAdvice tells the owner of a private node what to do if its peers refuse it.
func admissionAdvice(peerID string) string {
	return "the chain is private: unless this node is a member, ask an owner to list " + peerID + " as a guest; " +
		"a validator that is barred, as a new one on a closed chain is, also needs `posnet tx decide --admit`"
}

// searchInterval is how often a private node checks whether it is behind.
const searchInterval = 250 * time.Millisecond

// search decides when a private node connects to strangers, since its state may be too old to know today's members.
type search struct {
	view func() *replica.View

	// These take locks of the network, which calls active. So only check calls them.
	progress  func() catchup.Progress
	confirmed func() bool // see [peers.ConfirmHeight]

	current   atomic.Bool // the result of the last check
	isolation isolation
}

// active is [gossip.Privacy].Searching.
func (s *search) active() bool {
	v := s.view()
	return !v.Set.Quorum(v.Online) || !s.current.Load()
}

// run checks the state of the node regularly, until ctx ends.
func (s *search) run(ctx context.Context) error {
	s.isolation.heardAt = uptime()
	return pause.Every(ctx, searchInterval, func() error {
		s.check()
		s.isolation.update(s.view(), uptime())
		return nil
	})
}

// check begins or ends a search. Ending one needs a confirmation: a node hears a quorum before it counts as behind, and
// would meanwhile send new transactions to former members.
func (s *search) check() {
	v := s.view()
	switch {
	case behind(s.progress()) || !v.Set.Quorum(v.Online):
		s.current.Store(false)
	case !s.current.Load():
		s.current.Store(s.confirmed())
	}
}
