// Package livesettings has the settings that may change while a node runs, among them the API's tokens and certificate.
//
// A setting begins with the value of its flag. A file of the same name in one directory, usually a mounted ConfigMap,
// overrides it until that file is removed. directory.go lists these files, and [Settings.Run] polls them.
//
// An invalid file never stops a running node: it is logged, and most settings keep their value. A file that grants
// access applies line by line instead, so that a mistake cannot keep a revoked token or guest valid.
package livesettings

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/pause"
	"github.com/posnet/posnet/pkg/telemetry"
)

const (
	reloadInterval = 2 * time.Second // between two checks of the files
	maxFileBytes   = 64 << 10        // of the file of a setting, which may have a line for each pod
	maxSeeds       = 256
)

// Config says where the files are, and has the values of the flags. The fields mean the same as in node.Config.
type Config struct {
	Dir              string             // has one file for each setting; empty: none
	AccountNamesFile string             // empty: none
	Ordinal          uint64             // selects this node's line in a file that has one for each pod
	Log              *telemetry.Logging // its level is a setting too

	// A file replaces each of these.
	KeepBlocks, DiskBytes uint64
	Announce, Owner       string
	TrustedBlock          *snapshot.Trust
	InvitedRecoveries     *recovery.List
	Upgrade               replica.Upgrade
	Register              bool
	PlainHTTP             httpapi.PlainHTTP

	// A file can only add to these.
	ChainBegun              bool
	Guests, WatchedAccounts []string
}

// Memory is what the settings keep when a node starts again within its process. Its zero value is for the first run.
type Memory struct {
	// Restarted is set by the caller for every run but the first.
	Restarted bool

	resumeAtStart uint64       // the setting resume-above when the process started
	pipedTokens   []byte       // the text of the token file, if that is a pipe
	certificate   *Certificate // once a run has read it
}

// Settings are the current values for one run of a node. Any goroutine may read them, once the tokens and the
// certificate have been added.
type Settings struct {
	keepBlocks atomic.Uint64                     // the newest blocks that stay when there is no room; 0: all
	diskSize   atomic.Uint64                     // bytes that the data directory may take; 0: what the file system has
	archive    atomic.Bool                       // this node keeps all blocks, whatever keepBlocks is
	archived   atomic.Pointer[progress.Mark]     // the last block of the backup; nil: there is no backup
	trusted    atomic.Pointer[snapshot.Trust]    // the block that may replace the node's state; nil: none
	upgrade    atomic.Pointer[replica.Upgrade]   // the version of the protocol that the node votes for
	begun      atomic.Bool                       // see [Config.ChainBegun]
	statedOpen atomic.Bool                       // see [Settings.IsStatedOpen]
	register   atomic.Bool                       // register the account as a validator
	peers      atomic.Pointer[[]string]          // seeds, in addition to those of the flag
	guests     atomic.Pointer[[]chain.PublicKey] // those of the flag and of the file
	watched    atomic.Pointer[[]chain.Address]   // the accounts with metrics: those of the flag and of the file
	announce   atomic.Pointer[string]            // host:port, or empty
	owner      atomic.Pointer[string]            // or empty
	apiTokens  httpapi.Tokens                    // of the token file, and of the clients
	resume     atomic.Uint64                     // see [Settings.ResumeAbove]

	accountNames accountNames
	clientsHash  atomic.Pointer[string]        // nil without [Config.Dir]
	offer        atomic.Pointer[RecoveryOffer] // nil without [Config.Dir]
	invited      atomic.Pointer[recovery.List] // see [Config.InvitedRecoveries]

	memory    *Memory
	dir       string // [Config.Dir]
	log       *slog.Logger
	reloading sync.Mutex
	files     []*settingFile

	loggedClients map[tokenfile.Client]bool // as the log has them; nil if the API needs no token

	certificate *Certificate // nil: the API has no TLS
	plainHTTP   atomic.Pointer[httpapi.PlainHTTP]
}

// New reads the settings for the first time. It fails for an invalid flag, and only logs an invalid file.
func New(cfg *Config, memory *Memory) (*Settings, error) {
	guests, err := ParseGuests(cfg.Guests)
	if err != nil {
		return nil, err
	}
	watched, err := ParseWatched(cfg.WatchedAccounts)
	if err != nil {
		return nil, err
	}

	s := &Settings{memory: memory, dir: cfg.Dir, log: cfg.Log.Logger}
	s.plainHTTP.Store(new(cfg.PlainHTTP))
	s.keepBlocks.Store(cfg.KeepBlocks)
	s.diskSize.Store(cfg.DiskBytes)
	s.trusted.Store(cfg.TrustedBlock)
	s.invited.Store(cfg.InvitedRecoveries)
	s.upgrade.Store(new(cfg.Upgrade))
	s.begun.Store(cfg.ChainBegun)
	s.register.Store(cfg.Register)
	s.peers.Store(new([]string))
	s.guests.Store(&guests)
	s.watched.Store(&watched)
	s.announce.Store(new(cfg.Announce))
	s.owner.Store(new(cfg.Owner))

	if cfg.Dir != "" {
		s.files = s.filesInDir(cfg)
	}
	if cfg.AccountNamesFile != "" {
		s.files = append(s.files, s.accountNames.flagFile(cfg.AccountNamesFile))
	}
	s.Reload()

	if !memory.Restarted {
		memory.resumeAtStart = s.resume.Load()
	}
	return s, nil
}

func (s *Settings) warnOfAccess(f *settingFile, err error) {
	s.log.Warn("only valid lines of the file grant access", "setting", f.name, "file", f.path, "error", err)
}

// Run reloads the files until ctx ends. It polls their contents, and so also notices a change of a ConfigMap, whose
// files are links that are replaced together.
func (s *Settings) Run(ctx context.Context) {
	_ = pause.Every(ctx, reloadInterval, func() error {
		s.Reload()
		return nil
	})
}

// Reload applies what has changed since the last time.
func (s *Settings) Reload() {
	s.reloading.Lock()
	defer s.reloading.Unlock()
	for _, f := range s.files {
		wasPresent := f.last.present
		changed, err := f.load()
		value := f.last.value
		if f.secret {
			value = "[redacted]"
		}
		switch {
		case !changed:
		case err != nil && f.revoke != nil:
			s.warnOfAccess(f, err)
		case err != nil && f.skipsBadLines && f.last.readError == "":
			s.log.Warn("invalid lines of the file are ignored", "setting", f.name, "file", f.path, "error", err)
		case err != nil && f.fallback != "":
			s.log.Warn("invalid setting replaced", "setting", f.name, "file", f.path, "value", f.fallback, "error", err)
		case err != nil:
			s.log.Warn("invalid setting ignored", "setting", f.name, "file", f.path, "value", value, "error", err)
		case !f.last.present:
			s.log.Info("setting reset", "setting", f.name)
		case f.frequent && wasPresent:
			s.log.Debug("setting changed", "setting", f.name, "value", value)
		default:
			s.log.Info("setting changed", "setting", f.name, "value", value)
		}
	}

	s.logClientChanges()
	if s.certificate != nil {
		s.certificate.reload(s.log)
	}
}
