package plugin

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestADurationHasAUnitAtATerminal(t *testing.T) {
	t.Parallel()
	line := logLine{Log: json.RawMessage(`{"message":"request","duration":1400151}`)}
	if got := line.asText(); !strings.HasSuffix(got, " duration=1.400151ms") {
		t.Errorf("the line is %q", got)
	}
}
