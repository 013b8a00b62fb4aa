package livesettings

import (
	"os"
	"path/filepath"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
)

// Gossip returns the settings of the network of peers.
func (s *Settings) Gossip() gossip.Settings {
	return gossip.Settings{
		Seeds:    *s.peers.Load(),
		Announce: *s.announce.Load(),
		Owner:    *s.owner.Load(),
		Guests:   *s.guests.Load(),
	}
}

// Upgrade returns the version of the protocol that the node votes for now, and from which height on.
func (s *Settings) Upgrade() replica.Upgrade { return *s.upgrade.Load() }

// ResumeAbove returns the height above which a validator that has stopped with DoubleIdentity may sign again, or
// 0. A permission that was there at the start does not count: it may be meant for the process whose volume was lost.
func (s *Settings) ResumeAbove() uint64 {
	if above := s.resume.Load(); above != s.memory.resumeAtStart {
		return above
	}
	return 0
}

// BlocksToKeep is how many of the newest blocks stay; ok is false while the node removes none.
func (s *Settings) BlocksToKeep() (keep uint64, ok bool) {
	keep = s.keepBlocks.Load()
	return keep, keep > 0 && !s.archive.Load()
}

// Prunes reports whether the node may remove old blocks.
func (s *Settings) Prunes() bool {
	_, ok := s.BlocksToKeep()
	return ok
}

// HasInvitation reports whether the directory has the peers and the trusted block of an invitation.
func (s *Settings) HasInvitation() bool {
	has := func(name string) bool {
		info, err := os.Stat(filepath.Join(s.dir, name))
		return err == nil && info.Size() > 0
	}
	return s.dir != "" && has(invitation.PeersKey) && has(invitation.TrustedKey)
}

// IsArchive reports whether this node is one of those that keep all blocks.
func (s *Settings) IsArchive() bool { return s.archive.Load() }

// Archived returns the last block of the backup, or nil if there is no backup.
func (s *Settings) Archived() *progress.Mark { return s.archived.Load() }

// DiskSize returns how many bytes the data directory may take, or 0 for all that its file system has.
func (s *Settings) DiskSize() uint64 { return s.diskSize.Load() }

// TrustedBlock returns the block from which the node may verify a snapshot, or nil.
func (s *Settings) TrustedBlock() *snapshot.Trust { return s.trusted.Load() }

// ShouldRegister reports whether the node is to register its account as a validator.
func (s *Settings) ShouldRegister() bool { return s.register.Load() }

// IsStatedOpen reports whether the owner has declared that the node is open, which an operator passes on without a
// restart. Unlike --private-chain=false, it never opens a private node.
func (s *Settings) IsStatedOpen() bool { return s.statedOpen.Load() }
