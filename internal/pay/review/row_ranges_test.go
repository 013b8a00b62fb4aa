package review

import (
	"slices"
	"testing"
)

func FuzzRowRanges(f *testing.F) {
	for _, text := range []string{"", "2 to 5, 7, 8", "9, 1 to 99999999999", "-3 to 2, x"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		const limit = 50
		numbers := RowRanges(text).Numbers(limit)
		isOutside := func(number int) bool { return number < 1 || number > limit }
		if again := RangesOf(numbers).Numbers(limit); slices.ContainsFunc(numbers, isOutside) || !slices.Equal(again, numbers) {
			t.Errorf("%q has %v, and then %v", text, numbers, again)
		}
	})
}
