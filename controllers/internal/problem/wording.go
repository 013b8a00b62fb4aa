package problem

import "regexp"

var numbers = regexp.MustCompile(`[0-9]+`)

// SameButForNumbers compares two messages without their heights and times, which may change while the cause stays.
func SameButForNumbers(a, b string) bool {
	return numbers.ReplaceAllString(a, "") == numbers.ReplaceAllString(b, "")
}
