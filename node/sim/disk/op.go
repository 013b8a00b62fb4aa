package disk

// Kind is what an operation does.
type Kind uint8

// The kinds of operation that change a disk, and [Read].
const (
	Read Kind = iota
	Write
	Sync
	SyncDir
	Create
	Remove
	Rename
	Link
	MakeDir
	Preallocate
)

// String is the word used in reports.
func (k Kind) String() string {
	return [...]string{"read", "write", "sync", "sync-dir", "create", "remove", "rename", "link", "make-dir", "preallocate"}[k]
}

// Op is an operation on a disk.
type Op struct {
	Kind Kind
	Path string // of the file or directory; the new name of a rename or link
	Size int    // bytes read or written
}

// Watcher has functions that are called for every read and every change of a disk, on the goroutine that does it. They may call
// [Disk.Crash], and be nil.
type Watcher struct {
	// Before may fail an operation: nothing of it happens, and the caller gets the error. A write may fail in the middle, with
	// [Torn], and a sync may lose its data, with [Forgotten].
	Before func(Op) error
	// After is called after an operation that succeeded.
	After func(Op)
	// Half is called while a write of several sectors is half done: with the first half of them written, then with every other one.
	// A crash at that moment keeps them, whatever else it takes. A write is then slower, and the larger its file the more.
	Half func(Op)
	// Damage may change the bytes that a read returns, and their number: with fewer, the file seems to end there.
	Damage func(op Op, data []byte) int
	// Serial runs one change of the disk at a time, together with the calls above, so that they see no other.
	Serial bool
}

// Torn is an error of [Watcher].Before that writes at most the first Bytes, in whole sectors, before the write fails with Err.
type Torn struct {
	Bytes int
	Err   error
	// Then, if set, is called when they are written. It may call [Disk.Crash].
	Then func()
}

func (t *Torn) Error() string { return t.Err.Error() }
func (t *Torn) Unwrap() error { return t.Err }

// Forgotten is an error of [Watcher].Before that fails the sync of a file as Linux does ("fsyncgate", 2018): the kernel marks the written
// data as clean. Reads still see it, a later sync succeeds without it, and a crash loses it.
type Forgotten struct{ Err error }

func (f *Forgotten) Error() string { return f.Err.Error() }
func (f *Forgotten) Unwrap() error { return f.Err }
