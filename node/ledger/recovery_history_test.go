package ledger

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
	"github.com/posnet/posnet/node/stake"
)

// These histories halt at any moment, up to three times. More: go test ./node/ledger -run WithRecoveries -rapid.checks=10000.
func TestLedgerAndReferenceAgreeOnEveryHistoryWithRecoveries(t *testing.T) {
	t.Parallel()
	mostBlocks := 10
	if testing.Short() {
		mostBlocks = 4
	}

	rapid.Check(t, func(t *rapid.T) {
		h := beginHistory(t)
		h.upgrade = min(h.upgrade, 4)
		h.next()
		for range rapid.IntRange(1, 3).Draw(t, "recoveries") {
			h.advance(mostBlocks)
			h.changeMembers()
			h.advance(3)
			h.halt()
		}

		h.advance(mostBlocks)
		if h.reference.Version == 2 && !testing.Short() { // in version 3 the keys of accounts may have changed
			h.settle()
		}
		if h.root != h.naiveRoot() {
			t.Fatalf("state root %s, over all values by definition %s", h.root, h.naiveRoot())
		}
	})
}

// advance adds at most so many random blocks.
func (h *history) advance(most int) {
	for range rapid.IntRange(0, most).Draw(h.T, "blocks") {
		h.next()
	}
}

// changeMembers adds a block in which somebody loses all stake, is barred or enters. Random blocks seldom do that.
func (h *history) changeMembers() {
	b := h.header(1, 0)
	b.Certificate = h.certificate(^uint64(0))
	who := h.anybody("validator")
	send := func(from chain.Address, tx chain.Tx) {
		tx.From, tx.To, tx.Nonce, tx.ValidUntil = from, who.address(), h.nextNonce(b, from), b.Header.Height
		if tx.Kind != chain.TxEnter {
			tx.Fee = h.reference.Next.MinFee
		}
		b.Txs = append(b.Txs, chain.Encode(&chain.SignedTx{Tx: tx, Signature: unverified}))
	}

	switch rapid.SampledFrom([]string{"unbonds", "is barred", "enters"}).Draw(h.T, "change") {
	case "unbonds":
		for _, staker := range h.stakersOf(who.address()) {
			send(staker, chain.Tx{Kind: chain.TxAdjust, Payload: chain.TargetPayload(0)})
		}
	case "is barred":
		for _, voter := range h.actors {
			send(voter.address(), chain.Tx{Kind: chain.TxDecide, Payload: chain.BarredPayload(true)})
		}
	case "enters":
		if h.reference.Validators[who.address()] == nil {
			send(who.address(), chain.Tx{Kind: chain.TxRegister, Payload: chain.Encode(who.registration(h.hash))})
		}
		send(who.address(), chain.Tx{Kind: chain.TxStake, Amount: 101 * pos})
		send(who.address(), chain.Tx{Kind: chain.TxEnter})
	}
	h.add(b)
}

// stakersOf includes those whose bonds have no shares.
func (h *history) stakersOf(validator chain.Address) (stakers chain.Addresses) {
	for name := range h.reference.Bonds {
		if name.Validator == validator {
			stakers = append(stakers, name.Staker)
		}
	}
	slices.SortFunc(stakers, chain.Address.Compare)
	return stakers
}

// halt recovers the chain with a random record, after both have refused its wrong variants.
func (h *history) halt() {
	if h.reference.Version == 2 && rapid.IntRange(0, 5).Draw(h.T, "upgrade") == 0 {
		h.third = h.system.Height + 1
	}
	r := h.anyRecovery()
	if h.reference.Version == 1 {
		h.bothRefuse("a chain of version 1", h.blockOf(r))
		return
	}

	h.refuseVariants(r)
	h.addRecovery(r)
	for h.system.Height < r.EmptyUntil {
		b := h.header(1, 0)
		b.Certificate = h.certificate(^uint64(0))
		h.add(b)
	}
}

