package controllers

import "regexp"

var numbers = regexp.MustCompile(`[0-9]+`)

// sameButForNumbers compares two messages without their heights and times, which may change while the cause stays.
func sameButForNumbers(a, b string) bool {
	return numbers.ReplaceAllString(a, "") == numbers.ReplaceAllString(b, "")
}
