// Package compatibility finds what the working tree breaks for users of the last release. `make compatibility` runs it,
// and docs/upgrading.md describes the promise that it checks.
//
// A surface is one kind of public interface, such as the HTTP API. Each has a file that reads it from a tree and
// compares two readings. Breaks that are meant are listed in exceptions.yaml.
//
// This is a separate module, so that apidiff and oasdiff are not dependencies of posnet.
package compatibility
