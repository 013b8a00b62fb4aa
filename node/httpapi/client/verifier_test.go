package client_test

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/stake"
)

func TestAVerifierJudgesTheBlocksOfARecoveryByItsRecords(t *testing.T) {
	t.Parallel()
	type vector struct {
		Name, Trusted string
		GenesisHash   chain.Hash
		Proof         notary.Proof
	}
	var vectors struct {
		Files  map[string]struct{ Records []chain.Recovery }
		Proofs []vector
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile("../../../clients/recovery_proofs.json")
	must(err)
	must(json.Unmarshal(text, &vectors))

	for _, c := range []struct {
		name          string
		with, without bool // its last block is final with the records, and without them
	}{
		{"in a carried block", true, false},
		{"in a carried block that the old validators made final", true, true},
		{"in another block than the carried one", false, true},
		{"on the old branch, at the halt", false, true},
	} {
		v := vectors.Proofs[slices.IndexFunc(vectors.Proofs, func(v vector) bool { return v.Name == c.name })]
		last := v.Proof.Blocks[len(v.Proof.Blocks)-1]
		var header chain.Header
		var cert chain.Certificate
		must(chain.Decode(last.Header, &header, chain.MaxBlockBytes))
		must(chain.Decode(last.Certificate, &cert, chain.MaxBlockBytes))
		set, err := stake.DecodeSet(last.Validators)
		must(err)
		verifier, err := client.NewVerifier(v.GenesisHash, vectors.Files[v.Trusted].Records)
		must(err)

		if err := verifier.CheckHeader(set, header.Height, &header, &cert); (err == nil) != c.with {
			t.Errorf("%s, with the records: %v", c.name, err)
		}
		if err := client.CheckHeader(v.GenesisHash, set, header.Height, &header, &cert); (err == nil) != c.without {
			t.Errorf("%s, without them: %v", c.name, err)
		}
	}

	if _, err := client.NewVerifier(chain.Hash{1}, vectors.Files["first"].Records); err == nil {
		t.Error("a verifier has taken the records of another chain")
	}
}
