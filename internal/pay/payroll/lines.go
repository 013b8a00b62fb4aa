package payroll

import (
	"fmt"
	"strconv"
	"strings"
)

// listLines writes ascending numbers as "line 2" or "lines 2 to 5, 7". It omits none, because people pay by this list.
func listLines(lines []int) string {
	if len(lines) == 1 {
		return fmt.Sprintf("line %d", lines[0])
	}

	var ranges []string
	for len(lines) > 0 {
		length := 1
		for length < len(lines) && lines[length] == lines[0]+length {
			length++
		}
		if length < 3 {
			length = 1
			ranges = append(ranges, strconv.Itoa(lines[0]))
		} else {
			ranges = append(ranges, fmt.Sprintf("%d to %d", lines[0], lines[length-1]))
		}
		lines = lines[length:]
	}
	return "lines " + strings.Join(ranges, ", ")
}
