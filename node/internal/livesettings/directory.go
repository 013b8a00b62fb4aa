package livesettings

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/telemetry"
)

// filesInDir lists the settings of [Config.Dir]. Other files there are for newer nodes.
func (s *Settings) filesInDir(cfg *Config) []*settingFile {
	files := []*settingFile{
		newSettingFile("keep-blocks", s.keepBlocks.Load, s.keepBlocks.Store, parseKeepBlocks),
		newSettingFile("disk-size", s.diskSize.Load, s.diskSize.Store, ParseSize),
		newSettingFile("archives", s.archive.Load, s.archive.Store, func(value string) (bool, error) {
			n, err := strconv.ParseUint(value, 10, 32)
			if err != nil {
				return false, fmt.Errorf("%q is not a number of nodes", value)
			}
			return cfg.Ordinal < n, nil
		}),
		s.archivedFile(),
		newSettingFile("trusted-block", s.trusted.Load, s.trusted.Store, parseTrust),
		newSettingFile("upgrade", s.upgrade.Load, s.upgrade.Store, func(value string) (*replica.Upgrade, error) {
			u, err := ParseUpgrade(value)
			return &u, err
		}),
		s.begunFile(cfg.ChainBegun),
		newSettingFile("stated-open", s.statedOpen.Load, s.statedOpen.Store, strconv.ParseBool),
		s.recoveryFile(),
		s.invitedRecoveryFile(),
		newSettingFile("register", s.register.Load, s.register.Store, strconv.ParseBool),
		newSettingFile("peers", s.peers.Load, s.peers.Store, parsePeers),
		s.guestsFile(cfg.Guests),
		s.watchedFile(cfg.WatchedAccounts),
		s.clientsFile(),
		s.accountNames.liveDirFile(),
		newSettingFile("announce", s.announce.Load, s.announce.Store, func(value string) (*string, error) {
			own, err := parseAnnounce(value, cfg.Ordinal)
			return new(cmp.Or(own, cfg.Announce)), err
		}),
		newSettingFile("owner", s.owner.Load, s.owner.Store, func(value string) (*string, error) {
			return new(cmp.Or(value, cfg.Owner)), gossip.CheckOwner(value)
		}),
		newSettingFile("resume-above", s.resume.Load, s.resume.Store, func(value string) (uint64, error) {
			return parseResumeAbove(value, cfg.Ordinal)
		}),
		newSettingFile("plain-http", s.plainHTTP.Load, s.plainHTTP.Store, ParsePlainHTTP),
		newSettingFile("log-level", cfg.Log.Level.Level, cfg.Log.Level.Set, telemetry.ParseLevel),
	}
	for _, f := range files {
		f.path = filepath.Join(cfg.Dir, f.name)
	}
	return files
}

// archivedFile is the setting with which pruning waits for the backup. In doubt, nothing is stored.
func (s *Settings) archivedFile() *settingFile {
	return &settingFile{
		name:     "archived",
		limit:    maxFileBytes,
		frequent: true,
		fallback: "0",
		set: func(text string) error {
			mark, err := progress.ParseMark(strings.TrimSpace(text))
			s.archived.Store(&mark)
			return err
		},
		reset:      func() { s.archived.Store(nil) },
		unreadable: func() { s.archived.Store(new(progress.Mark)) },
	}
}
