package ledger

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger/reference"
	"github.com/posnet/posnet/node/stake"
)

// history is a random chain, which the ledger and the reference write down side by side.
type history struct {
	*rapid.T
	*world
	reference *reference.Ledger
	people    []person
	actors    []person // those of them who do things
	upgrade   uint64   // the height from which on blocks have version 2
	third     uint64   // the same for version 3; 0: never
	fourth    uint64   // the same for version 4
	paces     int      // how many kinds of pause between two blocks there are
	motion    chain.Tx // the last decision that was proposed
	promises

	// Only the histories of version 4 set these.
	halted   uint64          // the last block before a recovery in that version; 0: there is none
	outcomes map[string]bool // that have occurred
}

// TestLedgerAndReferenceAgreeOnEveryHistory compares every value of the state after every block, and what people may rely on
// (promises_test.go). More histories: go test ./node/ledger -run EveryHistory -rapid.checks=10000.
func TestLedgerAndReferenceAgreeOnEveryHistory(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		h := beginHistory(t)
		for range rapid.IntRange(1, 60).Draw(t, "blocks") {
			h.next()
		}
		h.settle()
		if h.root != h.naiveRoot() {
			t.Fatalf("state root %s, over all values by definition %s", h.root, h.naiveRoot())
		}
	})
}

// unverified stands for a signature in a history, where nothing verifies one.
var unverified = chain.Signature{1}

const day = 24 * 60 * 60 * 1000

// crowd is more people than a set may have members, where sets act after the longest delay.
var crowd = sync.OnceValue(func() (out []person) {
	for i := range byte(56) {
		out = append(out, newPerson(100+i))
	}
	slices.SortFunc(out, func(a, b person) int {
		x, y := a.address(), b.address()
		return strings.Compare(string(x[:]), string(y[:]))
	})
	return out
})

// proofs are some of the VRF's: which one a block has decides the next seed.
var proofs = sync.OnceValue(func() (out [][]byte) {
	for i := range byte(32) {
		proof := keys.VRFProve(people[0].vrf, []byte{i})
		out = append(out, proof[:])
	}
	return out
})

func beginHistory(t *rapid.T) *history {
	h := &history{T: t, people: people, actors: people, upgrade: 1}
	p, validators, rich := chain.DefaultParams(), 4, uint64(1000*pos)
	if rapid.IntRange(0, 3).Draw(t, "version 1") == 0 {
		p = chain.ParamsV1()
		h.upgrade = rapid.SampledFrom([]uint64{2, 3, 20, 1000}).Draw(t, "upgrade")
	} else {
		p.Staking = chain.StakingParams{
			MinStake:           rapid.SampledFrom([]uint64{1, 1000, 100 * pos}).Draw(t, "minStake"),
			CommissionPermille: rapid.SampledFrom([]uint64{0, 100, 333, 1000}).Draw(t, "commission"),
			AbsentLimit:        rapid.SampledFrom([]uint64{0, 1, 2, 5}).Draw(t, "absentLimit"),
			Closed:             rapid.Uint64Range(0, 1).Draw(t, "closed"),
			Unbonding:          rapid.SampledFrom([]uint64{1, 50, 5000, 60 * 60 * 1000, 7 * day}).Draw(t, "unbonding"),
		}
		if rapid.Bool().Draw(t, "authority") {
			p.Authority = people[7].address()
		}
	}
	p.SetDelay = rapid.SampledFrom([]uint64{2, 3, 8}).Draw(t, "setDelay")
	p.EvidenceMaxAge = rapid.SampledFrom([]uint64{1, 5, 20}).Draw(t, "evidenceMaxAge")
	p.MinFee = rapid.SampledFrom([]uint64{0, 1, 1000}).Draw(t, "minFee")
	p.BlockReward = rapid.SampledFrom([]uint64{0, 1, 999, 1 << 57}).Draw(t, "blockReward")
	p.SlashPermille = rapid.SampledFrom([]uint64{0, 50, 999, 1000}).Draw(t, "slashPermille")
	p.MaxTxs = rapid.SampledFrom([]uint64{1, 1, 3, 5000}).Draw(t, "maxTxs")
	if rapid.IntRange(0, 3).Draw(t, "rich") == 0 {
		rich = 1 << 56
	}
	if rapid.IntRange(0, 9).Draw(t, "crowd") == 0 {
		h.people, p.SetDelay, validators = crowd(), 1000, MaxSetSize(&chain.Params{MaxBytes: p.MaxBytes, SetDelay: 1000})
		rich, h.actors = 1000*pos, h.people[validators-4:]
	}
	h.world = newWorld(t, func(g *chain.Genesis) {
		g.Time, g.Params, g.Accounts, g.Validators, g.Bonds = 1_700_000_000_000, p, nil, nil, nil
		for i, one := range h.people {
			g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: one.address(), Balance: rich})
			if i < validators || len(h.people) > len(people) {
				g.Validators = append(g.Validators, chain.GenesisValidator{Address: one.address(), Keys: one.keys()})
			}
			switch {
			case i < validators:
				g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: one.address(), Validator: one.address(), Amount: 100*pos + uint64(i%3)})
			case len(h.people) > len(people) && p.Staking.MinStake == 100*pos: // hardly too light
				g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: one.address(), Validator: one.address(), Amount: 100*pos - 1})
			}
		}
	})
	var err error
	if h.reference, err = reference.Open(h.genesis); err != nil {
		t.Fatalf("reference: %v", err)
	}
	h.paces = rapid.SampledFrom([]int{5, 10}).Draw(t, "paces") // much at once leaves, or it does in turn
	h.promises = promises{
		times: map[uint64]uint64{0: h.genesis.Time}, unbonding: map[uint64]uint64{}, used: map[reference.Ticket]bool{}, audit: reference.NewAudit(),
	}
	h.compare()
	return h
}

