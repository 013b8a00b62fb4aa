package archivecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
)

func TestAReaderThatCannotKnowTheRealBranchNamesAFlagForEach(t *testing.T) {
	t.Parallel()
	b, original := archivetest.NewBucket(), archivetest.New(t, "books").GrowTo(8)
	original.WriteTo(b).Segment(1, 8)
	other := archivetest.New(t, "books").GrowTo(8)
	fingerprint := other.Recover(archivetest.Recovery{}).ID.String()
	other.GrowTo(10).WriteTo(b).Segment(9, 10)
	file := filepath.Join(t.TempDir(), "recovery.json")
	require.NoError(t, os.WriteFile(file, other.Recoveries.MarshalFile(), 0o600))
	key, _ := newKeyFile(t)
	s := &stored{t: t, chain: original, dir: b.Save(t), key: key}

	_, err := clitest.Run(t, NewCommand(), s.args("verify")...)
	clitest.Shows(t, fmt.Sprint(err), "never give its record", "--ignore-branch "+fingerprint, `before: "9"`, "--recovery")
	out := clitest.Must(t, NewCommand(), s.args("verify", "--ignore-branch", fingerprint)...)
	clitest.Shows(t, out, original.BlockHash(8).String())
	clitest.Refused(t, NewCommand(), "cannot be ignored", s.args("verify", "--ignore-branch", fingerprint, "--recovery", file)...)
	clitest.Refused(t, NewCommand(), "--ignore-branch: ", s.args("verify", "--ignore-branch", "ab")...)

	original.Pace = time.Hour
	original.GrowTo(9).WriteTo(b).Segment(9, 9)
	s.dir = b.Save(t)
	genesis := original.Hash.String()
	for _, command := range []string{"verify", "lost"} {
		_, err := clitest.Run(t, NewCommand(), s.args(command, "--recovery", file)...)
		clitest.Shows(t, fmt.Sprint(err), "leave its record out", "--ignore-branch "+genesis, `before: "11"`)
		clitest.Must(t, NewCommand(), s.args(command, "--recovery", file, "--ignore-branch", genesis)...)
	}
}
