package archivecmd

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/archive/progress"
)

func readSummary(t *testing.T, path string) []progress.Chain {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	if len(text) > 4096 {
		t.Errorf("the summary has %d bytes, more than a termination message", len(text))
	}
	var survey progress.Survey
	require.NoError(t, json.Unmarshal(text, &survey))
	return survey.Chains
}

func TestASummaryHasTheChainsOfADirectoryThatNeedNotExistYet(t *testing.T) {
	t.Parallel()
	s, _ := newStoredLoss(t)
	file, missing := filepath.Join(t.TempDir(), "summary"), filepath.Join(t.TempDir(), "web")

	clitest.Must(t, NewCommand(), "status", s.dir, "--output=json", "--summary-file="+file)
	if got := readSummary(t, file); len(got) != 1 || got[0].GenesisHash != s.chain.Hash || got[0].Branches[0].Height != 11 {
		t.Errorf("the summary has %+v, want the chain up to block 11", got)
	}

	clitest.Must(t, NewCommand(), "status", missing, "--output=json", "--summary-file="+file)
	if got := readSummary(t, file); len(got) > 0 {
		t.Errorf("the summary of a missing directory has %+v", got)
	}
	clitest.Refused(t, NewCommand(), "check the path", "status", missing)
}

func TestASummaryOfManyChainsFitsATerminationMessageAndBeginsWithTheLongest(t *testing.T) {
	t.Parallel()
	const large = math.MaxUint64 - 100
	var survey progress.Survey
	for i := range uint64(100) {
		branch := progress.Branch{FirstHeight: large, Height: large + i, SnapshotHeight: large, WrittenAt: time.Now()}
		survey.Chains = append(survey.Chains, progress.Chain{Branches: []progress.Branch{{}, branch, {}}}, progress.Chain{})
	}

	file := filepath.Join(t.TempDir(), "summary")
	require.NoError(t, writeSummary(file, &survey))
	if got := readSummary(t, file)[0].Branches; len(got) != 1 || got[0].Height != large+99 {
		t.Errorf("the first chain has the branches %+v", got)
	}
}
