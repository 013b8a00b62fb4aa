// Package linearizable tests that callers behind a load balancer see one up-to-date ledger.
//
// Four posnet processes run behind a proxy that sends each request to a random one. Each node in turn is killed, and each
// is paused. Meanwhile several kinds of callers pay an account and read its balance. Porcupine then checks that the
// history of each kind is linearizable: every transfer takes effect at one moment between its call and its return.
//
// `hack/scripts/gotest.sh linearizable` runs the test, and `make test-all` includes it. It needs Linux.
// It is skipped with -short, and unless POSNET is the absolute path of the posnet program.
package linearizable
