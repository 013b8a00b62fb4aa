package privacy

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

// newView returns the view of a chain whose validators have a total stake of 10.
func newView(t *testing.T) *replica.View {
	t.Helper()
	key := func(seed byte) chain.PublicKey { return keys.FromSeed(chain.Hash{seed}).Public() }
	set, err := stake.NewSet([]stake.Validator{{
		Address: chain.Address(key(1)),
		Keys:    chain.ValidatorKeys{Consensus: key(2), VRF: key(3), Peer: key(4)},
		Stake:   10,
	}})
	if err != nil {
		t.Fatal(err)
	}
	return &replica.View{Set: set}
}

func TestANodeSearchesUntilAQuorumConfirmsItsHeight(t *testing.T) {
	t.Parallel()
	v := newView(t)

	s := &Search{View: func() *replica.View { return v }}
	for _, step := range []struct {
		name           string
		online         uint64
		behind         bool
		height, quorum uint64 // of the node, and of a quorum; 0: none has claimed one
		want           bool
	}{
		{"no quorum has claimed a height", 10, false, 1, 0, true},
		{"it has just heard a quorum that is far ahead", 10, false, 1, 100, true},
		{"it has caught up", 10, false, 99, 100, false},
		{"it lags for a moment", 10, false, 100, 200, false},
		{"it stays behind", 10, true, 100, 300, true},
		{"it is distant, and lacks the newest blocks", 10, false, 290, 320, true},
		{"it has reached those, and lacks newer ones", 10, false, 320, 350, false},
		{"it hears no quorum", 6, false, 350, 0, true},
		{"the quorum is back, and far ahead", 10, false, 350, 1000, true},
		{"it has caught up once more", 10, false, 1000, 1000, false},
	} {
		v.Online, v.Height = step.online, step.height
		s.Behind = func() bool { return step.behind }
		s.QuorumHeight = func() (uint64, bool) { return step.quorum, step.quorum > 0 }
		s.check()
		if got := s.Active(); got != step.want {
			t.Errorf("%s: searching is %t", step.name, got)
		}
	}

	v.Online, v.Trailing = 6, 4
	s.check()
	if s.Active() {
		t.Error("it searches, although it is in contact with a quorum of which some trail")
	}

	v.Trailing = 0
	if !s.Active() {
		t.Error("without a quorum, the search waits for the next check")
	}
}
