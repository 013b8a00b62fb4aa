package clients_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// transactionsWithNames has the three forms of a name. The text of a deal's ticket is that of its run, with its number.
func transactionsWithNames(t *testing.T) []approvedVector {
	t.Helper()
	aliceKey := testKey("posnet vector 1")
	alice, bob := aliceKey.Public(), testKey("posnet vector 2").Public()
	byAlice := approver{alice, aliceKey}

	content, also := chain.TagOf([]byte("content")), ticketFor(t, "INV-7#1")
	tag := chain.NameTag(genesis, "INV-7")
	single := chain.Name{Tag: tag, Content: content, Deals: 1, Reference: chain.Reference([]byte("INV-7")), Also: also}
	ofRun := chain.Name{Tag: tag, Content: content, Deals: 2, Again: []byte{0}}
	cancellation := chain.Name{Tag: tag, Also: also}

	rent := chain.DealPayload([]chain.Part{{From: alice, To: bob, Amount: 1, Memo: []byte("rent")}})
	return []approvedVector{
		approved(t, "INV-7", chain.Tx{Kind: chain.TxTransfer, To: bob, Amount: 1_500_000, Name: single.Encode()}, byAlice),
		approved(t, "INV-7#1", chain.Tx{Kind: chain.TxDeal, Payload: rent, Name: ofRun.Encode()}, byAlice),
		approved(t, "INV-7", chain.Tx{Kind: chain.TxTransfer, To: alice, Amount: 1, Name: cancellation.Encode()}, byAlice),
	}
}
