package plugin

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
)

func TestStatusShowsWhatNeedsALookAlthoughNothingFails(t *testing.T) {
	t.Parallel()
	for stored, want := range map[string][]string{
		`{"warning": "OtherChain", "backup": {"otherChains": ["abc"]},
		  "conditions": [{"type": "BackedUp", "status": "True", "reason": "BackedUp", "message": "also has another chain"}]}`: {
			"also has another chain", "troubleshooting.md#otherchain",
		},
		`{"warning": "OtherChain", "backup": {"otherChains": ["abc"], "warnings": ["a second writer"]}}`: {
			"troubleshooting.md#otherchain", "a second writer", "troubleshooting.md#backupwarning",
		},
		`{"restore": {"hold": "UntilOpened", "message": "clients wait"}}`: {"clients wait", "kubectl posnet open web --context=spare"},
		`{"restore": {"rehearsal": true, "message": "a rehearsal"},
		  "conditions": [{"type": "BooksCurrent", "status": "False", "reason": "Rehearsal"}]}`: {"a rehearsal", "no action needed"},
	} {
		n := &network{}
		n.Metadata.Name = "web"
		require.NoError(t, json.Unmarshal([]byte(stored), &n.Status.status))
		c := new(cluster)
		c.flags.String("context", "", "")
		require.NoError(t, c.flags.Set("context", "spare"))
		n.Status.Next = c.nextSteps(n)

		var shown strings.Builder
		showStatus(&shown, &n.Status.status)
		clitest.Shows(t, shown.String(), want...)
	}
}
