package replica_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
)

// A decision raises minStake, and 150 members leave at once. The next block has the certificate that they signed, in the room of one signature.
func TestAForgerContinuesAfterManyHaveLeft(t *testing.T) {
	t.Parallel()
	const light = 150
	signers := map[chain.Address]keys.PrivateKey{}
	g := network(func(g *chain.Genesis) {
		g.Params.MaxBytes, g.Params.SetDelay, g.Params.MaxIdle = 64<<10, 2, 24*60*60*1000
		g.Params.Authority = faucet.Public()
		for i := range byte(light) {
			a := seeded(i, 10).Public()
			signers[a] = seeded(i, 11)
			g.Validators = append(g.Validators, chain.GenesisValidator{Address: a, Keys: chain.ValidatorKeys{
				Consensus: seeded(i, 11).Public(), VRF: seeded(i, 12).Public(), Peer: seeded(i, 13).Public(),
			}})
			g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: faucet.Public(), Validator: a, Amount: 100_000})
		}
	})
	m, err := bootInto(g, newDisk(t), newRecorder(), true)
	must(t, err)
	p := g.Params
	p.Staking.MinStake = 1_000_000 // which only the validator under test has
	decide := chain.Tx{Kind: chain.TxDecide, From: faucet.Public(), Nonce: 1, Fee: p.MinFee, ValidUntil: 1 << 50, Payload: chain.ParamsPayload(&g.Params, &p)}
	txs := [][]byte{chain.Encode(&chain.SignedTx{Tx: decide, Signature: faucet.Sign(chain.TxMessage(g.Hash(), &decide))})}
	var last *chain.Certificate
	for h := uint64(1); h <= 2; h++ {
		v := m.replica.View()
		round := uint64(1)
		for v.Set.At(v.Set.Winner(v.Seed, h, round)).Address == account.Public() {
			round++
		}
		b := chain.Block{Txs: txs, Evidence: [][]byte{}, Certificate: last, Header: chain.Header{
			Version: 2, Genesis: g.Hash(), Height: h, Round: round, Forger: v.Set.At(v.Set.Winner(v.Seed, h, round)).Address,
			Time: v.Time + 1, Parent: v.Hash, TxRoot: chain.MerkleRoot(txs), Evidence: chain.MerkleRoot(nil), Set: v.Set.Hash(), VRFProof: []byte{},
		}}
		if last != nil {
			b.Header.Certificate = last.Hash()
		}
		out, err := ledger.Apply(m.store.StateReader(), m.store.Tree(), ledger.Input{
			Genesis: g.Hash(), Version: 2, Height: h, Round: round, Time: b.Header.Time, Forger: b.Header.Forger,
			Seed: stake.NextSeed(v.Seed, nil), Txs: txs, Certificate: last,
		})
		must(t, err)
		b.Header.State, b.Header.Results, b.Header.NextSet = out.State, out.Results, out.Next.Hash()
		b.Signature = signers[b.Header.Forger].Sign(chain.HeaderMessage(g.Hash(), b.Header.Hash()))
		last = &chain.Certificate{Height: h, Round: round, BlockHash: b.Header.Hash(), Signers: make([]byte, (v.Set.Len()+7)/8)}
		vote := last.Vote()
		for i := range v.Set.Len() {
			if key, ok := signers[v.Set.At(i).Address]; ok {
				last.Signers[i/8] |= 1 << (i % 8)
				last.Signatures = append(last.Signatures, key.Sign(chain.VoteMessage(g.Hash(), &vote)))
			}
		}
		must(t, m.replica.ApplyCertified(chain.Encode(&b), chain.Encode(last)))
		txs = [][]byte{}
	}
	if n := m.replica.View().Set.Len(); n != 1 || m.height() != 2 {
		t.Fatalf("height %d, %d members", m.height(), n)
	}
	// Many transactions wait; the first comes last, so that all are ready at once.
	for nonce := uint64(500); nonce >= 2; nonce-- {
		tx := chain.Tx{Kind: chain.TxTransfer, From: faucet.Public(), Nonce: nonce, To: account.Public(), Amount: 7, Fee: p.MinFee, Memo: make([]byte, 128)}
		_, err := m.replica.Pool().Add(chain.Encode(&chain.SignedTx{Tx: tx, Signature: faucet.Sign(chain.TxMessage(g.Hash(), &tx))}))
		must(t, err)
	}
	m.replica.PoolChanged()
	m.pass(5000)
	if m.height() < 3 {
		t.Errorf("it stays at height %d", m.height())
	}
	must(t, m.replica.Err())
	must(t, m.close())
}
