package replica

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/stake"
	"github.com/posnet/posnet/node/store"
)

// BenchmarkDisk tells what a transfer leaves on the disk, by kind: in blocks of one or two transfers, as a hundred a second that come
// one by one make them, and in full ones. Four validators sign, and 10,000 accounts pay each other. First it tells what the files take
// after two minutes of such blocks; then, of as many blocks more, what stays of them for good.
//
//	go test ./node/replica -run '^$' -bench Disk -benchtime 1x
func BenchmarkDisk(b *testing.B) {
	for _, c := range []struct {
		name                 string
		heights, least, most int
	}{{"small", 8192, 1, 2}, {"full", 80, 5000, 5000}} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				w := newPayers(b, 10_000)
				empty := w.files()
				w.grow(c.heights, c.least, c.most)
				young := (w.files() - empty) / float64(w.txs)
				before, txs := w.usage(), w.txs
				w.grow(c.heights, c.least, c.most)
				w.tell(before, w.usage(), float64(w.txs-txs))
				b.ReportMetric(young, "B-young/tx")
				w.must(w.r.cfg.Store.Close())
			}
		})
	}
}

// payers is a chain on a disk in memory, whose blocks are of the bytes of real ones and whose signatures nobody has verified.
type payers struct {
	b      *testing.B
	disk   *vfs.MemFS
	r      *Replica
	rnd    *rand.Rand
	source *rand.ChaCha8
	pays   []chain.Address
	nonces []uint64
	forges []chain.Address
	txs    int
}

func newPayers(b *testing.B, accounts int) *payers {
	w := &payers{b: b, disk: vfs.NewMem(), source: rand.NewChaCha8([32]byte{1}), nonces: make([]uint64, accounts)}
	w.rnd = rand.New(w.source)
	_, crowd, _ := benched(b, accounts+4*4)
	g := &chain.Genesis{ChainID: "bench", Time: 1_800_000_000_000, Params: chain.DefaultParams()}
	g.Params.MaxIdle, g.Params.MaxBytes = 0, chain.MaxBlockBytes
	for _, k := range crowd[:accounts] {
		w.pays = append(w.pays, k.Public())
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: k.Public(), Balance: 1 << 40})
	}
	for own := range slices.Chunk(crowd[accounts:], 4) {
		w.forges = append(w.forges, own[0].Public())
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: own[0].Public(), Keys: chain.ValidatorKeys{Consensus: own[1].Public(), VRF: own[2].Public(), Peer: own[3].Public()}})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: own[0].Public(), Validator: own[0].Public(), Amount: 1_000_000})
	}
	g.Sort()
	options := store.Options{Genesis: g.Hash()}
	db, err := store.Open(w.disk, "db", options.WithCaches(64<<20))
	w.must(err)
	w.r = &Replica{cfg: Config{Genesis: g, Store: db}, genesis: g.Hash()}
	w.must(w.r.loadTip())
	return w
}

func (w *payers) must(err error) {
	w.b.Helper()
	if err != nil {
		w.b.Fatal(err)
	}
}

func (w *payers) random(n int) []byte {
	b := make([]byte, n)
	_, _ = w.source.Read(b) // it never fails
	return b
}

// grow adds blocks of so many transfers, and prunes as a node does every ten seconds at 72 blocks a second.
func (w *payers) grow(heights, least, most int) {
	for range heights {
		w.block(least + w.rnd.IntN(most-least+1))
		if w.r.tip.height%720 == 0 || most > 2 {
			w.prune(1000)
		}
	}
}

func (w *payers) prune(keep uint64) {
	for more := true; more; {
		var err error
		more, err = w.r.cfg.Store.Prune(keep)
		w.must(err)
	}
}

