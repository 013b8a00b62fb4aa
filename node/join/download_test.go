package join

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/snapshot"
)

// The operator recognises a newcomer that no owner admits by these words.
func TestADownloadWithoutPeersSaysThatItLooksForThem(t *testing.T) {
	t.Parallel()
	const want = "looking for peers"
	got := Describe(&snapshot.Stats{Phase: snapshot.Discovering})
	if !strings.HasPrefix(got, want) {
		t.Errorf("the message is %q, want one that begins with %q", got, want)
	}
}
