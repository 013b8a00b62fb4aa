package bench

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestStreamsThatANodeDoesNotHaveAreCounted(t *testing.T) {
	t.Parallel()
	_, node, _ := eager(t, 0)
	var out string
	for seconds := 0.2; seconds < 60; seconds *= 4 { // a busy machine needs longer to answer them all
		out = clitest.Must(t, NewCommand(), "streams", "--streams", "20", "--duration", fmt.Sprint(seconds, "s"), "--target", node)
		if strings.Contains(out, "20 to 1 node, 4 ended early") {
			break
		}
	}
	clitest.Shows(t, out, "4 ended early", "0 in")
}