func (w *payers) block(n int) {
	r := w.r
	raws, opened := make([][]byte, 0, n), make(map[string]*chain.SignedTx, n)
	for range n {
		from, to := w.rnd.IntN(len(w.pays)), w.rnd.IntN(len(w.pays))
		w.nonces[from]++
		tx := &chain.SignedTx{
			Tx:        chain.Tx{Kind: chain.TxTransfer, From: w.pays[from], Nonce: w.nonces[from], To: w.pays[to], Amount: 1, Fee: r.tip.params.MinFee, Memo: []byte{}, Payload: []byte{}},
			Signature: chain.Signature(w.random(64)),
		}
		raws = append(raws, chain.Encode(tx))
		opened[string(raws[len(raws)-1])] = tx
	}
	w.txs += n
	h := chain.Header{
		Version: r.tip.version, Genesis: r.genesis, Height: r.tip.height + 1, Forger: w.forges[w.rnd.IntN(4)], Time: r.tip.time + 14,
		Parent: r.tip.hash, TxRoot: chain.MerkleRoot(raws), Evidence: chain.MerkleRoot(nil), Set: r.tip.set.Hash(), VRFProof: w.random(chain.VRFProofBytes),
	}
	if r.tip.cert != nil {
		h.Certificate = r.tip.cert.Hash()
	}
	out, err := ledger.Apply(r.cfg.Store.StateReader(), r.cfg.Store.Tree(), ledger.Input{
		Genesis: r.genesis, Height: h.Height, Time: h.Time, Forger: h.Forger, Seed: stake.NextSeed(r.tip.seed, h.VRFProof), Txs: raws, Sets: &r.sets,
		Decoded: func(signed []byte) (ledger.Admitted, bool) {
			tx := opened[string(signed)]
			return ledger.Admitted{Tx: tx, ID: tx.Tx.ID()}, true
		},
	})
	w.must(err)
	h.State, h.Results, h.NextSet = out.State, out.Results, out.Next.Hash()
	block := &chain.Block{Header: h, Signature: chain.Signature(w.random(64)), Txs: raws, Evidence: [][]byte{}, Certificate: r.tip.cert}
	cert := &chain.Certificate{Height: h.Height, BlockHash: h.Hash(), Signers: []byte{0b0111}}
	for range 3 {
		cert.Signatures = append(cert.Signatures, chain.Signature(w.random(64)))
	}
	final := &finalBlock{block: block, raw: chain.Encode(block), hash: cert.BlockHash, cert: cert, outcome: out}
	w.must(r.cfg.Store.Commit(r.changesOf(final)))
	r.prevSet = r.tip.set
	r.tip = tip{height: h.Height, hash: cert.BlockHash, time: h.Time, cert: cert, params: out.Params, seed: out.System.Seed, set: out.Next, pending: out.Pending}
	r.tip.version = h.Version // a block of no known version is not packed
}

// usage is what there is of each kind when all has come to rest.
func (w *payers) usage() map[string]float64 {
	w.prune(0)
	w.must(w.r.cfg.Store.Settle(w.b.Context()))
	copied := vfs.NewMem()
	_, err := vfs.Clone(w.disk, copied, "db", "db")
	w.must(err)
	db, err := pebble.Open("db", &pebble.Options{FS: copied, ReadOnly: true})
	w.must(err)
	it, err := db.NewIter(nil)
	w.must(err)
	all, records := map[string]float64{}, 0.0
	for it.First(); it.Valid(); it.Next() {
		size := float64(len(it.Key()) + len(it.Value()))
		all[fmt.Sprintf("records of space %#02x in store/layout.go", it.Key()[0])] += size
		records += size
	}
	w.must(errors.Join(it.Close(), db.Close()))
	tables := w.files(".sst", ".blob")
	all["files of the database, without its log"], all["filters, indexes and heads of records, less what compression saves"] = tables, tables-records
	return all
}

// files is the bytes of the files whose names end in one of some ways, or of all.
func (w *payers) files(ends ...string) (bytes float64) {
	names, err := w.disk.List("db")
	w.must(err)
	for _, name := range names {
		info, err := w.disk.Stat("db/" + name)
		w.must(err)
		if len(ends) == 0 || slices.ContainsFunc(ends, func(end string) bool { return strings.HasSuffix(name, end) }) {
			bytes += float64(info.Size())
		}
	}
	return bytes
}

// tell prints what each transfer has added.
func (w *payers) tell(before, after map[string]float64, txs float64) {
	for _, k := range slices.Sorted(maps.Keys(after)) {
		if each := (after[k] - before[k]) / txs; each >= 0.05 || each <= -0.05 {
			fmt.Printf("%8.1f B a transfer: %s\n", each, k)
		}
	}
}
