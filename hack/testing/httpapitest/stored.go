package httpapitest

import (
	"encoding/hex"
	"strings"
)

// ForgeStored continues the chain as it was when a fixture was made. Each line of the text is a block: its signed
// transactions in hexadecimal, with spaces between them.
func (s *Solo) ForgeStored(text []byte) {
	s.t.Helper()
	for line := range strings.Lines(string(text)) {
		var raws [][]byte
		for field := range strings.FieldsSeq(line) {
			raw, err := hex.DecodeString(field)
			s.must(err)
			raws = append(raws, raw)
		}
		s.ForgeWith(raws)
	}
}
