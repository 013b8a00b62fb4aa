package chain

import "slices"

// The first byte of an encoded [SignedTx]. An empty list of approvals is left out, so that earlier encodings remain valid.
const (
	headWithoutApprovals = majorArray | 2
	headWithApprovals    = majorArray | 3
)

const (
	// addressBytes is the length of an encoded address.
	addressBytes = 2 + len(Address{})
	// approvalBytes is the length of an encoded approval.
	approvalBytes = 1 + 2*addressBytes + signedEnd
	// mostTxFieldBytes bounds an encoded Tx without the contents of memo, payload and name.
	mostTxFieldBytes = 1 + 2*addressBytes + 8*9
)

// MarshalCBOR leaves out an empty list of approvals.
func (t SignedTx) MarshalCBOR() ([]byte, error) {
	size := 2 + mostTxFieldBytes + len(t.Tx.Memo) + len(t.Tx.Payload) + len(t.Tx.Name) + signedEnd + len(t.Approvals)*approvalBytes
	b := append(make([]byte, 0, size), headWithoutApprovals)
	b = t.Tx.append(b)
	b = AppendBytes(b, t.Signature[:])
	if len(t.Approvals) == 0 {
		return b, nil
	}

	b[0] = headWithApprovals
	b = AppendArray(b, uint64(len(t.Approvals)))
	for i := range t.Approvals {
		a := &t.Approvals[i]
		b = AppendArray(b, 3)
		b = AppendBytes(b, a.Account[:])
		b = AppendBytes(b, a.Key[:])
		b = AppendBytes(b, a.Signature[:])
	}
	return b, nil
}

// UnmarshalCBOR reads a transaction with or without approvals.
func (t *SignedTx) UnmarshalCBOR(b []byte) error {
	type all SignedTx
	if len(b) > 0 && b[0] == headWithoutApprovals {
		b = slices.Concat([]byte{headWithApprovals}, b[1:], AppendArray(nil, 0))
	}

	err := decMode.Unmarshal(b, (*all)(t))
	if len(t.Approvals) == 0 {
		t.Approvals = nil
	}
	return err //nolint:wrapcheck // the decoder that calls this adds the position
}

// cutApprovals takes a list of at least one approval off b.
func cutApprovals(b []byte) (approvals []Approval, rest []byte, ok bool) {
	n, b, err := CutArray(b)
	if err != nil || n == 0 || n > uint64(len(b)/approvalBytes) {
		return nil, nil, false
	}

	approvals = make([]Approval, n)
	for i := range approvals {
		a := &approvals[i]
		r := fields{rest: b}
		r.array(3)
		r.fixed(a.Account[:])
		r.fixed(a.Key[:])
		r.fixed(a.Signature[:])
		if r.failed {
			return nil, nil, false
		}
		b = r.rest
	}
	return approvals, b, true
}

// fields takes the fields of a structure off its canonical encoding, without allocations. Once failed is set, the results mean nothing.
type fields struct {
	rest   []byte
	failed bool
}

// array takes the head of a structure of n fields, fewer than 24.
func (r *fields) array(n byte) {
	if len(r.rest) == 0 || r.rest[0] != majorArray|n {
		r.failed = true
		return
	}
	r.rest = r.rest[1:]
}

// fixed takes a byte string of the length of dst, from 24 to 255.
func (r *fields) fixed(dst []byte) {
	size := 2 + len(dst)
	if len(r.rest) < size || fixed(dst, r.rest[:size]) != nil {
		r.failed = true
		return
	}
	r.rest = r.rest[size:]
}

func (r *fields) uint() uint64 {
	v, rest, err := CutUint(r.rest)
	r.rest = rest
	r.failed = r.failed || err != nil
	return v
}

// bytes takes a byte string, and does not copy it.
func (r *fields) bytes() []byte {
	item, rest, err := CutBytes(r.rest, MaxTxBytesV3)
	r.rest = rest
	r.failed = r.failed || err != nil
	return item
}
