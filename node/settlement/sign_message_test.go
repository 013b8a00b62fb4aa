package settlement_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

func TestASignatureIsCheckedAgainstTheMessageAsItWasHandedOver(t *testing.T) {
	t.Parallel()
	key, genesis := keys.FromSeed(chain.Sum([]byte("payer"))), chain.Sum([]byte("chain"))
	receiver := keys.FromSeed(chain.Sum([]byte("receiver"))).Public()
	tx := &chain.Tx{Kind: chain.TxTransfer, From: key.Public(), To: receiver, Nonce: 1, Amount: 1, Fee: 1}
	sign := settlement.KeySigner(key)

	clearsAfterwards := func(message []byte) ([]byte, error) {
		defer clear(message)
		return sign(message)
	}
	if _, err := settlement.Sign(t.Context(), genesis, tx, clearsAfterwards); err != nil {
		t.Errorf("a signer that clears the message afterwards: %v", err)
	}

	clearsFirst := func(message []byte) ([]byte, error) {
		clear(message)
		return sign(message)
	}
	if _, err := settlement.Sign(t.Context(), genesis, tx, clearsFirst); err == nil {
		t.Error("the signature of another message is accepted")
	}
}
