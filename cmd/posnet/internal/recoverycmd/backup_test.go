package recoverycmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// archiveUpTo returns a directory with the name of a segment that ends with a block.
func archiveUpTo(t *testing.T, height uint64) string {
	t.Helper()
	dir, genesis := t.TempDir(), chain.Hash{1}
	segment := archive.Segment{Branch: genesis, First: 1, Last: height, Hash: chain.Hash{2}}
	path := filepath.Join(dir, genesis.String(), filepath.FromSlash(segment.Name()))
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// alonePlan are the arguments with which validator 1 continues after block 41.
func alonePlan(t *testing.T, more ...string) []string {
	t.Helper()
	lost := address(2) + "," + address(3) + "," + address(4)
	return append([]string{"plan", "--node", nodeOf(t, 1), "--drop", lost, "--reason", "a fire", "--out", newPath(t)}, more...)
}

func TestAPlanNamesTheStoredBlocksThatItGivesUpFirstAndLast(t *testing.T) {
	t.Parallel()
	dir := archiveUpTo(t, 50)
	text, notes := run(t, alonePlan(t, "--accept-loss", "--archive", dir, "-o", "json")...)

	before, after, _ := strings.Cut(notes, "no node has changed")
	for _, part := range []string{before, after} {
		clitest.Shows(t, part, "blocks 42 to 50", "posnet archive restore "+dir+" --genesis-hash "+chain.Hash{1}.String())
	}
	var s shown
	if err := json.Unmarshal([]byte(text), &s); err != nil || len(s.GivesUp) != 1 || s.GivesUp[0].Last != 50 {
		t.Errorf("got %s (%v), want the blocks in givesUp", text, err)
	}

	out, err := clitest.Run(t, newRoot(), alonePlan(t, "--archive", dir)...)
	if err == nil || !strings.Contains(out, "blocks 42 to 50") {
		t.Errorf("without --accept-loss, got %v and\n%s", err, out)
	}
}

func TestNoArchiveStopsAPlan(t *testing.T) {
	t.Parallel()
	for archive, want := range map[string]string{
		"":                 "plan again with --archive",
		archiveUpTo(t, 41): "has no block that this plan gives up",
		t.TempDir():        "has no block of this chain",
		newPath(t):         "could not be asked",
		"ftp://me:s3cret@": "could not be asked",
	} {
		args := alonePlan(t, "--accept-loss")
		if archive != "" {
			args = append(args, "--archive", archive)
		}
		_, notes := run(t, args...)
		if !strings.Contains(notes, want) || strings.Contains(notes, "GIVES UP") || strings.Contains(notes, "s3cret") {
			t.Errorf("with the archive %q, want %q in\n%s", archive, want, notes)
		}
	}
}

func TestOnlyBlocksOfTheLiveBranchesCountAsGivenUp(t *testing.T) {
	t.Parallel()
	// A first recovery has continued after block 41 with the validators 1 and 2. The second continues after block 70.
	request := recovery.Request{Drop: []chain.Address{identity(3).Address, identity(4).Address}, Reason: "a fire"}
	first, err := recovery.Plan([]*recovery.Report{reportOf(1, 2)}, request)
	if err != nil {
		t.Fatal(err)
	}
	report := reportOf(1)
	report.Height, report.Records, report.InEffect = 70, first.Records(), first.Fingerprint()
	report.Validators, report.NextValidators = first.Newest().Members, first.Newest().Members
	second, err := recovery.Plan([]*recovery.Report{report}, recovery.Request{Drop: []chain.Address{identity(2).Address}, Reason: "a flood"})
	if err != nil {
		t.Fatal(err)
	}

	noon := time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC)
	abandoned := progress.Branch{ID: report.Genesis, FirstHeight: 1, Height: 900, WrittenAt: noon.Add(-time.Hour)}
	live := func(height uint64) progress.Branch {
		return progress.Branch{ID: first.Fingerprint(), FirstHeight: 42, Height: height, WrittenAt: noon}
	}
	unknown := func(later time.Duration) progress.Branch {
		return progress.Branch{ID: chain.Hash{9}, FirstHeight: 60, Height: 500, WrittenAt: noon.Add(later)}
	}

	for name, c := range map[string]struct {
		branches []progress.Branch
		want     []uint64 // the first and the last height of each range
	}{
		"an earlier recovery has given up higher blocks": {[]progress.Branch{abandoned, live(70)}, nil},
		"the live branch has one more block":             {[]progress.Branch{abandoned, live(71)}, []uint64{71, 71}},
		"the nodes have missed a recovery":               {[]progress.Branch{live(70), unknown(time.Hour)}, []uint64{60, 500}},
		"the chain has outlived a rehearsal":             {[]progress.Branch{live(70), unknown(-time.Hour)}, nil},
	} {
		backup := Backup{Survey: &progress.Survey{Chains: []progress.Chain{{GenesisHash: report.Genesis, Branches: c.branches}}}}
		var got []uint64
		compared := backup.compare(second)
		for _, blocks := range compared.GivenUp {
			got = append(got, blocks.First, blocks.Last)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the heights %v, want %v", name, got, c.want)
		}

		other := chain.Hash{9}
		warnings := strings.Join(compared.warnings(noon), " ")
		if c.branches[1].ID == other && (!strings.Contains(warnings, other.String()) || compared.confirmation() != "") {
			t.Errorf("%s: the unknown recovery is not named in %q", name, warnings)
		}
	}
}

func TestACarriedBlockIsNotGivenUp(t *testing.T) {
	t.Parallel()
	record := &recovery.Record{
		Height: 42, AcceptLoss: true, Carried: &chain.Certificate{BlockHash: chain.Hash{3}},
	}
	for branch, kept := range map[progress.Branch]bool{
		{Height: 42, Hash: chain.Hash{3}}: true,
		{Height: 42, Hash: chain.Hash{4}}: false,
		{Height: 42}:                      false,
		{Height: 43, Hash: chain.Hash{3}}: false,
	} {
		if endsWithCarried(branch, record) != kept {
			t.Errorf("%+v: want kept %t", branch, kept)
		}
	}
}
