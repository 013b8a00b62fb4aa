package approval

import (
	"bytes"
	"unicode/utf8"

	"github.com/posnet/posnet/node/settlement"
)

// Release 0.4.0 refuses a file with another field or version, and its users must still be able to approve new files.
// The name is therefore written as white space, which JSON ignores: its bits follow the opening brace.
const (
	zeroBit = ' '
	oneBit  = '\t'

	// MaxNameBytes is the length of the longest name that a file carries.
	MaxNameBytes = 1024
)

// VerifiedName returns the file's name if its transaction has the ticket of that name, and otherwise "".
func (f *File) VerifiedName() string {
	if !utf8.ValidString(f.Name) || !settlement.IsTicketOf(f.Genesis, f.Name, f.Tx.Nonce) {
		return ""
	}
	return f.Name
}

// LacksName reports whether the file makes payments, and has no name by which a client could check its aliases.
func (f *File) LacksName() bool {
	return f.VerifiedName() == "" && len(f.Tx.Payments()) > 0 && !settlement.CancelsTicket(&f.Tx)
}

// withName inserts a name into the text of a JSON object.
func withName(text []byte, name string) []byte {
	if len(name) > MaxNameBytes {
		return text
	}

	named := []byte{'{'}
	for _, b := range []byte(name) {
		for mask := byte(0x80); mask != 0; mask >>= 1 {
			if b&mask == 0 {
				named = append(named, zeroBit)
			} else {
				named = append(named, oneBit)
			}
		}
	}
	return append(named, text[1:]...)
}

// nameIn returns what [withName] has inserted. It is not verified: an editor may have changed the white space.
func nameIn(text []byte) string {
	_, rest, _ := bytes.Cut(text, []byte{'{'})
	bits := len(rest) - len(bytes.TrimLeft(rest, string([]byte{zeroBit, oneBit})))

	name := make([]byte, bits/8)
	for i, bit := range rest[:len(name)*8] {
		if bit == oneBit {
			name[i/8] |= 0x80 >> (i % 8)
		}
	}
	return string(name)
}
