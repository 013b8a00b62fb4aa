package store

import (
	"bytes"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

func TestARecordWithAMistypedAddressIsDamagedAlsoAfterTheRightOneWasRead(t *testing.T) {
	t.Parallel()
	type head struct {
		Record
		Payee chain.Address
		Names map[chain.Address]string
	}
	payee, text := chain.Address{1}, []byte("request")
	file, err := EncodeRecord(head{Record{Copies: []chain.Hash{chain.Sum(text)}}, payee, map[chain.Address]string{payee: "Mill"}}, text)
	require.NoError(t, err)

	for range 2 {
		var got head
		if _, ok := DecodeRecord(file, &got); !ok || got.Payee != payee || got.Names[payee] != "Mill" {
			t.Errorf("got %+v, %t", got, ok)
		}
	}

	mistyped := bytes.Replace(file, []byte(payee.String()[:10]), []byte(chain.Address{2}.String()[:10]), 1)
	if _, ok := DecodeRecord(mistyped, new(head)); ok {
		t.Error("the mistyped address was accepted")
	}
}
