package stake

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// signedBy is a certificate with one vote of each of some positions of a set.
func signedBy(
	set *Set, secrets map[chain.Address]keys.PrivateKey, genesis chain.Hash, kind chain.VoteKind, who ...int,
) *chain.Certificate {
	vote := chain.Vote{Kind: kind, Height: 7, Round: 3, BlockHash: chain.Hash{0xb}}
	c := &chain.Certificate{Height: 7, Round: 3, BlockHash: vote.BlockHash, Signers: make([]byte, (set.Len()+7)/8)}
	for _, i := range who {
		c.Signers[i/8] |= 1 << (i % 8)
		c.Signatures = append(c.Signatures, secrets[set.At(i).Address].Sign(chain.VoteMessage(genesis, &vote)))
	}
	return c
}

func TestPrevotesNeedAQuorumAndMakeNothingFinal(t *testing.T) {
	t.Parallel()
	set, secrets := signers(t, 10, 10, 10)
	genesis := chain.Hash{1}

	ofAll := func() *chain.Certificate { return signedBy(set, secrets, genesis, chain.Prevote, 0, 1, 2) }
	prevotes := ofAll()
	if err := set.VerifyPrevotes(genesis, prevotes); err != nil {
		t.Errorf("the prevotes of all are refused: %v", err)
	}
	if set.VerifyCertificate(genesis, prevotes.Height, prevotes.BlockHash, prevotes, nil) == nil {
		t.Error("prevotes pass as a certificate")
	}

	for name, c := range map[string]struct {
		votes *chain.Certificate
		why   string
	}{
		"exactly two thirds": {signedBy(set, secrets, genesis, chain.Prevote, 0, 2), "not more than two thirds"},
		"precommits":         {signedBy(set, secrets, genesis, chain.Precommit, 0, 1, 2), "is wrong"},
		"another chain":      {signedBy(set, secrets, chain.Hash{2}, chain.Prevote, 0, 1, 2), "is wrong"},
		"a raised round":     {change(ofAll(), func(c *chain.Certificate) { c.Round++ }), "is wrong"},
		"no block":           {change(ofAll(), func(c *chain.Certificate) { c.BlockHash = chain.Hash{} }), "is of height"},
	} {
		if err := set.VerifyPrevotes(genesis, c.votes); err == nil || !strings.Contains(err.Error(), c.why) {
			t.Errorf("%s: got %v, want an error with %q", name, err, c.why)
		}
	}
}

func TestReindexKeepsTheSignersAndTheirSignatures(t *testing.T) {
	t.Parallel()
	all, secrets := signers(t, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1) // its bitmap has two bytes
	few, err := NewSet([]Validator{all.At(1), all.At(4), all.At(8), all.At(9)})
	if err != nil {
		t.Fatal(err)
	}
	genesis := chain.Hash{1}
	ofFew := signedBy(few, secrets, genesis, chain.Precommit, 0, 2, 3)
	ofAll := signedBy(all, secrets, genesis, chain.Precommit, 1, 8, 9)

	if got, err := all.Reindex(ofFew, few); err != nil || got.Hash() != ofAll.Hash() {
		t.Errorf("into the larger set: got %+v and %v, want %+v", got, err, ofAll)
	}
	if !slices.Equal(ofFew.Signers, []byte{0b1101}) {
		t.Errorf("the original's bitmap has become %b", ofFew.Signers)
	}
	if got, err := few.Reindex(ofAll, all); err != nil || got.Hash() != ofFew.Hash() {
		t.Errorf("into the smaller set: got %+v and %v, want %+v", got, err, ofFew)
	}

	if _, err := few.Reindex(signedBy(all, secrets, genesis, chain.Precommit, 1, 2), all); err == nil {
		t.Error("a signer outside the set is accepted")
	}
	if _, err := all.Reindex(ofAll, few); err == nil {
		t.Error("the bitmap of another set is accepted")
	}
}
