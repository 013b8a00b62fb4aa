package problem

import (
	"strings"
	"testing"
)

func TestAMessageHasACommandWholeOrNotAtAll(t *testing.T) {
	t.Parallel()
	const text = "it fails; run kubectl delete pod web-12; then wait for it to start"
	for limit := 10; limit < 100; limit++ {
		got := Message(text, "shop", limit)
		whole := strings.Contains(got, "kubectl -n shop delete pod web-12;")
		if len(got) > limit || strings.Contains(got, "k") != whole || (limit > 60 && !whole) {
			t.Errorf("with %d bytes: %q", limit, got)
		}
		if again := Message(got, "shop", limit); again != got {
			t.Errorf("as an event, %q becomes %q", got, again)
		}
	}
}
