package sim

import (
	"errors"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/sim/disk"
)

// adoption is what a node's owner has done about recoveries.
type adoption struct {
	Gone       bool           // it never runs again; what it has decided still counts
	Recoveries *recovery.List // that it had adopted when it last started
	Refusal    error          // why it did not adopt the last file that it was given, or nil

	// OnlyWithRecovery makes the node end permanently if it would start without a recovery. Faults may set it.
	OnlyWithRecovery bool

	offered     *recovery.List // the file with which it starts
	newDatabase bool           // its database is replaced, and gets Recoveries from the copy in the data directory
	base        uint64         // the first height whose block it has; 0: all
}

// Lose ends a node permanently.
func (n *Node) Lose() {
	if n.Gone {
		return
	}
	n.Logf("%s is lost at height %d", n.Name, n.Height)
	n.Gone, n.distrusted = true, true
	n.Crash(disk.None(), 0)
}

// Offer restarts a node with a recovery file, after some milliseconds.
func (n *Node) Offer(list *recovery.List, down uint64) {
	n.offered, n.Refusal = list, nil
	n.Stop(down)
}

// adopt does what package node does before it opens the replica.
func (n *Node) adopt(cfg replica.Config) error {
	if n.newDatabase && n.Recoveries != nil {
		if err := replica.Initialize(n.Store, n.Genesis); err != nil {
			return err
		}
		if err := n.Store.SetRecoveries(n.Recoveries.MarshalFile()); err != nil {
			return err
		}
	}
	before, err := replica.Recoveries(n.Store)
	if err != nil {
		return err
	}
	if before.Fingerprint() != n.Recoveries.Fingerprint() && !before.Includes(n.offered) {
		n.ReportViolation("durability: %s starts without the recovery %s", n.Name, n.Recoveries.Fingerprint().Short())
	}

	after := before
	if !before.Includes(n.offered) {
		after, err = n.adoptOffered(cfg, before)
	}
	if err != nil || n.crashed != nil {
		return err
	}
	if after.Fingerprint() != n.Recoveries.Fingerprint() {
		n.Logf("%s adopts %s", n.Name, after.Fingerprint().Short())
		for _, other := range n.Nodes {
			delete(other.claims, n.Name) // their connections end
		}
	}
	n.Recoveries, n.newDatabase = after, false
	return nil
}

// adoptOffered returns the list that the store has afterwards.
func (n *Node) adoptOffered(cfg replica.Config, before *recovery.List) (*recovery.List, error) {
	adoptErr := replica.Adopt(cfg, n.offered)
	if !errors.Is(adoptErr, replica.ErrRecoveryRefused) {
		return n.offered, adoptErr
	}

	n.Logf("%s refuses %s: %v", n.Name, n.offered.Fingerprint().Short(), adoptErr)
	n.offered, n.Refusal = nil, adoptErr
	n.result.Recoveries.Refused++
	after, err := replica.Recoveries(n.Store)
	if err == nil && after.Fingerprint() != before.Fingerprint() {
		n.ReportViolation("recovery: %s has refused a file, and has changed its records", n.Name)
	}
	return after, err
}

// connects reports whether a node has the protocol ids that go with a fingerprint.
func (n *Node) connects(fingerprint chain.Hash) bool {
	return n.Recoveries.Fingerprint() == fingerprint
}

// Part is a part of a node's volume.
type Part string

// The parts of a volume.
const (
	Database     Part = "db"
	ConsensusLog Part = "wal"
	SignState    Part = "validator" // the keys stay
)

// Erase removes parts of the volume of a node that does not run.
func (n *Node) Erase(parts ...Part) error {
	n.distrusted = true
	for _, part := range parts {
		n.Logf("%s loses %s", n.Name, part)
		if err := n.Disk.RemoveAll(string(part)); err != nil {
			return err
		}
		switch part {
		case Database:
			n.Height, n.base, n.newDatabase = 0, 0, true
		case SignState:
			n.misoperated = true
			if err := signer.Create(n.Disk, string(SignState), n.Consensus, n.VRF); err != nil {
				return err
			}
		}
	}
	n.Disk = n.Disk.Copy() // it is durable
	return nil
}

// Revert gives a node that does not run an old image of its volume, from before any recovery.
func (n *Node) Revert(image *disk.Disk) {
	n.Logf("%s gets an old volume", n.Name)
	n.Disk, n.Height = image.Copy(), 0
	n.distrusted, n.misoperated = true, true
}

// JoinWithCopy adds a node with new keys, whose database is a copy of that in the image of another node's volume. adopted
// is what that node had adopted.
func (s *Simulation) JoinWithCopy(image *disk.Disk, adopted *recovery.List) (*Node, error) {
	n := s.newNode(len(s.Nodes))
	if err := n.Disk.Restore(string(Database), image.Snapshot(string(Database))); err != nil {
		return nil, err
	}
	n.Disk, n.Recoveries = n.Disk.Copy(), adopted
	s.Logf("%s joins with a copy of a database", n.Name)
	n.restart()
	return n, nil
}

// Keys are those with which the node validates.
func (n *Node) Keys() chain.ValidatorKeys { return n.public.Keys }

// Prune removes the blocks below a height from a running node.
func (n *Node) Prune(below uint64) error {
	_, err := n.Store.DropBlocks(below, replica.History())
	n.base = n.Store.Base()
	return err
}
