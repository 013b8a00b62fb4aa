package api_test

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Scripts pick the height out of these answers with sed or grep.
func TestARecoveryAddsNoSecondHeightToStatusAndNode(t *testing.T) {
	t.Parallel()
	adopted := &api.RecoveryStatus{BlockHeight: 6}
	for _, answer := range []any{api.Status{Height: 9, Recovery: adopted}, api.Node{Height: 9, Recovery: adopted}} {
		text, err := json.Marshal(answer)
		if err != nil || bytes.Count(text, []byte(`"height":`)) != 1 {
			t.Errorf("got %s (%v), want one height", text, err)
		}
	}
}
