package livesettings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// ParseGuests returns the node keys of peer ids, without repetitions. With an error it still returns the valid ones,
// up to [gossip.MaxGuests].
func ParseGuests(ids []string) (keys []chain.PublicKey, firstErr error) {
	for _, id := range ids {
		key, err := gossip.ParseGuest(strings.TrimSpace(id))
		switch {
		case err != nil:
			firstErr = cmp.Or(firstErr, err)
		case slices.Contains(keys, key):
		case len(keys) == gossip.MaxGuests:
			return keys, fmt.Errorf("a node lists at most %d guests: list %s and the rest at another member",
				gossip.MaxGuests, id)
		default:
			keys = append(keys, key)
		}
	}
	return keys, firstErr
}

// guestsFile is the live file that adds to the guests of the flag. Like the file of tokens it applies in part: a mistake
// in one line must neither keep a removed guest, nor cut off the others.
func (s *Settings) guestsFile(fromFlag []string) *settingFile {
	set := func(text string) error {
		listed := textfile.Words(strings.ReplaceAll(text, ",", " "))
		keys, err := ParseGuests(slices.AppendSeq(slices.Clone(fromFlag), listed))
		s.guests.Store(&keys)
		return err
	}
	reset := func() { _ = set("") } // the flag has been checked
	return &settingFile{name: "guests", limit: maxFileBytes, set: set, reset: reset, revoke: reset}
}
