package assets

import "strings"

// Grouped separates the thousands of a decimal number without a sign: 1234.50 becomes 1,234.50.
func Grouped(number string) string {
	whole, _, _ := strings.Cut(number, ".")
	for at := len(whole) - 3; at > 0; at -= 3 {
		number = number[:at] + "," + number[at:]
	}
	return number
}
