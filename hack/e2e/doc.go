// Package e2e holds the end-to-end tests: the operator installed from the chart, networks of real nodes in pods, and every
// claim asserted from the chain itself.
//
// `make e2e` brings a cluster up, builds the image and sets the variables; by hand:
//
//	POSNET_TEST_KUBECONFIG  kubeconfig of the cluster; without it all tests are skipped
//	POSNET_E2E_HELM         helm, version 4
//	POSNET_E2E_IMAGE        repository:tag of the image, which the cluster has or can pull
//	POSNET_E2E_POSNET       the posnet program, of the same build
//	POSNET_E2E_RELEASED     directory that hack/scripts/released.sh prints, of the last release; not with -short
//	POSNET_E2E_PROMETHEUS   a Prometheus that finds pods in Kubernetes; not with -short
//	POSNET_E2E_MONITORING_CRDS  directory with the kinds of the Prometheus operator
//	POSNET_E2E_LOCALKUBE    localkube, if that runs the cluster: only there nodes are paused, disks filled and machines connected
//	POSNET_E2E_KIND         kind, if that runs the cluster
//	POSNET_E2E_IMAGE_BUILDER  with kind, a localkube that builds images
//	POSNET_E2E_MACHINES     the number of machines in zones; enables TestMachinesInZones*, which drain and kill them
//	POSNET_E2E_RELEASE_TOOLS  directory that hack/scripts/release-tools.sh prints; enables TestRelease, which must run alone
//	POSNET_TEST_KUBECTL     kubectl, for kustomizations and the manual's scripts (default: kubectl on PATH)
//
// With -short, as in `make test`, they show that what a user does on the first day works. The upgrade from the last release, monitoring,
// and rarer changes of a network are in the full run, `make test-all`, and say so when they are skipped.
//
// The tests of backups and books start MinIO and PostgreSQL on this machine. They, and the tests that send tokens, need a
// cluster on this machine: the embedded one, or kind on Linux.
//
// Each test has namespaces of its own, which enforce Pod Security "restricted". Nodes are reached through the API server's
// pod proxy, which works wherever a kubeconfig does, or with a token through node ports.
// Tests wait for conditions and never for time.
//
// Parallel tests share one operator, and the longest start first. Each must tolerate that another stops the operator for
// a while. A test that changes what the operator reports about other networks must not be parallel, and installs the
// operator itself: go test finishes such tests before the parallel ones.
package e2e
