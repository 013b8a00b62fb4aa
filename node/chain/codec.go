package chain

import (
	"bytes"
	"errors"
	"fmt"
	"sync"

	"github.com/fxamacker/cbor/v2"
)

// ErrEncoding marks bytes that are not the canonical encoding of the expected
// type. The sender is faulty or hostile: asking it again is useless.
var ErrEncoding = errors.New("not a canonical encoding")

// ErrTooLarge marks bytes above the cap of their kind. Nothing was decoded.
var ErrTooLarge = errors.New("encoding is too large")

var (
	encMode = must(cbor.EncOptions{
		Sort:          cbor.SortCoreDeterministic,
		NilContainers: cbor.NilContainerAsEmpty,
		IndefLength:   cbor.IndefLengthForbidden,
		TagsMd:        cbor.TagsForbidden,
	}.UserBufferEncMode())
	// checkForm has refused encodings that the protocol does not use.
	decMode = must(cbor.DecOptions{
		IndefLength:       cbor.IndefLengthForbidden,
		TagsMd:            cbor.TagsForbidden,
		ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
		MaxArrayElements:  MaxProposalBytes,
		MaxNestedLevels:   maxLevels,
	}.DecMode())
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err) // no input can cause it
	}
	return v
}

// Encode returns the canonical encoding of v, which must be one of this
// package's types or built from them. It cannot fail for those, so a failure
// is a programming error and panics.
func Encode(v any) []byte {
	b, err := encMode.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("chain: encode %T: %v", v, err))
	}
	return b
}

// encodeBuffers are for encodings that are only compared.
var encodeBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// Decode reads into v the canonical encoding b of at most limit bytes. An array of
// more than 24 elements must bring 64 bytes for each of the rest. It fails with
// [ErrTooLarge] or [ErrEncoding], never panics, and refuses within four times the
// memory of b.
func Decode(b []byte, v any, limit int) error {
	if len(b) > limit {
		return fmt.Errorf("%w: %d bytes, at most %d are allowed", ErrTooLarge, len(b), limit)
	}
	if err := checkForm(b); err != nil {
		return err
	}
	if err := decMode.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: %v", ErrEncoding, err)
	}
	again := encodeBuffers.Get().(*bytes.Buffer)
	defer encodeBuffers.Put(again)
	again.Reset()
	again.Grow(len(b)) // enough for a canonical encoding
	if err := encMode.MarshalToBuffer(v, again); err != nil {
		return fmt.Errorf("%w: %v", ErrEncoding, err)
	}
	if !bytes.Equal(b, again.Bytes()) {
		return fmt.Errorf("%w: encoding the value again gives other bytes", ErrEncoding)
	}
	return nil
}

// Version 2 added a last field to some structures. It is left out when it is zero, so that the encodings of version 1 remain valid.

// MarshalShort encodes a structure of at most 23 fields without the last one, if that is zero. whole must not implement
// cbor.Marshaler itself.
func MarshalShort[T comparable](whole any, last T) ([]byte, error) {
	b, err := encMode.Marshal(whole)
	if err != nil {
		return nil, fmt.Errorf("encode %T: %w", whole, err)
	}
	var zero T
	if last == zero {
		b = b[:len(b)-len(Encode(zero))]
		b[0]--
	}
	return b, nil
}

// UnmarshalShort reads what [MarshalShort] wrote into whole, a structure of so many fields, the last of which has the type T.
func UnmarshalShort[T comparable](b []byte, whole any, fields byte, _ T) error {
	if len(b) > 0 && b[0] == majorArray|(fields-1) {
		var zero T
		b = append(append([]byte{b[0] + 1}, b[1:]...), Encode(zero)...)
	}
	return decMode.Unmarshal(b, whole) //nolint:wrapcheck // the decoder that calls this adds the position
}
