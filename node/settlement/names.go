package settlement

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/posnet/posnet/node/chain"
)

// DealName is the name of a payroll's deal, counted from 0. It must never change: a later release may continue a
// payroll.
func DealName(payroll string, index int) string { return fmt.Sprintf("%s#%d", payroll, index+1) }

// PayrollOf is the inverse of [DealName]. ok is false if no deal can have the name.
func PayrollOf(name string) (payroll string, index int, ok bool) {
	payroll, digits, _ := strings.CutLast(name, "#")
	number, err := strconv.Atoi(digits)
	if payroll == "" || err != nil || number < 1 || DealName(payroll, number-1) != name {
		return "", 0, false
	}
	return payroll, number - 1, true
}

// byteOrderMark begins the first line of some text files.
const byteOrderMark = '\ufeff'

// VisibleName is a name as a person reads it: without control characters, byte order marks and outer white space.
// The ticket of a name never depends on it.
func VisibleName(name string) string {
	printable := strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == byteOrderMark {
			return -1
		}
		return r
	}, name)
	return strings.TrimSpace(printable)
}

// CheckNewName returns an error if a name must not be given to a new payment or run, because people would take it for
// another one. Look the name up first: a payment that already has such a name keeps it.
func CheckNewName(name string) error {
	if VisibleName(name) != name {
		return fmt.Errorf("the name %q has outer white space, a control character or a byte order mark: remove that", name)
	}
	return nil
}

// IsTicketOf reports whether a nonce is the ticket of a name.
func IsTicketOf(genesis chain.Hash, name string, nonce uint64) bool {
	ticket, err := chain.TicketFor(genesis, name)
	return err == nil && ticket == nonce
}
