package notary

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

const (
	vectorsFile = "../../clients/proofs.json"
	about       = "Proofs that files existed, good ones and forged ones, written by 'go test ./node/notary -update'. Whoever checks a proof " +
		"finds the height and time of each good one, and refuses each of the others with an error that has the words of refused."
	document = "What was agreed on.\n"
)

type vector struct {
	Name        string     `json:"name"`
	Content     string     `json:"content"` // of the file
	GenesisHash chain.Hash `json:"genesisHash"`
	Fact        *Fact      `json:"fact,omitempty"`
	Refused     string     `json:"refused,omitempty"`
	Proof       *Proof     `json:"proof"`
}

// The table is what checkers in other languages are held to.
func TestGoodProofsHoldAndForgedOnesAreRefused(t *testing.T) {
	t.Parallel()
	all := vectors(t)
	for _, v := range all {
		raw, err := json.Marshal(v.Proof)
		if err != nil {
			t.Fatal(err)
		}
		var fact *Fact
		p, err := Parse(raw)
		if err == nil {
			fact, err = p.Check(v.GenesisHash, chain.Sum([]byte(v.Content)))
		}
		switch {
		case v.Refused == "" && (err != nil || *fact != *v.Fact):
			t.Errorf("%s: %+v, %v; want %+v", v.Name, fact, err, v.Fact)
		case v.Refused != "" && (err == nil || !strings.Contains(err.Error(), v.Refused)):
			t.Errorf("%s: %+v, %v; want an error with %q", v.Name, fact, err, v.Refused)
		}
	}
	text, err := json.MarshalIndent(map[string]any{"about": about, "proofs": all}, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	text = append(text, '\n')
	golden.Check(t, vectorsFile, text)
}

// twoChanges is a chain whose validators were replaced twice, by halves, before a file is notarised.
func twoChanges(t *testing.T) *world {
	w := newWorld(t, "two-changes", members(0, 10, 10, 10, 10))
	for h := range 30 {
		var next []stake.Validator
		switch h {
		case 9:
			next = members(0, 10, 10, 0, 0, 10, 10)
		case 19:
			next = members(4, 10, 10, 10, 10)
		}
		w.block(next)
	}
	w.block(nil, w.memo("first"), w.memo(Memo(chain.Sum([]byte(document)))), w.memo("last"))
	return w
}

func vectors(t *testing.T) (all []vector) {
	file := chain.Sum([]byte(document))
	w := newWorld(t, "no-change", members(0, 25, 25, 25, 25))
	w.block(nil, w.memo(Memo(file)))
	plain := func() *Proof { return w.mustProve(1) }
	changed := twoChanges(t)
	const first = 25 // the node that makes it has removed both changes
	long := func() *Proof {
		p, err := Prove(t.Context(), changed.genesis, changed.history(first), 31, placed(changed.bodies[30], 1))
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	good := func(name string, w *world, p *Proof, f Fact) {
		f.ChainID, f.Time = w.genesis.ChainID, timeOf(genesisTime+f.Height*1000)
		all = append(all, vector{Name: name, Content: document, GenesisHash: w.hash, Proof: p, Fact: &f})
	}
	good("the validators are those of the genesis", w, plain(), Fact{Height: 1, Signers: 3, Validators: 4, Signed: 75, Total: 100})
	good("the validators changed twice, and the node has removed these blocks", changed, long(), Fact{Height: 31, Signers: 3, Validators: 4, Signed: 30, Total: 40})

	bad := func(name, refused string, w *world, p *Proof, change func(v *vector)) {
		v := vector{Name: name, Content: document, GenesisHash: w.hash, Refused: refused, Proof: p}
		change(&v)
		all = append(all, v)
	}
	last := func(v *vector) *Block { return &v.Proof.Blocks[len(v.Proof.Blocks)-1] }

	bad("another file", "another file", w, plain(), func(v *vector) { v.Content = "What was not agreed on.\n" })
	bad("another file, and the proof says it is of that", "names", w, plain(), func(v *vector) {
		v.Content = "What was not agreed on.\n"
		v.Proof.File = Memo(chain.Sum([]byte(v.Content)))
	})
	bad("another file in the transaction, too", "not in its block", w, plain(), func(v *vector) {
		v.Content = "What was not agreed on.\n"
		v.Proof.File = Memo(chain.Sum([]byte(v.Content)))
		v.Proof.Transaction.Bytes = w.memo(v.Proof.File)
	})
	bad("another chain", "another chain", w, plain(), func(v *vector) { v.GenesisHash = changed.hash })
	bad("the genesis of this chain before the blocks of another", "not final", w, plain(), func(v *vector) {
		v.GenesisHash, v.Proof.Genesis = changed.hash, chain.Encode(changed.genesis)
	})
	bad("a changed time", "time", w, plain(), func(v *vector) { v.Proof.Time = timeOf(genesisTime) })
	bad("another name of the chain", "chain", w, plain(), func(v *vector) { v.Proof.ChainID = "better-known" })
	bad("a changed time in the header", "not final", w, plain(), func(v *vector) {
		s := mustRead(t, last(v))
		s.header.Time = genesisTime
		last(v).Header, v.Proof.Time = chain.Encode(&s.header), timeOf(genesisTime)
	})
	bad("a cut-off certificate", "two thirds", w, plain(), func(v *vector) {
		s := mustRead(t, last(v))
		last(v).Certificate = chain.Encode(sign(w.hash, s.set, 1, s.hash, 0, 1))
	})
	bad("a signature of another validator", "signature", w, plain(), func(v *vector) {
		s := mustRead(t, last(v))
		s.certificate.Signatures[0] = s.certificate.Signatures[1]
		last(v).Certificate = chain.Encode(&s.certificate)
	})
	bad("one signature too few for the signers", "sign", w, plain(), func(v *vector) {
		s := mustRead(t, last(v))
		s.certificate.Signatures = s.certificate.Signatures[1:]
		last(v).Certificate = chain.Encode(&s.certificate)
	})
	bad("a change of the validators is left out", "those of the chain", changed, long(), func(v *vector) {
		v.Proof.Blocks = v.Proof.Blocks[1:]
	})
	bad("the last block is left out", "not in its block", changed, long(), func(v *vector) {
		v.Proof.Blocks = v.Proof.Blocks[:len(v.Proof.Blocks)-1]
	})
	bad("validators that the header does not name", "not those that the header names", changed, long(), func(v *vector) {
		last(v).Validators = w.blocks[0].Validators
	})
	bad("no blocks", "cut off", w, plain(), func(v *vector) { v.Proof.Blocks = nil })
	bad("a later format", "format", w, plain(), func(v *vector) { v.Proof.Format = "posnet-proof-9" })
	three := newWorld(t, "three", members(0, 1, 1, 1))
	three.block(nil, three.memo(Memo(file)))
	bad("signed by exactly two thirds", "two thirds", three, three.mustProve(1), func(v *vector) {
		s := mustRead(t, last(v))
		last(v).Certificate = chain.Encode(sign(three.hash, s.set, 1, s.hash, 0, 1))
	})
	invent := func(name string, w *world, validators []stake.Validator, signers ...int) {
		bad(name, "those of the chain", w, w.mustProve(1), func(v *vector) {
			s, set := mustRead(t, last(v)), w.newSet(validators)
			s.header.Set = set.Hash()
			v.Proof.Blocks = []Block{{
				Header: chain.Encode(&s.header), Validators: set.Encode(), Certificate: chain.Encode(sign(w.hash, set, 1, s.header.Hash(), signers...)),
			}}
		})
	}
	invent("invented validators", w, members(10, 1, 1, 1), 0, 1, 2)
	invent("two validators of the chain, whose stake was invented", w, members(2, 1000, 1000, 1), 0, 1, 2)
	invent("exactly two thirds of the validators of the chain, and nobody else", three, members(0, 1, 1), 0, 1)
	same := members(0, 1, 1, 1, 1)
	for i := range same {
		same[i].Keys = same[0].Keys
	}
	invent("one validator of the chain under four names", w, same, 0, 1, 2, 3)

	named := newWorld(t, "with-a-name", members(0, 25, 25, 25, 25))
	named.block(nil, named.named(Memo(file)))
	good("the transaction has a name", named, named.mustProve(1), Fact{Height: 1, Signers: 3, Validators: 4, Signed: 75, Total: 100})
	return all
}

func mustRead(t *testing.T, b *Block) *step {
	t.Helper()
	s, err := read(b, 0)
	if err != nil {
		t.Fatal(err)
	}
	return s
}
