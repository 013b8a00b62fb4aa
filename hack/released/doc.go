// Package released tests that the programs of every release pay and read on a network of the current version.
//
// The command line, and the libraries and example shops in Go, TypeScript and Python, are built from each released commit.
// Those of 0.1.0 get a network of protocol version 1, because they cannot read a newer genesis. The others get a new network.
//
// `hack/scripts/gotest.sh released` runs the tests, and `make test-all` includes them. They need these variables:
//
//	POSNET           the absolute path of the current posnet program
//	POSNET_RELEASED  the directories that `hack/scripts/released.sh --programs` prints, separated like PATH
//	POSNET_PYTHON    a Python interpreter that has the package cryptography; without it, Python is skipped
package released
