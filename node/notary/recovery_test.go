package notary

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

const recoveryVectorsFile = "../../clients/recovery_proofs.json"

// recoveredWorld is a world whose validators a record can replace.
type recoveredWorld struct {
	*world
	list *recovery.List
}

func (w *recoveredWorld) fork() *recoveredWorld {
	other := *w.world
	other.blocks, other.bodies = slices.Clone(w.blocks), slices.Clone(w.bodies)
	return &recoveredWorld{world: &other, list: w.list}
}

func (w *recoveredWorld) hashOf(height uint64) chain.Hash {
	return chain.Sum(w.blocks[height-1].Header)
}

// notarise makes a block with the document.
func (w *recoveredWorld) notarise() { w.block(nil, w.memo(Memo(document32))) }

// draft returns a record that follows the last block, or carries it.
func (w *recoveredWorld) draft(validators []stake.Validator, carry bool) chain.Recovery {
	r := chain.Recovery{
		Genesis: w.hash, Previous: w.list.Fingerprint(), Height: uint64(len(w.blocks)) + 1, Round: 2, Reason: "fire in Zürich",
	}
	r.EmptyUntil = r.Height
	if carry {
		r.Height--
		last, _ := read(&w.blocks[r.Height-1], 0)
		r.Carried = &last.certificate // readers do not check the prevotes
	}
	r.Parent = w.hashOf(r.Height - 1)

	set := w.newSet(validators)
	for i := range set.Len() {
		v := set.At(i)
		r.Members = append(r.Members, chain.RecoveryValidator{Address: v.Address, Keys: v.Keys, Stake: v.Stake})
	}
	return r
}

// adopt adds records. The members of the last one certify the carried block, if there is one, and make the record's.
func (w *recoveredWorld) adopt(records ...chain.Recovery) {
	w.t.Helper()
	var err error
	w.list, err = recovery.NewList(append(w.list.Records(), records...))
	if err != nil {
		w.t.Fatal(err)
	}

	record := w.list.Newest()
	if record.Carried != nil {
		w.certifyLast(record)
	}
	w.set = record.Set
	w.block(nil)
	w.certifyLast(record)
}

// certifyLast gives the last block a certificate of votes under a record.
func (w *recoveredWorld) certifyLast(record *recovery.Record) {
	w.t.Helper()
	b := &w.blocks[len(w.blocks)-1]
	last, _ := read(b, 0)
	c, err := last.set.Reindex(certify(record.ID, record.Set, last.header.Height, last.hash), record.Set)
	if err != nil {
		w.t.Fatal(err)
	}
	b.Certificate = chain.Encode(c)
}

// proveAt proves the document of a height, on a node that has removed the blocks below first.
func (w *recoveredWorld) proveAt(height, first uint64) *Proof {
	w.t.Helper()
	h := w.history(first)
	h.Recoveries = w.list
	p, err := Prove(w.t.Context(), w.genesis, h, height, placed(w.bodies[height-1], 0))
	if err != nil {
		w.t.Fatal(err)
	}
	return p
}

// proveLast notarises the document, and proves it from the fewest blocks that a node keeps.
func (w *recoveredWorld) proveLast() *Proof {
	w.t.Helper()
	w.notarise()
	return w.proveAt(uint64(len(w.blocks)), uint64(len(w.blocks)))
}

type recoveryVector struct {
	Name        string     `json:"name"`
	GenesisHash chain.Hash `json:"genesisHash"`
	Trusted     string     `json:"trusted,omitempty"` // the name of a file
	Fact        *Fact      `json:"fact,omitempty"`
	Refused     string     `json:"refused,omitempty"`
	Proof       *Proof     `json:"proof"`
}

