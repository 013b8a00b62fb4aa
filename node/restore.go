package node

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/durable"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/textfile"
)

// A restore makes the database in restoreDir, writes the other files, and moves the database into place. No node starts
// while restoreDir exists, so a crash at any point leaves a directory that is simply filled again.

// ErrHasChain means that a data directory is not restored, because it has blocks.
var ErrHasChain = errors.New("it has blocks already, and nothing was changed")

// installingFile, in restoreDir, means that a database in the data directory is that of the unfinished restore.
const installingFile = "installing"

// Restoration fills a data directory with a chain from elsewhere.
type Restoration struct {
	Genesis    chain.Hash
	Recoveries *recovery.List // that the new database has adopted, or nil
	// Check may refuse the restore while the directory is still as it was. It may be nil.
	Check func() error
	// Fill makes a durable database in dir, whose parent it may use for other files.
	Fill func(dir string) (g *chain.Genesis, private bool, err error)
	// Archive is called after Fill. It returns where the chain has come from, for the node's advice on how to continue
	// it, or "" if the directory is only for reading. It may be nil.
	Archive func() string
}

// Restored describes the keys of a restored data directory.
type Restored struct {
	Identity chain.Identity
	// SignerStopped means that the chain knows these validator keys. They may have signed blocks after the restored ones,
	// so the node only follows.
	SignerStopped bool
}

// Restore fills a data directory that has no blocks, and generates its keys if it has none. The error may be an
// [ErrHasChain].
func (c *Config) Restore(r Restoration, log *slog.Logger) (_ *Restored, err error) {
	identity, err := OpenIdentity(c, log)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, identity.Close()) }()

	d := &restoringDir{cfg: c, work: filepath.Join(c.DataDir, restoreDir), identity: identity, genesis: r.Genesis}
	if err := d.checkEmpty(r.Recoveries); err != nil {
		return nil, err
	}
	if r.Check != nil {
		if err := r.Check(); err != nil {
			return nil, err
		}
	}
	if err := d.begin(); err != nil {
		return nil, fmt.Errorf("prepare %s: %w", c.DataDir, err)
	}

	g, private, err := r.Fill(d.newDatabase())
	if err != nil {
		_ = emptyDir(d.work) // its files only take space: the next restore begins again
		return nil, fmt.Errorf("%w; no node starts in %s until a restore has succeeded", err, c.DataDir)
	}
	var archive string
	if r.Archive != nil {
		archive = r.Archive()
	}
	stopped, err := d.adapt(private, archive)
	if err != nil {
		return nil, err
	}
	if err := d.install(g, private); err != nil {
		return nil, fmt.Errorf("finish %s: %w", c.DataDir, err)
	}
	return &Restored{Identity: identity.Public, SignerStopped: stopped}, nil
}

// CheckRestored returns an error if a restore of the data directory has begun and not finished. No node starts there.
func (c *Config) CheckRestored() error {
	if work := filepath.Join(c.DataDir, restoreDir); exists(work) {
		return fmt.Errorf("the restore of %s has not finished (%s exists): run 'posnet archive restore' again", c.DataDir, work)
	}
	return nil
}

// restoringDir is a locked data directory during a restore.
type restoringDir struct {
	cfg      *Config
	work     string
	identity *Identity
	genesis  chain.Hash
}

func (d *restoringDir) database() string    { return filepath.Join(d.cfg.DataDir, databaseDir) }
func (d *restoringDir) newDatabase() string { return filepath.Join(d.work, databaseDir) }

