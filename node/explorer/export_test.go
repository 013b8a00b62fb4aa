package explorer

// LimitEntries lowers the number of entries that one request reads.
func (e *Explorer) LimitEntries(n int) { e.maxEntries = n }
