package connection_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/httpapi/connection"
)

func TestTheFirstTimeoutIsThreeSecondsUnlessATestSetsIt(t *testing.T) {
	for variable, want := range map[string]time.Duration{
		"":      3 * time.Second,
		"0":     3 * time.Second,
		"soon":  3 * time.Second,
		"20000": 20 * time.Second,
	} {
		t.Setenv(connection.FirstTimeoutVariable, variable)
		if got := connection.FirstTimeout(t.Context()); got != want {
			t.Errorf("with %q in the variable: got %s, want %s", variable, got, want)
		}
		if got := connection.FirstTimeout(connection.WithFirstTimeout(t.Context(), time.Hour)); got != time.Hour {
			t.Errorf("with %q in the variable: got %s, want the hour of the context", variable, got)
		}
	}
}
