package desk

// Faults are what an administrator must repair, although the desk still serves its pages.
type Faults struct {
	StaleBook   bool // the file of the address book is invalid, and the desk uses the last valid one
	Unwritable  bool // the last round could not write to the data directory
	ChatFailing bool // the chat has not accepted the last notice
}

// Faults returns the present faults. isBookStale is that of [Desk.Book], which reads a file.
func (d *Desk) Faults(isBookStale bool) Faults {
	return Faults{
		StaleBook:   isBookStale,
		Unwritable:  d.isUnwritable.Load(),
		ChatFailing: d.config.IsChatFailing != nil && d.config.IsChatFailing(),
	}
}

// probeDisk finds a fault of the data directory, or its repair, even while the desk is idle. A fault does not fail the
// round: the desk would become unready, and a load balancer would hide the page that explains it.
func (d *Desk) probeDisk() {
	err := d.config.Store.Probe()
	wasUnwritable := d.isUnwritable.Swap(err != nil)
	switch {
	case err != nil && !wasUnwritable:
		d.config.Log.Error("the data directory cannot be written", "error", err)
	case err == nil && wasUnwritable:
		d.config.Log.Info("the data directory can be written again")
	}
}
