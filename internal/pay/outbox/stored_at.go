package outbox

import (
	"os"
	"path/filepath"
	"time"
)

// UnfinishedStoredAt returns when the file of an unfinished entry was last written, or zero if that is not known.
func (b *Box) UnfinishedStoredAt(e *Entry) time.Time { return storedAt(filepath.Join(b.dir, e.file())) }

// TicketStoredAt is [Box.UnfinishedStoredAt] for a record.
func (b *Box) TicketStoredAt(t *Ticket) time.Time {
	return storedAt(filepath.Join(b.dir, tickets, t.file()))
}

func storedAt(path string) time.Time {
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}
