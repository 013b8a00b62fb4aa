package ledger

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// The people of the tests of version 3. bank is a validator, and forges every block.
var (
	bank, acme, mill = people[0], people[4], people[5]
	alice, bob, eve  = people[6], people[7], people[3]
)

// assetWorld has version 3 from block 1 on, which it has. The least fee is 10.
func assetWorld(t *testing.T, change ...func(g *chain.Genesis)) *world {
	t.Helper()
	w := stakingWorld(t, append([]func(*chain.Genesis){func(g *chain.Genesis) { g.Params.MinFee = 10 }}, change...)...)
	w.upgrade(t, 3)
	return w
}

// upgrade commits a block of a version.
func (w *world) upgrade(t failer, version uint64, txs ...[]byte) {
	t.Helper()
	in := w.input(txs...)
	in.Version = version
	out, err := w.apply(in)
	if err != nil {
		t.Fatalf("block %d of version %d: %v", in.Height, version, err)
	}
	w.store(out)
}

// approver is a key that signs for an account.
type approver struct {
	account chain.Address
	key     keys.PrivateKey
}

// own is a person's key for its own account, and forAccount the same for another account.
func (p person) own() approver                    { return p.forAccount(p) }
func (p person) forAccount(other person) approver { return approver{other.address(), p.account} }

// approved fills what is usual and adds approvals. The sender is the account of the first, unless it is set.
func (w *world) approved(t chain.Tx, by ...approver) *chain.SignedTx {
	if t.From.IsZero() {
		t.From = by[0].account
	}
	if t.Nonce == 0 {
		t.Nonce = w.account(t.From).Nonce + 1
	}
	if t.Fee == 0 && t.Kind != chain.TxEnter {
		t.Fee = w.last.Params.MinFee * t.Weight(len(by))
	}
	if t.ValidUntil == 0 {
		t.ValidUntil = late
	}

	signed := &chain.SignedTx{Tx: t}
	for _, a := range by {
		signer := chain.Signer{Account: a.account, Key: a.key.Public()}
		signed.Approvals = append(signed.Approvals, chain.Approve(w.hash, t.ID(), signer, a.key.Sign))
	}
	chain.SortApprovals(signed.Approvals)
	return signed
}

func (w *world) approve(t chain.Tx, by ...approver) []byte { return chain.Encode(w.approved(t, by...)) }

// issue commits a block with a new asset of the bank, of which at most 1000 can be outstanding.
func (w *world) issue(t failer, control chain.Control) chain.AssetID {
	t.Helper()
	w.block(t, w.approve(issueOf(control), bank.own()))
	return chain.AssetAt(w.system.Height, 0)
}

// share commits a block after which two of alice, bob and the account's own key are its admins, and pay of them can pay.
func (w *world) share(t failer, account person, pay uint64) {
	t.Helper()
	w.block(t, w.approve(keysOf(account, 1, pay, 2, account, alice, bob), account.own(), alice.forAccount(account)))
}

// holds fails unless a person has so much of an asset; for the issuer, the outstanding amount.
func (w *world) holds(t failer, p person, id chain.AssetID, want uint64) {
	t.Helper()
	asset, err := ReadAsset(w, id)
	if err != nil || asset == nil {
		t.Fatalf("asset %s: %v, %v", id, asset, err)
	}
	got, err := ReadHolding(w, p.address(), id, asset)
	if err != nil || got.Amount != want {
		t.Fatalf("%s holds %d of %s, want %d: %v", p.address(), got.Amount, id, want, err)
	}
}

func part(from, to person, asset chain.AssetID, amount uint64) chain.Part {
	return chain.Part{From: from.address(), To: to.address(), Asset: asset, Amount: amount}
}

func dealOf(parts ...chain.Part) chain.Tx {
	return chain.Tx{Kind: chain.TxDeal, Payload: chain.DealPayload(parts)}
}

func transferTo(to person, amount uint64) chain.Tx {
	return chain.Tx{Kind: chain.TxTransfer, To: to.address(), Amount: amount}
}

func issueOf(control chain.Control) chain.Tx {
	issue := chain.Issue{Name: "EURB", Decimals: 2, Limit: 1000, Control: control}
	return chain.Tx{Kind: chain.TxIssue, Memo: []byte("euros at the bank"), Payload: chain.IssuePayload(issue)}
}

func keysOf(account person, serial, pay, admin uint64, holders ...person) chain.Tx {
	var list []chain.Address
	for _, p := range holders {
		list = append(list, p.address())
	}
	set, err := chain.NewKeys(pay, admin, list...)
	if err != nil {
		panic(err)
	}
	return chain.Tx{Kind: chain.TxKeys, To: account.address(), Payload: chain.KeysPayload(serial, set)}
}

func freezeOf(holder person, asset chain.AssetID, frozen bool) chain.Tx {
	return chain.Tx{Kind: chain.TxFreeze, To: holder.address(), Payload: chain.FreezePayload(asset, frozen)}
}

func takeOf(holder person, asset chain.AssetID, amount uint64) chain.Tx {
	return chain.Tx{Kind: chain.TxTake, To: holder.address(), Payload: chain.TakePayload(asset, amount)}
}

func withNonce(t chain.Tx, nonce uint64) chain.Tx {
	t.Nonce = nonce
	return t
}
