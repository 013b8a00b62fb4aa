package node

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/internal/measure"
	"github.com/posnet/posnet/node/internal/peerkey"
	"github.com/posnet/posnet/node/internal/peers"
	"github.com/posnet/posnet/node/internal/privacy"
	"github.com/posnet/posnet/node/internal/warnings"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// addNetwork creates the network and the catch-up, which pass frames and blocks to the loop.
func (p *process) addNetwork(c *chainNode, lastErr error) (err error) {
	key, mode := peerkey.Choose(p.identity.Peer, p.identity.Signer, lastErr)
	c.copies = &warnings.Copies{Uptime: uptime}
	view, hasHalted := c.loop.view, c.copies.ChainHasHalted
	config := p.gossipConfig(c.genesisHash, func() bool { return view().Height > 0 })
	config.Key, config.MaySign = key, mode == peerkey.Own
	config.Progress = func() (uint64, bool) { return view().Height, hasHalted() }
	config.OnCopies = c.copies.Note
	if p.cfg.PrivateChain {
		roster := peers.NewRoster(c.loop.view, c.store.StateReader())
		c.roster = roster
		c.search = &privacy.Search{View: c.loop.view, Uptime: uptime}
		config.Privacy = &gossip.Privacy{Standing: roster.Standing, Searching: c.search.Active}
		p.logAdmission(key)
	}

	admissions := measure.Admissions{Metrics: &p.metrics.Mempool}
	meter, loop := &lagMeter{view: func() *replica.View { return view().ForLag() }}, c.loop
	deliver := func(f peers.Frame) bool {
		meter.noteFrame(&f)
		return loop.enqueue(f)
	}
	c.net, err = peers.NewNetwork(peers.Config{
		Gossip:    config,
		View:      c.loop.view,
		Deliver:   deliver,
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
	c.peerKey = &peerkey.Watcher{
		Mode:    mode,
		Timeout: peerkey.Timeout(p.cfg.PrivateChain, lastErr),
		Self:    &p.identity.Public,
		Started: time.Now(),
		Halted:  c.halt.reason,
		View:    c.loop.view,
		Peers:   c.net.Peers,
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
		Target:  meter.target,
		Apply:   blocks.apply,
		Log:     p.log,
	})
	if err != nil {
		return err
	}

	meter.net, meter.catchup = c.net, c.catchup
	c.lag = meter

	if c.search != nil {
		c.search.Behind = meter.behind
		c.search.QuorumHeight = func() (uint64, bool) { return peers.QuorumHeight(c.net.Peers(), c.loop.view(), key.Public()) }
	}
	return nil
}

// gossipConfig has the key, addresses and seeds of the node, for the download of a snapshot and for the running chain.
func (p *process) gossipConfig(genesis chain.Hash, hasBlocks func() bool) gossip.Config {
	file := filepath.Join(p.cfg.DataDir, datadir.KnownPeersFile)
	known, err := textfile.Read(file, gossip.MaxKnownPeersBytes)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		p.log.Warn("known peers ignored", "error", err)
	}

	return gossip.Config{
		Key:            p.identity.Peer,
		Genesis:        genesis,
		Recovery:       p.adopter.Adopted().Fingerprint(),
		ListenIP:       p.cfg.IP,
		Port:           p.cfg.PeerPort,
		Seeds:          p.cfg.Peers,
		Service:        p.cfg.PeerService,
		Live:           p.live.Gossip,
		KnownPeers:     known,
		SaveKnownPeers: func(b []byte) error { return durable.Replace(file, b) },
		Undecided:      func() bool { return !hasBlocks() && !p.isPrivacyStated() },
		Log:            p.log,
		Metrics:        p.metrics.Peers,
	}
}

// podOf returns the name of a validator's pod, or "" unless that is known to be of this node's StatefulSet.
func (p *process) podOf(network *gossip.Network, validator chain.Address) string {
	if validator == p.identity.Public.Address {
		return p.cfg.PodName
	}

	pod, known := network.PodOf(validator)
	statefulSet, _, hasOrdinal := strings.CutLast(p.cfg.PodName, "-")
	if !known || !hasOrdinal || pod.NetworkUID != p.identity.Public.NetworkUID {
		return ""
	}
	return fmt.Sprintf("%s-%d", statefulSet, pod.Ordinal)
}
