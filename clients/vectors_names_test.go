package clients_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

type namedFileVector struct {
	Name     string `json:"name"`
	Text     string `json:"text"`
	Version1 string `json:"version1"`
}

type newNameVector struct {
	Name    string `json:"name"`
	Allowed bool   `json:"allowed"`
}

func newNames() (all []newNameVector) {
	for _, name := range []string{
		"wages", "wages#1", "wages#2", "wages#01", "#1", "wages\r", "wages\r#1", "wages #1", "\ufeffwages", "march  wages",
		"\u00a0wages\u3000", "wa\u0085ges\u001f", "\u0001", "wages#1\r",
	} {
		all = append(all, newNameVector{name, settlement.CheckNewName(name) == nil})
	}
	return all
}

// namedApprovalFiles has each file as it is written, and in version 1, which is only read.
func namedApprovalFiles(t *testing.T) (all []namedFileVector) {
	t.Helper()
	for _, name := range []string{"invoice-17", "Löhne#1"} {
		ticket, err := chain.TicketFor(genesis, name)
		if err != nil {
			t.Fatal(err)
		}
		file, err := approval.New(genesis, &chain.Tx{
			Kind: chain.TxTransfer, From: testKey("posnet vector 1").Public(), To: testKey("posnet vector 2").Public(),
			Nonce: ticket, Amount: 5, Fee: 1000, ValidUntil: 1_800_000_000_000,
		})
		if err != nil {
			t.Fatal(err)
		}
		var bits strings.Builder
		for _, b := range []byte(name) {
			bits.WriteString(strings.NewReplacer("0", " ", "1", "\t").Replace(fmt.Sprintf("%08b", b)))
		}
		version1 := "{" + bits.String() + string(file.Marshal()[1:])
		file.Name = name
		all = append(all, namedFileVector{name, string(file.Marshal()), version1})
	}
	return all
}
