package explorer

import "time"

// LimitEntries lowers the number of entries that one request reads.
func (e *Explorer) LimitEntries(n int) { e.maxEntries = n }

// SetClock replaces the source of the current time.
func (e *Explorer) SetClock(now func() time.Time) { e.now = now }

// LimitRows lowers the number of rows on the page of a period.
func (e *Explorer) LimitRows(n int) { e.periodRows = n }
