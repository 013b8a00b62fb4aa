// Package machines gives tests the machines of several owners: each is a network namespace with a directory, in which the real posnet
// program runs. It needs Linux, root and iproute2. No program imports it.
//
// A namespace has no name and no mount. A thread of the test holds it, so it ends with the test, together with its links, rules and
// processes, even if the test is killed.
package machines