// anyRecovery is a record that fits the state, and whose block is the next one.
func (h *history) anyRecovery() *chain.Recovery {
	next := h.system.Height + 1
	r := &chain.Recovery{Genesis: h.hash, Height: next, Round: 2, EmptyUntil: next, Reason: "lost"}
	kind := rapid.SampledFrom([]string{"survivors", "carried", "heirs"}).Draw(h.T, "record")
	if kind == "carried" && next > 2 {
		r.Height--
		r.Carried = &chain.Certificate{Height: r.Height, BlockHash: parentOf(next)}
	}
	r.Parent = parentOf(r.Height)

	h.chooseMembers(r)
	if kind == "heirs" {
		h.chooseHeirs(r)
	}
	return r
}

// chooseMembers splits the halted set. It often keeps only those that are about to leave.
func (h *history) chooseMembers(r *chain.Recovery) {
	halted := h.reference.SetOf(r.Height)
	mask := rapid.Uint64().Draw(h.T, "survivors")
	onlyLeavers := rapid.IntRange(0, 2).Draw(h.T, "only those that leave") == 0
	for i := range halted.Len() {
		v := halted.At(i)
		listed := chain.RecoveryValidator{Address: v.Address, Keys: v.Keys, Stake: v.Stake}
		survives := mask>>i&1 == 0
		if onlyLeavers {
			survives = !h.reference.Members[v.Address]
		}
		if survives {
			r.Members = append(r.Members, listed)
		} else {
			r.Removed = append(r.Removed, listed)
		}
	}
	if len(r.Members) == 0 {
		r.Members, r.Removed = r.Removed[:1:1], r.Removed[1:]
	}
}

// chooseHeirs removes all members, and gives up to three of them an heir, which acts in later blocks.
func (h *history) chooseHeirs(r *chain.Recovery) {
	lost := r.Members[:min(len(r.Members), 3)]
	r.Removed = slices.Concat(r.Members, r.Removed)
	r.Members = nil
	r.AcceptLoss = true
	r.EmptyUntil += rapid.Uint64Range(0, 2).Draw(h.T, "empty blocks")

	for _, v := range lost {
		heir := newPerson(byte(160 + len(h.people)))
		r.Members = append(r.Members, chain.RecoveryValidator{Address: heir.address(), Keys: heir.keys(), Stake: v.Stake})
		r.Heirs = append(r.Heirs, chain.Heir{Address: heir.address(), Lost: v.Address, Stakers: h.stakersOf(v.Address)})
		h.people = append(slices.Clip(h.people), heir)
		h.actors = append(slices.Clip(h.actors), heir)
	}
	sortRecovery(r)
}

func sortRecovery(r *chain.Recovery) {
	byAddress := func(a, b chain.RecoveryValidator) int { return a.Address.Compare(b.Address) }
	slices.SortFunc(r.Members, byAddress)
	slices.SortFunc(r.Removed, byAddress)
	slices.SortFunc(r.Heirs, func(a, b chain.Heir) int { return a.Address.Compare(b.Address) })
}

// blockOf is the next block, with a record.
func (h *history) blockOf(r *chain.Recovery) *chain.Block {
	members, err := stake.RecoverySet(r)
	if err != nil {
		h.Fatalf("the members: %v", err)
	}
	if err := r.Check(); err != nil {
		h.Fatalf("%v", err)
	}

	wait := rapid.SampledFrom([]uint64{1, 8 * day}).Draw(h.T, "halt")
	b := h.header(wait, r.Round+rapid.Uint64Range(0, 1).Draw(h.T, "failed rounds"))
	b.Header.Set = members.Hash()
	b.Header.Forger = members.At(members.Winner(h.system.Seed, b.Header.Height, b.Header.Round)).Address
	b.Certificate = h.certificate(^uint64(0))
	b.Evidence = [][]byte{chain.Encode(r)}
	return b
}

func (h *history) bothRefuse(what string, b *chain.Block) {
	_, err := h.apply(h.inputOf(b))
	other := h.reference.Clone().Add(b)
	if err == nil || other == nil {
		h.Fatalf("block %d, %s: the ledger says %v, the reference %v", b.Header.Height, what, err, other)
	}
}

