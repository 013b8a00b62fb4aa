package node

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

type emptyState struct{}

func (emptyState) Get([]byte) ([]byte, error) { return nil, nil }

func TestTheHeirOfAPendingRecoveryNeedsItsAccountKey(t *testing.T) {
	t.Parallel()
	heir := chain.Identity{Address: chain.Address{1}, Keys: chain.ValidatorKeys{Consensus: chain.PublicKey{2}}}
	record := &recovery.Record{}
	record.Members = []chain.RecoveryValidator{{Address: heir.Address, Keys: heir.Keys}}

	for name, c := range map[string]struct {
		self  chain.Identity
		wrong bool
	}{
		"the heir":                  {heir, false},
		"the heir with another key": {chain.Identity{Address: chain.Address{3}, Keys: heir.Keys}, true},
		"a follower":                {chain.Identity{Address: chain.Address{3}}, false},
	} {
		p := &process{identity: &Identity{Public: c.self}}
		check, err := p.newAccountCheck(&chain.Genesis{}, record, emptyState{})
		if err != nil || (check.problem() != "") != c.wrong {
			t.Errorf("%s: got %q and %v, want a problem: %t", name, check.problem(), err, c.wrong)
		}
	}
}
