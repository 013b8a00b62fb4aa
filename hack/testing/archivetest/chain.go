// Package archivetest makes chains and their archives for tests, without nodes and without a clock. The same calls give
// the same blocks, so two chains that are grown differently from some height on are a fork.
package archivetest

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/store"
)

// Validators is the number of validators of a [Chain].
const Validators = 4

// Chain has one transaction in each block. Those of the blocks 2 and 5 give nearly all stake to another validator, so
// that a later block needs a proof of several steps. The others pay their height to [Payee], and notarise [File].
type Chain struct {
	Genesis    *chain.Genesis
	Hash       chain.Hash     // of the genesis
	Recoveries *recovery.List // that it has adopted, or nil
	Pace       time.Duration  // by which the next block is later than the one before
	NewPayees  int            // accounts that the next block opens with further payments

	t       testing.TB
	store   *store.Store
	nonce   uint64
	heights []height // from the genesis on
}

// height is a block, and the state after it.
type height struct {
	block       *chain.Block // has only a time at height 0
	hash        chain.Hash
	certificate *chain.Certificate
	set, next   *stake.Set
	seed        chain.Hash
	chunks      [][]byte
}

// Key derives a key from names.
func Key(names ...any) keys.PrivateKey { return keys.FromSeed(chain.Sum(fmt.Append(nil, names...))) }

// Payee gets the payments.
func Payee() chain.Address { return Key("payee").Public() }

// File is the hash that each payment notarises.
func File() chain.Hash { return chain.Sum([]byte("a file")) }

// ValidatorKey returns the key of a validator for a use: account, consensus, vrf or peer.
func ValidatorKey(i int, use string) keys.PrivateKey { return Key(use, i) }

// New returns a chain without blocks.
func New(t testing.TB, id string) *Chain {
	t.Helper()
	g := newGenesis(id)
	c := &Chain{Genesis: g, Hash: g.Hash(), Pace: time.Second, t: t}

	out, err := ledger.FromGenesis(g)
	c.must(err)
	c.store, err = store.Open(vfs.NewMem(), "db", store.Options{Logger: slog.New(slog.DiscardHandler)})
	c.must(err)
	t.Cleanup(func() { c.must(c.store.Close()) })
	c.must(c.store.Initialize(store.Genesis{Hash: c.Hash, State: out.Changes, Tree: out.Tree}))

	c.heights = []height{{block: &chain.Block{Header: chain.Header{Time: g.Time}}, next: out.Next, seed: out.System.Seed}}
	return c
}

func newGenesis(id string) *chain.Genesis {
	params := chain.DefaultParams()
	params.MinFee, params.SetDelay, params.Staking.MinStake = 0, 2, 1
	params.Staking.AbsentLimit = 1000 // stored test files depend on this genesis
	payer := Key("payer").Public()
	g := &chain.Genesis{
		ChainID: id, Time: 1_767_225_600_000, Params: params,
		Accounts: []chain.GenesisAccount{{Address: payer, Balance: 1 << 50}},
	}

	for i := range Validators {
		address := chain.Address(ValidatorKey(i, "account").Public())
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: address, Keys: chain.ValidatorKeys{
			Consensus: ValidatorKey(i, "consensus").Public(),
			VRF:       ValidatorKey(i, "vrf").Public(),
			Peer:      ValidatorKey(i, "peer").Public(),
		}})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: payer, Validator: address, Amount: 100})
	}
	g.Sort()
	return g
}

func (c *Chain) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("test chain: %v", err)
	}
}

// Height is that of the last block.
func (c *Chain) Height() uint64 { return uint64(len(c.heights) - 1) }

func (c *Chain) tip() *height { return &c.heights[c.Height()] }

// BlockHash returns the hash of a block.
func (c *Chain) BlockHash(h uint64) chain.Hash { return c.heights[h].hash }

// Time returns the time of a block.
func (c *Chain) Time(h uint64) time.Time {
	return time.UnixMilli(int64(c.heights[h].block.Header.Time)).UTC()
}

// Blocks returns the encodings of some blocks, and of the last one's certificate.
func (c *Chain) Blocks(first, last uint64) (blocks [][]byte, certificate []byte) {
	for _, h := range c.heights[first : last+1] {
		blocks = append(blocks, chain.Encode(h.block))
	}
	return blocks, chain.Encode(c.heights[last].certificate)
}

// GrowTo adds blocks up to a height, and returns c.
func (c *Chain) GrowTo(last uint64) *Chain {
	c.t.Helper()
	for c.Height() < last {
		c.forge()
	}
	return c
}

