package livesettings

import (
	"sync/atomic"

	"github.com/posnet/posnet/node/explorer"
)

// accountNames are the names that the explorer shows. They come from two files, which [Settings.Reload] reads.
type accountNames struct {
	ofFlag    *explorer.Names // from [Config.AccountNamesFile]
	ofLiveDir *explorer.Names // from the file in [Config.Dir]; they override the others
	current   atomic.Pointer[explorer.Names]
}

// flagFile is the file that the flag names. While it is missing or too large, its last names stay.
func (a *accountNames) flagFile(path string) *settingFile {
	f := a.file("account-names-file", &a.ofFlag)
	f.path = path
	return f
}

// liveDirFile is the optional file in [Config.Dir].
func (a *accountNames) liveDirFile() *settingFile {
	f := a.file("account-names", &a.ofLiveDir)
	f.reset = func() { _ = f.set("") } // an empty list is valid
	return f
}

func (a *accountNames) file(setting string, into **explorer.Names) *settingFile {
	set := func(text string) error {
		names, err := explorer.ParseNames(text)
		*into = names
		a.current.Store(a.ofFlag.Overlay(a.ofLiveDir))
		return err
	}
	return &settingFile{name: setting, limit: explorer.MaxNamesBytes, secret: true, skipsBadLines: true, set: set}
}

// AccountNames returns the names that the explorer shows, or nil.
func (s *Settings) AccountNames() *explorer.Names { return s.accountNames.current.Load() }
