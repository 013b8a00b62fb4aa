package settlement_test

import (
	"bytes"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

func TestAKeyOfThisProcessSignsAsItsSignerDoes(t *testing.T) {
	t.Parallel()
	key, genesis := keys.FromSeed([32]byte{1}), chain.Sum([]byte("chain"))
	own, other := chain.Address(key.Public()), chain.Address(keys.FromSeed([32]byte{2}).Public())
	payload := chain.DealPayload([]chain.Part{{From: own, To: other, Amount: 1}})

	for name, tx := range map[string]*chain.Tx{
		"a transfer":          {Kind: chain.TxTransfer, From: own, To: other, Nonce: 1, Amount: 1},
		"for another account": {Kind: chain.TxTransfer, From: other, To: own, Nonce: 1, Amount: 1},
		"a deal":              {Kind: chain.TxDeal, From: own, Nonce: chain.FirstTicket, ValidUntil: 1, Payload: payload},
	} {
		want, wantErr := settlement.SignFor(t.Context(), genesis, tx, own, settlement.KeySigner(key))
		got, err := settlement.SignWithKey(genesis, tx, key)
		if err != nil || wantErr != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: got %x and %v, want %x and %v", name, got, err, want, wantErr)
		}
	}

	if _, err := settlement.SignWithKey(genesis, &chain.Tx{Kind: chain.TxTransfer, From: own}, key); err == nil {
		t.Error("a malformed transaction is signed")
	}
}
