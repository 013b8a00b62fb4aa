package payroll

import (
	"fmt"

	"github.com/posnet/posnet/internal/pay/review"
)

// listLines writes ascending numbers as "line 2" or "lines 2 to 5, 7". It omits none, because people pay by this list.
func listLines(lines []int) string {
	if len(lines) == 1 {
		return fmt.Sprintf("line %d", lines[0])
	}
	return "lines " + string(review.RangesOf(lines))
}
