package warnings

import (
	"testing"

	"github.com/posnet/posnet/node/replica"
)

func TestOnlyARestoredNodeThatHasFoundNoChainNeedsARecovery(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		view  replica.View
		warns bool
	}{
		"it is as it was restored":  {replica.View{Height: 8}, true},
		"it has heard a quorum":     {replica.View{Height: 8, HeardQuorum: true}, false},
		"it has got a later block":  {replica.View{Height: 9}, false},
		"it has adopted a recovery": {replica.View{Height: 8, Recovery: &replica.RecoveryProgress{}}, false},
	} {
		if message := needsRecovery(&c.view, 8); (message != "") != c.warns {
			t.Errorf("%s: got %q, want a warning: %t", name, message, c.warns)
		}
	}
}
