//go:build unix

package endurance

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// outcome is what the sender of a transaction was told in the end.
type outcome struct {
	client.Receipt        // if it is final
	reason         string // otherwise: expired, replaced, or the code of a refusal
}

// journal records outcomes by the names of their transactions, and counts events.
type journal struct {
	mu       sync.Mutex
	outcomes map[string][]outcome
	counts   map[string]int
}

func newJournal() *journal {
	return &journal{outcomes: map[string][]outcome{}, counts: map[string]int{}}
}

func (j *journal) record(name string, o outcome) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.outcomes[name] = append(j.outcomes[name], o)
	j.counts["told: "+cmp.Or(o.reason, api.OutcomeFinal)]++
}

func (j *journal) count(event string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.counts[event]++
}

// compare returns an error for each outcome that the chain contradicts, and for each final transaction without one.
func (j *journal) compare(final map[string]client.Receipt) error {
	j.mu.Lock()
	defer j.mu.Unlock()

	var errs []error
	for name, all := range j.outcomes {
		for _, told := range all {
			if final[name] != told.Receipt {
				errs = append(errs, fmt.Errorf("%s: its sender was told %+v, and the chain has %+v", name, told, final[name]))
			}
		}
	}
	for name, receipt := range final {
		if _, ok := j.outcomes[name]; !ok {
			errs = append(errs, fmt.Errorf("%s is in block %d, and no sender knows", name, receipt.Height))
		}
	}
	return errors.Join(errs...)
}

// missing returns those of the events that have not occurred.
func (j *journal) missing(events []string) []string {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(events), func(event string) bool { return j.counts[event] > 0 })
}

func (j *journal) summary() string {
	j.mu.Lock()
	defer j.mu.Unlock()

	var text strings.Builder
	for _, event := range slices.Sorted(maps.Keys(j.counts)) {
		fmt.Fprintf(&text, "\n%7d %s", j.counts[event], event)
	}
	return text.String()
}

func TestTheJournalFindsOutcomesThatTheChainContradicts(t *testing.T) {
	receipt := client.Receipt{ID: chain.Hash{1}, Height: 7}
	j := newJournal()
	j.record("paid", outcome{Receipt: receipt})
	j.record("refused", outcome{reason: "frozen"})
	if err := j.compare(map[string]client.Receipt{"paid": receipt}); err != nil {
		t.Fatal(err)
	}

	for name, final := range map[string]map[string]client.Receipt{
		"a lost payment":             {},
		"a payment in another block": {"paid": {ID: receipt.ID, Height: 8}},
		"a refused payment":          {"paid": receipt, "refused": receipt},
		"an unknown payment":         {"paid": receipt, "unknown": receipt},
	} {
		if j.compare(final) == nil {
			t.Errorf("a chain with %s passes", name)
		}
	}
}
