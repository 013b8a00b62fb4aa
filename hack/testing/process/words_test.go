//go:build unix

package process

import (
	"slices"
	"testing"
)

func TestQuotedPathsOfACommandStayWhole(t *testing.T) {
	for command, want := range map[string][]string{
		"":                                     nil,
		`node --liftoff-only '/a b/driver.js'`: {"node", "--liftoff-only", "/a b/driver.js"},
		`'/Ann'\''s $HOME/posnet'`:             {"/Ann's $HOME/posnet"},
	} {
		t.Setenv("DRIVER", command)
		if got, err := CommandIn(t.Context(), "DRIVER"); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q and %v, want %q", command, got, err, want)
		}
	}

	t.Setenv("DRIVER", "node '/a b")
	if got, err := CommandIn(t.Context(), "DRIVER"); err == nil {
		t.Errorf("an unclosed quote gives %q, want an error", got)
	}
}
