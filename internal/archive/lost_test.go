package archive_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
)

// lostIn describes what an archive has of the losses of a chain, as in "9 10 to 10; 13 to 13 gap".
func lostIn(t *testing.T, b *archivetest.Bucket, c *archivetest.Chain, identities ...age.Identity) (string, error) {
	t.Helper()
	a, err := archive.New(archive.Config{Bucket: b, Genesis: c.Hash, Keys: archive.Keys{Identities: identities}})
	must(t, err)

	heights := map[chain.Hash]string{}
	losses, kept := archive.LossesOf(c.Recoveries)
	ranges, err := a.ReadLost(t.Context(), losses, kept, func(b *archive.LostBlock) error {
		if len(b.Txs) != b.Transactions {
			t.Errorf("block %d has %d transactions, got %d", b.Header.Height, b.Transactions, len(b.Txs))
		}
		heights[b.Loss.Recovery] += fmt.Sprint(b.Header.Height, " ")
		return nil
	})

	var described []string
	for _, r := range ranges {
		text := fmt.Sprint(heights[r.Recovery], "to ", r.LastHeight)
		if r.HasGap {
			text += " gap"
		}
		described = append(described, text)
	}
	return strings.Join(described, "; "), err
}

func wantLost(t *testing.T, b *archivetest.Bucket, c *archivetest.Chain, want string, identities ...age.Identity) {
	t.Helper()
	if got, err := lostIn(t, b, c, identities...); err != nil || got != want {
		t.Errorf("want the lost blocks %q, got %q, %v", want, got, err)
	}
}

// recoveredAfter returns a chain with a loss that keeps the blocks up to a height.
func recoveredAfter(t *testing.T, height uint64, how archivetest.Recovery) *archivetest.Chain {
	c := archivetest.New(t, "test").GrowTo(height)
	c.Recover(how)
	return c
}

func TestLostBlocksAreReadOnceWhetherOrNotTheWriterHasContinued(t *testing.T) {
	t.Parallel()
	b, identity := archivetest.NewBucket(), archivetest.Identity(t, "owner")
	old := archivetest.New(t, "test").GrowTo(12).WriteTo(b, identity.Recipient())
	c := recoveredAfter(t, 8, archivetest.Recovery{}).GrowTo(14)

	old.Segment(1, 6)
	wantLost(t, b, c, "to 0", identity)
	old.Segment(7, 10)
	old.Segment(10, 12)
	wantLost(t, b, c, "9 10 11 12 to 12", identity)
	c.WriteTo(b, identity.Recipient()).Segment(9, 14)
	wantLost(t, b, c, "9 10 11 12 to 12", identity)

	if _, err := lostIn(t, b, c); err == nil {
		t.Error("an encrypted archive was read without a key")
	}
	if _, err := lostIn(t, archivetest.NewBucket(), c); err == nil {
		t.Error("an empty bucket looks like an archive without lost blocks")
	}
}

func TestACarriedBlockIsLostOnlyIfTheArchiveHasAnotherOne(t *testing.T) {
	t.Parallel()
	c := recoveredAfter(t, 8, archivetest.Recovery{Carry: true})
	for pace, want := range map[time.Duration]string{c.Pace: "10 11 to 11", 2 * c.Pace: "9 10 11 to 11"} {
		b, old := archivetest.NewBucket(), archivetest.New(t, "test").GrowTo(8)
		old.Pace = pace
		old.GrowTo(11).WriteTo(b).Segment(1, 11)
		c.WriteTo(b).Segment(9, 10)
		wantLost(t, b, c, want)
	}
}

func TestEachOfTwoLossesHasItsOwnBlocks(t *testing.T) {
	t.Parallel()
	b := archivetest.NewBucket()
	archivetest.New(t, "test").GrowTo(13).WriteTo(b).Segment(1, 13) // beyond the second loss
	between := recoveredAfter(t, 10, archivetest.Recovery{}).GrowTo(14)
	between.WriteTo(b).Segment(11, 14)

	c := recoveredAfter(t, 10, archivetest.Recovery{}).GrowTo(12)
	c.Recover(archivetest.Recovery{})
	c.GrowTo(15).WriteTo(b).Segment(13, 15)
	wantLost(t, b, c, "11 12 13 to 13; 13 14 to 14")

	// A restore from before the first loss gives up both branches.
	wantLost(t, b, recoveredAfter(t, 9, archivetest.Recovery{}), "10 11 12 13 11 12 13 14 13 14 15 to 15")
}

func TestBlocksThatDoNotDescendFromTheKeptOnesAreLeftOut(t *testing.T) {
	t.Parallel()
	c := recoveredAfter(t, 8, archivetest.Recovery{})

	b := archivetest.NewBucket()
	old := archivetest.New(t, "test").GrowTo(12).WriteTo(b)
	old.Segment(1, 9)
	old.Segment(11, 12)
	wantLost(t, b, c, "9 to 9 gap")

	b, fork := archivetest.NewBucket(), archivetest.New(t, "test").GrowTo(7)
	fork.Pace *= 2
	fork.GrowTo(10).WriteTo(b).Segment(1, 10)
	wantLost(t, b, c, "to 0 gap")
}

func TestAForgedTransactionInALostBlockIsAnError(t *testing.T) {
	t.Parallel()
	c, old := recoveredAfter(t, 8, archivetest.Recovery{}), archivetest.New(t, "test").GrowTo(9)
	forgeries := map[string]func(*chain.SignedTx){
		"another amount": func(tx *chain.SignedTx) { tx.Tx.Amount++ },
		"no signature":   func(tx *chain.SignedTx) { tx.Signature = chain.Signature{} },
		"a false approval": func(tx *chain.SignedTx) {
			tx.Approvals = []chain.Approval{{Account: tx.Tx.From, Key: archivetest.Payee(), Signature: tx.Signature}}
		},
	}

	for name, forge := range forgeries {
		b := archivetest.NewBucket()
		object := old.WriteTo(b).Segment(1, 9, func(blocks []archive.Block) {
			last := &blocks[len(blocks)-1]
			block, err := chain.DecodeBlock(slices.Clone(last.Raw), chain.MaxBlockBytes)
			must(t, err)
			tx, err := chain.DecodeTx(block.Txs[0])
			must(t, err)

			forge(tx)
			block.Txs = [][]byte{chain.Encode(tx)}
			block.Header.TxRoot = chain.MerkleRoot(block.Txs)
			last.Raw, last.Hash = chain.Encode(block), block.Header.Hash()
		})
		_, err := lostIn(t, b, c)
		if err == nil || !strings.Contains(err.Error(), object) || !strings.Contains(err.Error(), "valid signature") {
			t.Errorf("%s: want an error about a signature in %s, got %v", name, object, err)
		}
	}
}

func TestThePaymentsOfARehearsalAreNotLost(t *testing.T) {
	t.Parallel()
	b, old := archivetest.NewBucket(), archivetest.New(t, "test").GrowTo(11)
	for _, restored := range []uint64{7, 9} {
		rehearsal := recoveredAfter(t, restored, archivetest.Recovery{}).GrowTo(14)
		rehearsal.WriteTo(b).Segment(restored+1, 14)
	}
	old.Pace = time.Hour
	old.GrowTo(12).WriteTo(b).Segment(1, 12)

	wantLost(t, b, recoveredAfter(t, 8, archivetest.Recovery{}), "9 10 11 12 to 12")
}
