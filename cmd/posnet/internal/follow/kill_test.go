package follow

import (
	"net/http"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestASenderThatIsKilledRepeatsAtMostOneTransaction(t *testing.T) {
	t.Parallel()
	kills := 10
	if testing.Short() {
		kills = 3
	}
	s := newScene(t)
	accepted := 0 // how many of the chain's entries have got a 2xx response

	// The last run is killed when it has delivered everything.
	for run := range kills + 1 {
		s.chain.block(t, 1, 2, 3)
		entries := s.chain.entries(t)
		goal := min(accepted+1+run*5%11, len(entries)-1)
		if run == kills {
			goal = len(entries)
		}

		// Each run has its own receiver, so that a request of a killed process is not taken for one of the next.
		s.receiver = newReceiver(t, secretOf("a"))
		sender := exec.CommandContext(t.Context(), os.Args[0], s.posting("--from", "1")...)
		sender.Env = append(os.Environ(), clitest.AsPosnet+"=1")
		must(t, sender.Start())

		first := s.receiver.next()
		resumed := slices.IndexFunc(entries, func(e api.Entry) bool { return e.ID == first.id })
		if resumed < 0 || resumed > accepted {
			t.Fatalf("run %d skips from entry %s to %s", run, entries[accepted].ID, first.id)
		}
		if resumed < accepted && entries[resumed].Position != entries[accepted-1].Position {
			t.Fatalf("run %d goes back to entry %s, although %s was accepted", run, first.id, entries[accepted-1].ID)
		}
		first.status <- http.StatusOK
		s.receiver.accept(entries[resumed+1 : goal]...)
		accepted = goal

		// Some kills come while a request is open, and the others around the write of the cursor.
		if run%2 == 1 && goal < len(entries) {
			s.receiver.expect(entries[goal])
		}
		must(t, sender.Process.Kill())
		_ = sender.Wait()
	}
}
