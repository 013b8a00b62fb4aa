package controllers

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

// concurrentCalls has, for each file that calls parallel.Map, a test that reaches the call. Of this package, `make race`
// runs only these tests. The rest of a reconcile is sequential, and all tests would take many minutes there.
var concurrentCalls = map[string]func(*testing.T){
	"internal/bootstrap/ceremony.go":    TestAnIdentityWithoutTheSecretGetsNoStake,
	"internal/deliveries/deliveries.go": TestBooksFollowAPaymentThatTheStatusPassesForAnotherReason,
	"internal/deliveries/removed.go":    TestRemovingAnExportAndAWebhookDeletesOnlyWhatHoldsNoData,
	"internal/observe/continuity.go":    TestASecondChainIsReportedUntilAPersonAcceptsIt,
	"internal/observe/images.go":        TestAnImageThatIsTooOldIsReportedReadAndReplaced,
	"internal/observe/isolation.go":     TestAWrongClusterDomainIsNamedAndItsCorrectionHealsTheNetwork,
	"internal/observe/nodes.go":         TestARolloutWaitsUntilOnePodAcceptsItsToken,
	"internal/observe/privacy.go":       TestOnlyAttestedPodsAndDeclaredGuestsAreListed,
	"internal/observe/tls.go":           TestANewAuthorityRestartsNoPodAndTheOldOneStaysWhileAPodServesIt,
	"internal/observe/topology.go":      TestARelayStaysUntilOtherOwnersReachTheSecond,
	"internal/trustedblock/choose.go":   TestNoBlockIsTrustedThatNodesDisagreeAbout,
}

func TestEveryConcurrentCallHasATestForTheRaceDetector(t *testing.T) {
	t.Parallel()
	var callers []string
	require.NoError(t, fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := os.ReadFile(name)
		if strings.Contains(string(text), "parallel.Map(") {
			callers = append(callers, name)
		}
		return err
	}))

	slices.Sort(callers)
	if listed := slices.Sorted(maps.Keys(concurrentCalls)); !slices.Equal(listed, callers) {
		t.Errorf("concurrentCalls lists\n%q, but parallel.Map is called in\n%q", listed, callers)
	}
}
