package node

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/adoption"
	"github.com/posnet/posnet/node/internal/livesettings"
	"github.com/posnet/posnet/node/internal/pruning"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/snapshot"
	"github.com/posnet/posnet/pkg/telemetry"
)

// status is what the API and the probes know of a node: its identity, how far its start has come, and its chain once
// that runs. Any goroutine may use it.
type status struct {
	cfg    *Config
	live   *livesettings.Settings
	self   *chain.Identity
	peerID string

	adopter *adoption.Adopter
	reports pacer // of the reports for a recovery

	// The stages of a run set these, in this order.
	genesis  atomic.Pointer[chain.Genesis]    // nil until the node has a genesis
	waiting  atomic.Pointer[telemetry.Reason] // why the node cannot open its chain now, or nil
	download atomic.Pointer[snapshot.Stats]   // the progress of a snapshot, or nil if no download has begun
	chain    atomic.Pointer[chainNode]        // nil until the network is started
	stopping atomic.Bool                      // the servers are shutting down

	downloadIgnoresPeers atomic.Bool // some peers of the download are private, and the node takes nothing from them
}

var _ httpapi.Backend = (*status)(nil)

func newStatus(cfg *Config, live *livesettings.Settings, self *chain.Identity) *status {
	return &status{
		cfg: cfg, live: live, self: self, peerID: gossip.IDOf(self.Keys.Peer).String(),
		adopter: adoption.New(cfg.DataDir, live, cfg.Log.Logger), reports: newPacer(),
	}
}

// Chain implements httpapi.Backend.
func (s *status) Chain() httpapi.Chain {
	if c := s.chain.Load(); c != nil {
		return c.served
	}
	return nil // the API does not use it before the node runs
}

// Node implements httpapi.Backend.
func (s *status) Node() api.Node {
	settings := s.live.Gossip()
	info := api.Node{
		Version:      telemetry.Build().Version,
		State:        api.StateAwaitingGenesis,
		NetworkUID:   s.self.NetworkUID,
		Ordinal:      s.self.Ordinal,
		Address:      s.self.Address,
		ConsensusKey: s.self.Keys.Consensus,
		VrfKey:       s.self.Keys.VRF,
		PeerKey:      s.self.Keys.Peer,
		PeerID:       s.peerID,
		ListenPort:   s.cfg.PeerPort,
		Announced:    settings.Announce,
		Owner:        settings.Owner,
		Private:      s.cfg.PrivateChain,
		ClientsHash:  s.live.ClientsHash(),
		Protocol:     &api.Protocol{Known: chain.HeaderVersion},
		Signed:       new(uint64),
	}

	if c := s.chain.Load(); c != nil {
		s.describeRunning(&info, c)
	} else if genesis := s.genesis.Load(); genesis != nil {
		s.describeStarting(&info, genesis)
	}

	info.Recovery, info.RefusedRecovery = s.describeRecovery(), s.adopter.Refused()

	_, announcedPort, _ := gossip.ParseAnnounced(settings.Announce) // 0 if none is announced
	info.P2pPort = cmp.Or(announcedPort, info.ListenPort)
	return info
}

// describeStarting adds what is known of a node that has a genesis and no chain yet.
func (s *status) describeStarting(info *api.Node, genesis *chain.Genesis) {
	info.State = api.StateStarting
	info.ChainID = genesis.ChainID
	info.GenesisHash = genesis.Hash().String()
	if why, download := s.startDelay(); why != nil {
		info.Reason, info.Message, info.Download = why.Code, why.Message, download
	}
}

