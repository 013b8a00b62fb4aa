package archivecmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// newStoredLoss returns an encrypted archive that has lost the blocks 9 and 10, and the file of that recovery. The
// transactions are added to block 10.
func newStoredLoss(t *testing.T, txs ...*chain.Tx) (s *stored, recoveryFile string) {
	old, b := archivetest.New(t, "books").GrowTo(10), archivetest.NewBucket()
	key, recipients := newKeyFile(t)
	old.WriteTo(b, recipients...).Segment(1, 10, func(blocks []archive.Block) {
		block, err := chain.DecodeBlock(blocks[9].Raw, chain.MaxBlockBytes)
		require.NoError(t, err)
		for _, tx := range txs {
			block.Txs = append(block.Txs, chain.SignTx(old.Hash, tx, archivetest.Key("payer").Sign))
		}
		block.Header.TxRoot = chain.MerkleRoot(block.Txs)
		blocks[9].Raw, blocks[9].Hash = chain.Encode(block), block.Header.Hash()
	})

	c := archivetest.New(t, "books").GrowTo(8)
	c.Recover(archivetest.Recovery{})
	c.GrowTo(11).WriteTo(b, recipients...).Segment(9, 11)
	recoveryFile = filepath.Join(t.TempDir(), "recovery.json")
	require.NoError(t, os.WriteFile(recoveryFile, c.Recoveries.MarshalFile(), 0o600))
	return &stored{t: t, chain: old, dir: b.Save(t), key: key}, recoveryFile
}

func TestLostListsCancellationsAndFreezesBeforePayments(t *testing.T) {
	t.Parallel()
	payer := chain.Address(archivetest.Key("payer").Public())
	freeze := &chain.Tx{
		Kind: chain.TxFreeze, From: payer, To: archivetest.Payee(), Nonce: 12, ValidUntil: 100,
		Payload: chain.FreezePayload(chain.AssetAt(3, 0), true),
	}
	s, file := newStoredLoss(t, settlement.Cancellation(&chain.Tx{From: payer, Nonce: 11}, 1), freeze)

	var report lostReport
	out := clitest.Must(t, NewCommand(), s.args("lost", "--recovery", file, "-o", "json")...)
	require.NoError(t, json.NewDecoder(strings.NewReader(out)).Decode(&report))
	var kinds []string
	for _, tx := range report.Lost {
		kinds = append(kinds, tx.Kind)
	}
	if want := []string{"cancellation", "freeze", "transfer", "transfer"}; !slices.Equal(kinds, want) {
		t.Errorf("want %v, got %v", want, kinds)
	}

	out = clitest.Must(t, NewCommand(), s.args("lost", "--recovery", file)...)
	clitest.Shows(t, out, "lost from height 9 on", "up to 10", cli.POS(9))
	clitest.Refused(t, NewCommand(), "--recovery is required", s.args("lost")...)
	clitest.Refused(t, NewCommand(), "--identity", "lost", s.dir, "--genesis-hash", s.chain.Hash.String(), "--recovery", file)
}

func TestARestoreOfAnAbandonedBranchNeedsAHeightAndSaysWhatItIs(t *testing.T) {
	t.Parallel()
	s, _ := newStoredLoss(t)
	dir := filepath.Join(t.TempDir(), "lost")
	clitest.Refused(t, NewCommand(), "--recovery", s.args("restore", "--data-dir", dir)...)

	out := clitest.Must(t, NewCommand(), s.args("restore", "--data-dir", dir, "--until", "10")...)
	clitest.Shows(t, out, s.chain.BlockHash(10).String(), "ABANDONED from block 9 on", "not the live chain", "without peers")
}
