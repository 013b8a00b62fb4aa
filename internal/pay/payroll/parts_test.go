package payroll

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// A word that is added to a pattern but not to its parts would never be warned of.
func TestEveryMatchOfAPatternHasOneOfItsParts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		pattern string
		parts   []string
	}{
		"credit note": {creditNoteWords, creditNoteParts},
		"hold":        {strings.TrimPrefix(hold.String(), "(?i)"), holdParts},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			matches := rapid.StringMatching(strings.ReplaceAll(c.pattern, `\b`, ""))
			for seed := range 2000 {
				text := matches.Example(seed)
				if !containsPart(text, c.parts) || !containsPart(strings.ToUpper(text), c.parts) {
					t.Fatalf("%q matches the pattern, but has none of the parts %q", text, c.parts)
				}
			}
		})
	}
}
