package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/pruning"
	"github.com/posnet/posnet/node/query"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/telemetry"
)

// chainNode is a node with its chain: database, peers, replica, and what the API reads of them. The stages of [process.openChain] set its
// fields, and each stage may use those of the stages before it.
type chainNode struct {
	*process
	genesis *chain.Genesis
	hash    chain.Hash
	file    []byte // the genesis file

	store        *store.Store
	blockServer  blockServer
	accountIndex *history.Index // nil: the node keeps no history of accounts
	reader       *query.Chain   // answers the API

	net     *gossip.Network
	catchup *catchup.Catchup

	loop          *loop
	changed       bool                  // the loop has something new to publish
	final         []*replica.FinalBlock // blocks that became final since the loop published last
	lastPublished atomic.Int64          // the uptime at which the loop published last

	poolAge poolAgeMarks
	steps   stepMetrics
	stakes  stakeMetrics

	missingBlock atomic.Pointer[string]        // what findMissingBlock returned last
	warnings     atomic.Pointer[[]api.Warning] // what findWarnings returned last
	dueSince     atomic.Int64                  // the uptime since which the next block is due; 0: it is not

	pruner *pruning.Pruner

	lastSignedAtStart signer.Slot   // what the validator had signed last when this process started
	signedBlocks      atomic.Uint64 // certificates since then that have a signature of this node
}

// openChain opens the database, the network and the replica, in this order. The network is silent until run starts it.
func (p *process) openChain(ctx context.Context, g *chain.Genesis) (_ *chainNode, err error) {
	c := &chainNode{
		process: p, genesis: g, hash: g.Hash(), lastSignedAtStart: p.identity.Signer.State(),
		loop: newLoop(),
	}
	c.missingBlock.Store(new(""))
	c.warnings.Store(new([]api.Warning))
	defer func() {
		if err != nil {
			err = errors.Join(err, c.close())
		}
	}()
	if c.file, err = g.MarshalFile(); err != nil {
		return nil, err
	}
	if err = c.openStore(ctx); err != nil {
		return nil, err
	}
	if err = c.openNetwork(); err != nil {
		return nil, err
	}
	if err = c.openAccountIndex(); err != nil {
		return nil, err
	}
	c.reader = query.New(query.Sources{
		Genesis: c.genesis, Hash: c.hash, Store: c.store, Accounts: c.accountIndex, Network: c.net, Self: c.identity.Public.Keys.Peer,
		Pool:       func() *mempool.Pool { return c.loop.replica.Pool() },
		Now:        time.Now,
		SyncTarget: func() (uint64, bool) { p := c.catchup.Progress(); return p.Target, behind(p) },
		Warnings:   func() []api.Warning { return *c.warnings.Load() },
		Refused:    c.countRefusal,
		Accepted:   func(n int) { c.metrics.Mempool.Accepted.Add(float64(n)) },
	})
	c.pruner = &pruning.Pruner{
		Dir: c.cfg.DataDir, Store: c.store, Metrics: c.metrics, Log: c.log, Keep: c.live.blocksToKeep, Size: c.live.diskSize.Load,
		Height: c.reader.Tip, Pinned: c.blockServer.Oldest,
	}
	if err = c.openReplica(); err != nil {
		return nil, err
	}
	return c, nil
}

// openStore opens the database. On a full disk it waits until there is room: restarting the process would not help.
func (c *chainNode) openStore(ctx context.Context) (err error) {
	options := store.Options{
		Genesis: c.hash, Logger: c.log, MemTableBytes: memTableBytes(&c.identity.Public.Address),
		OnFatal: func(err error) {
			c.log.Error("the disk failed: the process ends, and the next start continues from what is durable", "error", err)
		},
	}
	for {
		c.store, err = store.Open(vfs.Default, filepath.Join(c.cfg.DataDir, databaseDir), options.WithCaches(c.cfg.CacheBytes))
		if !errors.Is(err, store.ErrNoSpace) {
			break
		}
		if c.waits.Swap(&telemetry.Reason{Code: diskFull, Message: noRoom}) == nil {
			c.log.Error("the disk is full: the node waits for room", "doing", "open the database", "error", err)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pruning.CheckInterval):
		}
	}
	if c.waits.Swap(nil) != nil && err == nil {
		c.log.Info("there is room on the disk again")
	}
	if err != nil {
		return fmt.Errorf("open the database in %s: %w", c.cfg.DataDir, err)
	}
	c.blockServer = newBlockServer(c.store, c.log)
	return nil
}

