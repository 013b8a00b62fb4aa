package node

import (
	"cmp"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/telemetry"
)

// backend is what the API serves: the identity of the node from its start, and the chain once there is one.
type backend struct{ *process }

var _ httpapi.Backend = backend{}

// Chain implements httpapi.Backend.
func (b backend) Chain() httpapi.Chain {
	if c := b.chain.Load(); c != nil {
		return c.reader
	}
	return nil // the API does not use it before the node runs
}

// Node implements httpapi.Backend.
func (b backend) Node() api.Node {
	id := &b.identity.Public
	settings := b.live.forPeers()
	_, announcedPort, _ := gossip.ParseAnnounced(settings.Announce) // 0 without one
	info := api.Node{
		Version: telemetry.Build().Version, State: httpapi.AwaitingGenesis, NetworkUID: id.NetworkUID, Ordinal: id.Ordinal, Address: id.Address,
		ConsensusKey: id.Keys.Consensus, VrfKey: id.Keys.VRF, PeerKey: id.Keys.Peer, PeerID: b.peerID, P2pPort: cmp.Or(announcedPort, b.cfg.PeerPort),
		ListenPort: b.cfg.PeerPort, Announced: settings.Announce, Owner: settings.Owner,
		Protocol: &api.Protocol{Known: chain.HeaderVersion}, Signed: new(uint64),
	}
	c := b.chain.Load()
	if c == nil {
		if g := b.genesis.Load(); g != nil {
			info.State, info.ChainID, info.GenesisHash = httpapi.Starting, g.ChainID, g.Hash().String()
			if why := b.startDelay(); why != nil {
				info.Reason, info.Message = why.Code, why.Message
			}
		}
		return info
	}
	v := c.reader.View()
	info.Protocol.Version = v.Params.Version()
	if u := b.live.wantsUpgrade(); u.Version > info.Protocol.Version {
		info.Protocol.Upgrade = u.Height
	}
	info.ChainID, info.GenesisHash, info.Height, info.Validator = c.genesis.ChainID, c.hash.String(), v.Height, v.Validator
	if i, ok := v.Set.Index(id.Address); ok {
		info.Stake = api.Units(v.Set.At(i).Stake)
	}
	info.P2pPort, info.ListenPort, info.FirstHeight = cmp.Or(announcedPort, c.net.Port()), c.net.Port(), c.store.Base()
	*info.Signed = c.signedBlocks.Load()
	if u := c.pruner.Usage(); u != nil {
		info.Disk = &api.Disk{UsedBytes: u.Used, SizeBytes: u.Size, FreeBytes: u.Free}
		if u.FullIn >= 0 {
			info.Disk.FullInSeconds = new(uint64(u.FullIn / time.Second))
		}
	}
	for _, a := range c.net.IPs(b.cfg.Addresses) {
		info.Addresses = append(info.Addresses, a.String())
	}
	info.Warnings = *c.warnings.Load()
	info.State, info.Reason, info.Message = c.runningState(v)
	return info
}

// runningState returns the state of a node that has its chain, and the most important reason why it does not work normally.
func (c *chainNode) runningState(v *replica.View) (state, reason, message string) {
	halted, missing, unheard, progress := c.halted.Load(), *c.missingBlock.Load(), c.unheard(v), c.catchup.Progress()
	switch {
	case halted != nil:
		state, reason, message = httpapi.Stopped, halted.Code, halted.Message
	case v.DiskFull:
		state, reason, message = httpapi.Running, diskFull, noRoom
	case behind(progress) && missing != "":
		return httpapi.CatchingUp, reasonHistoryMissing, missing
	case behind(progress):
		return httpapi.CatchingUp, "", fmt.Sprintf("at height %d of %d", progress.Height, progress.Target)
	case missing != "":
		state, reason, message = httpapi.Running, reasonHistoryMissing, missing
	case unheard != "":
		return httpapi.Running, reasonAwaitingValidators, unheard
	default:
		return httpapi.Running, "", ""
	}
	if unheard != "" {
		message += "; " + unheard
	}
	return state, reason, message
}

// Attest implements httpapi.Backend.
func (b backend) Attest(nonce []byte) (chain.Attestation, error) {
	if len(b.cfg.CeremonySecret) == 0 {
		return chain.Attestation{}, httpapi.ErrNoCeremony
	}
	if len(nonce) != chain.NonceBytes {
		return chain.Attestation{}, chain.Refuse(chain.RefusedMalformed, "a nonce has %d bytes, not %d", chain.NonceBytes, len(nonce))
	}
	return chain.Attest(b.cfg.CeremonySecret, nonce, &b.identity.Public), nil
}

// Genesis implements httpapi.Backend.
func (b backend) Genesis() []byte {
	if c := b.chain.Load(); c != nil {
		return c.file
	}
	if g := b.genesis.Load(); g != nil {
		if file, err := g.MarshalFile(); err == nil {
			return file
		}
	}
	return nil
}
