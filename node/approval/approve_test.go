package approval_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/settlement"
)

func TestApproveLeavesOnlyApprovalsThatAreNeeded(t *testing.T) {
	t.Parallel()
	type signers = []keys.PrivateKey
	former := keys.FromSeed([32]byte{9})
	listed := []chain.Address{alice.Public(), bob.Public(), carol.Public()}
	slices.SortFunc(listed, chain.Address.Compare)
	twoOfThree := chain.Agreement{{Account: acme, Keys: listed, Threshold: 2}}

	for name, c := range map[string]struct {
		before  signers
		account chain.Address
		key     keys.PrivateKey
		after   signers
		err     error
	}{
		"the first":            {nil, acme, alice, signers{alice}, nil},
		"the second":           {signers{bob}, acme, alice, signers{alice, bob}, nil},
		"the same again":       {signers{alice}, acme, alice, signers{alice}, nil},
		"a spare one":          {signers{alice, bob}, acme, carol, signers{alice, bob}, nil},
		"after a replaced key": {signers{alice, former}, acme, bob, signers{alice, bob}, nil},
		"a replaced key":       {signers{former}, acme, former, signers{former}, approval.ErrNotAsked},
		"another account":      {nil, mill, alice, nil, approval.ErrNotAsked},
	} {
		file := signedBy(t, c.before...)
		_, err := file.Approve(t.Context(), twoOfThree, c.account, c.key.Public(), settlement.KeySigner(c.key))

		want := signedBy(t, c.after...)
		if !errors.Is(err, c.err) || !slices.Equal(file.Approvals, want.Approvals) {
			t.Errorf("%s: got %v and %s, want %v and %s", name, err, file.Marshal(), c.err, want.Marshal())
		}
	}
}

func TestASignatureOfTheWrongKeyIsNotAdded(t *testing.T) {
	t.Parallel()
	file := signedBy(t)
	err := file.Sign(t.Context(), acme, alice.Public(), settlement.KeySigner(bob))
	if err == nil || len(file.Approvals) > 0 {
		t.Errorf("got %v and %d approvals, want an error and none", err, len(file.Approvals))
	}
}

func TestAnAccountGivesInAnothersDealOnlyUnderAnExpiryThatItAccepts(t *testing.T) {
	t.Parallel()
	now := time.UnixMilli(1_800_000_000_000)
	limit := uint64(now.Add(2 * time.Hour).UnixMilli())
	for name, c := range map[string]struct {
		account         chain.Address
		until, accepted uint64
		want            error
	}{
		"two hours":            {mill, limit, 0, nil},
		"longer":               {mill, limit + 1, 0, approval.ErrLongExpiry},
		"longer and accepted":  {mill, limit + 1, limit + 1, nil},
		"longer than accepted": {mill, limit + 2, limit + 1, approval.ErrLongExpiry},
		"no expiry":            {mill, 0, 0, approval.ErrLongExpiry},
		"a height for a time":  {mill, 50, limit, approval.ErrLongExpiry},
		"an accepted height":   {mill, 50, 50, nil},
		"the sender":           {acme, limit + 1, 0, nil},
		"it gives nothing":     {alice.Public(), limit + 1, 0, nil},
	} {
		tx := trade()
		tx.ValidUntil = c.until
		if err := approval.CheckExpiry(tx, c.account, now, c.accepted); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestAnExchangeIsValidForAnHourAndAPaymentForAWeek(t *testing.T) {
	t.Parallel()
	exchange := approval.Validity(trade())
	payment := approval.Validity(&chain.Tx{Kind: chain.TxTransfer, From: acme, To: mill, Amount: 1})
	if exchange != time.Hour || payment != 7*24*time.Hour {
		t.Errorf("got %s and %s, want an hour and a week", exchange, payment)
	}
}
