package restoring_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/clients"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const (
	savedToken = "0123456789abcdef0123456789abcdef"

	companySpec = `{api: {requireToken: true, clients: [{name: shop}]}, desks: [{name: finance, accounts: [` + fakecluster.Acme + `]}],
		exports: [{name: books, databaseSecret: database}], webhooks: [{name: erp, url: "https://erp.example/"}]}`
)

// restoredCompany is Restored, and has had its saved tokens from the start. Only spec.restore names demo-restore.
func restoredCompany(t *testing.T) *fakecluster.Restorable {
	t.Helper()
	w := fakecluster.LostClusterWith(t, companySpec)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.IdentitySecret = "demo-restore" })
	w.RestoreTreasury()
	w.PutBack("demo-restore", v1alpha1.IdentityKey, "a key")
	w.PutBack("database", "uri", "postgres://db/books")
	w.PutBack(clients.RegistryName(fakecluster.Name), "tokens.json", `{"shop":{"current":{"token":"`+savedToken+`"}}}`)
	w.PutBack("demo-client-shop", v1alpha1.ClientTokenKey, savedToken)
	w.PutBack(fakecluster.DeskName, desired.TokenKey, savedToken)

	w.Run(3, time.Second)
	wantOpen(w, false, false)
	w.UntilRestored()
	return w
}

func editAPITokens(w *fakecluster.Restorable, change func(list string) string) {
	secret := &corev1.Secret{}
	w.Get(desired.TokenName(fakecluster.Name), secret)
	secret.Data[desired.TokenKey] = []byte(change(string(secret.Data[desired.TokenKey])))
	w.Must(w.API.Update(w.T.Context(), secret))
}

// wantOpen checks who may run. The nodes of an open network accept exactly the saved token of the client.
func wantOpen(w *fakecluster.Restorable, toDeliveries, toClients bool) {
	w.T.Helper()
	for name, want := range map[string]bool{"demo-export-books": toDeliveries, "demo-webhook-erp": toDeliveries,
		fakecluster.DeskName: toClients} {
		if w.RunsPod(name) != want {
			w.T.Errorf("%s runs: %t, want %t; status.restore is %+v", name, !want, want, w.Network().Status.Restore)
		}
	}

	var want []tokenfile.Client
	if toClients {
		want = []tokenfile.Client{{Name: "shop", Digest: tokenfile.DigestOf(savedToken)}}
	}
	if got := w.Setting(clients.SettingKey); got != tokenfile.FormatClients(want) {
		w.T.Errorf("the nodes accept the clients %q, want %v", got, want)
	}
	for _, name := range []string{"demo-client-shop", fakecluster.DeskName} {
		if secret := (&corev1.Secret{}); !w.Get(name, secret) || string(secret.Data[desired.TokenKey]) != savedToken {
			w.T.Errorf("Secret %s has lost its token", name)
		}
	}
}

func TestARestoredNetworkWaitsForItsChainAndThenForItsOwner(t *testing.T) {
	t.Parallel()
	w := restoredCompany(t)
	wantOpen(w, false, false)
	sender := &appsv1.Deployment{}
	if !w.Get(fakecluster.WebhookName, sender) || !slices.Contains(sender.Spec.Template.Spec.Containers[0].Args, "--asset=POS") {
		t.Errorf("the webhook without assets does not keep POS: %+v", sender.Spec.Template.Spec.Containers)
	}
	for _, kind := range []string{v1alpha1.ConditionClientsReady, v1alpha1.ConditionDesksReady, v1alpha1.ConditionBooksCurrent} {
		w.WantCondition(kind, metav1.ConditionUnknown, v1alpha1.ReasonHeld, "the restored chain continues")
	}

	// Nothing opens the network that is done before the recovery, or for another one.
	w.DeleteRestoreSecret()
	editAPITokens(w, func(string) string { return strings.Repeat("a", 32) + "\n" })
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil })
	w.AnnotateOpen(strings.Repeat("ab", 32))

	w.AdoptHeirs(45)
	w.Finish()
	w.Run(2, time.Second)
	w.WantNotReady(v1alpha1.ReasonSkippingBlocks, "")
	wantOpen(w, false, false)

	w.Run(6, time.Second)
	warnings := fakecluster.EventsWith(w.R, "Warning")
	editAPITokens(w, func(list string) string { return strings.Repeat("b", 32) + "\n" + list }) // for the owner's own use
	w.RestartOperator()
	w.Run(2, time.Second)
	wantOpen(w, true, false)
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.WantCondition(v1alpha1.ConditionDesksReady, metav1.ConditionUnknown, v1alpha1.ReasonHeld, "kubectl posnet open demo")
	w.WantNoProblem()
	status := w.Network().Status
	isAboutTheHold := func(event string) bool {
		return strings.HasPrefix(event, "Warning Held") || strings.HasPrefix(event, "Warning Failing") ||
			strings.HasPrefix(event, "Warning Behind")
	}
	if status.Reason != v1alpha1.ReasonHeld || slices.ContainsFunc(warnings, isAboutTheHold) {
		t.Errorf("the reason is %s, after the warnings %q", status.Reason, warnings)
	}

	w.AnnotateOpen(status.Restore.Fingerprint)
	w.Run(1, time.Second)
	w.AnnotateOpen("")
	w.Run(1, time.Second)
	wantOpen(w, true, true)
	if status := w.Network().Status; status.Restore != nil || status.Reason != v1alpha1.ReasonStable {
		t.Errorf("the reason is %s, and status.restore is %+v", status.Reason, status.Restore)
	}
}

func TestTheLastStepOfTheReleasedRunbookOpensTheNetwork(t *testing.T) {
	t.Parallel()
	for name, open := range map[string]func(*fakecluster.Restorable){
		"the Secret is deleted":   (*fakecluster.Restorable).DeleteRestoreSecret,
		"the token is replaced":   func(w *fakecluster.Restorable) { editAPITokens(w, func(string) string { return savedToken + "\n" }) },
		"spec.restore is removed": func(w *fakecluster.Restorable) { w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil }) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := restoredCompany(t)
			w.AdoptHeirs(0)
			w.Finish()
			w.Run(1, time.Second)
			wantOpen(w, true, false)

			open(w)
			w.Run(1, time.Second)
			wantOpen(w, true, true)
		})
	}
}

func TestANetworkWithoutALastStepOpensByItself(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostClusterWith(t, `{api: {clients: [{name: shop}]}}`)
	w.RestoreTreasury()
	w.Run(3, time.Second)
	w.UntilRestored()
	if w.Get("demo-client-shop", &corev1.Secret{}) {
		t.Error("the client has a Secret before the recovery")
	}

	w.ReplaceAll()
	w.Run(2, time.Second) // the nodes read its token first
	if !w.Get("demo-client-shop", &corev1.Secret{}) {
		t.Errorf("the client has no Secret: %+v", w.Condition(v1alpha1.ConditionClientsReady))
	}
}
