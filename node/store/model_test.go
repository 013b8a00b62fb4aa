package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
)

// A script is a chain that follows from its length alone: what a store must
// hold at a height can be computed without one.
const accounts = 40

func account(i int) []byte { return fmt.Appendf(nil, "account/%03d", i) }

func sum(kind string, numbers ...any) chain.Hash {
	return chain.Sum(fmt.Append(nil, append([]any{kind}, numbers...)...))
}

// block is sometimes large enough for a blob file, and not always one that can be packed.
func block(height uint64) []byte {
	b := &chain.Block{Signature: chain.Signature{byte(height)}, Txs: [][]byte{}, Evidence: [][]byte{}, Header: chain.Header{
		Version: chain.HeaderVersion, Genesis: genesisHash, Height: height, Time: 1_800_000_000_000 + height, Forger: chain.Address{byte(height % 4)},
		State: sum("state", height), Set: sum("set", height/10), NextSet: sum("set", (height+1)/10), VRFProof: bytes.Repeat([]byte{byte(height)}, chain.VRFProofBytes),
	}}
	var txs []*chain.SignedTx
	for i := range height % 3 * (1 + height%5*height%5*3) {
		tx := &chain.SignedTx{Tx: chain.Tx{Kind: chain.TxTransfer, From: chain.Address{1}, Nonce: height + i, To: chain.Address{2}, Amount: 1}}
		txs, b.Txs = append(txs, tx), append(b.Txs, chain.Encode(tx))
	}
	h := &b.Header
	if height%7 == 1 {
		h.Round, h.VRFProof = height, []byte{}
	}
	if height > 1 {
		b.Certificate = new(chain.Certificate)
		if err := chain.Decode(certificate(height-1), b.Certificate, 1024); err != nil {
			panic(err)
		}
		h.Parent, h.Certificate = b.Certificate.BlockHash, b.Certificate.Hash()
	}
	h.TxRoot, h.Evidence = chain.MerkleRoot(b.Txs), chain.MerkleRoot(b.Evidence)
	if height%8 != 5 { // or of no execution
		h.Results = ledger.ResultsRoot(txs)
	}
	return chain.Encode(b)
}

func blockHash(height uint64) chain.Hash {
	if height == 0 {
		return genesisHash
	}
	if h, ok := hashes.Load(height); ok {
		return h.(chain.Hash)
	}
	header, err := chain.CutHeader(block(height))
	if err != nil {
		panic(err)
	}
	h := chain.Sum(header)
	hashes.Store(height, h)
	return h
}

var hashes sync.Map // height -> chain.Hash

func certificate(height uint64) []byte {
	return chain.Encode(&chain.Certificate{Height: height, Round: height % 2, BlockHash: blockHash(height), Signers: []byte{0b101, 1}, Signatures: make([]chain.Signature, 3)})
}

func txIDs(height uint64) []chain.Hash {
	var ids []chain.Hash
	for i := range height % 7 {
		ids = append(ids, sum("tx", height, i))
	}
	return ids
}

// localKey is the key of a node-local record.
func localKey(height uint64) []byte { return binary.BigEndian.AppendUint64([]byte("~"), height) }

// scripted finds the traces of the script's blocks.
var scripted = History{
	Traces: func(b []byte) (chain.Hash, []chain.Hash, error) {
		for h := uint64(1); h < 1000; h++ {
			if bytes.Equal(b, block(h)) {
				return blockHash(h), txIDs(h), nil
			}
		}
		return chain.Hash{}, nil, errors.New("not one of the script's blocks")
	},
	LocalKey: localKey,
}

// bondKey is the key of the bond that a height changes.
func bondKey(height uint64) []byte {
	return ledger.BondKey(validators[height%uint64(len(validators))], stakers[height%uint64(len(stakers))])
}

var (
	validators = []chain.Address{{1}, {2}, {2, 1}}
	stakers    = []chain.Address{{1}, {1, 1}, {3}, {0xff, 0xff}, {2}}
)