// checkEmpty refuses a directory that has anything to lose, or is bound to another chain.
func (d *restoringDir) checkEmpty(recoveries *recovery.List) error {
	dir := d.cfg.DataDir
	stored, err := readStoredGenesis(dir)
	if err != nil {
		return err
	}
	if stored != nil && stored.Hash() != d.genesis {
		return fmt.Errorf("%s belongs to genesis %s, and nothing was changed: restore into another directory", dir, stored.Hash())
	}

	if !exists(filepath.Join(d.work, installingFile)) {
		height, err := d.storedHeight()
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

	adopted, err := recovery.ReadFile(filepath.Join(dir, adoptedRecoveryFile))
	if ignoreMissing(err) != nil {
		return err
	}
	if !recoveries.Includes(adopted) {
		return fmt.Errorf("%s has adopted the recovery %s: restore with its file as --recovery", dir, adopted.Fingerprint())
	}
	return nil
}

func (d *restoringDir) storedHeight() (height uint64, err error) {
	if err := store.ClearImport(vfs.Default, d.database()); err != nil || !exists(d.database()) {
		return 0, err
	}
	db, err := store.Open(vfs.Default, d.database(), store.Options{Genesis: d.genesis})
	if err != nil {
		return 0, fmt.Errorf("open the database in %s: %w", d.cfg.DataDir, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	tip, err := db.Tip()
	if errors.Is(err, store.ErrNoGenesis) {
		return 0, nil
	}
	return tip.Height, err
}

// begin creates an empty work directory, and removes the database, which has no blocks or is that of an unfinished restore.
func (d *restoringDir) begin() error {
	if err := os.MkdirAll(d.work, directoryMode); err != nil {
		return err
	}
	if err := durable.SyncDir(d.cfg.DataDir); err != nil {
		return err
	}
	installing := filepath.Join(d.work, installingFile)
	if err := writeDurably(installing, nil); err != nil { // a database that is half removed does not open
		return err
	}
	if err := os.RemoveAll(d.database()); err != nil {
		return err
	}
	if err := durable.SyncDir(d.cfg.DataDir); err != nil {
		return err
	}
	return emptyDir(d.work)
}

func emptyDir(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
	}
	return errors.Join(err, durable.SyncDir(dir))
}

// adapt marks the new database as private, records its origin, and stops the signer if that database knows its keys.
func (d *restoringDir) adapt(private bool, archive string) (stopped bool, err error) {
	db, err := store.Open(vfs.Default, d.newDatabase(), store.Options{Genesis: d.genesis})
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
	if err := d.cfg.writeOrigin(archive, tip.Height); err != nil {
		return false, fmt.Errorf("record the restore: %w", err)
	}

	owner, err := db.StateReader().Get(ledger.OwnerKey(d.identity.Public.Keys.Consensus))
	if err != nil || owner == nil {
		return false, err
	}
	seen := signer.Slot{Height: tip.Height, Kind: signer.Precommit}
	return true, d.identity.Signer.Stop(api.ReasonDoubleIdentity, seen)
}

// writeIdentity leaves the file that posnet init does, from which a recovery takes a new validator. One with these keys
// stays, because it may have an announced address.
func (d *restoringDir) writeIdentity() error {
	path, public := filepath.Join(d.cfg.DataDir, invitation.IdentityKey), d.identity.Public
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
	return durable.ReplaceVia(filepath.Join(d.work, invitation.IdentityKey), path, text, share)
}

// install writes the remaining files, and lets the node start.
func (d *restoringDir) install(g *chain.Genesis, private bool) error {
	if private {
		if err := recordPrivacy(&Config{DataDir: d.cfg.DataDir, PrivateChain: true}); err != nil {
			return err
		}
	}
	if err := d.writeIdentity(); err != nil {
		return err
	}
	file, err := g.MarshalFile()
	if err != nil {
		return err
	}
	if err := writeDurably(filepath.Join(d.cfg.DataDir, genesisFile), file); err != nil {
		return err
	}

	if err := writeDurably(filepath.Join(d.work, installingFile), nil); err != nil {
		return err
	}
	if err := os.Rename(d.newDatabase(), d.database()); err != nil {
		return err
	}
	if err := durable.SyncDir(d.cfg.DataDir); err != nil {
		return err
	}

	// One rename ends the restore. Removing the files one by one could leave the directory without installingFile.
	finished := d.work + ".finished"
	if err := errors.Join(os.RemoveAll(finished), os.Rename(d.work, finished), durable.SyncDir(d.cfg.DataDir)); err != nil {
		return err
	}
	return os.RemoveAll(finished)
}
