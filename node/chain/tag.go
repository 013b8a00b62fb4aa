package chain

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
)

// Tag is the first half of a hash. The zero value means none, and is encoded as an empty byte string.
type Tag [16]byte

// TagOf hashes some byte strings, joined.
func TagOf(parts ...[]byte) Tag {
	hash := Sum(parts...)
	return Tag(hash[:len(Tag{})])
}

// NameTag is the tag of a payment's name on the chain with this genesis hash.
func NameTag(genesis Hash, name string) Tag {
	return TagOf([]byte("posnet/ticket/v1"), genesis[:], []byte(name))
}

// Ticket is the ticket of the name with this tag.
func (t Tag) Ticket() uint64 { return FirstTicket + binary.BigEndian.Uint64(t[:])%FirstTicket }

// IsZero reports whether there is no tag.
func (t Tag) IsZero() bool { return t == Tag{} }

// String is 32 hexadecimal digits, or "" for none.
func (t Tag) String() string {
	if t.IsZero() {
		return ""
	}
	return hex.EncodeToString(t[:])
}

// ParseTag reads 32 hexadecimal digits that are not all zeros.
func ParseTag(text string) (Tag, error) {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != len(Tag{}) || Tag(b).IsZero() {
		return Tag{}, fmt.Errorf("%.40q is not a tag, which has 32 hexadecimal digits", text)
	}
	return Tag(b), nil
}

// Append appends the encoding.
func (t Tag) Append(dst []byte) []byte {
	if t.IsZero() {
		return AppendBytes(dst, nil)
	}
	return AppendBytes(dst, t[:])
}

// CutTag takes the canonical encoding of a tag off b.
func CutTag(b []byte) (t Tag, rest []byte, ok bool) {
	item, rest, err := CutBytes(b, len(t))
	copy(t[:], item)
	return t, rest, err == nil && (len(item) == 0 || (len(item) == len(t) && !t.IsZero()))
}

func (r *fields) tag() Tag {
	t, rest, ok := CutTag(r.rest)
	r.rest = rest
	r.failed = r.failed || !ok
	return t
}
