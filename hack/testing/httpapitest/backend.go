package httpapitest

import (
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/history"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// PeerID is the libp2p peer id of every peer.
const PeerID = "12D3KooWCdfSXUxFHtpSDfoPCrXoHDEDbWNBYQRwAJFdYgwxU3Nn"

var _ httpapi.Backend = (*Solo)(nil)

// Chain implements httpapi.Backend.
func (s *Solo) Chain() httpapi.Chain { return s }

// Node implements httpapi.Backend.
func (s *Solo) Node() api.Node {
	n := api.Node{
		Version: "v0.0.0-test", State: s.State, NetworkUID: "uid", Ordinal: 2,
		Address: s.Validator.Public(), ConsensusKey: s.consensus.Public(), VrfKey: s.vrf.Public(), PeerKey: s.peer.Public(),
		PeerID: PeerID, P2pPort: 8010, Protocol: &api.Protocol{}, Signed: new(uint64), Warnings: s.Warnings, Owner: s.Owner,
	}
	if s.State == api.StateAwaitingGenesis {
		return n
	}
	n.FirstHeight = max(1, s.store.Base())
	n.ChainID, n.GenesisHash, n.Height, n.Validator, n.Stake = s.genesis.ChainID, s.hash.String(), s.Tip(), true, 25*chain.UnitsPerPOS
	n.Addresses = []string{"10.0.0.7", "fd00::7"}
	return n
}

// Attest implements httpapi.Backend.
func (s *Solo) Attest(nonce []byte) (chain.Attestation, error) {
	if s.Ceremony == nil {
		return chain.Attestation{}, httpapi.ErrNoCeremony
	}
	id := chain.Identity{NetworkUID: "uid", Ordinal: 2, Address: s.Validator.Public(), Keys: s.keys()}
	msg := chain.IdentityMessage(&id)
	id.AccountProof, id.ConsensusProof = s.Validator.Sign(msg), s.consensus.Sign(msg)
	id.VRFProof, id.PeerProof = s.vrf.Sign(msg), s.peer.Sign(msg)
	return chain.Attest(s.Ceremony, nonce, &id), nil
}

// Genesis implements httpapi.Backend.
func (s *Solo) Genesis() []byte {
	if s.State == api.StateAwaitingGenesis {
		return nil
	}
	b, err := s.genesis.MarshalFile()
	s.must(err)
	return b
}

// Freshness implements httpapi.Chain.
func (s *Solo) Freshness() httpapi.Freshness {
	now := s.reader.Freshness()
	now.Synced = !s.CutOff
	if s.Losses != nil {
		now.Losses = s.Losses.Mark()
	}
	return now
}

// Status implements httpapi.Chain.
func (s *Solo) Status() api.Status {
	status := s.reader.Status()
	if s.Losses != nil {
		status.Losses = s.Losses
	}
	return status
}

// NearCapacity implements httpapi.Chain.
func (s *Solo) NearCapacity() bool { return s.Full || s.reader.NearCapacity() }

// History implements httpapi.Chain.
func (s *Solo) History(ctx context.Context, q httpapi.HistoryQuery) (*httpapi.HistoryPage, error) {
	page, err := s.reader.History(ctx, q)
	if err != nil || s.PayoutsFrom <= page.PayoutsFrom {
		return page, err
	}
	page.PayoutsFrom = s.PayoutsFrom
	for i := range page.Entries {
		e := &page.Entries[i]
		e.Payouts = slices.DeleteFunc(e.Payouts, func(p api.Payout) bool { return p.Height < s.PayoutsFrom })
	}
	page.Entries = slices.DeleteFunc(page.Entries, func(e httpapi.HistoryEntry) bool { return e.Tx == nil && len(e.Payouts) == 0 })
	return page, nil
}

// Entries implements httpapi.Chain.
func (s *Solo) Entries(ctx context.Context, q api.EntryQuery) (*api.EntryPage, error) {
	if s.PayoutsFrom <= s.store.PayoutsFrom() {
		return s.reader.Entries(ctx, q)
	}
	if at, err := history.ParsePosition(q.Cursor, s.hash); err == nil && at.Height < s.PayoutsFrom {
		return nil, httpapi.BeforeHistory{First: s.PayoutsFrom}
	}

	first := time.UnixMilli(int64(s.View().Time) + 1)
	if b, err := s.BlockAt(ctx, s.PayoutsFrom); err == nil {
		first = time.UnixMilli(int64(b.Block.Header.Time))
	}
	if q.Since.Before(first) {
		q.Since = first
	}

	page, err := s.reader.Entries(ctx, q)
	if err != nil {
		return nil, err
	}
	page.FirstHeight = s.PayoutsFrom
	return page, nil
}

// Peers implements httpapi.Chain.
func (s *Solo) Peers() []api.Peer {
	since := api.TimeOfMillis(Time)
	return []api.Peer{
		{PeerID: PeerID, Address: "/ip4/127.0.0.1/udp/8011/quic-v1", Direction: "outbound", Validator: s.Spare.String(), Height: 3, ConnectedSince: since, LatencyMs: 1.5, Owner: s.Owner},
		{PeerID: PeerID, Address: "/ip4/127.0.0.1/tcp/8012", Direction: "inbound", ConnectedSince: since},
	}
}

// offline is a network without peers.
type offline struct{ solo *Solo }

func (offline) Peers() []gossip.Peer { return nil }
func (offline) PublishTxs(...[]byte) {}

func (o offline) OwnerOf(key chain.PublicKey) string {
	if key == o.solo.peer.Public() {
		return o.solo.Owner
	}
	return ""
}
