package reference

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
)

var rewrite = flag.Bool("rewrite", false, "write the worked examples of versions 3 and 4 into docs/protocol.md")

const protocolPage = "../../../docs/protocol.md"

func TestWorkedExamplesOfVersions3And4(t *testing.T) {
	t.Parallel()
	checkExample(t, 3, exampleOfVersion3(t))
	checkExample(t, 4, exampleOfVersion4(t))
}

func checkExample(t *testing.T, version int, text string) {
	t.Helper()
	const command = "go test ./node/ledger/reference -run WorkedExample -rewrite"
	exampleBegin := fmt.Sprintf("<!-- example of version %d: written by `%s` -->\n```text\n", version, command)
	exampleEnd := fmt.Sprintf("```\n<!-- end of the example of version %d -->\n", version)

	page, err := os.ReadFile(protocolPage)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, hasBegin := strings.Cut(string(page), exampleBegin)
	old, after, hasEnd := strings.Cut(rest, exampleEnd)
	if !hasBegin || !hasEnd {
		t.Fatalf("%s has no place for the example", protocolPage)
	}

	if *rewrite {
		if err := os.WriteFile(protocolPage, []byte(before+exampleBegin+text+exampleEnd+after), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if old != text {
		t.Errorf("the example of %s is stale; the reference gives:\n%s", protocolPage, text)
	}
}

func exampleOfVersion3(t *testing.T) string {
	t.Helper()
	e := newExample(t, 3)
	e.WriteString("Genesis\n")
	e.hex("genesis hash", e.reference.genesis[:])
	e.hex("state root 0", stateRoot(e.reference.State()))

	a, b, c := address(0x10), address(0x20), address(0x30)
	euro := chain.AssetAt(1, 0)

	ticket, err := chain.TicketFor(e.reference.genesis, "trade-1")
	if err != nil {
		t.Fatal(err)
	}
	joint, err := chain.NewKeys(1, 2, b, c)
	if err != nil {
		t.Fatal(err)
	}
	issue := chain.IssuePayload(chain.Issue{Name: "EURB", Decimals: 2, Limit: 1_000_000, Control: chain.ControlFreeze})
	exchange := chain.DealPayload([]chain.Part{
		{From: a, To: b, Asset: euro, Amount: 10_000},
		{From: b, To: a, Asset: chain.POS, Amount: 5 * chain.UnitsPerPOS, Memo: []byte("price")},
	})

	e.tx("A issues EURB.1.0, with 2 decimals, limit 1000000 and control 1",
		chain.Tx{Kind: chain.TxIssue, From: a, Nonce: 1, Memo: []byte("euros"), Payload: issue}, by{0x10, 0x10})
	e.tx("B replaces its keys by those of B and C, with pay 1 and admin 2",
		chain.Tx{Kind: chain.TxKeys, From: b, Nonce: 1, To: b, Payload: chain.KeysPayload(1, joint)}, by{0x20, 0x20}, by{0x20, 0x30})
	e.block(15_000)

	e.tx(fmt.Sprintf("A mints 100 EURB for 5 POS of B, for which C approves. The name trade-1 has the ticket %d", ticket),
		chain.Tx{Kind: chain.TxDeal, From: a, Nonce: ticket, Payload: exchange}, by{0x10, 0x10}, by{0x20, 0x30})
	e.tx("A freezes the holding of B",
		chain.Tx{Kind: chain.TxFreeze, From: a, Nonce: 2, To: b, Payload: chain.FreezePayload(euro, true)}, by{0x10, 0x10})
	e.tx("A takes 20 EURB from B",
		chain.Tx{Kind: chain.TxTake, From: a, Nonce: 3, To: b, Payload: chain.TakePayload(euro, 2000)}, by{0x10, 0x10})
	e.block(26_000)
	return e.String()
}

func exampleOfVersion4(t *testing.T) string {
	t.Helper()
	e := newExample(t, 4)
	a, b, c := address(0x10), address(0x20), address(0x30)

	tags := map[string]Tag{}
	e.WriteString("Names\n")
	for _, text := range []string{"bill-7", "bill-7#1", "may", "may#1", "may#2"} {
		tags[text] = tagOf([]byte("posnet/ticket/v1"), e.reference.genesis[:], []byte(text))
		if got := chain.NameTag(e.reference.genesis, text); Tag(got) != tags[text] {
			t.Errorf("the tag of %s is %x, and package chain gives %s", text, tags[text], got)
		}
		fmt.Fprintf(e, "  %-22s tag %x, ticket %d\n", text, tags[text], tags[text].ticket())
	}
	encode := func(n name) []byte {
		return chain.Encode([]any{n.tag.encode(), n.content.encode(), n.deals, n.reference.encode(), n.also, n.again})
	}
	filled := func(with byte) Tag { return Tag(bytes.Repeat([]byte{with}, 16)) }

	e.named(`A pays B 1 POS with the memo "00 INV 7", as the single bill-7`, chain.Tx{
		Kind: chain.TxTransfer, From: a, Nonce: tags["bill-7"].ticket(), To: b, Amount: chain.UnitsPerPOS, Memo: []byte("00 INV 7"),
		Name: encode(name{tag: tags["bill-7"], content: filled(0x11), deals: 1, also: tags["bill-7#1"].ticket()}),
	})
	e.named(`Deal 2 of 2 of the run may: A pays B 1 POS for "inv7" again, and C 2 POS for "rent"`, chain.Tx{
		Kind: chain.TxDeal, From: a, Nonce: tags["may#2"].ticket(),
		Payload: chain.DealPayload([]chain.Part{
			{From: a, To: b, Amount: chain.UnitsPerPOS, Memo: []byte("inv7")},
			{From: a, To: c, Amount: 2 * chain.UnitsPerPOS, Memo: []byte("rent")},
		}),
		Name: encode(name{tag: tags["may"], content: filled(0x22), deals: 2, again: []byte{0}}),
	})
	e.block(15_000)

	e.named("A cancels the rest of may", chain.Tx{
		Kind: chain.TxTransfer, From: a, Nonce: tags["may"].ticket(), To: a, Amount: 1,
		Name: encode(name{tag: tags["may"], also: tags["may#1"].ticket()}),
	})
	e.block(26_000)
	return e.String()
}

// named is [example.tx] for a transaction of A with a name. It adds what the chain derives from its payments.
func (e *example) named(title string, tx chain.Tx) {
	e.tx(title, tx, by{0x10, 0x10})
	e.hex("name", tx.Name)

	n, err := nameOf(&tx)
	if err != nil {
		e.t.Fatal(err)
	}
	payments, err := paymentsOf(&tx)
	if err != nil {
		e.t.Fatal(err)
	}
	for i, p := range payments {
		if invoice, ok := invoiceOf(p, n); ok {
			reference := tagOf([]byte("posnet/invoice/v1"), plainForm(p.Memo))
			fmt.Fprintf(e, "  %-22s plain form %q, reference %x\n", fmt.Sprint("payment ", i), plainForm(p.Memo), reference)
			e.hex("  invoice", invoice[:])
		}
	}
}

func key(seed byte) keys.PrivateKey { return keys.FromSeed([32]byte(bytes.Repeat([]byte{seed}, 32))) }

func address(seed byte) chain.Address { return key(seed).Public() }

// by is an approval, as the seeds of account and key.
type by struct{ account, key byte }

// example is a chain and the text that describes it.
type example struct {
	strings.Builder
	t         *testing.T
	version   uint64 // of every block
	reference *Ledger
	vrfKeys   map[chain.Address]keys.PrivateKey
	txs       [][]byte // of the next block
}

func newExample(t *testing.T, version uint64) *example {
	t.Helper()
	e := &example{t: t, version: version, vrfKeys: map[chain.Address]keys.PrivateKey{}}
	g := &chain.Genesis{ChainID: "example", Time: 1_700_000_000_000, Params: chain.DefaultParams()}
	g.Params.Staking.AbsentLimit = 1000 // as in the published example
	g.Params.BlockReward = chain.UnitsPerPOS
	for i, seed := range []byte{0x10, 0x20, 0x30} {
		a := address(seed)
		roles := chain.ValidatorKeys{Consensus: key(seed + 1).Public(), VRF: key(seed + 2).Public(), Peer: key(seed + 3).Public()}
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: a, Balance: 100 * chain.UnitsPerPOS})
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: a, Keys: roles})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: a, Validator: a, Amount: uint64(i+1) * 10 * chain.UnitsPerPOS})
		e.vrfKeys[a] = key(seed + 2)
	}
	g.Sort()

	var err error
	e.reference, err = Open(g)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// tx approves a transaction with the least fee, for the next block.
