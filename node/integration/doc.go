// Package integration tests whole nodes from outside: through the exported names of package node, the HTTP API and the
// data directory. The nodes run in the test's process, and connect on loopback.
//
// network_test.go has the network that most tests start. testdata has the data directories that releases have written.
package integration
