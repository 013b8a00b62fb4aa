package telemetry

import (
	"strings"
	"testing"
)

func TestALogLineHasNoControlCharacters(t *testing.T) {
	t.Parallel()
	const hostile = "\n\x1b\u009b\u202e"
	for _, format := range []Format{FormatJSON, FormatText} {
		var out strings.Builder
		NewLogging(LogOptions{Output: &out, Format: format}).Logger.Info(hostile, "owner", hostile, "reason", "\x7f")
		if line := strings.TrimSuffix(out.String(), "\n"); strings.ContainsAny(line, hostile+"\x7f") {
			t.Errorf("%s: %q", format, line)
		}
	}
}