func (c *Chain) transaction(h uint64) []byte {
	payer := Key("payer")
	c.nonce++
	tx := chain.Tx{Kind: chain.TxStake, From: payer.Public(), Nonce: c.nonce}
	switch h {
	case 2:
		tx.To, tx.Amount = ValidatorKey(0, "account").Public(), 1<<20
	case 5:
		tx.To, tx.Amount = ValidatorKey(1, "account").Public(), 1<<40
	default:
		tx.Kind, tx.To, tx.Amount, tx.Memo = chain.TxTransfer, Payee(), h, []byte(notary.Memo(File()))
	}
	return chain.SignTx(c.Hash, &tx, payer.Sign)
}

// transactions returns those of a block.
func (c *Chain) transactions(h uint64) [][]byte {
	payer, txs := Key("payer"), [][]byte{c.transaction(h)}
	for range c.NewPayees {
		c.nonce++
		tx := chain.Tx{Kind: chain.TxTransfer, From: payer.Public(), Nonce: c.nonce, To: Key("payee", c.nonce).Public(), Amount: h}
		txs = append(txs, chain.SignTx(c.Hash, &tx, payer.Sign))
	}
	return txs
}

// keyOf is [ValidatorKey] by address.
func keyOf(validator chain.Address, use string) keys.PrivateKey {
	i := 0
	for ValidatorKey(i, "account").Public() != validator {
		i++
	}
	return ValidatorKey(i, use)
}

// forge adds the next block, which is that of a record if one is due.
func (c *Chain) forge() {
	c.t.Helper()
	parent, h := c.tip(), c.Height()+1
	set, domain := c.Recoveries.SetAt(h, parent.next), c.Hash
	in := ledger.Input{
		Genesis: c.Hash, Height: h, Time: parent.block.Header.Time + uint64(c.Pace.Milliseconds()),
		Certificate: parent.certificate, Seed: stake.NextSeed(parent.seed, nil),
	}

	record := c.Recoveries.Opening(h)
	if record != nil {
		in.Round, in.Recovery, in.Evidence = record.Round, &record.Recovery, [][]byte{chain.Encode(&record.Recovery)}
		domain = record.ID
	}
	in.Forger = set.At(set.Winner(parent.seed, h, in.Round)).Address
	var vrfProof []byte
	if record == nil {
		proof := keys.VRFProve(keyOf(in.Forger, "vrf"), stake.VRFInput(c.Hash, parent.seed, h))
		beta, err := keys.VRFHash(proof)
		c.must(err)
		vrfProof, in.Seed, in.Txs = proof[:], stake.NextSeed(parent.seed, beta[:]), c.transactions(h)
	}

	out, err := ledger.Apply(c.store.StateReader(), c.store.Tree(), in)
	c.must(err)
	b := &chain.Block{Txs: in.Txs, Evidence: in.Evidence, Certificate: parent.certificate, Header: chain.Header{
		Version: out.Version(), Genesis: c.Hash, Height: h, Round: in.Round, Forger: in.Forger, Time: in.Time,
		Parent: parent.hash, TxRoot: chain.MerkleRoot(in.Txs), Evidence: chain.MerkleRoot(in.Evidence),
		State: out.State, Results: out.Results, Set: set.Hash(), NextSet: out.Next.Hash(), VRFProof: vrfProof,
	}}
	if b.Certificate != nil {
		b.Header.Certificate = b.Certificate.Hash()
	}
	hash := b.Header.Hash()
	b.Signature = keyOf(in.Forger, "consensus").Sign(chain.HeaderMessage(c.Hash, hash))

	certificate := certify(domain, set, h, hash)
	c.must(c.store.Commit(store.Commit{
		Height: h, BlockHash: hash, Block: chain.Encode(b), Certificate: chain.Encode(certificate),
		TxIDs: out.TxIDs, State: out.Changes, Tree: out.Tree,
	}))
	c.heights = append(c.heights, height{
		block: b, hash: hash, certificate: certificate, set: set, next: out.Next, seed: in.Seed, chunks: c.splitState(),
	})
}

// certify signs with the validator that has a quorum alone, or else with all. domain is the genesis hash, or the
// fingerprint of a record.
func certify(domain chain.Hash, set *stake.Set, h uint64, block chain.Hash) *chain.Certificate {
	c := &chain.Certificate{Height: h, BlockHash: block, Signers: make([]byte, (set.Len()+7)/8)}
	vote := c.Vote()
	var signers []int
	for i := range set.Len() {
		if set.Quorum(set.At(i).Stake) {
			signers = []int{i}
			break
		}
		signers = append(signers, i)
	}

	for _, i := range signers {
		c.Signers[i/8] |= 1 << (i % 8)
		c.Signatures = append(c.Signatures, keyOf(set.At(i).Address, "consensus").Sign(chain.VoteMessage(domain, &vote)))
	}
	return c
}
