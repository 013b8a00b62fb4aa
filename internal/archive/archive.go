// Package archive is the format of a chain's continuous backup: which objects a bucket has, and what is in them. Package
// writer fills an archive from nodes, and package replay executes one. docs/formats.md specifies the format.
//
//	names of objects, and the branches of a recovered chain   names.go, branch.go
//	compression and encryption                                seal.go, encrypted.go
//	the genesis, the private mark, copies of recoveries       root.go
//	blocks                                                    block.go, segment.go
//	blocks before a late start                                earlier.go
//	states                                                    snapshot.go, periodic.go
//	the records of desks                                      desks.go
//	sizes, and reading ahead                                  stored.go, estimate.go
//	what exists                                               list.go, extent.go, survey.go
//	the blocks that a recovery has undone                     lost.go, lost_branches.go
//	telling a rehearsal from a recovery                       unknown.go, overlap.go
//	what a writer remembers of its listings                   inventory.go, inventory_dir.go, inventory_snapshots.go
//
// Nothing in an archive is trusted. Its reader knows the genesis hash and the adopted recoveries, and the chain proves the rest.
//
// No object depends on the order in which others were listed or retried, except that a manifest is written after its
// chunks. So there is no lock and no index, and two writers do no harm.
package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// Config names an archive, and has what its user trusts.
type Config struct {
	Bucket     bucket.Bucket
	Genesis    chain.Hash
	Recoveries *recovery.List // nil: none
	Keys       Keys

	// Ignored has branches that the user knows to be no part of the chain: that of a rehearsal, or what old validators have
	// added to one that a trusted record leaves.
	Ignored []chain.Hash

	// Strict makes an object that is no part of an archive an error. Otherwise it is ignored, with a warning.
	Strict bool
	Log    *slog.Logger // gets warnings; nil: none
}

// Archive is the objects of one chain in a bucket. Any goroutine may use it.
type Archive struct {
	cfg      Config
	branches []branch
	warned   sync.Map // by message
	// rehearsals has the fingerprints of the branches that [Archive.CheckBranches] has taken for rehearsals.
	rehearsals sync.Map
}

// New returns an archive, which may be empty. It reads nothing.
func New(cfg Config) (*Archive, error) {
	if err := cfg.Recoveries.CheckGenesis(cfg.Genesis); err != nil {
		return nil, err
	}
	if own := cmp.Or(cfg.Recoveries.Fingerprint(), cfg.Genesis); slices.Contains(cfg.Ignored, own) {
		return nil, fmt.Errorf("the branch %s cannot be ignored, because it is the one that is read", own)
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	return &Archive{cfg: cfg, branches: branchesOf(cfg.Genesis, cfg.Recoveries)}, nil
}

// GenesisHash names the chain.
func (a *Archive) GenesisHash() chain.Hash { return a.cfg.Genesis }

// Recoveries returns the records that the user trusts, or nil.
func (a *Archive) Recoveries() *recovery.List { return a.cfg.Recoveries }

// Encrypts reports whether the objects that it writes are encrypted.
func (a *Archive) Encrypts() bool { return len(a.cfg.Keys.Recipients) > 0 }

// Warn logs a warning, unless it has logged the same one before.
func (a *Archive) Warn(format string, values ...any) {
	message := fmt.Sprintf(format, values...)
	if _, repeated := a.warned.LoadOrStore(message, true); !repeated {
		a.cfg.Log.Warn(message)
	}
}

// ObjectError is a fault of one object: it is missing, damaged or foreign, or none of the identities decrypts it. A bucket
// that does not answer gives another error.
type ObjectError struct {
	Location string
	Err      error
}

func (e *ObjectError) Error() string { return e.Location + ": " + e.Err.Error() }

// Unwrap returns the cause.
func (e *ObjectError) Unwrap() error { return e.Err }

// Location is the URL or the path of an object, whose name is relative to the chain's directory.
func (a *Archive) Location(name string) string { return a.cfg.Bucket.String() + "/" + a.key(name) }

// Blame returns an [ObjectError].
func (a *Archive) Blame(name string, cause error) error {
	return &ObjectError{Location: a.Location(name), Err: cause}
}

func (a *Archive) key(name string) string { return a.cfg.Genesis.String() + "/" + name }

func (a *Archive) put(ctx context.Context, name string, content []byte) error {
	sealed, err := a.cfg.Keys.seal(content)
	if err == nil {
		err = a.cfg.Bucket.Put(ctx, a.key(name), sealed)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", a.Location(name), err)
	}
	return nil
}

// object is the content of an object.
type object struct {
	content   []byte
	encrypted bool
}

func (a *Archive) get(ctx context.Context, name string) (object, error) {
	sealed, err := a.download(ctx, name, maxSealedBytes)
	if err != nil {
		return object{}, err
	}

	o, err := a.cfg.Keys.open(sealed)
	if err != nil {
		return object{}, a.Blame(name, err)
	}
	return o, nil
}

// download returns an object as it is stored, if it has at most limit bytes.
func (a *Archive) download(ctx context.Context, name string, limit int) ([]byte, error) {
	sealed, err := a.cfg.Bucket.Get(ctx, a.key(name), limit)
	if errors.Is(err, bucket.ErrNotFound) || errors.Is(err, bucket.ErrTooLarge) {
		return nil, a.Blame(name, err)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", a.Location(name), err)
	}
	return sealed, nil
}

// checkNote reads an object whose content is fixed.
func (a *Archive) checkNote(ctx context.Context, name, note string) error {
	o, err := a.get(ctx, name)
	if err == nil && string(o.content) != note {
		return a.Blame(name, errMisnamed)
	}
	return err
}

var errMisnamed = errors.New("its content is not what its name says")

// format is the first field of a segment and of a manifest.
const format = 1

// decode reads a segment or a manifest.
func decode(content []byte, into any) error {
	_, fields, err := chain.CutArray(content)
	if err != nil {
		return fmt.Errorf("%w: %w", errMisnamed, err)
	}
	if version, _, err := chain.CutUint(fields); err == nil && version != format {
		return fmt.Errorf("it has format %d, and this release reads only format %d", version, format)
	}
	if err := chain.Decode(content, into, MaxObjectBytes); err != nil {
		return fmt.Errorf("%w: %w", errMisnamed, err)
	}
	return nil
}
