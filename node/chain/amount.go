package chain

import (
	"errors"
	"fmt"
	"math/bits"
	"strconv"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
)

const (
	// UnitsPerPOS is how many base units make 1 POS.
	UnitsPerPOS = 1_000_000
	// MaxSupply bounds the sum of all balances and stakes, in base units, so
	// that three times any stake fits 64 bits.
	MaxSupply = uint64(1) << 60
)

// ErrOverflow marks a sum beyond 64 bits or a difference below zero.
var ErrOverflow = errors.New("amount out of range")

// Add is a + b, or [ErrOverflow].
func Add(a, b uint64) (uint64, error) {
	s, carry := bits.Add64(a, b, 0)
	if carry != 0 {
		return 0, fmt.Errorf("%w: %d + %d", ErrOverflow, a, b)
	}
	return s, nil
}

// Sub is a - b, or [ErrOverflow].
func Sub(a, b uint64) (uint64, error) {
	if b > a {
		return 0, fmt.Errorf("%w: %d - %d", ErrOverflow, a, b)
	}
	return a - b, nil
}

// FormatPOS writes base units as POS without trailing zeros: 1500000 is "1.5".
func FormatPOS(units uint64) string {
	text := fmt.Sprintf("%d.%06d", units/UnitsPerPOS, units%UnitsPerPOS)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}

// AmountError says why a text is not an amount.
type AmountError string

func (e AmountError) Error() string { return string(e) }

func amountErrorf(format string, args ...any) error { return AmountError(fmt.Sprintf(format, args...)) }

// ParsePOS reads a non-negative decimal number of POS with at most six
// decimals into base units: "1.5" is 1500000. Further zeros, and white space around it, are ignored.
func ParsePOS(s string) (uint64, error) {
	s = strings.TrimSpace(s)
	whole, fraction, hasPoint := strings.Cut(s, ".")
	part := strings.TrimRight(fraction, "0")
	if len(s) > maxTextBytes || len(part) > 6 || (hasPoint && fraction == "") || whole == "" || strings.Trim(whole+part, "0123456789") != "" {
		return 0, amountErrorf("%s is not an amount: write POS with at most 6 decimals, such as 25 or 0.5", textfile.Quote(s))
	}
	v, err := strconv.ParseUint(whole+part+strings.Repeat("0", 6-len(part)), 10, 64)
	if err != nil || v > MaxSupply {
		return 0, amountErrorf("%s is not an amount: more than the largest supply of %s POS", textfile.Quote(s), FormatPOS(MaxSupply))
	}
	return v, nil
}

// MulDiv is ⌊a·b/c⌋, which must fit in 64 bits, with c above 0.
func MulDiv(a, b, c uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	q, _ := bits.Div64(hi, lo, c)
	return q
}
