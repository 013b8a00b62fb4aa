package replay

import (
	"archive/zip"
	"bytes"
	"errors"
	"flag"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"slices"
	"testing"

	"filippo.io/age"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

var newFixture = flag.String("new-fixture", "", "write an archive of the present format to this new `file`")

// fixtures are archives that every later release must read. Never change one: add one for a new format. Each is of a
// private chain. Those before 0.11.0 have a recovery, whose file is recovery.json.
var fixtures = []struct {
	file, genesis, lastBlock          string
	firstHeight, height, transactions uint64 // that a verification reports
}{
	// These two have the blocks 6 to 12, a base, and another snapshot. One segment is unencrypted.
	{
		file:      "testdata/format-1.zip",
		genesis:   "ca8a95ba3c1fa84b2dffa51c2343f25bf29cb0a3a60c485568f6a1c536788591",
		lastBlock: "24be4dd32effc8a15eaa7b9abb3e9707b9df92d28e1b25d0d0e3b94b99043428",

		firstHeight: 6, height: 12, transactions: 5,
	},
	{
		file:      "testdata/periodic.zip",
		genesis:   "ca8a95ba3c1fa84b2dffa51c2343f25bf29cb0a3a60c485568f6a1c536788591",
		lastBlock: "24be4dd32effc8a15eaa7b9abb3e9707b9df92d28e1b25d0d0e3b94b99043428",

		firstHeight: 6, height: 12, transactions: 5,
	},
	// posnet archive write of release 0.10.0 wrote this one, with a periodic snapshot. Its node ran on that release's recovered
	// data directory in node/integration, and had added an issue and a deal.
	{
		file:      "testdata/0.10.0.zip",
		genesis:   "704242a2fcf6f4993bc3fe4215eab7522d292e315485e91708e3b831b742fca3",
		lastBlock: "7722aaf576f81e8e6ed3e2c4bb964020d4abed60c1700b6f36f9391a01cf2054",

		firstHeight: 1, height: 15, transactions: 4,
	},
	// posnet archive write of release 0.11.0 wrote this one, of that release's private data directory in node/integration.
	{
		file:      "testdata/0.11.0.zip",
		genesis:   genesisOfRelease0110,
		lastBlock: "811a5f8726ccff887a0194320fc2f62ddb00382b088927c74cf70111241b85fa",

		firstHeight: 1, height: 18, transactions: 18,
	},
	{
		file:      movedArchive,
		genesis:   genesisOfRelease0110,
		lastBlock: "9054057746da131646767bdf4bf95240fe109169653618d76c7dab3813ea0ada",

		firstHeight: 22, height: 22,
	},
}

const (
	genesisOfRelease0110 = "be10a7b3927f19c34db67a918431ae5d1e9577e5fa593a70130e0345cbf0cf64"

	// movedArchive follows 0.11.0.zip, as after a move of the backup. The node was restored from that archive's snapshot, so
	// it lacked the blocks before 18. A desk then paid the run "june" and cancelled "july", and the faucet paid once more.
	// Only then did posnet archive write of that release begin here, with --desks-file.
	movedArchive = "testdata/0.11.0-moved.zip"
)

func TestArchivesOfEveryFormatAreVerifiedAndRestored(t *testing.T) {
	t.Parallel()
	if *newFixture != "" {
		writeFixture(t, *newFixture)
	}

	for _, f := range fixtures {
		r := reader{t: t, bucket: readFixture(t, f.file), identities: []age.Identity{archivetest.Identity(t, "fixture")}}
		if text, isRecovered := r.bucket.Objects["recovery.json"]; isRecovered {
			var err error
			r.recoveries, err = recovery.Parse(text)
			must(t, err)
		}
		must(t, r.genesis.UnmarshalText([]byte(f.genesis)))

		verified := r.verify()
		must(t, verified.err)
		if got := verified.result; got.FirstHeight != f.firstHeight || got.Height != f.height || got.Transactions != f.transactions {
			t.Errorf("%s: got %+v, want %+v", f.file, got, f)
		}

		for _, o := range []outcome{verified, r.restore(), r.with(Config{Since: Latest}).restore()} {
			must(t, o.err)
			if o.result.Hash.String() != f.lastBlock || !o.result.Private {
				t.Errorf("%s: got %+v", f.file, o.result)
			}
			o.warns("")
		}
	}
}

func openMovedArchive(t *testing.T) *archive.Archive {
	t.Helper()
	cfg := archive.Config{
		Bucket: readFixture(t, movedArchive), Keys: archive.Keys{Identities: []age.Identity{archivetest.Identity(t, "fixture")}},
		Strict: true, Log: slog.New(slog.DiscardHandler),
	}
	must(t, cfg.Genesis.UnmarshalText([]byte(genesisOfRelease0110)))
	a, err := archive.New(cfg)
	must(t, err)
	return a
}

func TestTheBlocksBeforeTheLateStartOfRelease0110AreRead(t *testing.T) {
	t.Parallel()
	a := openMovedArchive(t)
	must(t, a.CheckEarlier(t.Context()))

	extent, err := a.Extent(t.Context())
	must(t, err)
	if extent.First != 22 || extent.Gap != nil || extent.Unstored == nil || extent.Unstored.Last != 17 {
		t.Errorf("got %+v without the blocks %+v, want a start at 22, no gap, and the blocks from 18 on", extent, extent.Unstored)
	}
}

func TestTheDeskRecordsInTheArchiveOfRelease0110AreRestored(t *testing.T) {
	t.Parallel()
	a := openMovedArchive(t)
	directory, err := store.Open(vfs.Default, t.TempDir(), a.GenesisHash())
	must(t, err)
	unread, err := a.ReadRecords(t.Context(), "finance", func(file []byte) error {
		_, err := history.Import(directory, file)
		return err
	})
	must(t, errors.Join(append(unread, err)...))

	for id, want := range map[string]struct {
		name         string
		cancellation bool
	}{
		"cabbdcdefac7398af806bf8c7b3c417eadba445271cd76ce8a533a760208e9c4": {name: "june"},
		"cf0b4bd144927664f4e63816ae11123211599d91c05cf57271fb2f42c5165cf5": {name: "july", cancellation: true},
	} {
		var hash chain.Hash
		must(t, hash.UnmarshalText([]byte(id)))
		got, err := history.New(directory).Load(hash)
		must(t, err)
		if got.Name != want.name || got.Cancellation != want.cancellation || got.Status != "final" || len(got.Approvals) != 2 {
			t.Errorf("got %+v, want %+v, final and with two approvals", got, want)
		}
	}
}

func readFixture(t *testing.T, path string) *archivetest.Bucket {
	packed, err := zip.OpenReader(path)
	must(t, err)
	defer packed.Close()

	b := archivetest.NewBucket()
	for _, file := range packed.File {
		b.Objects[file.Name], err = fs.ReadFile(packed, file.Name)
		must(t, err)
	}
	return b
}

func writeFixture(t *testing.T, path string) {
	if _, err := os.Stat(path); err == nil {
		t.Fatalf("%s exists", path)
	}
	c, b := archivetest.New(t, "fixture").GrowTo(8), archivetest.NewBucket()
	c.WriteTo(b).Segment(6, 8)
	c.Recover(archivetest.Recovery{Carry: true})
	w := c.GrowTo(12).WriteTo(b, archivetest.Identity(t, "fixture").Recipient())
	w.Base(6)
	w.Segment(9, 12)
	w.Periodic(11)
	b.Objects["recovery.json"] = c.Recoveries.MarshalFile()

	var packed bytes.Buffer
	packer := zip.NewWriter(&packed)
	for _, name := range slices.Sorted(maps.Keys(b.Objects)) {
		file, err := packer.Create(name)
		must(t, err)
		_, err = file.Write(b.Objects[name])
		must(t, err)
	}
	must(t, packer.Close())
	must(t, os.WriteFile(path, packed.Bytes(), 0o644))
	t.Logf("add it to fixtures, with the genesis hash %s and the last block %s", c.Hash, c.BlockHash(12))
}
