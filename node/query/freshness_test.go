package query

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/stake"
)

func TestWhenANodeIsSynced(t *testing.T) {
	t.Parallel()
	set, err := stake.NewSet([]stake.Validator{{Address: chain.Address{1}, Stake: 300}})
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		online     uint64
		trailing   uint64
		catchingUp bool
		viewAge    time.Duration
		want       bool
	}{
		"it hears more than two thirds": {online: 201, viewAge: time.Second, want: true},
		"it hears two thirds":           {online: 200, viewAge: time.Second},
		"some of the quorum trail":      {online: 101, trailing: 100, viewAge: time.Second, want: true},
		"it is catching up":             {online: 300, viewAge: time.Second, catchingUp: true},
		"it was paused":                 {online: 300, viewAge: 4 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			now, behind := time.Unix(1000, 0), false
			c := New(Sources{Now: func() time.Time { return now }, SyncTarget: func() (uint64, bool) { return 0, behind }})
			c.Publish(&replica.View{Set: set, Online: tc.online, Trailing: tc.trailing})
			c.Freshness() // what this call finds must not last

			now = now.Add(tc.viewAge)
			behind = tc.catchingUp
			if got := c.Freshness().Synced; got != tc.want {
				t.Errorf("synced is %v, want %v", got, tc.want)
			}
		})
	}
}
