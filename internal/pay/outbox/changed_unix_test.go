//go:build unix

package outbox

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/settlement"
)

func TestABackupThatIsCopiedOverTheOutboxHidesNoNewerRecord(t *testing.T) {
	t.Parallel()
	s := newShelf(t)
	index, records := filepath.Join(s.dir, indexFile), filepath.Join(s.dir, tickets)
	s.must(s.PutTicket(s.record("older", settlement.Sent)))
	savedIndex, err := os.ReadFile(index)
	s.must(err)
	saved, err := os.Stat(records)
	s.must(err)

	s.must(s.PutTicket(s.record("newer", settlement.Sent)))
	s.must(os.WriteFile(index, savedIndex, 0o600))
	s.must(os.Chtimes(records, saved.ModTime(), saved.ModTime())) // as cp -a does
	s.unfinishedAre("newer", "older")
}
