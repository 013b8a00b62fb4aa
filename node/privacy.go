package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/internal/warnings"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/store"
)

// IsPrivate reports whether the node serves only members and guests: by its settings, or by its data directory.
// It does not open the database, whose mark a node adds to the directory when it starts.
func (c *Config) IsPrivate() bool {
	remembered, _ := datadir.IsPrivate(c.DataDir) // recordPrivacy reports the error
	return c.PrivateChain || (remembered && !c.ForgetPrivacy)
}

// recordPrivacy makes the data directory remember c.PrivateChain. The caller has locked the directory, and serves
// nothing yet.
func recordPrivacy(c *Config) error {
	if c.PrivateChain {
		return datadir.MarkPrivate(c.DataDir)
	}

	remembered, err := datadir.IsPrivate(c.DataDir)
	if !remembered || err != nil {
		return err
	}
	if !c.ForgetPrivacy {
		return errors.New("the data directory became private during the start: start the node again")
	}
	return datadir.MarkOpen(c.DataDir, c.Log.Logger)
}

// openStoreOfChain opens the database in order to serve or replace it. If it is marked private, that ends the run of an
// open node, unless its owner has opened it: a database that was copied comes without the record of its data directory.
func (p *process) openStoreOfChain(ctx context.Context, genesis chain.Hash) (*store.Store, error) {
	db, err := p.openStore(ctx, genesis)
	if err != nil {
		return nil, err
	}
	if !db.IsPrivate() || p.cfg.PrivateChain || p.cfg.ForgetPrivacy {
		return db, nil
	}

	if err := db.Close(); err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("%w: its database is that of a private chain", errBecomesPrivate)
}

// markPrivacy records in the database whether the chain is private. A full disk does not stop the start.
func (p *process) markPrivacy(db *store.Store) error {
	if db.IsPrivate() && !p.cfg.PrivateChain {
		p.log.Warn("private database opened by --private-chain=false: the node serves its blocks to anyone")
	}
	err := db.MarkPrivate(p.cfg.PrivateChain)
	if errors.Is(err, store.ErrNoSpace) {
		p.log.Warn("disk full: the next start records in the database whether the chain is private")
		return nil
	}
	return err
}

// errBecomesPrivate ends a run that has begun as an open node, and then finds a genesis or a database that is private.
var errBecomesPrivate = errors.New("the node becomes private")

// AsksForPrivacy reports whether a genesis file or an invitation is that of a private chain. The node reports an unreadable one.
func (c *Config) AsksForPrivacy(path string) bool {
	if path == "" {
		return false
	}
	g, in, err := c.ReadGenesis(path)
	return err == nil && (g.Private || (in != nil && in.Private))
}

// HasPrivateGenesis reports whether somebody has put the file of a private chain into the data directory. The node's own
// copy has no mark.
func (c *Config) HasPrivateGenesis() bool {
	g, err := datadir.Genesis(c.DataDir)
	return err == nil && g != nil && g.Private
}

// isPrivacyStated reports whether the node was told that it is private or that it is open. Otherwise it takes its first
// blocks only from open peers.
func (p *process) isPrivacyStated() bool {
	return p.cfg.PrivateChain || p.cfg.ForgetPrivacy || p.live.IsStatedOpen()
}

// noteIgnoredPeers reports private peers during the download of a snapshot, when no [warnings.Monitor] runs yet.
func (p *process) noteIgnoredPeers(count int) {
	wasIgnoring := p.status.downloadIgnoresPeers.Swap(count > 0)
	if count > 0 && !wasIgnoring {
		p.log.Warn(warnings.PrivatePeersIgnored, "reason", api.WarningPeersArePrivate, "detail", warnings.PeersArePrivate)
	}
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