// next adds a random block.
func (h *history) next() {
	wait := rapid.SampledFrom([]uint64{1, 14, 14, 14, 14, 1000, 1000, 600_000, day, 8 * day}[:h.paces]).Draw(h.T, "wait")
	round := rapid.SampledFrom([]uint64{0, 0, 0, 0, 1, 1, 1, 2, 9}).Draw(h.T, "round")
	b := h.header(wait, round)
	b.Certificate = h.certificate(rapid.Uint64().Draw(h.T, "signers"))
	for range rapid.SampledFrom([]int{0, 0, 0, 0, 0, 1, 2}).Draw(h.T, "evidence") {
		old := rapid.Uint64Range(0, min(b.Header.Height-1, 40)).Draw(h.T, "old")
		b.Evidence = append(b.Evidence, chain.Encode(h.contradiction(h.anybody("guilty"), b.Header.Height-old)))
	}
	for range rapid.IntRange(0, 5).Draw(h.T, "transactions") {
		switch {
		case h.fourth != 0 && !h.rarely("of an earlier version", 4):
			b.Txs = append(b.Txs, h.anythingOfVersion4(b), h.anythingOfVersion4(b))
		case h.third != 0:
			b.Txs = append(b.Txs, h.anythingOfVersion3(b))
		default:
			b.Txs = append(b.Txs, chain.Encode(&chain.SignedTx{Tx: h.anything(b), Signature: unverified}))
		}
	}
	h.add(b)
}

// header begins a block, which the winner of its round forges.
func (h *history) header(wait, round uint64) *chain.Block {
	b := &chain.Block{Header: chain.Header{
		Version: h.reference.Version, Height: h.system.Height + 1, Time: h.system.Time + wait, Round: round,
		Parent: parentOf(h.system.Height + 1),
	}}
	if b.Header.Height >= h.upgrade {
		b.Header.Version = 2
	}
	if h.third != 0 && b.Header.Height >= h.third {
		b.Header.Version = 3
	}
	if h.fourth != 0 && b.Header.Height >= h.fourth {
		b.Header.Version = 4
	}
	set := h.reference.SetOf(b.Header.Height)
	b.Header.Forger = set.At(set.Winner(h.system.Seed, b.Header.Height, round)).Address
	if round == 0 {
		b.Header.VRFProof = proofs()[rapid.IntRange(0, len(proofs())-1).Draw(h.T, "proof")]
	}
	return b
}

// parentOf stands for the hash of the block below a height.
func parentOf(height uint64) chain.Hash { return chain.Sum(chain.Uint64(height - 1)) }

// certificate is that of the last block, signed by the validators with a bit in the mask.
func (h *history) certificate(mask uint64) *chain.Certificate {
	if h.system.Height == 0 {
		return nil
	}
	n := h.reference.SetOf(h.system.Height).Len()
	c := &chain.Certificate{Signers: make([]byte, (n+7)/8)}
	for i := range n {
		if mask>>i&1 == 1 {
			c.Signers[i/8] |= 1 << (i % 8)
			c.Signatures = append(c.Signatures, chain.Signature{})
		}
	}
	return c
}

func (h *history) inputOf(b *chain.Block) Input {
	x := &b.Header
	seed := stake.NextSeed(h.system.Seed, nil)
	if x.Round == 0 {
		beta, err := keys.VRFHash([keys.ProofSize]byte(x.VRFProof))
		if err != nil {
			h.Fatalf("proof: %v", err)
		}
		seed = stake.NextSeed(h.system.Seed, beta[:])
	}
	return Input{
		Genesis: h.hash, Version: x.Version, Height: x.Height, Round: x.Round, Time: x.Time, Forger: x.Forger, Seed: seed,
		Txs: b.Txs, Evidence: b.Evidence, Recovery: b.Recovery(), Certificate: b.Certificate,
		Decoded: func(raw []byte) (Admitted, bool) { // nothing is signed
			tx, err := chain.DecodeTx(raw)
			if err != nil {
				return Admitted{}, false
			}
			return Admitted{Tx: tx, ID: tx.Tx.ID()}, true
		},
	}
}

