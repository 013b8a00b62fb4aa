package privacy

import (
	"testing"
	"time"
)

func TestANodeIsIsolatedIfItHearsNoValidatorOrTheChainContinuesUnheard(t *testing.T) {
	t.Parallel()
	v := newView(t)
	var i isolation
	for _, step := range []struct {
		name           string
		at             time.Duration
		online, height uint64
		want           bool
	}{
		{"it has just started", time.Second, 0, 0, false},
		{"it hears no validator", time.Minute, 0, 0, true},
		{"it hears a quorum", 2 * time.Minute, 10, 7, false},
		{"the last block before a halt arrives", 2*time.Minute + time.Second, 6, 8, false},
		{"the chain has halted", time.Hour, 6, 8, false},
		{"the chain continues, and it hears no quorum", 2 * time.Hour, 6, 9, true},
		{"it hears a quorum again", 3 * time.Hour, 10, 9, false},
		{"the validators restart", 3*time.Hour + time.Minute, 0, 9, false},
		{"they stay silent", 4 * time.Hour, 0, 9, true},
	} {
		v.Online, v.Height = step.online, step.height
		v.HeardQuorum = step.height > 0
		i.update(v, step.at)
		if got := i.isolated.Load(); got != step.want {
			t.Errorf("%s: isolated is %t", step.name, got)
		}
	}
}
