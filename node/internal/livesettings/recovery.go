package livesettings

import (
	"errors"

	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/recovery"
)

// RecoveryOffer is the content of the setting "recovery": records that the owner asks the node to adopt.
type RecoveryOffer struct {
	List *recovery.List // nil if the setting is absent or damaged
	Err  error          // of reading it
}

// RecoveryOffer returns the same pointer until the file changes. It is nil without [Config.Dir].
func (s *Settings) RecoveryOffer() *RecoveryOffer { return s.offer.Load() }

// InvitedRecoveries returns the recoveries of the node's invitation, or nil.
func (s *Settings) InvitedRecoveries() *recovery.List { return s.invited.Load() }

func (s *Settings) recoveryFile() *settingFile {
	s.offer.Store(&RecoveryOffer{})
	return &settingFile{
		name:  "recovery",
		limit: recovery.MaxFileBytes,
		set: func(text string) error {
			list, err := recovery.Parse([]byte(text))
			s.offer.Store(&RecoveryOffer{List: list, Err: err})
			return err
		},
		reset: func() { s.offer.Store(&RecoveryOffer{}) },
		unreadable: func() {
			s.offer.Store(&RecoveryOffer{Err: errors.New("the recovery file is too large or cannot be read: see the log")})
		},
		secret: true, // it is too long for the log
	}
}

// invitedRecoveryFile is the live setting for [Config.InvitedRecoveries].
func (s *Settings) invitedRecoveryFile() *settingFile {
	parse := func(text string) (*recovery.List, error) { return recovery.Parse([]byte(text)) }
	f := newSettingFile(invitation.RecoveryKey, s.invited.Load, s.invited.Store, parse)
	f.limit = recovery.MaxFileBytes
	f.secret = true // it is too long for the log
	return f
}