// changes sets some accounts and deletes others, and so with bonds.
func changes(height uint64) []KV {
	if height == 0 {
		var all []KV
		for i := range accounts {
			all = append(all, KV{Key: account(i), Value: []byte("genesis")})
		}
		return append(all, KV{Key: bondKey(1), Value: []byte("genesis")}, KV{Key: bondKey(2), Value: []byte("genesis")})
	}
	some := []KV{{Key: bondKey(height), Value: fmt.Append(nil, "bond at ", height)}}
	if height%3 == 0 {
		leaves := ledger.UnbondingEntry{Height: height, Staker: stakers[height%uint64(len(stakers))], Validator: validators[0], Amount: height}
		some = append(some, KV{Key: ledger.UnbondingEntryKey(height / 3), Value: chain.Encode(&leaves)})
	}
	if height%4 == 0 {
		some = append(some, KV{Key: bondKey(height + 7)})
	}
	for i := range accounts {
		switch (uint64(i) + height*7) % 11 {
		case 0, 1, 2:
			some = append(some, KV{Key: account(i), Value: fmt.Append(nil, "value ", i, " at ", height)})
		case 3:
			some = append(some, KV{Key: account(i), Value: nil})
		}
	}
	return some
}

func updates(kvs []KV) []tree.Update {
	var us []tree.Update
	for _, kv := range kvs {
		us = append(us, tree.Update{Key: chain.Sum(kv.Key), ValueHash: chain.Sum(kv.Value), Delete: kv.Value == nil})
	}
	return us
}

// content is the state and the root after a height. Tests ask for the same ones
// again and again, and may not change them.
func content(height uint64) (map[string]string, chain.Hash) {
	if c, ok := contents.Load(height); ok {
		return c.(*stateAndRoot).state, c.(*stateAndRoot).root
	}
	state, root := compute(height)
	contents.Store(height, &stateAndRoot{state, root})
	return state, root
}

var contents sync.Map // height -> *stateAndRoot

type stateAndRoot struct {
	state map[string]string
	root  chain.Hash
}

func compute(height uint64) (map[string]string, chain.Hash) {
	state := map[string]string{}
	for h := range height + 1 {
		for _, kv := range changes(h) {
			if kv.Value == nil {
				delete(state, string(kv.Key))
			} else {
				state[string(kv.Key)] = string(kv.Value)
			}
		}
	}
	var kvs []KV
	for _, k := range slices.Sorted(maps.Keys(state)) {
		kvs = append(kvs, KV{Key: []byte(k), Value: []byte(state[k])})
	}
	root, _, err := tree.NewFlat(nil).Apply(tree.NoVersion, 0, updates(kvs))
	if err != nil {
		panic(err)
	}
	return state, root
}

var (
	genesisHash  = sum("genesis")
	genesisBytes = []byte("the genesis, canonical")
)

func initialize(s *Store) error {
	_, change, err := tree.NewFlat(nil).Apply(tree.NoVersion, 0, updates(changes(0)))
	if err != nil {
		return err
	}
	return s.Initialize(Genesis{Hash: genesisHash, Bytes: genesisBytes, State: changes(0), Tree: change})
}

// next is the commit of a height on the store's tree.
func next(s *Store, height uint64) (Commit, error) { return nextOn(s.Tree(), height) }

func nextOn(parent ledger.Tree, height uint64) (Commit, error) {
	kvs := changes(height)
	_, change, err := parent.Apply(height-1, height, updates(kvs))
	return Commit{
		Height: height, BlockHash: blockHash(height), Block: block(height),
		Certificate: certificate(height), TxIDs: txIDs(height), State: kvs, Tree: change,
		Local: []KV{{Key: localKey(height), Value: []byte("local")}}, Payouts: payouts(height),
	}, err
}

// payouts are something every second height.
func payouts(height uint64) (p ledger.Payouts) {
	if height%2 == 0 {
		p = ledger.Payouts{Forged: height, Stake: []ledger.Payout{{Kind: ledger.PayoutReturned, To: stakers[0], Amount: height}}}
	}
	return p
}

func commitNext(s *Store, height uint64) error {
	c, err := next(s, height)
	if err != nil {
		return err
	}
	return s.Commit(c)
}

var errDifferent = errors.New("not as committed")

