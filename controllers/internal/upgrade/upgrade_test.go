package upgrade

import (
	"testing"
	"time"
)

func TestTheHeightOfAnUpgradeLeavesTimeToReadOfIt(t *testing.T) {
	t.Parallel()
	start := PaceSample{height: 1000, at: time.Unix(0, 0)}
	for name, c := range map[string]struct{ height, want uint64 }{
		"a busy chain gets a minute of blocks": {1100, 1700},
		"an idle chain gets the least notice":  {1000, 1000 + leastNotice},
		"a node that is behind counts as idle": {990, 990 + leastNotice},
	} {
		if got := start.heightAfterNotice(c.height, start.at.Add(10*time.Second)); got != c.want {
			t.Errorf("%s: height %d, want %d", name, got, c.want)
		}
	}
}
