package plugin

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

func TestStatusExplainsBooksThatAreNotCurrent(t *testing.T) {
	t.Parallel()
	for _, reason := range []string{"Behind", "Failing"} {
		n := &network{}
		conditions := `{"conditions": [{"type": "BooksCurrent", "status": "False", "reason": "` + reason + `", "message": "export books: why"}]}`
		if err := json.Unmarshal([]byte(conditions), &n.Status.status); err != nil {
			t.Fatal(err)
		}

		steps := new(cluster).nextSteps(n)
		if len(steps) != 1 || !strings.HasSuffix(steps[0], "an-export-or-a-webhook-is-"+strings.ToLower(reason)) {
			t.Errorf("with %s, the next steps are %q", reason, steps)
		}
		var shown strings.Builder
		showStatus(&shown, &n.Status.status)
		if !slices.Contains(strings.Fields(shown.String()), "BooksCurrent") || !strings.Contains(shown.String(), "export books: why") {
			t.Errorf("the condition is not shown:\n%s", &shown)
		}
	}
}
