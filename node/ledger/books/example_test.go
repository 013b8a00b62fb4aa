package books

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

var rewrite = flag.Bool("rewrite", false, "write the worked example of version 3 into docs/protocol.md")

const (
	protocolPage = "../../../docs/protocol.md"
	exampleBegin = "<!-- example of version 3: written by `go test ./node/ledger/books -run WorkedExample -rewrite` -->\n```text\n"
	exampleEnd   = "```\n<!-- end of the example of version 3 -->\n"
)

func TestWorkedExampleOfVersion3(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(protocolPage)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, hasBegin := strings.Cut(string(page), exampleBegin)
	old, after, hasEnd := strings.Cut(rest, exampleEnd)
	if !hasBegin || !hasEnd {
		t.Fatalf("%s has no place for the example", protocolPage)
	}

	text := workedExample(t)
	if *rewrite {
		if err := os.WriteFile(protocolPage, []byte(before+exampleBegin+text+exampleEnd+after), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if old != text {
		t.Errorf("the example of %s is stale; the books give:\n%s", protocolPage, text)
	}
}

func workedExample(t *testing.T) string {
	t.Helper()
	e := newExample(t)
	a, b, c := address(0x10), address(0x20), address(0x30)
	euro := chain.AssetAt(1, 0)

	ticket, err := chain.TicketFor(e.books.genesis, "trade-1")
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

func key(seed byte) keys.PrivateKey { return keys.FromSeed([32]byte(bytes.Repeat([]byte{seed}, 32))) }

func address(seed byte) chain.Address { return key(seed).Public() }

// by is an approval, as the seeds of account and key.
type by struct{ account, key byte }

// example is a chain and the text that describes it.
type example struct {
	strings.Builder
	t       *testing.T
	books   *ReferenceLedger
	vrfKeys map[chain.Address]keys.PrivateKey
	txs     [][]byte // of the next block
}

func newExample(t *testing.T) *example {
	t.Helper()
	e := &example{t: t, vrfKeys: map[chain.Address]keys.PrivateKey{}}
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
	e.books, err = Open(g)
	if err != nil {
		t.Fatal(err)
	}

	e.WriteString("Genesis\n")
	e.hex("genesis hash", e.books.genesis[:])
	e.hex("state root 0", stateRoot(e.books.State()))
	return e
}

// tx approves a transaction with the least fee, for the next block.
func (e *example) tx(title string, tx chain.Tx, approvals ...by) {
	tx.Fee = e.books.Next.MinFee * tx.Weight(len(approvals))
	tx.ValidUntil = 100
	id := tx.ID()

	signed := chain.SignedTx{Tx: tx}
	for _, a := range approvals {
		signer := chain.Signer{Account: address(a.account), Key: address(a.key)}
		signed.Approvals = append(signed.Approvals, chain.Approve(e.books.genesis, id, signer, key(a.key).Sign))
	}
	chain.SortApprovals(signed.Approvals)
	raw := chain.Encode(&signed)
	e.txs = append(e.txs, raw)

	fmt.Fprintf(e, "\n%s\n", title)
	e.hex("id", id[:])
	e.hex("encoding", raw)
}

// block adds a block of version 3, so many milliseconds after its parent.
func (e *example) block(after uint64) {
	b := e.books
	height := b.Height + 1
	set := b.SetOf(height)
	forger := set.At(set.Winner(b.Seed, height, 0)).Address
	proof := keys.VRFProve(e.vrfKeys[forger], stake.VRFInput(b.genesis, b.Seed, height))

	before := b.State()
	header := chain.Header{Version: 3, Height: height, Time: b.Time + after, Forger: forger, VRFProof: proof[:]}
	if err := b.Add(&chain.Block{Header: header, Txs: e.txs}); err != nil {
		e.t.Fatal(err)
	}

	fmt.Fprintf(e, "\nBlock %d, of time %d, with these %d transactions. It leaves a pot of %s\n", height, b.Time, len(e.txs), b.Pot)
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
