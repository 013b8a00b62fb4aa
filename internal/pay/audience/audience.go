// Package audience says who reads a message, so that the message can name a remedy that its reader has.
package audience

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// Audience is where a person reads messages.
type Audience int

const (
	// Terminal has flags and commands. It is the zero value.
	Terminal Audience = iota
	// Form is a page of the desk, which has only its fields.
	Form
)

// Choose returns the text for the audience.
func (a Audience) Choose(atTerminal, inForm string) string {
	if a == Form {
		return inForm
	}
	return atTerminal
}

// LookUp is the advice for finding out what a transaction has done.
func (a Audience) LookUp(tx chain.Hash) string {
	return a.Choose(fmt.Sprintf("see 'posnet query tx %s'", tx), "check the statement")
}
