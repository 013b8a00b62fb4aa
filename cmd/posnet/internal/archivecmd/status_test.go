package archivecmd

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/archive/progress"
)

func TestStatusShowsEachBranchWithoutAnIdentityAndSaysWhatComesNext(t *testing.T) {
	t.Parallel()
	s, _ := newStoredLoss(t)
	hash := s.chain.Hash.String()
	clitest.Shows(t, clitest.Must(t, NewCommand(), "status", s.dir),
		"chain "+hash, "1 to 10", "9 to 11", "no proof", "posnet archive verify ", "--genesis-hash "+hash, "--recovery")

	var survey progress.Survey
	out := clitest.Must(t, NewCommand(), "status", s.dir, "--genesis-hash", hash, "-o", "json")
	require.NoError(t, json.Unmarshal([]byte(out), &survey))
	if len(survey.Chains) != 1 || len(survey.Chains[0].Branches) != 2 || survey.Chains[0].Branches[1].WrittenAt.IsZero() {
		t.Errorf("want a chain with two branches, got %s", out)
	}

	other := strings.Repeat("ab", 32)
	for says, args := range map[string][]string{
		"has no archive. Check the location": {"status", t.TempDir()},
		"To see which chains it has":         {"status", s.dir, "--genesis-hash", other},
		`"chains": []`:                       {"status", s.dir, "--genesis-hash", other, "-o", "json"},
		"Leave the genesis hash out":         {"status", filepath.Join(s.dir, hash)},
	} {
		clitest.Shows(t, clitest.Must(t, NewCommand(), args...), says)
	}
	clitest.Refused(t, NewCommand(), "--genesis-hash: ", "status", s.dir, "--genesis-hash", "ab")
	clitest.Refused(t, NewCommand(), "posnet archive status", "verify", s.dir)
}
