package query

import (
	"testing"
	"time"
)

func TestTheStatusSaysWhenTheChainsTimeIsAhead(t *testing.T) {
	t.Parallel()
	for age, want := range map[time.Duration]string{
		1500 * time.Millisecond: "1.5s ago",
		-20 * time.Millisecond:  "0s ago",
		-8 * time.Hour:          "8h0m0s in the future: the chain's time is ahead of this machine's clock",
	} {
		if got := describeBlockAge(age); got != want {
			t.Errorf("a block of age %s: got %q, want %q", age, got, want)
		}
	}
}