// refuseVariants tries records that are well-formed, and cannot be applied.
func (h *history) refuseVariants(r *chain.Recovery) {
	early := h.blockOf(r)
	early.Header.Round = r.Round - 1
	h.bothRefuse("a round before the first", early)

	variant := func(what string, change func(*chain.Recovery)) {
		wrong := h.blockOf(r).Recovery() // a copy
		change(wrong)
		sortRecovery(wrong)
		h.bothRefuse(what, h.blockOf(wrong))
	}
	variant("a removed validator that is not registered", func(wrong *chain.Recovery) {
		wrong.Removed = append(wrong.Removed, chain.RecoveryValidator{Address: chain.Address{1}, Stake: 1})
	})
	if len(r.Heirs) == 0 {
		return
	}

	variant("a key in use", func(wrong *chain.Recovery) { wrong.Members[0].Keys.Peer = r.Removed[0].Keys.VRF })
	if len(r.Heirs) > 1 {
		variant("two heirs with one key", func(wrong *chain.Recovery) { wrong.Members[0].Keys.VRF = r.Members[1].Keys.VRF })
	}
	for i, staker := range r.Heirs[0].Stakers {
		if !h.reference.Bonds[reference.Bonding{Validator: r.Heirs[0].Lost, Staker: staker}].Shares.IsZero() {
			variant("a missing staker", func(wrong *chain.Recovery) {
				wrong.Heirs[0].Stakers = slices.Delete(wrong.Heirs[0].Stakers, i, i+1)
			})
		}
	}
}

// addRecovery has both apply the block of a record.
func (h *history) addRecovery(r *chain.Recovery) {
	b := h.blockOf(r)
	out, err := h.apply(h.inputOf(b))
	before := h.reference.Clone()
	if other := h.reference.Add(b); err != nil || other != nil {
		h.Fatalf("block %d: the ledger says %v, the reference %v", b.Header.Height, err, other)
	}
	h.compareWithEmptyBlock(r, b, out)
	h.store(out)
	h.compare()

	if h.reference.SetOf(b.Header.Height).Hash() != b.Header.Set || out.Next.Hash() != b.Header.Set {
		h.Fatalf("block %d: the members are not the set of this height and the next", b.Header.Height)
	}
	for _, v := range r.Removed {
		if h.reference.Members[v.Address] || !h.reference.Validators[v.Address].Suspended {
			h.Fatalf("block %d: %s is not removed and barred", b.Header.Height, v.Address)
		}
	}
	for _, heir := range r.Heirs {
		for _, staker := range heir.Stakers {
			had, has := before.BondValue(staker, heir.Lost), h.reference.BondValue(staker, heir.Address)
			if had.String() != has.String() {
				h.Fatalf("block %d: a bond of %s is worth %s with the heir", b.Header.Height, had, has)
			}
		}
	}

	b.Evidence = nil // the promises read it as an offence
	h.hold(h, before, b)
	h.explain(before, b, out)
	h.addUp(before, b, out)
}

// compareWithEmptyBlock requires that a record changes only the records t, v, b and k. An heir also receives the income
// that its lost validator would have had.
func (h *history) compareWithEmptyBlock(r *chain.Recovery, b *chain.Block, recovered *Outcome) {
	empty := *b
	empty.Evidence = nil
	var forgers []string
	for _, heir := range r.Heirs {
		if heir.Address == b.Header.Forger {
			empty.Header.Forger = heir.Lost
			forgers = []string{string(AccountKey(heir.Address)), string(AccountKey(heir.Lost))}
		}
	}
	ordinary, err := h.apply(h.inputOf(&empty))
	if err != nil {
		h.Fatalf("block %d without its record: %v", b.Header.Height, err)
	}

	with, without := h.stateAfter(recovered), h.stateAfter(ordinary)
	for _, kv := range slices.Concat(recovered.Changes, ordinary.Changes) {
		key := string(kv.Key)
		mayDiffer := strings.Contains("tvbk", key[:1]) || slices.Contains(forgers, key)
		if !mayDiffer && !slices.Equal(with[key], without[key]) {
			h.Fatalf("block %d: the record changes %s from %x to %x", b.Header.Height, name(key), without[key], with[key])
		}
	}
}

func (w *world) stateAfter(o *Outcome) map[string][]byte {
	state := maps.Clone(w.values)
	for _, kv := range o.Changes {
		state[string(kv.Key)] = kv.Value
	}
	return state
}