// memTableBytes is the size of the database's memtable: about 10 MiB, a little different for each node. Nodes of a network commit the same
// bytes at the same time; with equal sizes all validators would flush and compact at once, and consensus would pause.
func memTableBytes(of *chain.Address) uint64 {
	return 8<<20 + uint64(of[0])<<14 // to 12 MiB
}

func (c *chainNode) openReplica() (err error) {
	c.loop.replica, err = replica.Open(replica.Config{
		Genesis: c.genesis, Self: c.identity.Public.Address, Key: c.identity.Public.Keys.Consensus, Signer: c.identity.Signer, Store: c.store,
		FS: vfs.Default, WALDir: filepath.Join(c.cfg.DataDir, walDir),
		Pool: mempool.Config{OnDrop: func(tx *mempool.Tx, why chain.RefusalCode) {
			c.reader.NotifyDropped(tx.ID, why)
		}},
		Ports: replica.Ports{
			Now:       func() uint64 { return uint64(time.Now().UnixMilli()) },
			Uptime:    func() uint64 { return uint64(uptime().Milliseconds()) },
			SetTimer:  c.loop.setTimer,
			Broadcast: func(kind byte, payload []byte) { c.net.Broadcast(gossip.FrameKind(kind), payload) },
			Send: func(peer string, kind byte, payload []byte) {
				c.net.Send(gossip.PeerID(peer), gossip.FrameKind(kind), payload)
			},
			PeerHeight: func(peer string, height uint64) {
				c.net.SetPeerHeight(gossip.PeerID(peer), height)
				c.catchup.Hint(height)
			},
		},
		Upgrade:  c.live.wantsUpgrade,
		Observer: c.replicaObserver(),
		Logger:   c.log,
	})
	if err != nil {
		return err
	}
	c.loop.onIteration = c.publish
	c.changed = true
	c.publish()
	return nil
}

// openAccountIndex opens the index of accounts, or deletes it.
func (c *chainNode) openAccountIndex() (err error) {
	if c.cfg.NoHistory {
		return c.store.DropAccountTxs()
	}
	c.accountIndex, err = history.Open(c.store, c.log)
	return err
}

// publish gives readers the state after an iteration of the loop.
func (c *chainNode) publish() {
	now := uptime()
	if !c.changed && now-time.Duration(c.lastPublished.Load()) < 100*time.Millisecond {
		return
	}
	c.lastPublished.Store(int64(now))
	c.changed = false
	v := c.loop.replica.View()
	switch before := c.reader.View(); {
	case !v.Due:
		c.dueSince.Store(0)
	case before == nil || !before.Due || before.Height != v.Height:
		c.dueSince.Store(int64(now))
	}
	c.reader.Publish(&v)
	c.observeView(&v)
	c.reader.NotifyFinal(c.final) // last: clients that waited can read all of the above
	clear(c.final)
	c.final = c.final[:0]
}

// run connects to peers, and runs all parts of the node until ctx ends or one fails.
func (c *chainNode) run(ctx context.Context) error {
	if err := c.startNetwork(); err != nil {
		return err
	}
	c.chain.Store(c) // from here on the API serves the chain
	if c.cfg.Started != nil {
		c.cfg.Started(Ports{API: c.ports.API, Peer: c.net.Port(), Private: c.ports.Private})
	}
	parts := []func(context.Context) error{
		c.loop.run, c.catchup.Run, c.pruner.Run, c.watchMissingBlock, c.watchWarnings, c.blockServer.expire, c.autoJoinSet, c.removeDamaged,
		func(ctx context.Context) error { return c.pruner.RunState(ctx, c.cfg.KeepVersions) },
	}
	if c.accountIndex != nil {
		parts = append(parts, c.accountIndex.Run)
	}
	all, ctx := errgroup.WithContext(ctx)
	for _, part := range parts {
		all.Go(func() error { return ignoreCancel(part(ctx)) })
	}
	return errors.Join(all.Wait(), c.net.Close())
}

// close releases what the stages have opened so far.
func (c *chainNode) close() (err error) {
	if c == nil {
		return nil
	}
	if c.net != nil {
		err = c.net.Close()
	}
	if c.loop.replica != nil {
		err = errors.Join(err, c.loop.replica.Close())
	}
	if c.accountIndex != nil {
		err = errors.Join(err, c.accountIndex.Close())
	}
	if c.store != nil {
		c.blockServer.Close() // the store waits for states that are pinned
		err = errors.Join(err, c.store.Close())
	}
	return err
}
