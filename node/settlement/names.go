package settlement

import (
	"fmt"
	"slices"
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
	at := strings.LastIndexByte(name, '#')
	if at <= 0 {
		return "", 0, false
	}

	number, err := strconv.Atoi(name[at+1:])
	if err != nil || number < 1 || DealName(name[:at], number-1) != name {
		return "", 0, false
	}
	return name[:at], number - 1, true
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

// Aliases returns the other names that mean the same payment as a name, although their tickets differ: the first deal
// of a payroll and the payroll itself, and the same for the [VisibleName]. The order is that in which to read them.
func Aliases(name string) []string {
	spellings := []string{name}
	if payroll, index, ok := PayrollOf(name); ok && index == 0 {
		spellings = append(spellings, payroll)
	}
	for _, spelling := range slices.Clone(spellings) {
		spellings = append(spellings, VisibleName(spelling))
	}
	if payroll, index, ok := PayrollOf(VisibleName(name)); ok && index == 0 {
		spellings = append(spellings, VisibleName(payroll))
	}

	var aliases []string
	for _, spelling := range spellings {
		for _, alias := range []string{spelling, DealName(spelling, 0)} {
			if spelling != "" && alias != name && !slices.Contains(aliases, alias) {
				aliases = append(aliases, alias)
			}
		}
	}
	return aliases
}

// IsTicketOf reports whether a nonce is the ticket of a name.
func IsTicketOf(genesis chain.Hash, name string, nonce uint64) bool {
	ticket, err := chain.TicketFor(genesis, name)
	return err == nil && ticket == nonce
}
