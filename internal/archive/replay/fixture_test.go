package replay

import (
	"archive/zip"
	"bytes"
	"flag"
	"io/fs"
	"maps"
	"os"
	"slices"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/node/recovery"
)

var newFixture = flag.String("new-fixture", "", "write an archive of the present format to this new `file`")

// fixtures are archives that every later release must read. Never change one: add one for a new format. Each is of a
// private chain, and has a recovery whose file is recovery.json.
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
}

func TestArchivesOfEveryFormatAreVerifiedAndRestored(t *testing.T) {
	t.Parallel()
	if *newFixture != "" {
		writeFixture(t, *newFixture)
	}

	for _, f := range fixtures {
		r := reader{t: t, bucket: readFixture(t, f.file), identities: []age.Identity{archivetest.Identity(t, "fixture")}}
		var err error
		r.recoveries, err = recovery.Parse(r.bucket.Objects["recovery.json"])
		must(t, err)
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
