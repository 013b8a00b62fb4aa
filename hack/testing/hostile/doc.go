// Package hostile tests decoders with malicious input. Only tests import it.
//
// A [Reader] describes a decoder: a function that decodes, one that encodes the result again, and valid samples. [Reader.Check] runs in unit
// tests. It replaces every item of each sample by malicious ones (lengths without the bytes, lists of a thousand one-byte items where
// large structures are expected, nesting, indefinite lengths, duplicate keys, forms that are not the shortest), and checks that
//
//   - the decoder does not panic,
//   - a decoded value is encoded as the same bytes, so that it has one encoding,
//   - decoding n bytes allocates at most 4n bytes and a constant, [Reader.Fixed].
//
// [Reader.Fuzz] checks the same for one input, in a fuzz target. hack/archtest lists all decoders, and fails when one has no fuzz target.
//
// # How memory is measured
//
// The constant covers what does not grow with the input: error texts, the first buffer of a library, short lists. All allocations count, also
// freed ones, which is an upper bound of the memory in use. The minimum of several runs is taken, as other goroutines only add to
// a run. The race detector makes sync.Pool drop items at random, so tests that measure are skipped under it. `make test` and
// `make test-all` run them without it.
package hostile
