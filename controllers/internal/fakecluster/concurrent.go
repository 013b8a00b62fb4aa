package fakecluster

import (
	"flag"
	"maps"
	"slices"
	"strings"
	"testing"
)

// ConcurrentCalls has, for each file below controllers that calls parallel.Map, a test that reaches the call. Of the tests
// on this cluster, `make race` runs only these. The rest of a reconcile is sequential, and all would take many minutes there.
var ConcurrentCalls = map[string]string{
	"internal/bootstrap/ceremony.go":    "TestAnIdentityWithoutTheSecretGetsNoStake",
	"internal/deliveries/deliveries.go": "TestBooksFollowAPaymentThatTheStatusPassesForAnotherReason",
	"internal/deliveries/removed.go":    "TestRemovingAnExportAndAWebhookDeletesOnlyWhatHoldsNoData",
	"internal/observe/continuity.go":    "TestASecondChainIsReportedUntilAPersonAcceptsIt",
	"internal/observe/images.go":        "TestAnImageThatIsTooOldIsReportedReadAndReplaced",
	"internal/observe/isolation.go":     "TestAWrongClusterDomainIsNamedAndItsCorrectionHealsTheNetwork",
	"internal/observe/nodes.go":         "TestARolloutWaitsUntilOnePodAcceptsItsToken",
	"internal/observe/privacy.go":       "TestOnlyAttestedPodsAndDeclaredGuestsAreListed",
	"internal/observe/tls.go":           "TestANewAuthorityRestartsNoPodAndTheOldOneStaysWhileAPodServesIt",
	"internal/observe/topology.go":      "TestARelayStaysUntilOtherOwnersReachTheSecond",
	"internal/trustedblock/choose.go":   "TestNoBlockIsTrustedThatNodesDisagreeAbout",
}

// skipIfSequential skips a test that `make race` leaves out, unless -run has selected it.
func skipIfSequential(t *testing.T) {
	t.Helper()
	if !onlyConcurrent || flag.Lookup("test.run").Value.String() != "" {
		return
	}
	name, _, _ := strings.Cut(t.Name(), "/")
	if !slices.Contains(slices.Collect(maps.Values(ConcurrentCalls)), name) {
		t.Skip("the race detector runs it only with -tags full")
	}
}
