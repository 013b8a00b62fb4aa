package livesettings

import (
	"path/filepath"
	"strconv"
)

// begunSetting is the name of the live setting for [Config.ChainBegun].
const begunSetting = "chain-begun"

// begunFile can only add to the flag. Anything but an explicit false counts as true: a mistake must not allow a second chain.
func (s *Settings) begunFile(flag bool) *settingFile {
	f := newSettingFile(begunSetting, s.begun.Load, s.begun.Store, func(value string) (bool, error) {
		begun, err := strconv.ParseBool(value)
		return flag || begun || err != nil, nil
	})
	f.unreadable = func() { s.begun.Store(true) }
	return f
}

// ChainHasBegun reports whether the settings show that block 1 is final.
func (s *Settings) ChainHasBegun() bool { return s.begun.Load() || s.trusted.Load() != nil }

// ChainBegunIn reports whether a directory of settings says that block 1 is final.
func ChainBegunIn(dir string) bool {
	var s Settings
	f := s.begunFile(false)
	f.path = filepath.Join(dir, f.name)
	_, _ = f.load() // the node logs the error
	return s.begun.Load()
}
