package node

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/internal/feed"
	"github.com/posnet/posnet/node/join"
	"github.com/posnet/posnet/node/measure"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/pruning"
	"github.com/posnet/posnet/node/query"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/textfile"
	"github.com/posnet/posnet/node/warnings"
)

// openChain opens the database, creates the parts of the node, and lets the replica recover. No part runs yet, and the
// network is not started. trustedTime is the result of [process.joinBySnapshot], and lastErr has ended the previous run.
func (p *process) openChain(
	ctx context.Context, genesis *chain.Genesis, trustedTime uint64, lastErr error,
) (_ *chainNode, err error) {
	file, err := genesis.MarshalFile()
	if err != nil {
		return nil, err
	}
	c := &chainNode{
		genesis:     genesis,
		genesisHash: genesis.Hash(),
		genesisFile: file,
		loop:        newLoop(),
		halt:        &halt{metrics: &p.metrics.Validator},
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.close())
		}
	}()

	c.store, err = p.openStore(ctx, c.genesisHash)
	if err != nil {
		return nil, err
	}
	c.blockServer = peers.NewBlockServer(c.store, genesis, p.adopter.adopted.Load, p.log)
	if err := p.syncRecoveries(c.store, genesis); err != nil {
		return nil, err
	}

	if err := p.addNetwork(c, lastErr); err != nil {
		return nil, err
	}
	c.accountIndex, err = p.openAccountIndex(c.store)
	if err != nil {
		return nil, err
	}
	p.addReporting(c, trustedTime)
	p.addMaintenance(c)

	if err := p.openReplica(c); err != nil {
		return nil, err
	}
	if err := p.markPrivacy(c.store); err != nil {
		return nil, err
	}
	p.logNextStep(c.loop.view())
	return c, nil
}

// addNetwork creates the network and the catch-up, which pass frames and blocks to the loop.
func (p *process) addNetwork(c *chainNode, lastErr error) (err error) {
	key, mode := choosePeerKey(p.identity, lastErr)
	config := p.gossipConfig(c.genesisHash)
	config.Key = key
	if p.cfg.PrivateChain {
		roster := peers.NewRoster(c.loop.view, c.store.StateReader())
		c.search = &search{view: c.loop.view}
		config.Privacy = &gossip.Privacy{Standing: roster.Standing, Searching: c.search.active}
		p.logAdmission(key)
	}

	admissions := measure.Admissions{Metrics: &p.metrics.Mempool}
	c.net, err = peers.NewNetwork(peers.Config{
		Gossip:    config,
		View:      c.loop.view,
		Deliver:   c.loop.enqueue,
		Connected: c.loop.peerUp,
		Pool:      c.loop.pool,
		Accepted:  admissions.Accepted,
		Refused:   admissions.Refused,
		Blocks:    c.blockServer,
		Log:       p.log,
	})
	if err != nil {
		return err
	}
	c.peerKey = &peerKeyWatcher{
		mode:     mode,
		patience: cutOffPatience(p.cfg.PrivateChain, lastErr),
		self:     &p.identity.Public,
		started:  time.Now(),
		halt:     c.halt,
		view:     c.loop.view,
		peers:    c.net.Peers,
	}

	trust, err := p.cfg.trust()
	if err != nil {
		return err
	}
	blocks := &applier{
		loop:    c.loop,
		halt:    c.halt,
		genesis: c.genesisHash,
		trust:   trust,
		metrics: &p.metrics.Catchup,
		log:     p.log,
	}
	c.catchup, err = peers.NewCatchup(peers.CatchupConfig{
		Network: c.net,
		View:    c.loop.view,
		Apply:   blocks.apply,
		Log:     p.log,
	})
	if err != nil {
		return err
	}

	if c.search != nil {
		c.search.progress = c.catchup.Progress
		c.search.confirmed = func() bool { return peers.ConfirmHeight(c.net.Peers(), c.loop.view(), key.Public()) }
	}
	return nil
}

