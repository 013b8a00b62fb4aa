package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/archive/progress"
	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/node/telemetry"
)

const (
	reloadInterval = 2 * time.Second // between two checks of the files
	maxLiveBytes   = 64 << 10        // of the file of a setting, which may have a line for each pod
	maxLivePeers   = 256
)

// liveSettings are the settings that may change while a node runs. They begin with the values of [Config], which files
// then override.
type liveSettings struct {
	keepBlocks atomic.Uint64                     // the newest blocks that stay when there is no room; 0: all
	diskSize   atomic.Uint64                     // bytes that the data directory may take; 0: what the file system has
	archive    atomic.Bool                       // this node keeps all blocks, whatever keepBlocks is
	archived   atomic.Pointer[progress.Mark]     // the last block of the backup; nil: there is no backup
	trusted    atomic.Pointer[snapshot.Trust]    // the block that may replace the node's state; nil: none
	upgrade    atomic.Pointer[replica.Upgrade]   // the version of the protocol that the node votes for
	begun      atomic.Bool                       // see [Config.ChainBegun]
	register   atomic.Bool                       // register the account as a validator
	peers      atomic.Pointer[[]string]          // seeds, in addition to those of the flag
	guests     atomic.Pointer[[]chain.PublicKey] // those of the flag and of the file
	watched    atomic.Pointer[[]chain.Address]   // the accounts with metrics: those of the flag and of the file
	announce   atomic.Pointer[string]            // host:port, or empty
	owner      atomic.Pointer[string]            // or empty
	apiTokens  httpapi.Tokens                    // of [APISettings.TokenFile], and of the clients
	resume     atomic.Uint64                     // see [liveSettings.permissionToResume]

	accountNames accountNames
	clientsHash  atomic.Pointer[string]        // nil without [Config.LiveDir]
	offer        atomic.Pointer[recoveryOffer] // nil without [Config.LiveDir]
	invited      atomic.Pointer[recovery.List] // see [Config.InvitedRecoveries]

	resumeAtStart uint64 // the value of resume when the process started

	dir       string // [Config.LiveDir]
	log       *slog.Logger
	reloading sync.Mutex
	files     []*liveFile

	certificate *apiCertificate // nil: the API has no TLS
	plainHTTP   atomic.Pointer[httpapi.PlainHTTP]
}

// newLiveSettings reads the settings for the first time.
func newLiveSettings(cfg *Config) (*liveSettings, error) {
	trust, err := cfg.trust()
	if err != nil {
		return nil, err
	}
	upgrade, err := ParseUpgrade(cfg.Upgrade)
	if err != nil {
		return nil, err
	}
	guests, err := parseGuests(cfg.Guests)
	if err != nil {
		return nil, err
	}
	watched, err := parseWatched(cfg.WatchedAccounts)
	if err != nil {
		return nil, err
	}
	plainHTTP, err := cfg.API.plainHTTP()
	if err != nil {
		return nil, err
	}

	l := &liveSettings{dir: cfg.LiveDir, log: cfg.Log.Logger}
	l.plainHTTP.Store(plainHTTP)
	l.keepBlocks.Store(cfg.KeepBlocks)
	l.diskSize.Store(cfg.DiskBytes)
	l.trusted.Store(trust)
	l.invited.Store(cfg.InvitedRecoveries)
	l.upgrade.Store(&upgrade)
	l.begun.Store(cfg.ChainBegun)
	l.register.Store(cfg.Register)
	l.peers.Store(new([]string))
	l.guests.Store(&guests)
	l.watched.Store(&watched)
	l.announce.Store(new(cfg.Announce))
	l.owner.Store(new(cfg.Owner))

	if cfg.LiveDir != "" {
		l.files = l.filesInDir(cfg)
	}
	if cfg.AccountNamesFile != "" {
		l.files = append(l.files, l.accountNames.flagFile(cfg.AccountNamesFile))
	}
	l.reload()

	if cfg.PrivateChain && !cfg.restarted {
		if err := cfg.useOwnAPITokens(); err != nil {
			return nil, err
		}
	}
	if cfg.API.TokenFile != "" {
		if err := l.addTokenFile(cfg); err != nil {
			return nil, err
		}
	}

	if cfg.API.TLSCert != "" && cfg.certificate == nil {
		cfg.certificate, err = loadAPICertificate(&cfg.API)
		if err != nil {
			return nil, err
		}
	}
	l.certificate = cfg.certificate
	return l, nil
}

func (l *liveSettings) warnOfAccess(f *liveFile, err error) {
	l.log.Warn("only valid lines of the file grant access", "setting", f.name, "file", f.path, "error", err)
}

