package simulate

import (
	"encoding/json"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestSimRefusesWhatItCannotDo(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		says string
		args []string
	}{
		{"--seeds", []string{"--seeds", "0"}},
		{"for one world", []string{"--seeds", "3", "-v"}},
		{"for one world", []string{"--seeds", "3", "--minimise"}},
		{"exclude each other", []string{"-v", "--output", "json"}},
		{"from 0 to 200", []string{"--nodes", "-3"}},
		{"no profile", []string{"--profile", "long life"}},
		{"LOSS", []string{"--fault", "LOSS"}},
	} {
		clitest.Refused(t, NewCommand(), c.says, c.args...)
	}
}

func TestSimTellsItsStoryAndItsFaults(t *testing.T) {
	t.Parallel()
	clitest.Shows(t, clitest.Must(t, NewCommand(), "--seed", "7", "--heights", "3", "--fault", "clock-freeze,crash", "--fault-least", "20000", "-v"),
		"clock-freeze strikes: ", "crash strikes: ", "n0 starts", "the faults end", "all kept")
	clitest.Shows(t, clitest.Must(t, NewCommand(), "--seed", "7", "--heights", "2", "--fault", "none", "--minimise"), "keeps all promises: there is nothing to minimise")
	clitest.Shows(t, clitest.Must(t, NewCommand(), "--seeds", "2", "--heights", "2", "--profile", "calm"), "0 of", "all kept")
	var all faultList
	if err := json.Unmarshal([]byte(clitest.Must(t, NewCommand(), "--list", "--output", "json")), &all); err != nil || len(all.Faults) < 100 || len(all.Profiles) < 8 {
		t.Errorf("%d faults, %d profiles: %v", len(all.Faults), len(all.Profiles), err)
	}
}