func recoveryVectors(t *testing.T) (map[string]*recovery.List, []*recoveryVector) {
	survivors := members(0, 10, 10)
	halted := &recoveredWorld{world: newWorld(t, "recovered", members(0, 10, 10, 10))}
	halted.block(nil)
	before := halted.proveLast()

	w := halted.fork()
	w.adopt(w.draft(survivors, false))
	first, after := w.list, w.proveLast()
	w.block(members(4, 1, 1))
	changed := w.proveLast()
	stale := w.fork()
	w.adopt(w.draft(members(4, 1), false))
	second := w.proveLast()

	old := halted.fork()
	atHalt, aboveHalt := old.proveLast(), old.proveLast()

	carrier := halted.fork()
	finalElsewhere := carrier.proveLast()
	carrier.adopt(carrier.draft(survivors, true))
	carried := carrier.proveAt(3, 1)
	notCarried := halted.fork()
	notCarried.block(nil, notCarried.memo(Memo(document32)), notCarried.memo("another block"))

	heirs := halted.fork()
	record := heirs.draft(members(7, 10), false)
	lost := first.Newest().Members[0]
	record.AcceptLoss, record.Removed, record.Replaces = true, first.Newest().Members, []chain.Hash{first.Fingerprint()}
	record.Heirs = []chain.Heir{{Address: record.Members[0].Address, Lost: lost.Address, Stakers: chain.Addresses{lost.Address}}}
	heirs.adopt(first.Newest().Recovery, record)

	impostors := halted.fork()
	impostors.adopt(impostors.draft(members(10, 1), false))
	invented := impostors.proveLast()
	naming := func(p Proof, list *recovery.List) *Proof {
		p.Format, p.Recovery = RecoveredFormat, list.Fingerprint()
		return &p
	}
	foreign := &recoveredWorld{world: newWorld(t, "foreign", survivors)}
	foreign.block(nil)
	foreign.adopt(foreign.draft(survivors, false))

	files := map[string]*recovery.List{
		"first": first, "second": w.list, "carrying": carrier.list, "heirs": heirs.list, "foreign": foreign.list,
	}
	const abandoned = "abandoned branch"
	return files, []*recoveryVector{
		{Name: "before the recovery, without its file", Proof: before},
		{Name: "before the recovery", Proof: before, Trusted: "second"},
		{Name: "after the recovery", Proof: after, Trusted: "first"},
		{Name: "after the recovery, without its file", Proof: after, Refused: first.Fingerprint().String()},
		{Name: "between two recoveries, after a change of the validators", Proof: changed, Trusted: "second"},
		{Name: "after two recoveries", Proof: second, Trusted: "second"},
		{Name: "after two recoveries, with the older file", Proof: second, Trusted: "first", Refused: w.list.Fingerprint().String()},
		{Name: "by heirs", Proof: heirs.proveLast(), Trusted: "heirs"},
		{Name: "in a carried block", Proof: carried, Trusted: "carrying"},
		{Name: "in a carried block, without the file", Proof: carried, Refused: carrier.list.Fingerprint().String()},
		{Name: "in a carried block that the old validators made final", Proof: finalElsewhere, Trusted: "carrying"},
		{Name: "in another block than the carried one", Proof: notCarried.proveAt(3, 1), Trusted: "carrying", Refused: abandoned},
		{Name: "on the old branch, at the halt", Proof: atHalt, Trusted: "first", Refused: abandoned},
		{Name: "on the old branch, above the halt", Proof: aboveHalt, Trusted: "first", Refused: abandoned},
		{Name: "on the branch that a second recovery has left", Proof: stale.proveLast(), Trusted: "second", Refused: abandoned},
		{Name: "under a replaced record", Proof: after, Trusted: "heirs", Refused: abandoned},
		{Name: "the old branch names the recovery, at the halt", Proof: naming(*atHalt, first), Trusted: "first", Refused: "members of the recovery"},
		{Name: "the old branch names the recovery", Proof: naming(*aboveHalt, heirs.list), Trusted: "heirs", Refused: "those of the chain"},
		{Name: "an older block names the recovery", Proof: naming(*before, first), Trusted: "first", Refused: "older than its recovery"},
		{Name: "an invented record", Proof: invented, Trusted: "first", Refused: "not among those that you trust"},
		{Name: "invented members", Proof: naming(*invented, first), Trusted: "first", Refused: "those of the chain"},
		{Name: "the file of another chain", Proof: before, Trusted: "foreign", Refused: "the recovery is for the chain"},
	}
}

// The table is what checkers in other languages are held to.
func TestProofsOfARecoveredChainHoldOnlyWithItsTrustedFile(t *testing.T) {
	t.Parallel()
	lists, all := recoveryVectors(t)
	for _, v := range all {
		text, _ := json.Marshal(v.Proof)
		p, err := Parse(text)
		if err != nil {
			t.Fatalf("%s: %v", v.Name, err)
		}
		v.GenesisHash = chain.Sum(p.Genesis)
		v.Fact, err = p.CheckWith(v.GenesisHash, lists[v.Trusted], document32)
		if (err == nil) != (v.Refused == "") || err != nil && !strings.Contains(err.Error(), v.Refused) {
			t.Errorf("%s: got %v, want the refusal %q", v.Name, err, v.Refused)
		}
	}

	files := map[string]json.RawMessage{}
	for name, list := range lists {
		files[name] = list.MarshalFile()
	}
	const about = "Proofs of recovered chains, written by 'go test ./node/notary -update'. A reader that trusts the named one of " +
		"files finds the fact, or refuses the proof with an error that has the words of refused."
	want, _ := json.MarshalIndent(map[string]any{"about": about, "files": files, "proofs": all}, "", " ")
	want = append(want, '\n')
	golden.Check(t, recoveryVectorsFile, want)
}

func TestEveryHistoryWithRecoveriesGivesAProofHoweverMuchIsRemoved(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		stakes := rapid.SliceOfN(rapid.Uint64Range(0, 3), 4, 4).Filter(func(s []uint64) bool { return len(members(0, s...)) > 0 })
		w := &recoveredWorld{world: newWorld(t, "any", members(0, stakes.Draw(r, "stakes")...))}
		w.notarise()
		for range rapid.IntRange(1, 6).Draw(r, "steps") {
			switch rapid.SampledFrom([]string{"change", "recover", "carry"}).Draw(r, "step") {
			case "change":
				w.block(members(0, stakes.Draw(r, "stakes")...), w.memo(Memo(document32)))
			case "recover":
				w.adopt(w.draft(members(0, stakes.Draw(r, "stakes")...), false))
			case "carry":
				w.notarise()
				w.adopt(w.draft([]stake.Validator{w.set.At(0)}, true))
			}
		}
		w.notarise()

		height := rapid.Uint64Range(1, uint64(len(w.blocks))).Draw(r, "height")
		for len(w.bodies[height-1]) == 0 {
			height++
		}
		p := w.proveAt(height, rapid.Uint64Range(1, height).Draw(r, "first"))
		if _, err := p.CheckWith(w.hash, w.list, document32); err != nil {
			r.Fatal(err)
		}
	})
}
