package review

import (
	"fmt"
	"strconv"
	"strings"
)

// Warning is a text for approvers, and the rows of the request that it is about.
type Warning struct {
	Text string    `json:"text"`
	Rows RowRanges `json:"rows,omitempty"` // empty if it is about the whole request
}

// Texts returns those of some warnings.
func Texts(warnings []Warning) (texts []string) {
	for _, warning := range warnings {
		texts = append(texts, warning.Text)
	}
	return texts
}

// RowRanges lists ascending numbers, such as "2 to 5, 7". Desks store this text, and show it as it is.
type RowRanges string

// RangesOf lists ascending numbers. It omits none.
func RangesOf(numbers []int) RowRanges {
	var ranges []string
	for len(numbers) > 0 {
		length := 1
		for length < len(numbers) && numbers[length] == numbers[0]+length {
			length++
		}
		if length < 3 {
			length = 1
			ranges = append(ranges, strconv.Itoa(numbers[0]))
		} else {
			ranges = append(ranges, fmt.Sprintf("%d to %d", numbers[0], numbers[length-1]))
		}
		numbers = numbers[length:]
	}
	return RowRanges(strings.Join(ranges, ", "))
}

// Numbers returns the listed numbers from 1 to a limit. It skips what is malformed or out of order.
func (r RowRanges) Numbers(limit int) (numbers []int) {
	next := 1
	for written := range strings.SplitSeq(string(r), ", ") {
		from, to, isRange := strings.Cut(written, " to ")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.Atoi(from)
		last, lastErr := strconv.Atoi(to)
		if firstErr != nil || lastErr != nil {
			continue
		}

		for next = max(next, first); next <= min(last, limit); next++ {
			numbers = append(numbers, next)
		}
	}
	return numbers
}

// About returns the warning about some rows.
func About(rows []Row, text string) Warning {
	numbers := make([]int, len(rows))
	for i, row := range rows {
		numbers[i] = row.Number
	}
	return Warning{Text: text, Rows: RangesOf(numbers)}
}
