package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/textfile"
)

// maxWatched bounds the series of the metrics of accounts, and the reads of a scrape.
const maxWatched = 100

// parseWatched returns addresses without repetitions. With an error it still returns the valid ones, up to maxWatched.
func parseWatched(written []string) (accounts []chain.Address, firstErr error) {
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
func (l *liveSettings) watchedFile(fromFlag []string) *liveFile {
	set := func(text string) error {
		listed := textfile.Words(strings.ReplaceAll(text, ",", " "))
		accounts, err := parseWatched(slices.AppendSeq(slices.Clone(fromFlag), listed))
		l.watched.Store(&accounts)
		return err
	}
	reset := func() { _ = set("") } // the flag has been checked
	return &liveFile{name: "watched-accounts", limit: maxLiveBytes, skipsBadLines: true, set: set, reset: reset}
}
