// Package namespaces tests chains of several owners with real posnet processes, each on a [machines.Machine] of its own: behind NAT, behind
// load balancers, or with IPv6 only. The tests need Linux, root, iproute2 and util-linux, and are skipped elsewhere and with -short.
//
// `make namespaces-test` runs them, and `make owners-test` the large one, which also needs iptables. By hand:
//
//	POSNET              absolute path of the posnet program
//	POSNET_RELEASED     the directory that `hack/scripts/released.sh --programs` prints;
//	                    enables the test with an owner on the last release
//	POSNET_TEST_OWNERS  1 enables the test of 16 validators
//
// The test program first restarts itself in new network, mount and PID namespaces. These have no link to the machine, and all that is
// in them ends with the program.
package namespaces
