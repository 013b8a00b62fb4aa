package web

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
)

// rangeMark matches what stands between the ends of a range. The desk's own messages write "101 to 125".
var rangeMark = regexp.MustCompile(`\s*(-|–|\bto\b)\s*`)

// withThousands matches a row as a page may show it, such as 1,204. Read as a list, it would leave out two other rows.
var withThousands = regexp.MustCompile(`(?:^|[^\d,])([1-9],\d{3})(?:$|[^\d,]|,\s)`)

// parseRows reads numbers and ranges of rows, such as "7, 101-125". It returns them in ascending order, each once.
func parseRows(text string) (numbers []int, _ error) {
	if match := withThousands.FindStringSubmatch(text); match != nil {
		return nil, wrongRows(fmt.Sprintf("%q may be one row or two", match[1]))
	}

	isSeparator := func(r rune) bool { return r == ',' || r == ';' || unicode.IsSpace(r) }
	for written := range strings.FieldsFuncSeq(rangeMark.ReplaceAllString(text, "-"), isSeparator) {
		from, to, isRange := strings.Cut(written, "-")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.Atoi(from)
		last, lastErr := strconv.Atoi(to)

		switch {
		case cmp.Or(firstErr, lastErr) != nil || first < 1 || last < first || last > request.MaxRows:
			return nil, wrongRows(fmt.Sprintf("%q is neither a row nor a range of rows", written))
		case len(numbers)+last-first >= request.MaxRows:
			return nil, wrongRows("the list has more rows than a run")
		}

		for number := first; number <= last; number++ {
			numbers = append(numbers, number)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(numbers))), nil
}

func wrongRows(fault string) error {
	return &deskapi.Error{Status: http.StatusUnprocessableEntity, Message: fault + ": write the rows like 7, 101-125, 1204"}
}
