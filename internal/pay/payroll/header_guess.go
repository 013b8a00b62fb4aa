package payroll

import (
	"slices"
	"strings"
)

// widestHeader returns the index of the widest record that has no values and is above one with a number, or -1. It is
// a guess for headings in any language, and so only for a person who then sees them.
func widestHeader(start []record) int {
	// A title may be above a balance or a page number, so a number with a sign is the second choice.
	if at := widestAbove(start, isUnsignedAmount); at >= 0 {
		return at
	}
	return widestAbove(start, isAmount)
}

func widestAbove(start []record, isBelow func(field string) bool) int {
	// Split at its decimal comma, the row "Mill;1.200,-" has no field that is a value.
	hasValue := func(field string) bool {
		return slices.ContainsFunc(strings.FieldsFunc(field, func(r rune) bool { return r == ';' || r == '\t' }), isValue)
	}

	at, width := -1, 1
	for i, r := range start[:max(len(start)-1, 0)] {
		hasHeadings := !slices.ContainsFunc(r.fields, hasValue) || namesAmounts(r, start[i+1])
		isHeader := hasHeadings && slices.ContainsFunc(start[i+1].fields, isBelow)
		if isHeader && len(r.fields) > width {
			at, width = i, len(r.fields)
		}
	}

	// A first row whose amount cannot be read, such as "450.00 CR", has no values either. A full line above it comes first.
	for i := at; i > 0 && slices.ContainsFunc(start[i].fields, figure.MatchString); i-- {
		above := start[i-1].fields
		if len(above) >= width && !slices.Contains(above, "") && !slices.ContainsFunc(above, hasValue) {
			at = i - 1
		}
	}
	return at
}

// namesAmounts reports whether a record has a word above an amount with decimals, and no clear value of its own. A field
// such as "(2027)" or "+30" is then a heading, and not a signed amount.
func namesAmounts(r, below record) (names bool) {
	for i, field := range r.fields {
		if isUnsignedAmount(field) || figure.MatchString(field) || isAsset(field) || address.MatchString(field) {
			return false
		}
		isWord := field != "" && !hasDigit(field)
		names = names || isWord && isUnsignedAmount(below.field(i)) && strings.ContainsAny(below.field(i), ".,")
	}
	return names
}
