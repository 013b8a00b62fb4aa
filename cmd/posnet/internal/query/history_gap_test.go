package query_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/httpapi/api"
)

const gapWarning = "posnet: warning: the history is incomplete"

func timeOfBlock(height uint64) string {
	return api.TimeOfMillis(httpapitest.Time + 1000*height).String()
}

func TestEveryFormatWarnsOnlyOfAPeriodThatBeginsBeforeTheHistory(t *testing.T) {
	t.Parallel()
	s := earning(t)
	s.solo.Prune(3)

	for _, format := range []string{"table", "json"} {
		clitest.Shows(t, s.history("faucet", "-o", format), gapWarning)
		clitest.Shows(t, s.history("faucet", "-o", format, "--since", timeOfBlock(2)), gapWarning)
		if output := s.history("faucet", "-o", format, "--since", timeOfBlock(3)); strings.Contains(output, gapWarning) {
			t.Errorf("the node has the whole period:\n%s", output)
		}
	}
}