// filesInDir lists the settings of [Config.LiveDir]. Other files there are for newer nodes.
func (l *liveSettings) filesInDir(cfg *Config) []*liveFile {
	files := []*liveFile{
		newLiveFile("keep-blocks", l.keepBlocks.Load, l.keepBlocks.Store, parseKeepBlocks),
		newLiveFile("disk-size", l.diskSize.Load, l.diskSize.Store, ParseSize),
		newLiveFile("archives", l.archive.Load, l.archive.Store, func(value string) (bool, error) {
			n, err := strconv.ParseUint(value, 10, 32)
			if err != nil {
				return false, fmt.Errorf("%q is not a number of nodes", value)
			}
			return cfg.Ordinal < n, nil
		}),
		l.archivedFile(),
		newLiveFile("trusted-block", l.trusted.Load, l.trusted.Store, parseTrust),
		newLiveFile("upgrade", l.upgrade.Load, l.upgrade.Store, func(value string) (*replica.Upgrade, error) {
			u, err := ParseUpgrade(value)
			return &u, err
		}),
		l.begunFile(cfg.ChainBegun),
		l.recoveryFile(),
		l.invitedRecoveryFile(),
		newLiveFile("register", l.register.Load, l.register.Store, strconv.ParseBool),
		newLiveFile("peers", l.peers.Load, l.peers.Store, parsePeers),
		l.guestsFile(cfg.Guests),
		l.watchedFile(cfg.WatchedAccounts),
		l.clientsFile(),
		l.accountNames.liveDirFile(),
		newLiveFile("announce", l.announce.Load, l.announce.Store, func(value string) (*string, error) {
			own, err := parseAnnounce(value, cfg.Ordinal)
			return new(cmp.Or(own, cfg.Announce)), err
		}),
		newLiveFile("owner", l.owner.Load, l.owner.Store, func(value string) (*string, error) {
			return new(cmp.Or(value, cfg.Owner)), gossip.CheckOwner(value)
		}),
		newLiveFile("resume-above", l.resume.Load, l.resume.Store, func(value string) (uint64, error) {
			return parseResumeAbove(value, cfg.Ordinal)
		}),
		newLiveFile("plain-http", l.plainHTTP.Load, l.plainHTTP.Store, parsePlainHTTP),
		newLiveFile("log-level", cfg.Log.Level.Level, cfg.Log.Level.Set, telemetry.ParseLevel),
	}
	for _, f := range files {
		f.path = filepath.Join(cfg.LiveDir, f.name)
	}
	return files
}

// archivedFile is the setting with which pruning waits for the backup. In doubt, nothing is stored.
func (l *liveSettings) archivedFile() *liveFile {
	return &liveFile{
		name:     "archived",
		limit:    maxLiveBytes,
		frequent: true,
		fallback: "0",
		set: func(text string) error {
			mark, err := progress.ParseMark(strings.TrimSpace(text))
			l.archived.Store(&mark)
			return err
		},
		reset:      func() { l.archived.Store(nil) },
		unreadable: func() { l.archived.Store(new(progress.Mark)) },
	}
}

// run reloads the files until ctx ends. It polls their contents, and so also notices a change of a ConfigMap, whose
// files are links that are replaced together.
func (l *liveSettings) run(ctx context.Context) {
	_ = pause.Every(ctx, reloadInterval, func() error {
		l.reload()
		return nil
	})
}

// reload applies what has changed since the last time.
func (l *liveSettings) reload() {
	l.reloading.Lock()
	defer l.reloading.Unlock()
	for _, f := range l.files {
		wasThere := f.last.there
		changed, err := f.load()
		value := f.last.value
		if f.secret {
			value = "[redacted]"
		}
		switch {
		case !changed:
		case err != nil && f.revoke != nil:
			l.warnOfAccess(f, err)
		case err != nil && f.skipsBadLines && f.last.fault == "":
			l.log.Warn("invalid lines of the file are ignored", "setting", f.name, "file", f.path, "error", err)
		case err != nil && f.fallback != "":
			l.log.Warn("invalid setting replaced", "setting", f.name, "file", f.path, "value", f.fallback, "error", err)
		case err != nil:
			l.log.Warn("setting not changed", "setting", f.name, "file", f.path, "value", value, "error", err)
		case !f.last.there:
			l.log.Info("setting reset", "setting", f.name)
		case f.frequent && wasThere:
			l.log.Debug("setting changed", "setting", f.name, "value", value)
		default:
			l.log.Info("setting changed", "setting", f.name, "value", value)
		}
	}

	if l.certificate != nil {
		l.certificate.reload(l.log)
	}
}

// forPeers returns the settings of the network of peers.
func (l *liveSettings) forPeers() gossip.Settings {
	return gossip.Settings{
		Seeds:    *l.peers.Load(),
		Announce: *l.announce.Load(),
		Owner:    *l.owner.Load(),
		Guests:   *l.guests.Load(),
	}
}

// wantsUpgrade returns the version of the protocol that the node votes for now, and from which height on.
func (l *liveSettings) wantsUpgrade() replica.Upgrade { return *l.upgrade.Load() }

// permissionToResume returns the height above which a validator that has stopped with DoubleIdentity may sign again, or
// 0. A permission that was there at the start does not count: it may be meant for the process whose volume was lost.
func (l *liveSettings) permissionToResume() uint64 {
	if above := l.resume.Load(); above != l.resumeAtStart {
		return above
	}
	return 0
}

// blocksToKeep is how many of the newest blocks stay; ok is false while the node removes none.
func (l *liveSettings) blocksToKeep() (keep uint64, ok bool) {
	keep = l.keepBlocks.Load()
	return keep, keep > 0 && !l.archive.Load()
}

// prunes reports whether the node may remove old blocks.
func (l *liveSettings) prunes() bool {
	_, ok := l.blocksToKeep()
	return ok
}

// hasInvitation reports whether the directory has the peers and the trusted block of an invitation.
func (l *liveSettings) hasInvitation() bool {
	has := func(name string) bool {
		info, err := os.Stat(filepath.Join(l.dir, name))
		return err == nil && info.Size() > 0
	}
	return l.dir != "" && has(invitation.PeersKey) && has(invitation.TrustedKey)
}