// add has both decide what of a block is valid, and then apply that.
func (h *history) add(b *chain.Block) {
	evidence, txs := b.Evidence, b.Txs
	b.Evidence, b.Txs = nil, nil
	txs = slices.DeleteFunc(txs, func(tx []byte) bool { return h.refusesAsMalformed(*b, tx) })
	for _, e := range evidence {
		with := *b
		with.Evidence = append(slices.Clone(b.Evidence), e)
		_, err := h.apply(h.inputOf(&with))
		if other := h.reference.Clone().Add(&with); (err == nil) != (other == nil) {
			h.Fatalf("block %d, evidence: the ledger says %v, the reference %v", b.Header.Height, err, other)
		}
		if err == nil {
			b.Evidence = with.Evidence
		} else if len(b.Evidence) == 0 {
			h.excuse(h, e, b.Header.Height)
		}
	}
	refused := map[int]error{}
	b.Txs = txs
	in := h.inputOf(b)
	in.Refused = func(i int, err error) { refused[i] = err }
	chosen, err := h.apply(in)
	if err != nil {
		h.Fatalf("block %d: %v", b.Header.Height, err)
	}
	b.Txs = nil
	latest := h.reference
	for i, tx := range txs {
		with := *b
		with.Txs = append(slices.Clone(b.Txs), tx)
		tried := h.reference.Clone()
		err := tried.Add(&with)
		if !isSameRefusal(refused[i], err) {
			h.Fatalf("block %d, transaction %d: the ledger says %v, the reference %v", b.Header.Height, i, refused[i], err)
		}
		h.noteOutcome(latest, tx, err)
		if err == nil {
			b.Txs, latest = with.Txs, tried
		}
	}
	out, err := h.apply(h.inputOf(b))
	if err != nil || out.State != chosen.State || !reflect.DeepEqual(out.Payouts, chosen.Payouts) ||
		!slices.Equal(out.Affected(), chosen.Affected()) {
		h.Fatalf("block %d: without what was refused it is another: %v", b.Header.Height, err)
	}
	before := h.reference.Clone()
	if err := h.reference.Add(b); err != nil {
		h.Fatalf("block %d: %v", b.Header.Height, err)
	}
	h.store(out)
	h.compare()
	h.hold(h, before, b)
	h.explain(before, b, out)
	h.addUp(before, b, out)
	h.holdForAssets(before, out)
}

// refusesAsMalformed reports whether a transaction cannot be decoded, and requires that both then refuse a block with it.
// The ledger does not leave such a transaction out, because no pool offers one to a forger.
func (h *history) refusesAsMalformed(b chain.Block, tx []byte) bool {
	if _, err := chain.DecodeTx(tx); err == nil {
		return false
	}

	b.Txs = [][]byte{tx}
	_, err := h.apply(h.inputOf(&b))
	other := h.reference.Clone().Add(&b)
	if err == nil || code(other) != chain.RefusedMalformed {
		h.Fatalf("block %d, a malformed transaction: the ledger says %v, the reference %v", b.Header.Height, err, other)
	}
	h.noteOutcome(h.reference, tx, other)
	return true
}

// isSameRefusal compares the codes of two errors, which may be nil, and what they say about a paid invoice.
func isSameRefusal(a, b error) bool {
	partOfA, paidAtOfA := paidInvoice(a)
	partOfB, paidAtOfB := paidInvoice(b)
	return (a == nil) == (b == nil) && code(a) == code(b) && partOfA == partOfB && paidAtOfA == paidAtOfB
}

func code(err error) chain.RefusalCode {
	if r, ok := errors.AsType[*chain.Refusal](err); ok {
		return r.Code
	}
	if err != nil {
		return chain.RefusalCode(err.Error())
	}
	return ""
}

// compare holds every value of the ledger's state against the reference.
func (h *history) compare() {
	state := h.reference.State()
	for key := range maps.Keys(h.values) {
		if string(state[key]) != string(h.values[key]) {
			h.Fatalf("height %d, state %s: the ledger has %x, the reference %x", h.system.Height, name(key), h.values[key], state[key])
		}
	}
	if len(state) != len(h.values) {
		h.Fatalf("height %d: the ledger has %d values, the reference %d", h.system.Height, len(h.values), len(state))
	}
}

func name(key string) string { return fmt.Sprintf("%c %x", key[0], key[1:]) }
