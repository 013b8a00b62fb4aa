package api

// IsOpenRun reports whether a record, which may be nil, is that of a run with unpaid deals that is not cancelled.
func (u *UsedBy) IsOpenRun() bool { return u != nil && u.Unpaid > 0 && u.Content != "" }
