// Package released tests that the programs of the last release pay and read on a network of the current version: its
// command line, and its libraries in Go, TypeScript and Python. It also tests that no name is paid twice if one version leaves
// it in any state, and the other continues it, and what the release's programs do
// when the chain switches to protocol version 4. Each version reads every payment at a node of the other, or is refused.
//
// `hack/scripts/gotest.sh released` runs the tests, and `make test-all` includes them. They need these variables:
//
//	POSNET           the absolute path of the current posnet program
//	POSNET_RELEASED  the directory that `hack/scripts/released.sh --programs` prints
//	POSNET_PYTHON    a Python interpreter that has the package cryptography; without it, Python is skipped
//
// The tests of names take the current libraries from the variables of hack/conformance, such as POSNET_CONFORMANCE_GO.
package released
