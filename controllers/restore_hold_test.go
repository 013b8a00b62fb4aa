package controllers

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
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const (
	savedToken = "0123456789abcdef0123456789abcdef"

	companySpec = `{api: {requireToken: true, clients: [{name: shop}]}, desks: [{name: finance, accounts: [` + acme + `]}],
		exports: [{name: books, databaseSecret: database}], webhooks: [{name: erp, url: "https://erp.example/"}]}`
)

// restoredCompany is Restored, and has had its saved tokens from the start. Only spec.restore names demo-restore.
func restoredCompany(t *testing.T) *restorable {
	t.Helper()
	w := lostClusterWith(t, companySpec)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.IdentitySecret = "demo-restore" })
	w.restoreTreasury()
	w.putBack("demo-restore", v1alpha1.IdentityKey, "a key")
	w.putBack("database", "uri", "postgres://db/books")
	w.putBack(clients.RegistryName(testName), "tokens.json", `{"shop":{"current":{"token":"`+savedToken+`"}}}`)
	w.putBack("demo-client-shop", v1alpha1.ClientTokenKey, savedToken)
	w.putBack(deskName, desired.TokenKey, savedToken)

	w.run(3, time.Second)
	w.wantOpen(false, false)
	w.untilRestored()
	return w
}

// putBack creates a Secret as it was saved: with labels, and without an owner.
func (w *restorable) putBack(name, key, value string) {
	w.t.Helper()
	w.must(w.api.Create(w.t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: testNamespace, Labels: desired.Labels(testName)},
		Data:       map[string][]byte{key: []byte(value)},
	}))
}

func (w *restorable) deleteRestoreSecret() {
	w.must(w.api.Delete(w.t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "demo-restore", Namespace: testNamespace}}))
}

func (w *restorable) editAPITokens(change func(list string) string) {
	secret := &corev1.Secret{}
	w.get(desired.TokenName(testName), secret)
	secret.Data[desired.TokenKey] = []byte(change(string(secret.Data[desired.TokenKey])))
	w.must(w.api.Update(w.t.Context(), secret))
}

func (w *restorable) annotateOpen(fingerprint string) {
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Annotations = map[string]string{v1alpha1.OpenAnnotation: fingerprint} })
}

func (w *restorable) runsPod(deployment string) bool {
	d := &appsv1.Deployment{}
	return w.get(deployment, d) && *d.Spec.Replicas > 0
}

// wantOpen checks who may run. The nodes of an open network accept exactly the saved token of the client.
func (w *restorable) wantOpen(toDeliveries, toClients bool) {
	w.t.Helper()
	for name, want := range map[string]bool{"demo-export-books": toDeliveries, "demo-webhook-erp": toDeliveries, deskName: toClients} {
		if w.runsPod(name) != want {
			w.t.Errorf("%s runs: %t, want %t; status.restore is %+v", name, !want, want, w.network().Status.Restore)
		}
	}

	var want []tokenfile.Client
	if toClients {
		want = []tokenfile.Client{{Name: "shop", Digest: tokenfile.DigestOf(savedToken)}}
	}
	if got := w.setting(clients.SettingKey); got != tokenfile.FormatClients(want) {
		w.t.Errorf("the nodes accept the clients %q, want %v", got, want)
	}
	for _, name := range []string{"demo-client-shop", deskName} {
		if secret := (&corev1.Secret{}); !w.get(name, secret) || string(secret.Data[desired.TokenKey]) != savedToken {
			w.t.Errorf("Secret %s has lost its token", name)
		}
	}
}

func TestARestoredNetworkWaitsForItsChainAndThenForItsOwner(t *testing.T) {
	t.Parallel()
	w := restoredCompany(t)
	w.wantOpen(false, false)
	sender := &appsv1.Deployment{}
	if !w.get(webhookName, sender) || !slices.Contains(sender.Spec.Template.Spec.Containers[0].Args, "--asset=POS") {
		t.Errorf("the webhook without assets does not keep POS: %+v", sender.Spec.Template.Spec.Containers)
	}
	for _, kind := range []string{v1alpha1.ConditionClientsReady, v1alpha1.ConditionDesksReady, v1alpha1.ConditionBooksCurrent} {
		w.wantCondition(kind, metav1.ConditionUnknown, v1alpha1.ReasonHeld, "the restored chain continues")
	}

	// Nothing opens the network that is done before the recovery, or for another one.
	w.deleteRestoreSecret()
	w.editAPITokens(func(string) string { return strings.Repeat("a", 32) + "\n" })
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil })
	w.annotateOpen(strings.Repeat("ab", 32))

	w.adoptHeirs(45)
	w.finish()
	w.run(2, time.Second)
	w.wantNotReady(v1alpha1.ReasonSkippingBlocks, "")
	w.wantOpen(false, false)

	w.run(6, time.Second)
	warnings := eventsWith(w.r, "Warning")
	w.editAPITokens(func(list string) string { return strings.Repeat("b", 32) + "\n" + list }) // for the owner's own use
	w.restartOperator()
	w.run(2, time.Second)
	w.wantOpen(true, false)
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.wantCondition(v1alpha1.ConditionDesksReady, metav1.ConditionUnknown, v1alpha1.ReasonHeld, "kubectl posnet open demo")
	w.wantNoProblem()
	status := w.network().Status
	isAboutTheHold := func(event string) bool {
		return strings.HasPrefix(event, "Warning Held") || strings.HasPrefix(event, "Warning Failing") ||
			strings.HasPrefix(event, "Warning Behind")
	}
	if status.Reason != v1alpha1.ReasonHeld || slices.ContainsFunc(warnings, isAboutTheHold) {
		t.Errorf("the reason is %s, after the warnings %q", status.Reason, warnings)
	}

	w.annotateOpen(status.Restore.Fingerprint)
	w.run(1, time.Second)
	w.annotateOpen("")
	w.run(1, time.Second)
	w.wantOpen(true, true)
	if status := w.network().Status; status.Restore != nil || status.Reason != v1alpha1.ReasonStable {
		t.Errorf("the reason is %s, and status.restore is %+v", status.Reason, status.Restore)
	}
}

func TestTheLastStepOfTheReleasedRunbookOpensTheNetwork(t *testing.T) {
	t.Parallel()
	for name, open := range map[string]func(*restorable){
		"the Secret is deleted":   (*restorable).deleteRestoreSecret,
		"the token is replaced":   func(w *restorable) { w.editAPITokens(func(string) string { return savedToken + "\n" }) },
		"spec.restore is removed": func(w *restorable) { w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil }) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := restoredCompany(t)
			w.adoptHeirs(0)
			w.finish()
			w.run(1, time.Second)
			w.wantOpen(true, false)

			open(w)
			w.run(1, time.Second)
			w.wantOpen(true, true)
		})
	}
}

func TestANetworkWithoutALastStepOpensByItself(t *testing.T) {
	t.Parallel()
	w := lostClusterWith(t, `{api: {clients: [{name: shop}]}}`)
	w.restoreTreasury()
	w.run(3, time.Second)
	w.untilRestored()
	if w.get("demo-client-shop", &corev1.Secret{}) {
		t.Error("the client has a Secret before the recovery")
	}

	w.replaceAll()
	w.run(2, time.Second) // the nodes read its token first
	if !w.get("demo-client-shop", &corev1.Secret{}) {
		t.Errorf("the client has no Secret: %+v", w.condition(v1alpha1.ConditionClientsReady))
	}
}
