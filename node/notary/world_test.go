package notary

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
)

const genesisTime = 1_767_225_600_000

// world is a chain of headers and certificates, without a state: all that proofs are about.
type world struct {
	t       testing.TB
	genesis *chain.Genesis
	hash    chain.Hash
	set     *stake.Set // of the next block
	blocks  []Block    // blocks[h-1]
	bodies  [][][]byte
}

var made sync.Map // keys by what they are for, and by their public halves: making one takes as long as signing

func testKey(use string, i int) keys.PrivateKey {
	name := fmt.Sprintf("posnet proof %s %d", use, i)
	if k, ok := made.Load(name); ok {
		return k.(keys.PrivateKey)
	}
	k := keys.FromSeed(chain.Sum([]byte(name)))
	made.Store(chain.PublicKey(k.Public()), k) // first: a parallel test that finds the name signs with the key at once
	made.Store(name, k)
	return k
}

// members are validators first, first+1, … with these stakes; those of 0 are left out.
func members(first int, stakes ...uint64) (all []stake.Validator) {
	for i, s := range stakes {
		if s > 0 {
			i += first
			all = append(all, stake.Validator{Address: testKey("account", i).Public(), Stake: s, Keys: chain.ValidatorKeys{
				Consensus: testKey("consensus", i).Public(), VRF: testKey("vrf", i).Public(), Peer: testKey("peer", i).Public(),
			}})
		}
	}
	return all
}

func newWorld(t testing.TB, chainID string, validators []stake.Validator) *world {
	t.Helper()
	g := &chain.Genesis{ChainID: chainID, Time: genesisTime, Params: chain.ParamsV1()}
	slices.SortFunc(validators, func(a, b stake.Validator) int { return bytes.Compare(a.Address[:], b.Address[:]) })
	for _, v := range validators {
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: v.Address, Keys: v.Keys})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: v.Address, Validator: v.Address, Amount: v.Stake})
	}
	if err := g.Check(); err != nil {
		t.Fatal(err)
	}
	w := &world{t: t, genesis: g, hash: g.Hash()}
	w.set = w.newSet(validators)
	return w
}

func (w *world) newSet(validators []stake.Validator) *stake.Set {
	w.t.Helper()
	s, err := stake.NewSet(validators)
	if err != nil {
		w.t.Fatal(err)
	}
	return s
}

// memo is a signed transaction with a memo.
func (w *world) memo(text string) []byte {
	key := testKey("account", 0)
	tx := chain.Tx{Kind: chain.TxTransfer, From: key.Public(), Nonce: 1, To: key.Public(), Amount: 1, Fee: 1000, Memo: []byte(text)}
	return chain.Encode(&chain.SignedTx{Tx: tx, Signature: key.Sign(chain.TxMessage(w.hash, &tx))})
}

// named is [world.memo] with a name.
func (w *world) named(text string) []byte {
	key, tag := testKey("account", 0), chain.NameTag(w.hash, text)
	name := chain.Name{Tag: tag, Content: chain.Tag{1}, Deals: 1, Also: chain.FirstTicket}
	return chain.SignTx(w.hash, &chain.Tx{
		Kind: chain.TxTransfer, From: key.Public(), Nonce: tag.Ticket(), To: key.Public(), Amount: 1, Fee: 1000, ValidUntil: 9,
		Memo: []byte(text), Name: name.Encode(),
	}, key.Sign)
}

// block makes a final block, after which other validators act; nil: the same.
func (w *world) block(next []stake.Validator, txs ...[]byte) {
	w.t.Helper()
	height := uint64(len(w.blocks)) + 1
	after := w.set
	if next != nil {
		after = w.newSet(next)
	}
	h := chain.Header{
		Version: 1, Genesis: w.hash, Height: height, Time: genesisTime + height*1000, TxRoot: chain.MerkleRoot(txs),
		Set: w.set.Hash(), NextSet: after.Hash(), VRFProof: make([]byte, chain.VRFProofBytes),
	}
	c := certify(w.hash, w.set, height, h.Hash())
	w.blocks = append(w.blocks, Block{Header: chain.Encode(&h), Certificate: chain.Encode(c), Validators: w.set.Encode()})
	w.bodies = append(w.bodies, txs)
	w.set = after
}

// certify has those of the most stake sign, and no more than are needed.
func certify(genesis chain.Hash, set *stake.Set, height uint64, hash chain.Hash) *chain.Certificate {
	order := make([]int, set.Len())
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(set.At(b).Stake, set.At(a).Stake) })
	signers, sum := []int{}, uint64(0)
	for _, i := range order {
		if !set.Quorum(sum) {
			signers, sum = append(signers, i), sum+set.At(i).Stake
		}
	}
	return sign(genesis, set, height, hash, signers...)
}

// sign makes a certificate with the signatures of some validators.
func sign(genesis chain.Hash, set *stake.Set, height uint64, hash chain.Hash, signers ...int) *chain.Certificate {
	c := &chain.Certificate{Height: height, BlockHash: hash, Signers: make([]byte, (set.Len()+7)/8)}
	vote := c.Vote()
	slices.Sort(signers)
	for _, i := range signers {
		c.Signers[i/8] |= 1 << (i % 8)
		c.Signatures = append(c.Signatures, signerOf(set.At(i)).Sign(chain.VoteMessage(genesis, &vote)))
	}
	return c
}

func signerOf(v stake.Validator) keys.PrivateKey {
	k, _ := made.Load(v.Keys.Consensus)
	return k.(keys.PrivateKey)
}

// history is that of a node which has removed the blocks below first.
func (w *world) history(first uint64) *History {
	h := &History{First: first}
	for i, b := range w.blocks[:first-1] {
		s, err := read(&b, 0)
		if err != nil {
			w.t.Fatal(err)
		}
		if s.header.Set != s.header.NextSet {
			h.Kept = append(h.Kept, uint64(i)+1)
		}
	}
	h.Read = func(height uint64) (*Block, error) {
		if height < first && !slices.Contains(h.Kept, height) {
			w.t.Errorf("block %d was removed, and is asked for", height)
		}
		b := w.blocks[height-1]
		return &b, nil
	}
	return h
}

// prove makes the proof of the first transaction of the last block.
func (w *world) prove(first uint64) (*Proof, error) {
	height := uint64(len(w.blocks))
	return Prove(w.t.Context(), w.genesis, w.history(first), height, placed(w.bodies[height-1], 0))
}

// placed is transaction i of a block's body, with its path to the root.
func placed(txs [][]byte, i int) Transaction {
	path := append([]chain.Hash{}, chain.MerkleProof(txs, i)...)
	return Transaction{Bytes: txs[i], Index: uint64(i), Count: uint64(len(txs)), Path: path}
}

func (w *world) mustProve(first uint64) *Proof {
	w.t.Helper()
	p, err := w.prove(first)
	if err != nil {
		w.t.Fatal(err)
	}
	return p
}
