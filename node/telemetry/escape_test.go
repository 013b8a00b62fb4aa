package telemetry

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/terminal"
)

func TestALogLineHasNoControlCharacters(t *testing.T) {
	t.Parallel()
	const hostile = "\n\x1b[2J\u009b\u202e"
	for _, format := range []Format{FormatJSON, FormatText} {
		var out strings.Builder
		NewLogging(LogOptions{Output: &out, Format: format}).Logger.Info(hostile, "owner", hostile, "reason", "\x7f")
		if line := strings.TrimSuffix(out.String(), "\n"); terminal.Line(line) != line {
			t.Errorf("%s: %q", format, line)
		}
	}
}