// check compares everything in the store with the script.
func check(s *Store) error {
	v, err := viewProvingAll(s)
	if err != nil {
		return err
	}
	defer v.Close()
	tip, err := v.Tip()
	if err != nil {
		return err
	}
	var errs []error
	expect := func(what string, got, want any, err error) {
		if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
			if err == nil {
				err = errDifferent
			}
			errs = append(errs, fmt.Errorf("%s is %.60q, want %.60q: %w", what, fmt.Sprint(got), fmt.Sprint(want), err))
		}
	}
	g, err := get(s.db, genesisKey)
	expect("genesis", g, genesisBytes, err)
	expect("genesis hash", s.dict.genesis, genesisHash, nil)
	for h := s.Base(); h <= tip.Height; h++ {
		b, err := v.Block(h)
		expect(fmt.Sprint("block ", h), string(b), string(block(h)), err)
		c, err := v.Certificate(h)
		expect(fmt.Sprint("certificate ", h), string(c), string(certificate(h)), err)
		of, err := s.HeightOf(blockHash(h))
		expect("height of hash", of, h, err)
		if h >= s.PayoutsFrom() {
			p, err := s.Payouts(h)
			expect("payouts", *p, payouts(h), err)
		}
		for i, id := range txIDs(h) {
			at, err := s.Tx(id)
			expect("transaction", at, []TxLocation{{h, uint32(i)}}, err)
		}
	}
	if from := s.PayoutsFrom(); from != s.Base() && from != s.Base()+1 { // an imported state comes without those of its block
		errs = append(errs, fmt.Errorf("payouts are known from %d on, and blocks from %d on: %w", from, s.Base(), errDifferent))
	}
	if tip.Height > 0 {
		expect("tip's hash", tip.Hash, blockHash(tip.Height), nil)
	}
	for h := uint64(1); h < s.Base(); h++ {
		p, err := s.Payouts(h)
		expect("payouts of a block that is gone", *p, ledger.Payouts{}, err)
		errs = append(errs, checkGone(s, h))
	}
	if _, err := v.Block(tip.Height + 1); !errors.Is(err, ErrNotFound) {
		errs = append(errs, fmt.Errorf("a block above the tip: %v", err))
	}
	state, root := content(tip.Height)
	got := map[string]string{}
	err = v.ScanState([]byte("account/"), nil, func(k, v []byte) bool {
		got[string(k)] = string(v)
		return true
	})
	paid := maps.Clone(state)
	maps.DeleteFunc(paid, func(k, _ string) bool { return !strings.HasPrefix(k, "account/") })
	expect("state", got, paid, err)
	for _, staker := range stakers {
		var want []chain.Address
		for _, w := range validators {
			if _, bonded := state[string(ledger.BondKey(w, staker))]; bonded {
				want = append(want, w)
			}
		}
		got, err := v.ValidatorsOf(staker)
		expect(fmt.Sprintf("with whom %x bonded", staker[:2]), got, want, err)
		var leaves []uint64
		for n := uint64(2); 3*n <= tip.Height && len(leaves) < 3; n++ {
			if stakers[3*n%uint64(len(stakers))] == staker {
				leaves = append(leaves, n)
			}
		}
		numbers, err := v.LeavingOf(staker, 2, 3)
		expect(fmt.Sprintf("what of %x leaves", staker[:2]), numbers, leaves, err)
	}
	expect("root", s.Root(), root, nil)
	errs = append(errs, checkProofs(v.Prove, state, root))
	// The version that is written is whole on the disk.
	written := s.buffer.written
	state, root = content(written)
	errs = append(errs, checkStoredTree(s, written, state, root))
	return errors.Join(errs...)
}

// checkGone looks for traces of a block that is not here.
func checkGone(s *Store, h uint64) error {
	_, err1 := s.Block(h)
	_, err2 := s.Certificate(h)
	_, err3 := s.HeightOf(blockHash(h))
	_, err4 := s.State(localKey(h))
	errs := []error{err1, err2, err3, err4}
	for _, id := range txIDs(h) {
		_, err := s.Tx(id)
		errs = append(errs, err)
	}
	for i, err := range errs {
		if !errors.Is(err, ErrNotFound) {
			return fmt.Errorf("trace %d of block %d, which is below the first: %v", i, h, err)
		}
	}
	return nil
}

