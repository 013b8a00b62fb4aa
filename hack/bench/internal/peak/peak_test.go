package peak

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
)

func TestTheDifferenceIsTakenWithinEachRound(t *testing.T) {
	t.Parallel()
	// The machine's speed changes between the rounds, so that the medians of the networks are equal.
	rounds := []round{
		{{NodeMicros: 15}, {NodeMicros: 10}},
		{{NodeMicros: 30}, {NodeMicros: 30}},
		{{NodeMicros: 60}, {NodeMicros: 40}},
	}
	if got, want := compare(rounds, nodeMicros), []float64{30, 30, 50}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestTheFirstLastSlowestAndFastestMinuteAreShown(t *testing.T) {
	t.Parallel()
	sheet := &figure.Sheet{}
	addMinutes(sheet, nil)
	addMinutes(sheet, []posnet.Minute{{TxPerSecond: 3}, {TxPerSecond: 1}, {TxPerSecond: 4}, {TxPerSecond: 2}})

	var text strings.Builder
	if err := sheet.Write(&text); err != nil {
		t.Fatal(err)
	}
	got, want := strings.Join(strings.Fields(text.String()), " "), "first 3 0 0 last 2 0 0 slowest 1 0 0 fastest 4 0 0"
	if !strings.Contains(got, want) || strings.Count(got, "MINUTE") != 1 {
		t.Errorf("got %s, want one table with %s", got, want)
	}
}
