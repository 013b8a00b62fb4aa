package entries_test

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger"
)

var euro, bolt = chain.AssetAt(700, 3), chain.AssetAt(701, 0)

var errNoAsset = errors.New("no such asset")

func nameOf(asset chain.AssetID) (string, error) {
	name, ok := map[chain.AssetID]string{euro: "EURB.700.3", bolt: "BOLT.701.0"}[asset]
	if !ok {
		return "", errNoAsset
	}
	return name, nil
}

func deal(fee uint64, memo string, parts ...chain.Part) chain.Tx {
	return chain.Tx{Kind: chain.TxDeal, Fee: fee, Memo: []byte(memo), Payload: chain.DealPayload(parts)}
}

// approve adds approvals to a transaction of a block, and the sender's own signature if signed is set.
func approve(b *chain.Block, index int, signed bool, signers ...chain.Signer) {
	tx, err := chain.DecodeTx(b.Txs[index])
	if err != nil {
		panic(err)
	}
	if signed {
		tx.Signature = chain.Signature{1}
	}
	for _, signer := range signers {
		tx.Approvals = append(tx.Approvals, chain.Approval{Account: signer.Account, Key: signer.Key, Signature: chain.Signature{1}})
	}
	b.Txs[index] = chain.Encode(tx)
}

func deals() *chain.Block {
	b := block(
		deal(10, "trade 1",
			chain.Part{From: alice, To: bob, Asset: euro, Amount: 10_000},
			chain.Part{From: bob, To: alice, Asset: bolt, Amount: 5, Memo: []byte("\xff")},
			chain.Part{From: alice, To: validator, Amount: 7, Memo: []byte("commission")},
		),
		deal(10, "alice only pays the fee", chain.Part{From: bob, To: forger, Asset: euro, Amount: chain.MaxSupply}),
		transfer(bob, 1, 10, "by two keys"),
	)
	approve(b, 0, true, chain.Signer{Account: bob, Key: validator}, chain.Signer{Account: bob, Key: forger})
	approve(b, 1, true, chain.Signer{Account: bob, Key: bob})
	approve(b, 2, true, chain.Signer{Account: alice, Key: chain.Address{0, 1}})
	return b
}

func issuer() *chain.Block {
	issue := chain.Issue{Name: "EURB", Decimals: 2, Limit: 1000, Control: chain.ControlFreeze}
	b := block(
		chain.Tx{Kind: chain.TxIssue, Fee: 10, Memo: []byte("euros"), Payload: chain.IssuePayload(issue)},
		chain.Tx{Kind: chain.TxFreeze, To: bob, Fee: 10, Payload: chain.FreezePayload(euro, true)},
		chain.Tx{Kind: chain.TxTake, To: bob, Fee: 10, Memo: []byte("court order"), Payload: chain.TakePayload(euro, 20)},
		chain.Tx{Kind: chain.TxFreeze, To: bob, Payload: chain.FreezePayload(euro, false)},
		chain.Tx{Kind: chain.TxKeys, To: alice, Payload: chain.KeysPayload(1, chain.OwnKeys(validator))},
		chain.Tx{Kind: chain.TxKeys, To: bob, Fee: 10, Payload: chain.KeysPayload(1, chain.OwnKeys(bob))},
	)
	approve(b, 4, false, chain.Signer{Account: alice, Key: alice}, chain.Signer{Account: alice, Key: validator})
	approve(b, 5, true, chain.Signer{Account: bob, Key: bob})
	return b
}

func TestAnAssetWithoutANameIsAnErrorAndNeverPOS(t *testing.T) {
	t.Parallel()
	b := block(deal(0, "", chain.Part{From: alice, To: bob, Asset: chain.AssetAt(9, 9), Amount: 1}))

	if all, err := entriesOf(b, &ledger.Payouts{}, nameOf); !errors.Is(err, errNoAsset) {
		t.Errorf("got %v, %v; want %v", all, err, errNoAsset)
	}
}