// viewProvingAll opens a view that can prove every account of the script.
func viewProvingAll(s *Store) (*View, error) {
	var keys [][]byte
	for i := range accounts {
		keys = append(keys, account(i))
	}
	return s.ViewProving(keys...)
}

// storedRoot is the root of a version on the disk.
func storedRoot(s *Store, version tree.Version) (chain.Hash, error) {
	stored, err := tree.OpenFlat(s.loadNodes, version)
	if err != nil {
		return chain.Hash{}, err
	}
	return stored.Root(), nil
}

// nodesOf is how many stored nodes the tree of a state has.
func nodesOf(t *testing.T, state map[string]string) int {
	t.Helper()
	var kvs []KV
	for k, v := range state {
		kvs = append(kvs, KV{Key: []byte(k), Value: []byte(v)})
	}
	fresh := tree.NewFlat(nil)
	_, delta, err := fresh.Apply(tree.NoVersion, 0, updates(kvs))
	if err != nil {
		t.Fatal(err)
	}
	change, err := fresh.Commit(delta)
	if err != nil {
		t.Fatal(err)
	}
	return change.Made
}

// checkStoredTree compares a version of the tree on the disk with the state and the root it should have.
func checkStoredTree(s *Store, version tree.Version, state map[string]string, want chain.Hash) error {
	stored, err := tree.OpenFlat(s.loadNodes, version)
	if err != nil {
		return fmt.Errorf("version %d: %w", version, errors.Join(err, errDifferent))
	}
	root := chain.Hash(stored.Root())
	if root != want {
		return fmt.Errorf("the root of version %d is %s (%w), want %s", version, root, errDifferent, want)
	}

	prove := func(key []byte) (tree.Proof, error) { return stored.Path(chain.Sum(key)).Prove(storedTree{s.db}) }
	return checkProofs(prove, state, root)
}

// checkProofs verifies the proof of every account of the script, present or not.
func checkProofs(prove func(key []byte) (tree.Proof, error), state map[string]string, root chain.Hash) error {
	var errs []error
	for i := range accounts {
		value, present := state[string(account(i))]
		p, err := prove(account(i))
		if err == nil && present {
			err = tree.VerifyInclusion(root, chain.Sum(account(i)), chain.Sum([]byte(value)), p)
		} else if err == nil {
			err = tree.VerifyAbsence(root, chain.Sum(account(i)), p)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func mustOpen(t *testing.T, fs vfs.FS, opts Options) *Store {
	t.Helper()
	s, err := Open(fs, "data", opts)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// mustRun opens a new store and commits the script up to a height.
func mustRun(t *testing.T, fs vfs.FS, opts Options, height uint64) *Store {
	t.Helper()
	s := mustOpen(t, fs, opts)
	if err := initialize(s); err != nil {
		t.Fatal(err)
	}
	for h := uint64(1); h <= height; h++ {
		if err := commitNext(s, h); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func mustClose(t *testing.T, s *Store) {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// hot is a store of one account, which every block changes.
func hot(t *testing.T, fs vfs.FS, opts Options) (s *Store, commit func(*Store, uint64)) {
	t.Helper()
	change := func(s *Store, base, h uint64) ([]KV, *tree.Delta) {
		kvs := []KV{{Key: account(1), Value: fmt.Append(nil, h)}, {Key: account(2 + int(h)%20), Value: fmt.Append(nil, h)}}
		_, c, err := s.Tree().Apply(base, h, updates(kvs))
		if err != nil {
			t.Fatal(err)
		}
		return kvs, c
	}
	s = mustOpen(t, fs, opts)
	kvs, c := change(s, tree.NoVersion, 0)
	if err := s.Initialize(Genesis{Hash: genesisHash, State: kvs, Tree: c}); err != nil {
		t.Fatal(err)
	}
	return s, func(s *Store, h uint64) {
		kvs, c := change(s, h-1, h)
		if err := s.Commit(Commit{Height: h, BlockHash: blockHash(h), State: kvs, Tree: c}); err != nil {
			t.Fatal(err)
		}
	}
}
