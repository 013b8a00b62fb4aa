package clients_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/clients"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestClientsAreAddedRotatedAndRemovedWithoutARestart(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewClientCluster(t, `{validators: {replicas: 2}, api: {requireToken: true}}`)
	pods := w.ReadyPods()
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.Clients = []v1alpha1.ClientSpec{{Name: "shop"}} })
	w.WantRest(w.R)
	w.WantCondition(v1alpha1.ConditionClientsReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	first, annotation := w.ShopToken(), w.Pods()[0].Annotations[clients.PodAnnotation]

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.Clients[0].Rotation, n.Spec.LogLevel = "may", "debug" })
	w.WantRest(w.R)
	second := w.ShopToken()
	if second == first || !w.IsPublished(first) || !w.IsPublished(second) || w.Pods()[0].Annotations[clients.PodAnnotation] == annotation {
		t.Fatalf("after a rotation the setting is %q, and the status %+v", w.Setting(clients.SettingKey), w.Network().Status.Clients)
	}

	w.Clock = w.Network().Status.Clients[0].OldTokenValidUntil.Add(-3 * time.Second)
	result, err := w.R.Reconcile(t.Context(), fakecluster.Request)
	if err != nil || result.RequeueAfter > 3*time.Second {
		t.Errorf("3 s before the end of the overlap, the next reconcile is in %s: %v", result.RequeueAfter, err)
	}

	events := fakecluster.EventsWith(w.R, "")
	public := fmt.Sprint(w.Network().Status, w.Setting(clients.SettingKey), w.Pods(), events)
	if strings.Contains(public, first) || strings.Contains(public, second) || !strings.Contains(public, "Normal TokenRotated") {
		t.Errorf("a token is shown, or no event of the rotation: %q", events)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.Clients = nil })
	w.WantRest(w.R)
	leftOver := w.ShopToken() + w.Setting(clients.SettingKey) + w.Condition(v1alpha1.ConditionClientsReady).Reason
	if leftOver != "" || len(w.Network().Status.Clients) > 0 || len(fakecluster.EventsWith(w.R, "Normal TokenRevoked")) != 1 {
		t.Errorf("after the removal there is %q, or not one event", leftOver)
	}
	if !slices.Equal(w.ReadyPods(), pods) {
		t.Error("a pod has restarted")
	}
}

func TestARevocationDoesNotWaitForOtherProblems(t *testing.T) {
	t.Parallel()
	for name, block := range map[string]func(*fakecluster.ClientCluster){
		"an invalid genesis ends the observation": func(w *fakecluster.ClientCluster) {
			genesis := &corev1.ConfigMap{}
			w.Get(desired.GenesisName(fakecluster.Name), genesis)
			genesis.Data[desired.GenesisFile] = "{"
			w.Must(w.API.Update(w.T.Context(), genesis))
		},
		"every apply fails": func(w *fakecluster.ClientCluster) {
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.LogLevel = "debug" })
			w.Before = func(call string) error {
				if call == "apply" {
					return fakecluster.ErrDown
				}
				return nil
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewClientCluster(t, `{validators: {replicas: 1}, api: {requireToken: true, clients: [{name: shop}]}}`)
			token := w.ShopToken()
			if !w.IsPublished(token) {
				t.Fatal("the token is not published")
			}

			block(w)
			w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.Clients = nil })
			err := w.Reconcile(w.Operator())
			if w.IsPublished(token) || w.ShopToken() != "" || w.Pods()[0].Annotations[clients.PodAnnotation] != "" {
				t.Errorf("the token is not revoked, or the pod not told, after a reconcile with the error %v", err)
			}
		})
	}
}

func TestClientsOfAnOpenAPIGetSecretsAndAWarning(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewClientCluster(t, `{api: {clients: [{name: shop}]}}`)
	w.WantCondition(v1alpha1.ConditionClientsReady, metav1.ConditionTrue, v1alpha1.ReasonTokensNotRequired, "spec.api.requireToken")
	token := w.ShopToken()
	if token == "" || len(fakecluster.EventsWith(w.R, "Warning TokensNotRequired")) != 1 ||
		w.Get(desired.TokenName(fakecluster.Name), &corev1.Secret{}) {
		t.Errorf("the token is %q; want one, a warning and no %s", token, desired.TokenName(fakecluster.Name))
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.API.RequireToken = true })
	w.UntilRolledOut(w.R)
	w.WantCondition(v1alpha1.ConditionClientsReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	if got := desired.TokenSecretOf(&w.Pods()[0].Spec); got != desired.TokenName(fakecluster.Name) || w.ShopToken() != token {
		t.Errorf("with requireToken the pod mounts the Secret %q, or the client has another token", got)
	}
}

func TestANetworkWithoutClientsCostsNoRequestForThem(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, `{validators: {replicas: 1}}`)
	w.Before = func(call string) error {
		if strings.HasSuffix(call, clients.RegistryName(fakecluster.Name)) {
			t.Errorf("the operator calls %s", call)
		}
		return nil
	}
	w.Rounds(r, 1)
}

func TestOnlyARegeneratedAPITokenGetsAWarning(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewClientCluster(t, `{validators: {replicas: 1}, api: {requireToken: true}}`)
	if got := fakecluster.EventsWith(w.R, "Warning TokenRegenerated"); len(got) > 0 {
		t.Errorf("the first token gives %q", got)
	}

	w.DeleteObject(desired.TokenName(fakecluster.Name), &corev1.Secret{})
	w.Rounds(w.R, 2)
	if got := fakecluster.EventsWith(w.R, "Warning TokenRegenerated"); len(got) != 1 || !strings.Contains(got[0], "demo-api-token") {
		t.Errorf("a regenerated token gives %q", got)
	}
}

func TestRequireTokenChangesNoPodThatRequiresOneAlready(t *testing.T) {
	t.Parallel()
	for _, in := range []desired.Input{
		{Network: &v1alpha1.PoSNetwork{}, Private: true},
		{Network: &v1alpha1.PoSNetwork{Spec: v1alpha1.PoSNetworkSpec{API: v1alpha1.APISpec{TokenSecret: "tokens"}}}},
	} {
		before := desired.PodInputs(in)
		in.Network.Spec.API.RequireToken = true
		if desired.PodInputs(in) != before {
			t.Errorf("private: %t, tokenSecret: %q: the pods are replaced", in.Private, in.Network.Spec.API.TokenSecret)
		}
	}
}
