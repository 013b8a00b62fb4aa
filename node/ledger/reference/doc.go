// Package reference computes the state of a chain a second time, for tests of the ledger. It follows docs/protocol.md rule by rule
// and in its words, and shares no code with the ledger. Numbers are of any size, lists are plain maps, and nothing is fast.
//
// Package sim compares it with the state of every node after every block, and a property test does so over random histories.
//
// The input is decided blocks alone. Add refuses what violates sections 5, 7, 11 to 13 and 19; the rest, above all signatures, must be
// verified before: every signature that is not all zeros is taken as valid, and every recovery record as adopted.
package reference
