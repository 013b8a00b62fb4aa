package hostile

import (
	"bytes"
	"cmp"
	"testing"
)

// A reader may allocate [Factor] bytes for each byte of input, and [Fixed] bytes.
const (
	Factor = 4
	Fixed  = 4 << 10
)

// Reader is a decoder under test.
type Reader struct {
	Name string
	// Read decodes. It must not keep the input.
	Read func([]byte) (any, error)
	// Write encodes what Read returned; nil if a value has more than one encoding,
	// as in files that people write.
	Write func(any) []byte
	// Samples are valid encodings.
	Samples [][]byte
	// Spoil returns mutations of a sample; [SpoilCBOR] unless set.
	Spoil func([]byte) []Case
	// Lies are further inputs.
	Lies []Case
	// Factor and Fixed replace the constants of these names, and Accepted the factor of inputs that are decoded. Comment why.
	Factor, Fixed, Accepted int
	// Use does with a decoded value what its receiver does first; it may be nil.
	Use func(any)
}

// limit is the most that reading n bytes may allocate.
func (r *Reader) limit(n int, accepted bool) uint64 {
	factor := cmp.Or(r.Factor, Factor)
	if accepted {
		factor = cmp.Or(r.Accepted, factor)
	}
	return uint64(factor*n + cmp.Or(r.Fixed, Fixed))
}

// All returns the inputs of [Reader.Hold]: the samples, their mutations, and Lies.
func (r *Reader) All() []Case {
	cases := append([]Case{{"nothing", nil}}, r.Lies...)
	spoil := r.Spoil
	if spoil == nil {
		spoil = SpoilCBOR
	}
	for _, s := range r.Samples {
		cases = append(append(cases, Case{"valid", s}), spoil(s)...)
	}
	return cases
}

// Check checks the reader with every input of [Reader.All]. The test must not be
// parallel. With -short it measures as [Reader.Fuzz] does. Under the race detector
// it skips the test.
func (r *Reader) Check(t testing.TB) {
	t.Helper()
	skipUnlessMeasured(t)

	for _, s := range r.Samples {
		if _, err := r.Read(s); err != nil {
			t.Errorf("%s: a valid sample is refused: %v", r.Name, err)
		}
	}
	for _, c := range r.All() {
		if !testing.Short() || r.nearLimit(c.Bytes) {
			r.measure(t, c.Name, c.Bytes)
		}
		r.check(t, c.Name, c.Bytes)
	}
}

// Fuzz checks the reader with one input and reports whether it was decoded.
func (r *Reader) Fuzz(t *testing.T, in []byte) bool {
	t.Helper()
	if measured && r.nearLimit(in) {
		r.measure(t, "fuzzing", in)
	}
	return r.check(t, "fuzzing", in)
}

// nearLimit estimates whether an input needs an exact measurement, which is slow.
func (r *Reader) nearLimit(in []byte) bool {
	return estimateAllocated(func() { _, _ = r.Read(in) }) > r.limit(len(in), false)/2
}

func (r *Reader) measure(t testing.TB, name string, in []byte) {
	t.Helper()
	_, err := r.Read(in)
	limit := r.limit(len(in), err == nil)
	if got := Allocated(t, func() { _, _ = r.Read(in) }, limit); got > limit {
		t.Errorf("%s, %s: reading %d bytes allocates %d, at most %d are allowed: %.40x", r.Name, name, len(in), got, limit, in)
	}
}

func (r *Reader) check(t testing.TB, name string, in []byte) bool {
	t.Helper()
	given := bytes.Clone(in)
	v, err := r.Read(in)
	if !bytes.Equal(given, in) {
		t.Fatalf("%s, %s: reading changes the input", r.Name, name)
	}
	if err != nil {
		return false
	}
	if r.Write != nil {
		if again := r.Write(v); !bytes.Equal(again, in) {
			t.Fatalf("%s, %s: %x is read, and written as %x", r.Name, name, in, again)
		}
	}
	if r.Use != nil {
		r.Use(v)
	}
	return true
}

// Seed adds the inputs of [Reader.All] of at most 1 KiB to a fuzz target.
func (r *Reader) Seed(f *testing.F) {
	f.Helper()
	addSmall(f, r.All())
}

func addSmall(f *testing.F, cases []Case) {
	f.Helper()
	for _, c := range cases {
		if len(c.Bytes) <= 1<<10 {
			f.Add(c.Bytes)
		}
	}
}

// FuzzAll is a fuzz target that gives each input to all readers.
func FuzzAll(f *testing.F, readers []Reader) {
	f.Helper()
	for i := range readers {
		for _, s := range readers[i].Samples {
			f.Add(s)
		}
	}
	addSmall(f, append(Items(), Structures()...))
	f.Fuzz(func(t *testing.T, in []byte) {
		for i := range readers {
			readers[i].Fuzz(t, in)
		}
	})
}
