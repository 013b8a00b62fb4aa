package invoices

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
)

func TestAFullIndexForgetsItsOlderHalfAndSaysSo(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	start := time.Date(2027, time.January, 1, 12, 0, 0, 0, time.UTC)
	key := func(i int) Key { return KeyOf(chain.Address{1}, chain.Address{2}, "POS", 5, strconv.Itoa(i)) }
	x := NewIndex(nil)
	x.limit, x.isCurrent = 4, true
	for i := range 5 {
		x.add(key(i), Payment{Time: start.Add(time.Duration(i) * day)})
	}

	for i := range 5 {
		if _, found := x.Find(key(i)); found != (i >= 2) {
			t.Errorf("payment %d is found: %t", i, found)
		}
	}
	if got := x.Missing(); !strings.HasSuffix(got, "up to 2027-01-02") {
		t.Errorf("the note is %q", got)
	}

	x.limit = 10
	x.add(key(5), Payment{Time: start.Add(Period + 2*day)})
	if got := x.Missing(); got != "" {
		t.Errorf("after the period, the note is %q", got)
	}
}
