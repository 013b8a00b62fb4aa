package node

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/node/catchup"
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

// ready is the readiness probe: the node has reached the height that validators with more than a third of the stake claim, and since its
// start has heard enough validators to sign again. Validators that stop later do not change that: the nodes of a halted chain stay ready,
// but a node that starts during the halt does not become ready. A node whose own validator was stopped permanently is ready, too.
func (p *process) ready(context.Context) []telemetry.Reason {
	c := p.chain.Load()
	switch {
	case p.stopping.Load():
		return []telemetry.Reason{{Code: "Stopping", Message: "the node is shutting down"}}
	case c == nil && p.genesis.Load() != nil:
		if why := p.startDelay(); why != nil {
			return []telemetry.Reason{*why}
		}
		return []telemetry.Reason{{Code: httpapi.Starting, Message: "the node opens its files"}}
	case c == nil:
		return []telemetry.Reason{{Code: httpapi.AwaitingGenesis, Message: "the node waits for its genesis"}}
	}
	if at := c.catchup.Progress(); behind(at) {
		return []telemetry.Reason{{Code: httpapi.CatchingUp, Message: fmt.Sprintf("at height %d of %d", at.Height, at.Target)}}
	}
	v := c.reader.View()
	if v.HeardQuorum {
		return nil
	}
	reasons := []telemetry.Reason{{Code: reasonAwaitingValidators, Message: c.unheard(v)}}
	if v.DiskFull { // it handles no messages until there is room
		reasons = append(reasons, telemetry.Reason{Code: diskFull, Message: noRoom})
	}
	return reasons
}

// diskFull is the reason of a node without room to continue, and noRoom its message.
const (
	diskFull = "DiskFull"
	noRoom   = "no room on the disk of the data directory: the node signs and commits nothing until there is"
)

// behind reports whether a node is below the height that validators with more than a third of the stake claim. One block does not count, nor
// half a second.
func behind(p catchup.Progress) bool {
	return p.Target > p.Height+1 && time.Since(p.Since) > 500*time.Millisecond
}

// reasonAwaitingValidators is the reason of a node that has not heard enough validators since its start. Health checks of Argo CD use the string.
const reasonAwaitingValidators = "Listening"

// missingValidators lists the validators that a node waits for, those with the most stake first; "" once it has heard enough.
func missingValidators(v *replica.View) string {
	if len(v.Missing) == 0 {
		return ""
	}
	return fmt.Sprintf("not heard since the start: %s; needed are validators with more than two thirds of the stake, heard are those of %s of %s POS",
		heaviest(v.Missing), chain.FormatPOS(v.Responded), chain.FormatPOS(v.Set.Total()))
}

// unheard is missingValidators with the errors of the connections to seeds.
func (c *chainNode) unheard(v *replica.View) string {
	if text := missingValidators(v); text != "" {
		return strings.Join(append([]string{text}, c.net.SeedErrors()...), "; ")
	}
	return ""
}
