package approval

import (
	"bytes"
	"unicode/utf8"

	"github.com/posnet/posnet/node/settlement"
)

// MaxNameBytes is the length of the longest name that a file carries.
const MaxNameBytes = 1024

// VerifiedName returns the file's name if its transaction has the ticket of that name, and otherwise "".
func (f *File) VerifiedName() string {
	if !utf8.ValidString(f.Name) || !settlement.IsTicketOf(f.Genesis, f.Name, f.Tx.Nonce) {
		return ""
	}
	return f.Name
}

// CheckField refuses a file whose transaction hides something from its approvers: see [settlement.CheckField].
func (f *File) CheckField() error { return settlement.CheckField(f.Genesis, f.VerifiedName(), &f.Tx) }

// LacksName reports whether the file makes payments, and has no name by which a client could read the name's other ticket.
func (f *File) LacksName() bool {
	return f.VerifiedName() == "" && len(f.Tx.Payments()) > 0 && !settlement.CancelsTicket(&f.Tx)
}

// nameInWhiteSpace returns the name in a file of version 1. Its bits follow the opening brace, the highest first, as a space
// for 0 and a tab for 1. It is not verified: an editor may have changed the white space.
func nameInWhiteSpace(text []byte) string {
	_, rest, _ := bytes.Cut(text, []byte{'{'})
	bits := len(rest) - len(bytes.TrimLeft(rest, " \t"))

	name := make([]byte, bits/8)
	for i, bit := range rest[:len(name)*8] {
		if bit == '\t' {
			name[i/8] |= 0x80 >> (i % 8)
		}
	}
	return string(name)
}
