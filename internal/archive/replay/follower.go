package replay

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/store"
)

const (
	// pruneEvery is the number of blocks after which old versions of the state tree are removed.
	pruneEvery = 256
	// dropEvery is the number of bytes of blocks after which [follower.dropBlocks] removes old ones.
	dropEvery = 256 << 20
)

// invalidBlockError is a fault of a block, and not of the disk.
type invalidBlockError struct{ error }

// follower is a replica without peers, timers or a validator.
type follower struct {
	store   *store.Store
	signer  *signer.Signer
	replica *replica.Replica
	added   int // bytes of blocks since old ones were last removed
}

// openFollower continues the database in dir, or begins one at the genesis.
func openFollower(dir string, g *chain.Genesis, recoveries *recovery.List) (_ *follower, err error) {
	f := &follower{}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.close())
		}
	}()

	f.store, err = store.Open(unsynced, dir, store.Options{Genesis: g.Hash()})
	if err != nil {
		return nil, err
	}
	if err := replica.Initialize(f.store, g); err != nil {
		return nil, err
	}
	if recoveries != nil {
		if err := f.store.SetRecoveries(recoveries.MarshalFile()); err != nil {
			return nil, err
		}
	}

	memory := vfs.NewMem()
	f.signer, err = newIdleSigner(memory)
	if err != nil {
		return nil, err
	}
	f.replica, err = replica.Open(replica.Config{
		Genesis:  g,
		Signer:   f.signer,
		Store:    f.store,
		FS:       memory,
		WALDir:   "wal",
		Ports:    idlePorts(),
		Observer: idleObserver(),
		Upgrade:  func() replica.Upgrade { return replica.Upgrade{} },
		Logger:   slog.New(slog.DiscardHandler),
	})
	return f, err
}

// newIdleSigner returns a signer with new keys, which are in no validator set.
func newIdleSigner(memory vfs.FS) (*signer.Signer, error) {
	consensusKey, _ := keys.Generate(nil) // crypto/rand never fails
	vrfKey, _ := keys.Generate(nil)
	if err := signer.Create(memory, "validator", consensusKey, vrfKey); err != nil {
		return nil, err
	}
	return signer.Open(memory, "validator")
}

func idlePorts() replica.Ports {
	return replica.Ports{
		Now:           func() uint64 { return uint64(time.Now().UnixMilli()) },
		Uptime:        func() uint64 { return 0 },
		SetTimer:      func(consensus.Timer, uint64) {},
		Broadcast:     func(byte, []byte) {},
		Send:          func(string, byte, []byte) {},
		BroadcastSeal: func(_, _ []byte) {},
	}
}

func idleObserver() replica.Observer {
	return replica.Observer{
		Decided:     func(replica.FinalBlock) {},
		Equivocated: func(*chain.Evidence) {},
		Halted:      func(_, _ string) {},
	}
}

// apply verifies, executes and commits the next block. The error may be an [invalidBlockError].
func (f *follower) apply(ctx context.Context, b *archive.Block) error {
	err := f.replica.ApplyCertified(b.Raw, b.Certificate)
	if errors.Is(err, replica.ErrHostile) {
		return invalidBlockError{fmt.Errorf("its block %d is not a final block of this chain: %w", b.Header.Height, causeOf(err))}
	}
	if err != nil {
		return err
	}
	f.added += len(b.Raw)

	if b.Header.Height%pruneEvery != 0 {
		return nil
	}
	return f.pruneTree(ctx)
}

// pruneTree removes the old versions of the state tree, and frees their space if the disk has room for that.
func (f *follower) pruneTree(ctx context.Context) error {
	for more := true; more; {
		var err error
		if more, err = f.store.Prune(1); err != nil {
			return err
		}
	}

	if err := f.store.CountRecords(ctx); err != nil {
		return err
	}
	if err := f.store.FilterTickets(ctx); err != nil {
		return err
	}
	if err := f.store.ReclaimTree(ctx); !errors.Is(err, store.ErrNoSpace) {
		return err
	}
	return nil
}

// causeOf removes [replica.ErrHostile] from an error, because its text is about peers.
func causeOf(err error) error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		causes := joined.Unwrap()
		return causes[len(causes)-1]
	}
	return err
}

// executed returns the hash and the validators of a block in the database.
func (f *follower) executed(height uint64) (chain.Hash, *stake.Set, error) {
	raw, err := f.store.Block(height)
	if err != nil {
		return chain.Hash{}, nil, err
	}
	header, err := chain.CutHeader(raw)
	if err != nil {
		return chain.Hash{}, nil, err
	}
	_, set, err := replica.ReadDraw(f.store, height)
	return chain.Sum(header), set, err
}

// scheduledSet returns the validators that the state has for the next block, which has a height.
func (f *follower) scheduledSet(height uint64) (*stake.Set, error) {
	var sets []ledger.SetEntry
	if _, err := ledger.Load(f.store.StateReader(), ledger.SetsKey(), &sets); err != nil {
		return nil, err
	}
	return ledger.SetAt(sets, height, nil)
}

// dropBlocks removes the blocks below a height now and then, so that verifying a long chain needs little disk.
func (f *follower) dropBlocks(ctx context.Context, below uint64) error {
	if f.added < dropEvery {
		return nil
	}
	f.added = 0

	for f.store.Base() < below {
		if _, err := f.store.DropBlocks(below, replica.History()); err != nil {
			return err
		}
	}
	return f.store.FreeDropped(ctx)
}

// close releases what has been opened so far.
func (f *follower) close() (err error) {
	if f.replica != nil {
		err = f.replica.Close()
	}
	if f.signer != nil {
		err = errors.Join(err, f.signer.Close())
	}
	if f.store != nil {
		err = errors.Join(err, f.store.Close())
	}
	return err
}
