package policy_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/policy"
)

// reasonsOfProgressing reads the reasons that the API lists under a comment about Progressing.
func reasonsOfProgressing(t *testing.T) (reasons []string) {
	t.Helper()
	source, err := os.ReadFile("../../api/v1alpha1/conditions.go")
	if err != nil {
		t.Fatal(err)
	}
	for group := range strings.SplitSeq(string(source), "\n\n") {
		if !strings.HasPrefix(group, "\t// Progressing") {
			continue
		}
		for _, match := range regexp.MustCompile(`Reason\w+ += "(\w+)"`).FindAllStringSubmatch(group, -1) {
			reasons = append(reasons, match[1])
		}
	}
	if len(reasons) < 15 {
		t.Fatalf("only these reasons were found: %v", reasons)
	}
	return reasons
}

// stalledBy is the message of Degraded and Stalled once the deadline has passed; empty if the network is neither.
func stalledBy(t *testing.T, f policy.Facts) string {
	t.Helper()
	f.Wait.Network = "web"
	f.Wait.Overdue = true
	conditions := policy.Conditions(f)

	degraded := apimeta.IsStatusConditionTrue(conditions, v1alpha1.ConditionDegraded)
	if stalled := apimeta.IsStatusConditionTrue(conditions, v1alpha1.ConditionStalled); stalled != degraded {
		t.Errorf("Stalled is %t and Degraded %t", stalled, degraded)
	}
	if !degraded {
		return ""
	}
	return apimeta.FindStatusCondition(conditions, v1alpha1.ConditionStalled).Message
}

func TestEveryReasonOfProgressingHasADeadlineAndARemedy(t *testing.T) {
	t.Parallel()
	noDeadline := []string{v1alpha1.ReasonPaused, v1alpha1.ReasonWaitingForUnbonding}
	ownRemedy := []string{v1alpha1.ReasonScaleDownRefused} // Stalled from the start

	cure := regexp.MustCompile(`kubectl (-n NAMESPACE )?(annotate|delete|edit|patch|rollout) `)
	ofOtherConditions := []string{
		v1alpha1.ReasonNoAPI, v1alpha1.ReasonNoQuorum, v1alpha1.ReasonNotYetKnown, v1alpha1.ReasonObjectRefused,
		v1alpha1.ReasonStakeDiffers, v1alpha1.ReasonWaitingForAddress,
	}

	for _, reason := range slices.Concat(reasonsOfProgressing(t), ofOtherConditions) {
		if slices.Contains(noDeadline, reason) {
			continue
		}
		f := healthy()
		f.Problems = []policy.Problem{{Reason: reason, Message: "the cause", Transient: true}}

		message := stalledBy(t, f)
		if !strings.Contains(message, "the cause") {
			t.Errorf("%s ends in %q after its deadline", reason, message)
		}
		if !cure.MatchString(message) && !slices.Contains(ownRemedy, reason) {
			t.Errorf("%s has no cure in the remedies of waits.go: %q", reason, message)
		}
	}
}

func TestNoRemedyDeletesAPodWhileKeysAreAtRisk(t *testing.T) {
	t.Parallel()
	f := healthy()
	f.Pods[2].Ready = false
	f.Problems = []policy.Problem{{Reason: v1alpha1.ReasonKeysAtRisk, Message: "a claim is being deleted"}}
	if message := stalledBy(t, f); strings.Contains(message, "kubectl delete pod") {
		t.Errorf("after the deadline it reports %q", message)
	}
}

func TestWhichWaitsHaveADeadline(t *testing.T) {
	t.Parallel()
	joins := func(f *policy.Facts) {
		f.Joins, f.GenesisHash, f.Chain, f.Waiting = true, "", nil, "the invitation is missing"
	}
	unbonds := func(f *policy.Facts) {
		f.Stake = policy.StakeProgress{Reason: v1alpha1.ReasonWaitingForUnbonding, Message: "weeks", Unbonding: true}
	}
	heldByUpgrade := func(f *policy.Facts) {
		f.Pods[1].Outdated, f.RestartWaits, f.Wait.UpgradeHolds = true, "the chain switches first", true
	}

	for name, c := range map[string]struct {
		change func(*policy.Facts)
		want   string // in the message; empty: no deadline
	}{
		"nothing is waited for": {func(*policy.Facts) {}, ""},
		"a paused network":      {func(f *policy.Facts) { f.Paused, f.Pods = true, nil }, ""},
		"a stopped network":     {func(f *policy.Facts) { f.Stopped, f.Pods = true, nil }, ""},
		"an invitation":         {func(f *policy.Facts) { joins(f); f.Wait.OnlyInvitationMissing = true }, ""},
		"an upgrade height":     {heldByUpgrade, ""},
		"unbonding":             {unbonds, ""},

		"a vote behind unbonding": {func(f *policy.Facts) { unbonds(f); f.Wait.SilentMembers = "not heard" }, "not heard"},
		"a reason that is added later": {func(f *policy.Facts) {
			f.Problems = []policy.Problem{{Reason: "Future", Message: "why", Transient: true}}
		}, "Future makes no progress: kubectl"},
		"the identities for an invitation": {joins, "WaitingForInvitation"},
		"stake behind an upgrade height": {func(f *policy.Facts) {
			heldByUpgrade(f)
			f.Wait.StakeBlocked = "a node refuses the transaction"
		}, "a node refuses the transaction"},
		"pods of a stopped network": {func(f *policy.Facts) { f.Stopped = true }, "4 of 4 pods still exist"},
		"a missing pod":             {func(f *policy.Facts) { f.Pods = f.Pods[:3] }, "kubectl describe statefulset web"},
		"a pod that is not ready":   {func(f *policy.Facts) { f.Pods[2].Ready = false }, "kubectl describe pod web-2"},
		"validators of others":      {func(f *policy.Facts) { f.Chain.Online = online(2) }, "NoQuorum"},
		"a view of the chain":       {func(f *policy.Facts) { f.Chain = nil }, "NotYetKnown"},
		"an answer of a node":       {func(f *policy.Facts) { f.Wait.FailedRequests = []string{"no token"} }, "no token"},
		"a deletion": {func(f *policy.Facts) {
			f.Problems = []policy.Problem{{Reason: v1alpha1.ReasonWaitingForDeletion, Object: "service web", Transient: true}}
		}, "kubectl patch service web --type"},
		"a refused token": {func(f *policy.Facts) { f.Chain, f.Wait.TokenSecret = nil, "own" }, "kubectl edit secret own;"},
		"a validator that is offline": {func(f *policy.Facts) {
			f.Replacing, f.Pods[2].Ready, f.Pods[2].State = "it waits", false, v1alpha1.StateUnreachable
		}, "kubectl delete pod web-2;"},
		"an approval": {func(f *policy.Facts) {
			f.Pods[1].Outdated, f.RestartWaits, f.RestartAsks = true, "annotate it", true
		}, "annotate it"},
		"an error behind another wait": {func(f *policy.Facts) {
			f.Pods[1].Outdated = true
			f.Problems = []policy.Problem{{Reason: v1alpha1.ReasonObjectRefused, Message: "webhook is down", Transient: true}}
		}, "webhook is down"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := healthy()
			c.change(&f)
			if got := stalledBy(t, f); !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("after the deadline it reports %q, want %q", got, c.want)
			}
		})
	}
}