// describeRunning adds what is known of a node that has its chain.
func (s *status) describeRunning(info *api.Node, c *chainNode) {
	v := c.reader.View()
	info.ChainID = c.genesis.ChainID
	info.GenesisHash = c.genesisHash.String()
	info.Height = v.Height
	info.FirstHeight = c.store.Base()
	info.Disk = describeDisk(c.pruner.Usage())

	info.Protocol.Version = v.Protocol
	if u := s.live.Upgrade(); u.Version > info.Protocol.Version {
		info.Protocol.Upgrade, info.Protocol.Wanted = u.Height, u.Version
	}
	if v.Height == 0 && c.genesis.Protocol > v.Protocol {
		info.Protocol.Upgrade, info.Protocol.Wanted = 1, c.genesis.Protocol
	}

	if wrong := c.account.wrong.Load(); wrong != nil {
		info.Address = wrong.Registered // an operator would take another address for the successor of a lost validator
	}
	info.Validator = v.Validator
	info.Signed = new(c.recorder.SignedBlocks())
	if i, member := v.Set.Index(s.self.Address); member {
		info.Stake = api.Units(v.Set.At(i).Stake)
	}

	info.PeerID = c.net.ID().String() // it may be a temporary one
	info.ListenPort = c.net.Port()
	for _, ip := range c.net.IPs(s.cfg.Addresses) {
		info.Addresses = append(info.Addresses, ip.String())
	}

	info.Warnings = publicWarnings(c.warnings.Current())
	info.State, info.Reason, info.Message = c.conditions(v).state()
}

// publicWarnings omits the warning that would tell a stranger where to copy a private chain: /node needs no token.
func publicWarnings(all []api.Warning) []api.Warning {
	return slices.DeleteFunc(slices.Clone(all), func(w api.Warning) bool { return w.Reason == api.WarningPeerNotPrivate })
}

// describeDisk returns nil until the disk has been measured.
func describeDisk(u *pruning.Usage) *api.Disk {
	if u == nil {
		return nil
	}
	disk := &api.Disk{UsedBytes: u.Used, SizeBytes: u.Size, FreeBytes: u.Free, StateBytes: &u.State, PrunableBytes: &u.Prunable}
	if u.WaitsForBackup {
		disk.WaitsForBackup = new(true)
	}
	if u.FullIn >= 0 {
		disk.FullInSeconds = new(uint64(u.FullIn / time.Second))
	}
	return disk
}

// Attest implements httpapi.Backend.
func (s *status) Attest(nonce []byte) (chain.Attestation, error) {
	if len(s.cfg.CeremonySecret) == 0 {
		return chain.Attestation{}, httpapi.ErrNoCeremony
	}
	if len(nonce) != chain.NonceBytes {
		err := chain.Refuse(chain.RefusedMalformed, "a nonce has %d bytes, not %d", chain.NonceBytes, len(nonce))
		return chain.Attestation{}, err
	}
	return chain.Attest(s.cfg.CeremonySecret, nonce, s.self), nil
}

// Genesis implements httpapi.Backend.
func (s *status) Genesis() []byte {
	if c := s.chain.Load(); c != nil {
		return c.genesisFile
	}
	genesis := s.genesis.Load()
	if genesis == nil {
		return nil
	}
	file, err := genesis.MarshalFile()
	if err != nil {
		return nil
	}
	return file
}

// describeRecovery returns how far the node is with the recovery that it has adopted last, or nil if there is none.
func (s *status) describeRecovery() *api.RecoveryStatus {
	if c := s.chain.Load(); c != nil {
		return c.reader.Recovery()
	}

	record := s.adopter.Adopted().Newest()
	if record == nil {
		return nil
	}
	return &api.RecoveryStatus{Fingerprint: record.ID, BlockHeight: record.BlockHeight(), Pending: true}
}

// recoveryReport is [httpapi.Options].Recovery. The API calls it only when the node has its chain. A report
// reads the whole consensus log on the event loop, and any client may ask for one.
func (s *status) recoveryReport(ctx context.Context, withStakers bool) (report *recovery.Report, err error) {
	err = s.reports.run(ctx, func() error {
		report, err = s.chain.Load().loop.report(ctx, withStakers)
		return err
	})
	return report, err
}