// gossipConfig has the key, addresses and seeds of the node, for the download of a snapshot and for the running chain.
func (p *process) gossipConfig(genesis chain.Hash) gossip.Config {
	file := filepath.Join(p.cfg.DataDir, knownPeersFile)
	known, err := textfile.Read(file, gossip.MaxKnownPeersBytes)
	if ignoreMissing(err) != nil {
		p.log.Warn("known peers ignored", "error", err)
	}

	return gossip.Config{
		Key:            p.identity.Peer,
		Genesis:        genesis,
		Recovery:       p.adopter.adopted.Load().Fingerprint(),
		ListenIP:       p.cfg.IP,
		Port:           p.cfg.PeerPort,
		Seeds:          p.cfg.Peers,
		Service:        p.cfg.PeerService,
		Live:           p.live.forPeers,
		KnownPeers:     known,
		SaveKnownPeers: func(b []byte) error { return writeDurably(file, b) },
		Log:            p.log,
		Metrics:        p.metrics.Peers,
	}
}

// openAccountIndex opens the index of accounts. With [Config.NoHistory] it deletes the index and returns nil.
func (p *process) openAccountIndex(db *store.Store) (*history.Index, error) {
	if p.cfg.NoHistory {
		return nil, db.DropAccountTxs()
	}
	return history.Open(db, p.log)
}

// addReporting creates the parts that report on the chain: warnings, the reader of the API, and metrics.
func (p *process) addReporting(c *chainNode, trustedTime uint64) {
	self := &p.identity.Public
	signedAtStart := p.identity.Signer.State()
	progress := c.catchup.Progress

	c.warnings = warnings.NewMonitor(warnings.Config{
		Self:         self.Address,
		SignedHeight: signedAtStart.Height,
		TrustedTime:  trustedTime,
		View:         c.loop.view,
		Behind:       func() bool { return behind(progress()) },
		Network:      c.net,
		Uptime:       uptime,
		Log:          p.log,

		RestoredHeight: p.cfg.readOrigin().Height,
		HasSeeds:       len(p.cfg.Peers) > 0,
	})

	admissions := measure.Admissions{Metrics: &p.metrics.Mempool}
	started := time.Now()
	c.reader = query.New(query.Sources{
		Genesis:  c.genesis,
		Hash:     c.genesisHash,
		Store:    c.store,
		Pool:     c.loop.pool,
		Accounts: c.accountIndex,
		Network:  c.net,
		Self:     self.Keys.Peer,
		Private:  p.cfg.PrivateChain,
		Now:      time.Now,
		SyncTarget: func() (uint64, bool) {
			at := progress()
			return at.Target, behind(at)
		},
		Warnings: c.warnings.Current,
		Accepted: admissions.Accepted,
		Refused:  admissions.Refused,

		MayHashCursors: func() bool { return c.mayHashCursors(started) },
	})
	c.served = &servedChain{Chain: c.reader, search: c.search, peerID: c.net.ID().String(), otherRecoveries: c.net.OtherRecoveries}
	reader := c.reader // no part refers back to c
	c.feed = &feed.Feed{
		Genesis:     c.genesis,
		GenesisHash: c.genesisHash,
		Private:     p.cfg.PrivateChain,
		Store:       c.store,
		States:      c.blockServer.Source,
		Synced:      func() bool { return reader.Freshness().Synced },
		CatchingUp:  func() bool { return behind(progress()) },
		Recoveries:  func() *recovery.List { return reader.View().Recoveries },
	}

	c.recorder = measure.NewRecorder(measure.Config{
		Metrics:       p.metrics,
		Log:           p.log,
		Self:          self.Address,
		Signed:        p.identity.Signer.State,
		SignedAtStart: signedAtStart,
		Store:         c.store,
		Pool:          c.loop.pool,
		SyncTarget:    func() uint64 { return progress().Target },
		Upgrade:       p.live.wantsUpgrade,
		Owners:        c.reader.Owners,
		Peers:         c.net.Peers,
		Privacy:       c.reader.Privacy,
		Watched:       func() []chain.Address { return *p.live.watched.Load() },
		Account:       c.reader.Account,
	})
}

