package archivecmd

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/clitest"
)

// list returns the standard output of balances, which must be empty after an error.
func (s *stored) list(args ...string) (string, error) {
	var stdout bytes.Buffer
	cmd := NewCommand()
	cmd.SilenceUsage = true
	cmd.SetArgs(s.args("balances", args...))
	cmd.SetOut(&stdout)
	cmd.SetErr(io.Discard)

	err := cmd.ExecuteContext(s.t.Context())
	if err != nil && stdout.Len() > 0 {
		s.t.Errorf("%v failed, and wrote %s", args, &stdout)
	}
	return stdout.String(), err
}

func TestBalancesCountsTheBlocksBeforeAnInstant(t *testing.T) {
	t.Parallel()
	s := newStored(t)
	for before, want := range map[string]string{
		"2026-01-01T00:00:03Z":      "2026-01-01 00:00:02,2,account,PAYEE,POS,0.000001,",
		"4":                         "2026-01-01 00:00:03,3,account,PAYEE,POS,0.000004,",
		"2026-01-01T01:00:09+01:00": "2026-01-01 00:00:08,8,account,PAYEE,POS,0.000029,", // from the base after the gap
	} {
		out, err := s.list("--before", before)
		if err != nil || !strings.HasPrefix(out, "\ufefftime (UTC),") {
			t.Errorf("before %s: %v: %s", before, err, out)
		}
		clitest.Shows(t, out, strings.Replace(want, "PAYEE", archivetest.Payee().String(), 1))
	}
	clitest.Shows(t, clitest.Must(t, NewCommand(), s.args("balances", "--before", "9")...),
		"the snapshot of block 7", s.chain.BlockHash(8).String())
}

func TestADayOfBalancesBeginsInItsZone(t *testing.T) {
	t.Parallel()
	c, b := archivetest.New(t, "books"), archivetest.NewBucket()
	c.Pace = 7*time.Hour + 45*time.Minute // block 3 is of 23:15 in UTC
	c.GrowTo(4).WriteTo(b).Segment(1, 4)
	key, _ := newKeyFile(t)
	s := &stored{t: t, chain: c, dir: b.Save(t), key: key}

	for zone, want := range map[string]string{"UTC": "2026-01-01 23:59:59,3,", "Europe/Berlin": "2026-01-01 23:59:59,2,"} {
		out, err := s.list("--before", "2026-01-02", "--time-zone", zone)
		if err != nil {
			t.Error(err)
		}
		clitest.Shows(t, out, "time ("+zone+")", want)
	}
}

func TestBalancesRefusesWhatTheArchiveDoesNotProve(t *testing.T) {
	t.Parallel()
	s := newStored(t)
	for says, args := range map[string][]string{
		"--before is required":            nil,
		"is not a time zone":              {"--before", "2026-01-02", "--time-zone", "Local"},
		"until the archive has a later":   {"--before", "2026-01-01T00:00:09.001Z"},
		"ends with block 9":               {"--before", "11"},
		"the blocks 4 to 6 are missing":   {"--before", "2026-01-01T00:00:03.500Z"},
		"has no block before 2025-01-01T": {"--before", "2025-01-01"},
	} {
		if _, err := s.list(args...); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%v: got %v, want %q", args, err, says)
		}
	}
}

func TestAHeightThatLooksLikeADateGetsAWarning(t *testing.T) {
	t.Parallel()
	s := newStored(t)
	for line, warns := range map[string]bool{
		"balances --before 2027":       true,
		"verify --until 20270101":      true,
		"verify --since 202612":        true,
		"balances --before 20279999":   false,
		"balances --before 2027-01-01": false,
	} {
		words := strings.Fields(line)
		out, _ := clitest.Run(t, NewCommand(), s.args(words[0], words[1:]...)...) // the archive ends earlier
		if strings.Contains(out, words[2]+" is read as the height") != warns {
			t.Errorf("%s printed %q", line, out)
		}
	}
}
