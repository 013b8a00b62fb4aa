package datadir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// ErrHasChain means that a data directory is not restored, because it has blocks.
var ErrHasChain = errors.New("it has blocks already, and nothing was changed")

// installingFile, in restoreDir, means that a database in the data directory is that of the unfinished restore.
const installingFile = "installing"

// CheckRestored returns an error if a restore of the data directory has begun and not finished. No node starts there.
func CheckRestored(dataDir string) error {
	if Has(dataDir, restoreDir) {
		return fmt.Errorf("the restore of %s has not finished (%s exists): run 'posnet archive restore' again",
			dataDir, filepath.Join(dataDir, restoreDir))
	}
	return nil
}

// Restore is a locked data directory during a restore. The caller calls CheckEmpty and Begin, fills NewDatabase, and
// then calls Adapt and Install.
//
// The new database is made in a work directory, and moved into place after the other files are written. No node starts
// while the work directory exists, so a crash at any point leaves a directory that is simply filled again.
type Restore struct {
	DataDir  string
	Genesis  chain.Hash     // of the chain that is restored
	Identity chain.Identity // of the keys in DataDir
	Signer   *signer.Signer // of those keys; it holds the lock
}

func (r *Restore) workDir() string  { return filepath.Join(r.DataDir, restoreDir) }
func (r *Restore) database() string { return filepath.Join(r.DataDir, DatabaseDir) }

// NewDatabase returns the path at which the caller makes the database.
func (r *Restore) NewDatabase() string { return filepath.Join(r.workDir(), DatabaseDir) }

// CheckEmpty refuses a directory that has anything to lose, or is bound to another chain.
func (r *Restore) CheckEmpty(recoveries *recovery.List) error {
	dir := r.DataDir
	stored, err := Genesis(dir)
	if err != nil {
		return err
	}
	if stored != nil && stored.Hash() != r.Genesis {
		return fmt.Errorf("%s belongs to genesis %s, and nothing was changed: restore into another directory", dir, stored.Hash())
	}

	if !Has(r.workDir(), installingFile) {
		height, err := r.storedHeight()
		if errors.Is(err, store.ErrCorrupt) || errors.Is(err, store.ErrNoSpace) { // a node deals with both
			return fmt.Errorf("%s: %w (%v)", dir, ErrHasChain, err)
		}
		if err != nil {
			return err
		}
		if height > 0 {
			return fmt.Errorf("%s: %w", dir, ErrHasChain)
		}
	}

	adopted, err := Recoveries(dir)
	if err != nil {
		return err
	}
	if !recoveries.Includes(adopted) {
		return fmt.Errorf("%s has adopted the recovery %s: restore with its file as --recovery", dir, adopted.Fingerprint())
	}
	return nil
}

func (r *Restore) storedHeight() (height uint64, err error) {
	if err := store.ClearImport(vfs.Default, r.database()); err != nil || !Has(r.DataDir, DatabaseDir) {
		return 0, err
	}
	db, err := store.Open(vfs.Default, r.database(), store.Options{Genesis: r.Genesis})
	if err != nil {
		return 0, fmt.Errorf("open the database in %s: %w", r.DataDir, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	tip, err := db.Tip()
	if errors.Is(err, store.ErrNoGenesis) {
		return 0, nil
	}
	return tip.Height, err
}

// Begin creates an empty work directory, and removes the database, which has no blocks or is that of an unfinished restore.
func (r *Restore) Begin() error {
	if err := os.MkdirAll(r.workDir(), directoryMode); err != nil {
		return err
	}
	if err := durable.SyncDir(r.DataDir); err != nil {
		return err
	}
	installing := filepath.Join(r.workDir(), installingFile)
	if err := durable.Replace(installing, nil); err != nil { // a database that is half removed does not open
		return err
	}
	if err := os.RemoveAll(r.database()); err != nil {
		return err
	}
	if err := durable.SyncDir(r.DataDir); err != nil {
		return err
	}
	return emptyDir(r.workDir())
}

// Abort frees the space that a failed restore has taken. No node starts until another one has succeeded.
func (r *Restore) Abort() { _ = emptyDir(r.workDir()) }

func emptyDir(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
	}
	return errors.Join(err, durable.SyncDir(dir))
}

// Adapt marks the new database as private, records its origin, and stops the signer if that database knows its keys.
func (r *Restore) Adapt(private bool, archive string) (stopped bool, err error) {
	db, err := store.Open(vfs.Default, r.NewDatabase(), store.Options{Genesis: r.Genesis})
	if err != nil {
		return false, fmt.Errorf("open the restored database: %w", err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	if err := db.MarkPrivate(private); err != nil {
		return false, err
	}
	tip, err := db.Tip()
	if err != nil {
		return false, err
	}
	if err := writeOrigin(r.DataDir, archive, tip.Height); err != nil {
		return false, fmt.Errorf("record the restore: %w", err)
	}

	owner, err := db.StateReader().Get(ledger.OwnerKey(r.Identity.Keys.Consensus))
	if err != nil || owner == nil {
		return false, err
	}
	seen := signer.Slot{Height: tip.Height, Kind: signer.Precommit}
	return true, r.Signer.Stop(api.ReasonDoubleIdentity, seen)
}

// writeIdentity leaves the file that posnet init does, from which a recovery takes a new validator. One with these keys
// stays, because it may have an announced address.
func (r *Restore) writeIdentity() error {
	path, public := filepath.Join(r.DataDir, invitation.IdentityKey), r.Identity
	text, _ := textfile.ReadBytes(path, invitation.MaxBytes) // a file that cannot be read is replaced
	before, err := invitation.ParseIdentities(text)
	if err == nil && before[0].Address == public.Address && before[0].Keys == public.Keys {
		return nil
	}

	text, err = invitation.MarshalIdentities(invitation.Identity{Identity: public})
	if err != nil {
		return err
	}
	share := func(temporary string) error { return os.Chmod(temporary, 0o644) } //nolint:gosec // public keys and proofs
	return durable.ReplaceVia(filepath.Join(r.workDir(), invitation.IdentityKey), path, text, share)
}

// Install writes the remaining files, and lets the node start.
func (r *Restore) Install(g *chain.Genesis, private bool) error {
	if private {
		if err := MarkPrivate(r.DataDir); err != nil {
			return err
		}
	}
	if err := r.writeIdentity(); err != nil {
		return err
	}
	file, err := g.MarshalFile()
	if err != nil {
		return err
	}
	if err := durable.Replace(filepath.Join(r.DataDir, GenesisFile), file); err != nil {
		return err
	}

	if err := durable.Replace(filepath.Join(r.workDir(), installingFile), nil); err != nil {
		return err
	}
	if err := os.Rename(r.NewDatabase(), r.database()); err != nil {
		return err
	}
	if err := durable.SyncDir(r.DataDir); err != nil {
		return err
	}

	// One rename ends the restore. Removing the files one by one could leave the directory without installingFile.
	finished := r.workDir() + ".finished"
	if err := errors.Join(os.RemoveAll(finished), os.Rename(r.workDir(), finished), durable.SyncDir(r.DataDir)); err != nil {
		return err
	}
	return os.RemoveAll(finished)
}
