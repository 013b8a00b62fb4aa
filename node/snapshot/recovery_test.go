package snapshot

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/store"
)

// The heights of the recovery of [recoveredChain].
const (
	carriedHeight = 3
	recordHeight  = 4
)

// recoveredChain has a height of at least carriedHeight. Two of its three validators have carried that block.
func recoveredChain(t *testing.T, height uint64) (*testChain, *recovery.List) {
	c := newTestChain(t, carriedHeight, 3)
	halted, carried := c.sets[carriedHeight], c.headers[carriedHeight].Hash()
	r := chain.Recovery{
		Genesis: c.genesis, Height: carriedHeight, Parent: c.headers[carriedHeight].Parent, Round: 2, EmptyUntil: recordHeight,
		Carried: c.certify(halted, carriedHeight, carried), Reason: "lost",
	}
	for i := range halted.Len() {
		v := halted.At(i)
		r.Members = append(r.Members, chain.RecoveryValidator{Address: v.Address, Keys: v.Keys, Stake: v.Stake})
	}
	r.Removed, r.Members = r.Members[:1], r.Members[1:]
	list, err := recovery.NewList([]chain.Recovery{r})
	c.must(err)

	record := list.Newest()
	cert, err := halted.Reindex(c.certifyUnder(record, carriedHeight, carried), record.Set)
	c.must(err)
	c.headed[carriedHeight].Certificate = chain.Encode(cert)
	if height == carriedHeight {
		return c, list
	}

	set, parent, cert := c.forgeRecord(record, cert)
	for h := uint64(recordHeight + 1); h <= height; h++ {
		set, parent, cert = c.forge(h, set, parent, cert, c.headers[h-1].Time+1000, [][]byte{})
	}
	return c, list
}

func (c *testChain) certifyUnder(record *recovery.Record, height uint64, hash chain.Hash) *chain.Certificate {
	under := *c
	under.genesis = record.ID
	return under.certify(record.Set, height, hash)
}

// forgeRecord is forge for the block of a record.
func (c *testChain) forgeRecord(record *recovery.Record, parentCert *chain.Certificate) (*stake.Set, chain.Hash, *chain.Certificate) {
	h, set := record.BlockHeight(), record.Set
	evidence := [][]byte{chain.Encode(&record.Recovery)}
	b := &chain.Block{Txs: [][]byte{}, Evidence: evidence, Certificate: parentCert, Header: chain.Header{
		Version: chain.HeaderVersion, Genesis: c.genesis, Height: h, Round: record.Round, Time: c.headers[h-1].Time + 1000,
		Forger: set.At(set.Winner(c.seeds[h-1], h, record.Round)).Address, Parent: parentCert.BlockHash,
		Certificate: parentCert.Hash(), TxRoot: chain.MerkleRoot(nil), Evidence: chain.MerkleRoot(evidence),
		Set: set.Hash(), VRFProof: []byte{},
	}}
	seed := stake.NextSeed(c.seeds[h-1], nil)
	out, err := ledger.Apply(c.store.StateReader(), c.store.Tree(), ledger.Input{
		Genesis: c.genesis, Height: h, Round: record.Round, Time: b.Header.Time, Forger: b.Header.Forger, Seed: seed,
		Recovery: &record.Recovery, Evidence: evidence,
	})
	c.must(err)
	b.Header.State, b.Header.Results, b.Header.NextSet = out.State, out.Results, out.Next.Hash()

	hash := b.Header.Hash()
	b.Signature = c.keysOf(b.Header.Forger).consensus.Sign(chain.HeaderMessage(c.genesis, hash))
	raw, cert := chain.Encode(b), c.certifyUnder(record, h, hash)
	c.must(c.store.Commit(store.Commit{
		Height: h, BlockHash: hash, Block: raw, Certificate: chain.Encode(cert), Tree: out.Tree, State: out.Changes,
	}))
	c.headed = append(c.headed, CertifiedHeader{Header: chain.Encode(&b.Header), Certificate: chain.Encode(cert), Set: set.Encode()})
	c.headers, c.blocks = append(c.headers, &b.Header), append(c.blocks, raw)
	c.seeds, c.sets = append(c.seeds, seed), append(c.sets, set)
	return out.Next, hash, cert
}

func TestEveryTrustedBlockLeadsToEverySnapshotOfARecoveredChain(t *testing.T) {
	t.Parallel()
	const tip = recordHeight + 2
	full, _ := recoveredChain(t, tip)
	for height := uint64(carriedHeight); height <= tip; height++ {
		c, list := recoveredChain(t, height)
		for trusted := uint64(1); trusted <= tip; trusted++ {
			w := newWorld(t, c, full.trust(trusted))
			w.e.cfg.Recoveries = list
			headers := &world{t: t, c: full}
			for _, p := range w.peers {
				p.lie = func(r Request, a Answer) (Answer, bool) { // the chain has gone on since the snapshot
					if r.Kind == AskOffer || r.Kind == AskHeaders {
						return headers.honest(p, r), true
					}
					return a, true
				}
			}

			w.run(time.Minute)
			if w.sink.result == nil || w.sink.result.Height != height || len(w.blamed) > 0 {
				t.Errorf("from block %d to the state of %d: %+v, blamed %v", trusted, height, w.e.Stats(), w.blamed)
			}
		}
	}
}

func TestANodeWithoutTheRecordDoesNotJoinAcrossIt(t *testing.T) {
	t.Parallel()
	c, _ := recoveredChain(t, recordHeight+1)
	w := newWorld(t, c, c.trust(1))
	w.run(10 * time.Second)
	if w.sink.result != nil || len(w.blamed) == 0 {
		t.Errorf("it is at %+v, and has blamed %v", w.e.Stats(), w.blamed)
	}
}

func TestANodeWithTheRecordDoesNotJoinTheAbandonedBranch(t *testing.T) {
	t.Parallel()
	_, list := recoveredChain(t, carriedHeight)
	old := newTestChain(t, recordHeight+1, 3)
	w := newWorld(t, old, old.trust(1))
	w.e.cfg.Recoveries = list
	w.run(10 * time.Second)
	if w.sink.result != nil || len(w.blamed) == 0 {
		t.Fatalf("it is at %+v, and has blamed %v", w.e.Stats(), w.blamed)
	}
	for peer, causes := range w.blamed {
		if !strings.Contains(causes[0].Error(), "header 4 names set") {
			t.Errorf("%s is blamed for %v", peer, causes[0])
		}
	}
}