func (e *example) tx(title string, tx chain.Tx, approvals ...by) {
	tx.Fee = e.reference.Next.MinFee * tx.Weight(len(approvals))
	tx.ValidUntil = 100
	id := tx.ID()

	signed := chain.SignedTx{Tx: tx}
	for _, a := range approvals {
		signer := chain.Signer{Account: address(a.account), Key: address(a.key)}
		signed.Approvals = append(signed.Approvals, chain.Approve(e.reference.genesis, id, signer, key(a.key).Sign))
	}
	chain.SortApprovals(signed.Approvals)
	raw := chain.Encode(&signed)
	e.txs = append(e.txs, raw)

	fmt.Fprintf(e, "\n%s\n", title)
	e.hex("id", id[:])
	e.hex("encoding", raw)
}

// block adds a block, so many milliseconds after its parent.
func (e *example) block(after uint64) {
	b := e.reference
	height := b.Height + 1
	set := b.SetOf(height)
	forger := set.At(set.Winner(b.Seed, height, 0)).Address
	proof := keys.VRFProve(e.vrfKeys[forger], stake.VRFInput(b.genesis, b.Seed, height))

	before := b.State()
	header := chain.Header{Version: e.version, Height: height, Time: b.Time + after, Forger: forger, VRFProof: proof[:]}
	if err := b.Add(&chain.Block{Header: header, Txs: e.txs}); err != nil {
		e.t.Fatal(err)
	}

	held := "this transaction"
	if len(e.txs) > 1 {
		held = fmt.Sprintf("these %d transactions", len(e.txs))
	}
	fmt.Fprintf(e, "\nBlock %d, of time %d, with %s. It leaves a pot of %s\n", height, b.Time, held, b.Pot)
	e.hex("forger", forger[:])
	state := b.State()
	for _, name := range slices.Sorted(maps.Keys(state)) {
		if !bytes.Equal(before[name], state[name]) {
			e.hex(fmt.Sprintf("state %q…", name[:1]), []byte(name))
			e.hex("  value", state[name])
		}
	}
	e.hex("stateRoot", stateRoot(state))
	e.txs = nil
}

