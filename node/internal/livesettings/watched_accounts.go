package livesettings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// maxWatched bounds the series of the metrics of accounts, and the reads of a scrape.
const maxWatched = 100

// ParseWatched returns addresses without repetitions. With an error it still returns the valid ones, up to maxWatched.
func ParseWatched(written []string) (accounts []chain.Address, firstErr error) {
	for _, text := range written {
		address, err := chain.ParseAddress(strings.TrimSpace(text))
		switch {
		case err != nil:
			firstErr = cmp.Or(firstErr, err)
		case slices.Contains(accounts, address):
		case len(accounts) == maxWatched:
			return accounts, fmt.Errorf("a node watches at most %d accounts: remove %s and the rest", maxWatched, address)
		default:
			accounts = append(accounts, address)
		}
	}
	return accounts, firstErr
}

// watchedFile is the live file that adds to the accounts of the flag. It applies in part, so that a mistake in one line
// does not end the alerts for the others.
func (s *Settings) watchedFile(fromFlag []string) *settingFile {
	set := func(text string) error {
		listed := textfile.Words(strings.ReplaceAll(text, ",", " "))
		accounts, err := ParseWatched(slices.AppendSeq(slices.Clone(fromFlag), listed))
		s.watched.Store(&accounts)
		return err
	}
	reset := func() { _ = set("") } // the flag has been checked
	return &settingFile{name: "watched-accounts", limit: maxFileBytes, skipsBadLines: true, set: set, reset: reset}
}

// WatchedAccounts returns the accounts whose balances the metrics show.
func (s *Settings) WatchedAccounts() []chain.Address { return *s.watched.Load() }
