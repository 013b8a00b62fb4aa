package recoverycmd

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/recovery"
)

// run returns both outputs of a command that must succeed.
func run(t *testing.T, args ...string) (stdout, stderr string) {
	t.Helper()
	var out, notes bytes.Buffer
	cmd := newRoot()
	cmd.SetOut(&out)
	cmd.SetErr(&notes)
	cmd.SetArgs(args)
	if err := cmd.ExecuteContext(t.Context()); err != nil {
		t.Fatalf("%v: %v", args, err)
	}
	return out.String(), notes.String()
}

// halfPlan are the arguments with which validators 1 and 2 continue.
func halfPlan(t *testing.T, out string, more ...string) []string {
	t.Helper()
	args := []string{"plan", "--node", nodeOf(t, 1, 2), "--drop", address(3) + "," + address(4), "--reason", "a fire", "--out", out}
	return append(args, more...)
}

func TestAPlanThatCannotBeMadeSaysWhatToDoAndWritesNothing(t *testing.T) {
	t.Parallel()
	half, alone, stranger := nodeOf(t, 1, 2), nodeOf(t, 1), nodeOf(t, 9)
	two := address(3) + "," + address(4)
	three := address(2) + "," + two
	old := serve(t, http.StatusNotFound, map[string]any{"error": map[string]string{"code": "not_found", "message": "no route"}})
	unavailable := serve(t, http.StatusServiceUnavailable, nil)
	emptied := reportOf(2, 1)
	emptied.Lost = "its sign-state is empty"
	replace := func(number byte, file string) string { return "--replace=" + address(number) + "=" + file }

	for _, c := range []struct {
		name string
		args []string
		says []string
	}{
		{"the chain runs", []string{"--node", nodeOf(t, 1, 2, 3)}, []string{"has not lost its quorum", "--bar"}},
		{"nobody is dropped", []string{"--node", half}, []string{
			"2 validators cannot", address(3) + " (25 POS, 25.0 % of the stake): none of these nodes hears it", address(4), "--reason",
			"get its report before you drop it",
		}},
		{"one more is missing", []string{"--node", half, "--drop", address(3)}, []string{"--drop " + address(4)}},
		{"a volume was emptied", []string{"--node", half + "," + serve(t, http.StatusOK, emptied), "--drop", two},
			[]string{"its sign-state is empty", "can be admitted again", "--drop " + address(2)}},
		{"a dropped validator is online", []string{"--node", half, "--drop", three}, []string{"is online"}},
		{"there is no reason", []string{"--node", half, "--drop", two}, []string{"--reason"}},
		{"the reason has two lines", []string{"--node", half, "--reason", "a\nb"}, []string{"--reason: write one line"}},
		{"an address is mistyped", []string{"--node", half, "--drop", "pos1x"}, []string{"--drop: "}},
		{"less than a third survives", []string{"--node", alone, "--drop", three},
			[]string{"less than a third", "blocks above 41", "under the same names", "add --accept-loss"}},
		{"blocks are skipped without a loss", []string{"--node", half, "--skip", "5"}, []string{"--skip needs --accept-loss"}},
		{"too many are skipped", []string{"--node", half, "--accept-loss", "--skip", "10000001"}, []string{"at most 10,000,000"}},
		{"nobody survives", []string{"--node", stranger}, []string{"4 validators cannot", "--accept-loss --replace"}},
		{"everybody is dropped", []string{"--node", stranger, "--drop", address(1) + "," + three},
			[]string{"no validator survives", "--replace ADDRESS=identity.json"}},
		{"a replacement has no file", []string{"--node", stranger, "--replace", address(1)}, []string{"ADDRESS=identity.json"}},
		{"a replacement has old keys", []string{"--node", stranger, replace(1, identityFile(t, 2))}, []string{"make new ones"}},
		{"a replacement is ambiguous", []string{"--node", stranger, replace(1, identityFile(t, 8, 9))}, []string{"2 identities"}},
		{"a validator is dropped and replaced", []string{"--node", stranger, "--drop", address(1), replace(1, identityFile(t, 9))},
			[]string{"named twice"}},
		{"a node lacks the route", []string{"--node", half + "," + old}, []string{old + " has not reported"}},
		{"a node does not answer", []string{"--node", unavailable + "," + half, "--timeout", "50ms"},
			[]string{"the node " + unavailable + " has not reported"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			out := newPath(t)
			_, err := clitest.Run(t, newRoot(), append([]string{"plan", "--out", out}, c.args...)...)
			if err == nil {
				t.Fatal("the plan was made")
			}
			clitest.Shows(t, err.Error(), c.says...)
			if _, err := os.Stat(out); err == nil {
				t.Error("a file was written")
			}
		})
	}
}

