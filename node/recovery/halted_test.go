package recovery_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/stake"
)

// The tests are about a chain of six validators with equal stakes, numbered by address. So two are exactly a third.
const haltedAt = 10

var (
	genesisHash = chain.Hash{0x6e}
	lastFinal   = chain.Hash{0xf1}
	blockX      = chain.Hash{0xa1}
	blockY      = chain.Hash{0xa2}
	everyone    = []int{0, 1, 2, 3, 4, 5}
)

func secret(i int, use byte) keys.PrivateKey { return keys.FromSeed([32]byte{byte(i), use, 0x7e}) }

func addressOf(i int) chain.Address { return chain.Address{byte(i + 1)} }

func addressesOf(who ...int) (all []chain.Address) {
	for _, i := range who {
		all = append(all, addressOf(i))
	}
	return all
}

func keysOf(i int) chain.ValidatorKeys {
	return chain.ValidatorKeys{Consensus: secret(i, 1).Public(), VRF: secret(i, 2).Public(), Peer: secret(i, 3).Public()}
}

var sixValidators = func() (all []chain.RecoveryValidator) {
	for _, i := range everyone {
		all = append(all, chain.RecoveryValidator{Address: addressOf(i), Keys: keysOf(i), Stake: 100})
	}
	return all
}()

func validatorsAt(who ...int) (all []chain.RecoveryValidator) {
	for _, i := range who {
		all = append(all, sixValidators[i])
	}
	return all
}

func allExcept(who ...int) []int {
	return slices.DeleteFunc(slices.Clone(everyone), func(i int) bool { return slices.Contains(who, i) })
}

func setOf(t *testing.T, who ...int) *stake.Set {
	t.Helper()
	return setFrom(t, validatorsAt(who...))
}

func setFrom(t *testing.T, validators []chain.RecoveryValidator) *stake.Set {
	t.Helper()
	set, err := stake.RecoverySet(&chain.Recovery{Members: validators})
	wantCause(t, err, "")
	return set
}

func haltedState(t *testing.T) *recovery.State {
	t.Helper()
	return &recovery.State{Set: setOf(t, everyone...), Next: setOf(t, everyone...), Protocol: 2, MaxBytes: 1 << 20}
}

// ballot is a vote, and what takes the place of the genesis hash in it.
type ballot struct {
	chain.Vote
	domain chain.Hash
}

func prevote(domain chain.Hash, height, round uint64, block chain.Hash) ballot {
	return ballot{chain.Vote{Kind: chain.Prevote, Height: height, Round: round, BlockHash: block}, domain}
}

func precommit(domain chain.Hash, height uint64, block chain.Hash) ballot {
	return ballot{chain.Vote{Kind: chain.Precommit, Height: height, Round: 7, BlockHash: block}, domain}
}

func (b ballot) signedBy(who ...int) (votes []chain.SignedVote) {
	for _, i := range who {
		signature := secret(i, 1).Sign(chain.VoteMessage(b.domain, &b.Vote))
		votes = append(votes, chain.SignedVote{Vote: b.Vote, Validator: addressOf(i), Signature: signature})
	}
	return votes
}

// certifiedBy has the votes of some validators, with a bitmap that indexes set.
func (b ballot) certifiedBy(set []int, who ...int) *chain.Certificate {
	c := &chain.Certificate{Height: b.Height, Round: b.Round, BlockHash: b.BlockHash, Signers: []byte{0}}
	for n, vote := range b.signedBy(who...) {
		c.Signers[0] |= 1 << slices.Index(set, who[n])
		c.Signatures = append(c.Signatures, vote.Signature)
	}
	return c
}

// draft is a record that a test is putting together.
type draft struct{ chain.Recovery }

// keeping is a record at the halted height that carries no block.
func keeping(members ...int) draft {
	return draft{chain.Recovery{
		Genesis: genesisHash, Height: haltedAt, Parent: lastFinal, Round: 4, EmptyUntil: haltedAt,
		Members: validatorsAt(members...), Removed: validatorsAt(allExcept(members...)...), Reason: "a zone has burnt down",
	}}
}

func (d draft) with(change func(*chain.Recovery)) draft {
	change(&d.Recovery)
	return d
}

func (d draft) at(height uint64, parent chain.Hash) draft {
	d.Height, d.Parent = height, parent
	d.EmptyUntil = d.BlockHeight()
	return d
}

func (d draft) carrying(prevotes *chain.Certificate) draft {
	d.Carried = prevotes
	d.EmptyUntil = d.BlockHeight()
	return d
}

// carryingBlock carries a block that all six have prevoted in round 1.
func (d draft) carryingBlock(block chain.Hash) draft {
	return d.carrying(prevote(genesisHash, d.Height, 1, block).certifiedBy(everyone, everyone...))
}

func (d draft) following(p draft) draft {
	d.Previous, d.Round = p.Fingerprint(), p.Round+2
	return d
}

func (d draft) replacing(p draft) draft {
	d.Replaces, d.Round = []chain.Hash{p.Fingerprint()}, p.Round+2
	return d
}

func recordsOf(drafts ...draft) (records []chain.Recovery) {
	for _, d := range drafts {
		records = append(records, d.Recovery)
	}
	return records
}

func listOf(t *testing.T, drafts ...draft) *recovery.List {
	t.Helper()
	list, err := recovery.NewList(recordsOf(drafts...))
	wantCause(t, err, "")
	return list
}

// wantCause fails unless an error contains a text. An empty one wants no error.
func wantCause(t *testing.T, err error, cause string) {
	t.Helper()
	if cause == "" && err != nil {
		t.Fatal(err)
	}
	if cause != "" && (err == nil || !strings.Contains(err.Error(), cause)) {
		t.Fatalf("got %v, want an error with %q", err, cause)
	}
}

func wantRecord(t *testing.T, got *recovery.Record, want draft) {
	t.Helper()
	if !bytes.Equal(chain.Encode(&got.Recovery), chain.Encode(&want.Recovery)) {
		t.Errorf("got the record\n%+v\nwant\n%+v", got.Recovery, want.Recovery)
	}
}
