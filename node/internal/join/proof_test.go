package join

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/stake"
)

// term is the number of blocks after which the only validator of an [agedChain] is replaced.
const term = 1_000_000

// agedChain makes the blocks of a chain as they are read.
type agedChain struct {
	t       *testing.T
	genesis *chain.Genesis
}

func validatorAt(height uint64) (stake.Validator, keys.PrivateKey) {
	key := func(use byte) keys.PrivateKey { return keys.FromSeed([32]byte{use, byte((height - 1) / term)}) }
	public := chain.ValidatorKeys{Consensus: key(1).Public(), VRF: key(2).Public(), Peer: key(3).Public()}
	return stake.Validator{Address: key(0).Public(), Keys: public, Stake: 1}, key(1)
}

func newAgedChain(t *testing.T) *agedChain {
	v, _ := validatorAt(1)
	return &agedChain{t: t, genesis: &chain.Genesis{
		ChainID: "aged", Time: 1, Params: chain.ParamsV1(),
		Validators: []chain.GenesisValidator{{Address: v.Address, Keys: v.Keys}},
		Bonds:      []chain.GenesisBond{{Staker: v.Address, Validator: v.Address, Amount: v.Stake}},
	}}
}

func (c *agedChain) set(height uint64) *stake.Set {
	v, _ := validatorAt(height)
	set, err := stake.NewSet([]stake.Validator{v})
	require.NoError(c.t, err)
	return set
}

func (c *agedChain) read(height uint64) (*notary.Block, error) {
	header := chain.Header{
		Version: 1, Genesis: c.genesis.Hash(), Height: height, Set: c.set(height).Hash(), NextSet: c.set(height + 1).Hash(),
		VRFProof: make([]byte, chain.VRFProofBytes),
	}
	certificate := chain.Certificate{Height: height, BlockHash: header.Hash(), Signers: []byte{1}}
	vote := certificate.Vote()
	_, key := validatorAt(height)
	certificate.Signatures = []chain.Signature{key.Sign(chain.VoteMessage(header.Genesis, &vote))}
	return &notary.Block{Header: chain.Encode(&header), Certificate: chain.Encode(&certificate), Validators: c.set(height).Encode()}, nil
}

// proof is the encoded path of the blocks of some heights.
func (c *agedChain) proof(heights ...uint64) []byte {
	var path notary.Path
	for _, height := range heights {
		b, _ := c.read(height)
		path.Blocks = append(path.Blocks, *b)
	}
	return path.Encode()
}

// fakePeers have the headers of a chain from their bases on, and answer with fixed proofs.
type fakePeers struct {
	chain    *agedChain
	peers    []gossip.Peer
	proofs   map[gossip.PeerID][]byte
	requests int
}

func (f *fakePeers) Peers() []gossip.Peer { return f.peers }

func (f *fakePeers) FetchPart(_ context.Context, id gossip.PeerID, _ gossip.Part, _, _ uint64, _ int) ([]byte, error) {
	f.requests++
	if id == "failing" {
		return nil, errors.New("stream reset")
	}
	return f.proofs[id], nil
}

func (f *fakePeers) FetchHeaders(_ context.Context, id gossip.PeerID, from uint64, _ int, _ chain.Hash) ([]gossip.CertifiedHeader, error) {
	f.requests++
	b, _ := f.chain.read(from)
	if id == "forger" {
		b.Certificate[len(b.Certificate)-1]++
	}
	return []gossip.CertifiedHeader{{Header: b.Header, Certificate: b.Certificate, Set: b.Validators}}, nil
}

func TestAProofIsFoundAtAnyPeerThatHasTheData(t *testing.T) {
	t.Parallel()
	const first = 2*term + 5
	aged := newAgedChain(t)
	proofs := map[gossip.PeerID][]byte{
		"current": aged.proof(term, 2*term, first),
		"pruned":  aged.proof(term, 2*term, 3*term, 3*term+1),
		"forger":  aged.proof(term, first),
		"garbage": []byte("no proof"),
	}
	useless := []gossip.Peer{
		{ID: "failing", Base: first}, {ID: "garbage", Base: first}, {ID: "forger", Base: 1},
		{ID: "joined late", Base: term + 1},
	}

	for name, c := range map[string]struct {
		peers []gossip.Peer
		kept  []uint64 // the node's own records
		ends  uint64   // the height that the path proves; 0: there is none
	}{
		"no peer":                       {},
		"liars and peers with a gap":    {peers: useless},
		"a peer with the proof":         {peers: append(slices.Clone(useless), gossip.Peer{ID: "current", Base: first}), ends: first},
		"a peer that has pruned":        {peers: []gossip.Peer{{ID: "pruned", Base: 3*term + 1}}, ends: 3*term + 1},
		"all blocks at one peer":        {peers: []gossip.Peer{{ID: "full", Base: 1}}, ends: first},
		"own records and a peer's rest": {peers: useless[3:], kept: []uint64{term}, ends: first},
	} {
		net := &fakePeers{chain: aged, peers: c.peers, proofs: proofs}
		own := &notary.History{Kept: c.kept, First: first, Read: aged.read}
		search := proofSearch{genesis: aged.genesis, own: own, net: net, log: slog.New(slog.DiscardHandler)}

		var ends uint64
		if path := search.ask(t.Context(), c.peers); path != nil {
			header, _, err := path.Proven(aged.genesis, nil)
			require.NoError(t, err)
			ends = header.Height
		}
		if ends != c.ends || net.requests > 100 {
			t.Errorf("%s: a proof of height %d after %d requests, want %d after at most 100", name, ends, net.requests, c.ends)
		}
	}
}

func TestAPeerIsAskedForAProofWhenItConnectsAndThenRarely(t *testing.T) {
	t.Parallel()
	connected := time.Unix(1000, 0)
	net := &fakePeers{peers: []gossip.Peer{{ID: "a", Since: connected}}}
	keeper := &ProofKeeper{Peers: net}

	var asked []int // seconds
	for second := 1; second <= 1200; second++ {
		if len(keeper.due(connected.Add(time.Duration(second)*time.Second))) > 0 {
			asked = append(asked, second)
		}
	}
	if want := []int{1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 812, 1112}; !slices.Equal(asked, want) {
		t.Errorf("it is asked after %v seconds, want %v", asked, want)
	}

	net.peers[0].Since = connected.Add(1200 * time.Second)
	if len(keeper.due(net.peers[0].Since)) != 1 {
		t.Error("it is not asked when it connects again")
	}
}