func TestAnErrorNamesANodeWithoutItsToken(t *testing.T) {
	t.Parallel()
	host := strings.TrimPrefix(serve(t, http.StatusUnauthorized, nil), "http://")
	_, err := clitest.Run(t, newRoot(), "plan", "--node", "http://me:s3cret@"+host, "--timeout", "50ms")
	if err == nil || !strings.Contains(err.Error(), host) || strings.Contains(err.Error(), "s3cret") {
		t.Errorf("got %v, want an error with the host and without the token", err)
	}
}

func TestPlanAndShowPrintTheSameRecordAndWarnOfHalfTheStake(t *testing.T) {
	t.Parallel()
	out := newPath(t)
	planned, notes := run(t, halfPlan(t, out, "--accept-loss")...)
	list, err := recovery.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}

	clitest.Shows(t, notes, "--accept-loss was not needed", "wrote "+out)
	clitest.Shows(t, planned, "a fire", "block 41, 02", "50 POS of 100 POS, 50.0 %", "REMOVED", address(3), "permanently off",
		"FINGERPRINT  "+list.Fingerprint().String(), "another channel")
	if shown, _ := run(t, "show", out); shown != planned || strings.Contains(shown, "This recovery accepts a loss") {
		t.Errorf("show prints\n%s\nand plan printed\n%s\nwant the same, without a loss", shown, planned)
	}
}

func TestPlanAndShowWarnOfAFirstRoundAbove100(t *testing.T) {
	t.Parallel()
	for reached, warns := range map[uint64]bool{98: false, 99: true} {
		report, out := reportOf(1, 2), newPath(t)
		report.Round = reached
		planned, _ := run(t, "plan", "--node", serve(t, http.StatusOK, report), "--drop", address(3)+","+address(4),
			"--reason", "a fire", "--out", out)
		shown, _ := run(t, "show", out)
		if strings.Contains(planned, "unusually high") != warns || shown != planned {
			t.Errorf("after round %d, plan prints\n%s\nand show prints\n%s", reached, planned, shown)
		}
	}
}

func TestAReplacementShowsTheStakersAndTheLoss(t *testing.T) {
	t.Parallel()
	out := newPath(t)
	planned, _ := run(t, "plan", "--node", nodeOf(t, 9), "--accept-loss", "--skip", "7", "--reason", "a flood", "--out", out,
		"--replace", address(1)+"="+identityFile(t, 9), "--drop", address(2)+","+address(3)+","+address(4))
	clitest.Shows(t, planned, "new validator    "+address(9), "the stake of     "+address(8), "up to block 49",
		"YES, of all blocks above 41", "Destroy the lost validators' machines")

	text, _ := run(t, "show", out, "-o", "json")
	var s shown
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		t.Fatal(err)
	}
	if s.Fingerprint != s.Record.Fingerprint() || s.SurvivingStake != 0 || s.TotalStake != 100_000_000 || len(s.Warnings) != 3 {
		t.Errorf("got %s, want the whole record, no survivor of 100 POS, and three warnings", text)
	}
}

func TestAPlanKeepsAnotherFileAndAcceptsItsOwn(t *testing.T) {
	t.Parallel()
	out := newPath(t)
	run(t, halfPlan(t, out)...)
	first := textOf(t, out)
	run(t, halfPlan(t, out)...)

	clitest.Refused(t, newRoot(), "exists and has other content", halfPlan(t, out, "--reason", "a flood")...)
	if textOf(t, out) != first {
		t.Error("the file has changed")
	}
}
