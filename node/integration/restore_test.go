package integration

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/archive/wire"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/files/volume"
)

// restoring is a new data directory, and an archive that begins with the base of block 8 and ends with block 11.
type restoring struct {
	t       *testing.T
	chain   *archivetest.Chain
	cfg     node.Config
	private bool
	replay  replay.Config
}

func newRestoring(t *testing.T) *restoring {
	c := archivetest.New(t, "restored").GrowTo(11)
	w := c.WriteTo(archivetest.NewBucket())
	w.Base(8)
	w.Segment(8, 11)
	return &restoring{t: t, chain: c, cfg: alone(t, t.TempDir()), replay: replay.Config{Archive: w.Archive}}
}

func (r *restoring) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *restoring) path(name string) string { return filepath.Join(r.cfg.DataDir, name) }

func (r *restoring) restoration() node.Restoration {
	return node.Restoration{Genesis: r.chain.Hash, Fill: func(dir string) (*chain.Genesis, bool, error) {
		_, err := replay.Restore(r.t.Context(), r.replay, dir)
		return r.chain.Genesis, r.private, err
	}}
}

func (r *restoring) try() error {
	_, err := r.cfg.Restore(r.restoration(), quiet().Logger)
	return err
}

func (r *restoring) restore() *node.Restored {
	r.t.Helper()
	restored, err := r.cfg.Restore(r.restoration(), quiet().Logger)
	r.must(err)
	r.must(r.cfg.CheckRestored())
	return restored
}

func (r *restoring) withStore(use func(*store.Store)) {
	r.t.Helper()
	db, err := store.Open(vfs.Default, r.path("db"), store.Options{Genesis: r.chain.Hash})
	r.must(err)
	use(db)
	r.must(db.Close())
}

func (r *restoring) hasHeight(want uint64) {
	r.t.Helper()
	r.withStore(func(db *store.Store) {
		if tip, err := db.Tip(); err != nil || tip.Height != want {
			r.t.Errorf("the database ends at %d, want %d: %v", tip.Height, want, err)
		}
	})
}

// withEmptyDatabase gives the directory what a node has that has waited for its first block.
func (r *restoring) withEmptyDatabase() *restoring {
	identity, err := node.OpenIdentity(&r.cfg, quiet().Logger)
	r.must(err)
	r.must(identity.Close())
	r.withStore(func(db *store.Store) { r.must(replica.Initialize(db, r.chain.Genesis)) })
	return r
}

// start runs a node in the directory, without peers and without a genesis file.
func (r *restoring) start() *testNet {
	network := &testNet{t: r.t, genesis: r.chain.Genesis, dirs: []string{r.cfg.DataDir}, nodes: make([]*testNode, 1)}
	network.start(0)
	return network
}

func TestANodeThatIsRestoredFromASnapshotGivesProofsAndEntries(t *testing.T) {
	t.Parallel()
	r := newRestoring(t)
	if r.restore().SignerStopped {
		t.Error("new keys are stopped")
	}
	network := r.start()

	entries, _ := network.entries(0, []chain.Address{archivetest.Payee()}, 11)
	if len(entries) != 3 || entries[0].Height != 9 {
		t.Errorf("want the payments of the blocks 9 to 11, got %+v", entries)
	}

	blocks, _ := r.chain.Blocks(11, 11)
	last, err := chain.DecodeBlock(blocks[0], chain.MaxBlockBytes)
	r.must(err)
	proof, err := network.client(0).Proof(t.Context(), chain.Sum(chain.BodyOf(last.Txs[0])))
	r.must(err)
	_, err = proof.Check(r.chain.Hash, archivetest.File())
	r.must(err)
}

func TestARestoredNodeProvesItsStateToAnArchive(t *testing.T) {
	t.Parallel()
	r := newRestoring(t)
	r.chain.GrowTo(16) // a node offers the state of such a height at once
	w := r.chain.WriteTo(archivetest.NewBucket())
	w.Base(8)
	w.Segment(8, 16)
	r.replay.Archive = w.Archive
	r.restore()
	network := r.start()

	var state *archive.State
	network.eventually("it describes its state", func() bool {
		raw, err := network.client(0).RawState(t.Context(), 0)
		r.must(err)
		described, err := wire.DecodeState(raw)
		r.must(err)
		if len(described.Manifest) > 0 {
			state, err = w.Archive.CheckState(r.chain.Genesis, described)
			r.must(err)
		}
		return state != nil
	})
	if state.Height != 16 || state.Proof == nil {
		t.Errorf("the state of block %d has a proof of %d steps", state.Height, len(state.Proof))
	}
}

func TestAnUnfinishedRestoreCannotStartAndIsRepeated(t *testing.T) {
	t.Parallel()
	// Each of these makes one step fail. A directory is in the way of the file that the step writes.
	block := func(name string) func(*restoring, string) error {
		return func(r *restoring, _ string) error { return os.MkdirAll(r.path(name+"/in-the-way"), 0o700) }
	}
	for name, afterFill := range map[string]func(r *restoring, dir string) error{
		"fill": func(*restoring, string) error { return context.Canceled },
		"open": func(_ *restoring, dir string) error {
			return errors.Join(os.RemoveAll(dir), os.WriteFile(dir, nil, 0o600))
		},
		"identity.json": block("identity.json"),
		"genesis.json":  block("genesis.json"),
		"db":            block("db"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRestoring(t).withEmptyDatabase()
			failing := r.restoration()
			failing.Fill = func(dir string) (*chain.Genesis, bool, error) {
				g, private, err := r.restoration().Fill(dir)
				return g, private, errors.Join(err, afterFill(r, dir))
			}
			if _, err := r.cfg.Restore(failing, quiet().Logger); err == nil {
				t.Fatal("the restore has succeeded")
			}
			r.must(os.RemoveAll(r.path(name)))

			mustContain(t, refused(t, r.cfg), "has not finished", "posnet archive restore")
			r.restore()
			r.hasHeight(11)
		})
	}
}

