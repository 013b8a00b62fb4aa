package controllers_test

import (
	"strings"
	"testing"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/warnings"
	"github.com/posnet/posnet/hack/testing/declared"
)

const allIsWell = "all is well"

// statusWith is that of a healthy chain with further conditions, written as "Type=Status/Reason" and separated by
// spaces. Each has had its status since the zero time.
func statusWith(conditions string) *v1alpha1.PoSNetworkStatus {
	s := &v1alpha1.PoSNetworkStatus{}
	for text := range strings.FieldsSeq("Ready=True/Ready Degraded=False/AsExpected Stalled=False/AsExpected " + conditions) {
		kind, rest, _ := strings.Cut(text, "=")
		status, reason, _ := strings.Cut(rest, "/")
		apimeta.RemoveStatusCondition(&s.Conditions, kind)
		s.Conditions = append(s.Conditions,
			metav1.Condition{Type: kind, Status: metav1.ConditionStatus(status), Reason: reason, Message: allIsWell})
	}
	return s
}

func messageIn(s *v1alpha1.PoSNetworkStatus, kind string) string {
	return apimeta.FindStatusCondition(s.Conditions, kind).Message
}

func TestEveryDeclaredConditionThatFailsIsAWarning(t *testing.T) {
	t.Parallel()
	for _, kind := range declared.Conditions(t, "..") {
		s := statusWith(kind + "=False/Failing")
		s.Exports = []v1alpha1.DeliveryStatus{{State: v1alpha1.DeliveryFailing}}
		warnings.Fill(s, time.Time{})

		degraded, stalled := messageIn(s, v1alpha1.ConditionDegraded), messageIn(s, v1alpha1.ConditionStalled)
		if s.Warning == "" || !strings.Contains(degraded, kind) || stalled != degraded {
			t.Errorf("while %s fails, the warning is %q, Degraded says %q, and Stalled %q", kind, s.Warning, degraded, stalled)
		}
	}
}

func TestTheWarningNamesFailuresButNoChoicesOrChanges(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		conditions string
		after      time.Duration
		want       string
	}{
		{"BackedUp=False/NotConfigured FaultTolerant=False/SharedMachine SpareStake=False/SpareMissing", time.Hour, ""},
		{"BackedUp=False/Rehearsal BooksCurrent=False/Rehearsal DesksReady=Unknown/NotYetKnown", time.Hour, ""},
		{"ClientsReady=False/UpdatingTokens", 2 * time.Minute, ""},
		{"ClientsReady=False/UpdatingTokens", 5 * time.Minute, "ClientsFailing"},
		{"StakeSynced=False/StakeDiffers Progressing=True/ChangingStake", 0, ""},
		{"StakeSynced=False/StakeDiffers Progressing=False/Stable", 0, "StakeDiffers"},
		{"BackedUp=False/VerificationFailed", 0, "VerificationFailed"},
		{"BackedUp=False/Behind StorageSynced=False/ArchivePodIncomplete", 0, "BackupBehind,ArchivePodIncomplete"},
		{"BackedUp=False/Gap CertificatesReady=False/CertificateExpiring", 0, "BackupGap,CertificateExpiring"},
		{"DesksReady=False/Failing BooksCurrent=False/Failing BackedUp=False/Failing", 0,
			"BackupFailing,ExportBehind,WebhookFailing,DeskFailing"},
	} {
		s := statusWith(test.conditions)
		s.Exports = []v1alpha1.DeliveryStatus{{State: v1alpha1.DeliveryCurrent}, {State: v1alpha1.DeliveryBehind}}
		s.Webhooks = []v1alpha1.DeliveryStatus{{State: v1alpha1.DeliveryBehind}, {State: v1alpha1.DeliveryFailing}}
		warnings.Fill(s, time.Time{}.Add(test.after))

		stalled := messageIn(s, v1alpha1.ConditionStalled)
		if s.Warning != test.want || (stalled == allIsWell) != (test.want == "") {
			t.Errorf("%s: after %s the warning is %q, want %q; Stalled says %q", test.conditions, test.after, s.Warning, test.want, stalled)
		}
	}
}

func TestDegradedDoesNotSayThatAllIsWellWhileTheNetworkWaits(t *testing.T) {
	t.Parallel()
	held := statusWith("")
	held.Restore = &v1alpha1.RestoreStatus{Hold: v1alpha1.HoldUntilOpened}

	for want, s := range map[string]*v1alpha1.PoSNetworkStatus{
		"see the condition Ready":   statusWith("Ready=False/NotAvailable"),
		"see the condition Stalled": statusWith("Stalled=True/ScaleDownRefused"),
		"see status.restore":        held,
		allIsWell:                   statusWith("Degraded=True/DiskFull DesksReady=False/Failing"), // its own message stays
	} {
		warnings.Fill(s, time.Time{})
		if got := messageIn(s, v1alpha1.ConditionDegraded); !strings.HasSuffix(got, want) {
			t.Errorf("Degraded says %q, want %q", got, want)
		}
	}
}

func TestAFailingDeskIsAWarningOfAStableNetworkUntilItServes(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	want := func(warning, degraded, stalled string) {
		t.Helper()
		w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
		w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, degraded)
		w.WantCondition(v1alpha1.ConditionStalled, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, stalled)
		if s := w.Network().Status; s.Warning != warning || s.Reason != v1alpha1.ReasonStable {
			t.Errorf("the reason is %s and the warning %q, want Stable and %q", s.Reason, s.Warning, warning)
		}
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].AddressBookConfigMap = "mistyped" })
	w.Settle()
	const note = "DeskFailing: see the condition DesksReady"
	want(v1alpha1.ReasonDeskFailing, note, note)

	w.Wait(15 * time.Second) // the writes that follow the start end here
	before := w.Writes
	w.Wait(15 * time.Second)
	if w.Writes != before {
		t.Errorf("%d writes while nothing changes", w.Writes-before)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].AddressBookConfigMap = "payees" })
	w.Settle()
	want("", "nothing needs attention", "no action is needed")
}