// addMaintenance creates the parts that act on their own: they free disk space, replace a state that is too old,
// fetch a missing proof, and enter the validator set.
func (p *process) addMaintenance(c *chainNode) {
	backup := &pruning.Backup{
		Store:      c.store,
		HeightOf:   c.store.HeightOf,
		Mark:       p.live.archived.Load,
		PeerHeight: func() uint64 { return highestOf(c.net.Peers()) },
		Metrics:    p.metrics,
		Log:        p.log,
	}
	c.pruner = &pruning.Pruner{
		Dir:     p.cfg.DataDir,
		Store:   c.store,
		Metrics: p.metrics,
		Log:     p.log,
		Keep:    p.live.blocksToKeep,
		Size:    p.live.diskSize.Load,
		Height:  c.reader.Tip,
		Pinned:  c.blockServer.Oldest,
		Unpin:   c.blockServer.Release,
		Backup:  backup,
	}
	c.missingBlock = join.NewWatcher(join.WatcherConfig{
		Height:      c.reader.Tip,
		Peers:       c.net.Peers,
		Trust:       p.live.trusted.Load,
		Prunes:      p.live.prunes,
		Backup:      backup,
		HasOperator: p.cfg.NetworkUID != "",
		Log:         p.log,
	})
	c.proofKeeper = &join.ProofKeeper{
		Genesis:    c.genesis,
		Store:      c.store,
		Recoveries: p.adopter.adopted.Load,
		Peers:      c.net,
		Log:        p.log,
	}
	c.entrant = &entrant{
		identity: p.identity,
		genesis:  c.genesisHash,
		register: p.live.register.Load,
		progress: c.catchup.Progress,
		loop:     c.loop,
		reader:   c.reader,
		log:      p.log,
	}
}

// highestOf returns the greatest height that a peer reports, or 0.
func highestOf(connected []gossip.Peer) (height uint64) {
	for _, peer := range connected {
		height = max(height, peer.Height)
	}
	return height
}

// openReplica completes the loop with its publisher and its replica, and publishes the first view. It comes last
// because the replica calls the other parts while it recovers from its log.
func (p *process) openReplica(c *chainNode) (err error) {
	c.loop.publisher = &publisher{
		self:         p.identity.Public.Address,
		reader:       c.reader,
		recorder:     c.recorder,
		warnings:     c.warnings,
		halt:         c.halt,
		net:          c.net,
		peerKey:      c.peerKey,
		blockServer:  c.blockServer,
		accountIndex: c.accountIndex,
		changed:      true, // so that the first view is published
	}

	reader := c.reader // OnDrop must not refer to c
	config := p.replicaConfig(c.store, c.genesis)
	config.Pool.OnDrop = func(tx *mempool.Tx, why chain.RefusalCode) { reader.NotifyDropped(tx.ID, why) }
	config.Pool.OnFinal = measure.Admissions{Metrics: &p.metrics.Mempool}.Final
	config.Ports = replicaPorts(c.loop, c.net, c.catchup.Hint)
	config.Upgrade = p.live.wantsUpgrade
	config.ResumeAbove = p.live.permissionToResume
	config.ChainBegun = p.live.chainHasBegun
	config.Observer = c.loop.publisher.observer()
	c.loop.replica, err = replica.Open(config)
	if err != nil {
		return err
	}

	c.loop.publish()
	return nil
}

// replicaPorts gives the replica its clocks, its timers and its way to the peers. hint is told each height that a peer
// claims.
func replicaPorts(l *loop, net *gossip.Network, hint func(height uint64)) replica.Ports {
	return replica.Ports{
		Now:       func() uint64 { return uint64(time.Now().UnixMilli()) },
		Uptime:    func() uint64 { return uint64(uptime().Milliseconds()) },
		SetTimer:  l.setTimer,
		Broadcast: func(kind byte, payload []byte) { net.Broadcast(gossip.FrameKind(kind), payload) },
		Send: func(peer string, kind byte, payload []byte) {
			net.Send(gossip.PeerID(peer), gossip.FrameKind(kind), payload)
		},
		BroadcastDraft: net.BroadcastDraft,
		BroadcastSeal:  net.BroadcastSeal,
		PeerHeight: func(peer string, height uint64) {
			net.SetPeerHeight(gossip.PeerID(peer), height)
			hint(height)
		},
	}
}