func TestACrashAfterTheDatabaseWasMovedIsRepeated(t *testing.T) {
	t.Parallel()
	r := newRestoring(t)
	r.replay.Until.Height = 9
	r.restore()
	r.must(os.Mkdir(r.path("restoring"), 0o700))
	r.must(os.WriteFile(r.path("restoring/installing"), nil, 0o600))
	mustContain(t, refused(t, r.cfg), "has not finished")

	r.replay.Until.Height = 0
	r.restore()
	r.hasHeight(11)
}

func TestARestoreThatIsRefusedAtOnceLeavesTheDirectoryUsable(t *testing.T) {
	t.Parallel()
	r := newRestoring(t).withEmptyDatabase()
	refusing := r.restoration()
	refusing.Check = func() error { return archive.ErrWrongIdentity }
	if _, err := r.cfg.Restore(refusing, quiet().Logger); !errors.Is(err, archive.ErrWrongIdentity) {
		t.Errorf("got %v", err)
	}
	r.must(r.cfg.CheckRestored())
	r.hasHeight(0)
}

func TestADirectoryWithBlocksOrOfAnotherChainIsNotRestored(t *testing.T) {
	t.Parallel()
	r := newRestoring(t)
	r.replay.Until.Height = 9
	r.restore()

	r.replay.Until.Height = 0
	if err := r.try(); !errors.Is(err, node.ErrHasChain) {
		t.Errorf("got %v", err)
	}
	_, err := r.cfg.Restore(node.Restoration{Genesis: chain.Hash{1}}, quiet().Logger)
	mustContain(t, fmt.Sprint(err), "belongs to genesis "+r.chain.Hash.String())
	r.must(r.cfg.CheckRestored())
	r.hasHeight(9)
}

func TestADamagedDatabaseIsLeftToTheNode(t *testing.T) {
	t.Parallel()
	r := newRestoring(t)
	r.restore()
	manifests, err := filepath.Glob(r.path("db/MANIFEST-*"))
	r.must(err)
	for _, path := range manifests {
		r.must(os.WriteFile(path, []byte("this is not what a database has written"), 0o600))
	}

	if err := r.try(); !errors.Is(err, node.ErrHasChain) {
		t.Errorf("got %v", err)
	}
	r.must(r.cfg.CheckRestored())
}

func TestADirectoryInUseIsNotRestored(t *testing.T) {
	t.Parallel()
	r := newRestoring(t)
	identity, err := node.OpenIdentity(&r.cfg, quiet().Logger)
	r.must(err)
	defer identity.Close()

	if err := r.try(); !errors.Is(err, volume.ErrInUse) {
		t.Errorf("got %v", err)
	}
	r.must(r.cfg.CheckRestored())
}

func TestARestoreRecordsThatTheChainIsPrivate(t *testing.T) {
	t.Parallel()
	for _, private := range []bool{false, true} {
		r := newRestoring(t)
		r.private = private
		r.restore()
		if r.cfg.IsPrivate() != private {
			t.Errorf("the chain's privacy is %t, and the node's is not", private)
		}
	}
}

func TestARestoreLeavesTheIdentityAndKeepsItsAddress(t *testing.T) {
	t.Parallel()
	read := func(r *restoring) invitation.Identity {
		text, err := os.ReadFile(r.path(invitation.IdentityKey))
		r.must(err)
		identities, err := invitation.ParseIdentities(text)
		r.must(err)
		return identities[0]
	}
	r := newRestoring(t)
	public := r.restore().Identity
	if got := read(r); got.Address != public.Address || got.Keys != public.Keys {
		t.Fatalf("the file has %+v, and the keys are %+v", got, public)
	}

	text, err := invitation.MarshalIdentities(invitation.Identity{Identity: public, Announce: "node.example:8010"})
	r.must(err)
	r.must(os.WriteFile(r.path(invitation.IdentityKey), text, 0o600))
	r.must(os.RemoveAll(r.path("db")))
	r.restore()
	if got := read(r).Announce; got != "node.example:8010" {
		t.Errorf("it announces %q", got)
	}
}

func TestKeysThatTheChainKnowsDoNotSignAfterARestore(t *testing.T) {
	t.Parallel()
	const withQuorum = 1 // this validator could continue the chain alone
	key := func(use string) keys.PrivateKey { return archivetest.ValidatorKey(withQuorum, use) }
	r := newRestoring(t)
	r.must(signer.Create(vfs.Default, r.path("validator"), key("consensus"), key("vrf")))
	r.must(keys.SavePrivateFile(r.path("account.pem"), key("account")))
	r.must(keys.SavePrivateFile(r.path("node.pem"), key("peer")))

	if !r.restore().SignerStopped {
		t.Error("the keys are not reported as stopped")
	}
	network := r.start()
	network.eventually("it reports the stop", func() bool { return network.self(0).Reason == api.ReasonDoubleIdentity })
	if s := network.self(0); s.Height != 11 || s.Signed != 0 {
		t.Errorf("it has continued: %+v", s)
	}
}
