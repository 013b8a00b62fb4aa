package explorer_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
)

func TestPagesSayWhetherTheChainSurvivesOneMoreFailure(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25, 25, 25, 25)
	w.Forge()
	h := w.Serve(t, httpapi.Options{}).Handler()

	for _, c := range []struct { // no block comes between them
		away          []int
		says          string
		indispensable int
	}{
		{nil, "The chain survives one more failure.</strong> 100 %", 0},
		{[]int{0}, "One more failure can halt the chain.</strong> 75.0 %", 3},
		{[]int{0, 1}, "Too few validators are online.</strong> 50.0 % of the stake can vote", 0},
	} {
		w.away = c.away
		shows(t, h, "/", http.StatusOK, c.says)
		shows(t, h, "/validators", http.StatusOK, c.says)
		if got := strings.Count(view(h, "/validators").Body.String(), "cannot be spared"); got != c.indispensable {
			t.Errorf("without %v, %d validators cannot be spared, want %d", c.away, got, c.indispensable)
		}
	}

	w.catchingUp = true
	if strings.Contains(view(h, "/").Body.String(), `id="tolerance"`) {
		t.Error("a node that is catching up judges who is online")
	}
}

func TestAValidatorThatIsBehindIsNoSpareAndIsNotAway(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25, 25, 25, 25)
	w.away, w.behind, w.owners = []int{0}, []int{0}, []string{"acme"}
	h := w.Serve(t, httpapi.Options{}).Handler()

	shows(t, h, "/validators", http.StatusOK, "One more failure can halt the chain.", "another 25.0 % are too far behind")
	page := view(h, "/validators").Body.String()
	if strings.Count(page, "<strong>behind</strong>") != 2 || strings.Contains(page, "<strong>away") {
		t.Errorf("the validator and its owner are not shown as behind:\n%s", page)
	}
}