func (e *example) hex(name string, b []byte) {
	const bytesPerLine = 48
	if len(b) <= bytesPerLine {
		fmt.Fprintf(e, "  %-22s %x\n", name, b)
		return
	}

	fmt.Fprintf(e, "  %s (%d bytes)\n", name, len(b))
	for line := range slices.Chunk(b, bytesPerLine) {
		fmt.Fprintf(e, "      %x\n", line)
	}
}

// stateRoot follows the definition in section 14.
func stateRoot(state map[string][]byte) []byte {
	leaves := map[chain.Hash]chain.Hash{}
	for name, value := range state {
		leaves[chain.Sum([]byte(name))] = chain.Sum(value)
	}
	root := subtreeRoot(leaves, 0)
	return root[:]
}

func subtreeRoot(leaves map[chain.Hash]chain.Hash, depth int) chain.Hash {
	if len(leaves) == 0 {
		return chain.Hash{}
	}

	sides := [2]map[chain.Hash]chain.Hash{{}, {}}
	for path, value := range leaves {
		if len(leaves) == 1 {
			return chain.Sum([]byte{0}, path[:], value[:])
		}
		sides[path[depth/8]>>(7-depth%8)&1][path] = value
	}

	left := subtreeRoot(sides[0], depth+1)
	right := subtreeRoot(sides[1], depth+1)
	return chain.Sum([]byte{1}, left[:], right[:])
}
