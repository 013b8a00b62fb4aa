package desks_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/pkg/program/termination"
)

func TestADeskServesBehindItsServiceWithAGeneratedToken(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	for _, arg := range []string{
		"desk", "--listen=:8060", "--data-dir=/var/lib/posnet/desk", "--accounts=" + fakecluster.Acme + "," + fakecluster.Mill, "--metrics-address=:9464",
		"--token-file=/etc/posnet/secrets/tokens/token", "--address-book=/etc/posnet/config-maps/address-book/book.csv",
		"--genesis-hash=" + w.Network().Status.GenesisHash,
	} {
		w.WantArg(fakecluster.DeskName, arg)
	}

	pod, service := w.CompanionPod(fakecluster.DeskName), &corev1.Service{}
	w.Get(fakecluster.DeskName, service)
	for label, value := range service.Spec.Selector {
		if pod.Labels[label] != value {
			t.Errorf("the Service selects %s=%s, and the pod has %v", label, value, pod.Labels)
		}
	}
	isTarget := func(p corev1.ContainerPort) bool {
		return p.Name == service.Spec.Ports[0].TargetPort.StrVal && p.ContainerPort == 8060
	}
	if !slices.ContainsFunc(pod.Spec.Containers[0].Ports, isTarget) {
		t.Errorf("the Service has the ports %+v, and the pod %+v", service.Spec.Ports, pod.Spec.Containers[0].Ports)
	}

	want := v1alpha1.DeskStatus{Name: "finance", State: v1alpha1.DeskServing, URL: "http://demo-desk-finance.default.svc:8060"}
	if got := w.Network().Status.Desks[0]; got != want {
		t.Errorf("the status is %+v, want %+v", got, want)
	}
	if token, events := w.FirstToken(fakecluster.DeskName), w.EventsAbout("with a new token"); len(token) != 64 || len(events) != 1 {
		t.Errorf("the token has %d characters, and its events are %q", len(token), events)
	}
}

func TestADeskAtRestCausesNoWriteEvenWithANewOperator(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "private: true")
	w.Wait(15 * time.Second)

	before := w.Writes
	w.RestartOperator()
	for range 5 {
		w.Wait(15 * time.Second)
	}
	if w.Writes != before {
		t.Errorf("%d writes", w.Writes-before)
	}
}

func TestADeskGetsNewTokensAndANewAddressBookAtOnceWithoutARestart(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	book := &corev1.ConfigMap{}
	w.Get("payees", book)
	book.Data[v1alpha1.AddressBookKey] += "Mill,pos1c\n"

	for what, change := range map[string]func(){
		"tokens":       func() { w.SetTokens(fakecluster.DeskName, "the-token-of-alice-0123 alice\n") },
		"address book": func() { w.Must(w.API.Update(t.Context(), book)) },
	} {
		before := w.CompanionPod(fakecluster.DeskName)
		change()
		w.Settle()
		if pod := w.CompanionPod(fakecluster.DeskName); pod.UID != before.UID || pod.ResourceVersion == before.ResourceVersion {
			t.Errorf("after a change of the %s, the pod is replaced or not refreshed: %+v", what, pod.ObjectMeta)
		}
	}
}

func TestADeskHasATokenOfTheAPIThatMaySubmit(t *testing.T) {
	t.Parallel()
	const first, second, reader = "the-first-token-0123456789", "the-second-token-0123456789", "the-reader-0123456789 read-only\n"
	w := fakecluster.NewServingDesk(t, "api: {tokenSecret: tokens}")

	for _, x := range []struct{ list, want string }{{second + "\n" + first, first}, {reader + second, second}} {
		w.SetTokens("tokens", x.list)
		w.Settle()
		if got := w.FirstToken(fakecluster.DeskName + "-reader"); got != x.want {
			t.Errorf("with the list %q, the token is %q", x.list, got)
		}
	}

	w.SetTokens("tokens", reader)
	w.Wait(0)
	w.WantDesks(v1alpha1.ReasonFailing, "requires a token that is not read-only")
}

func TestOnlyTheClientsOfTheAPIReachADesk(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	proxy := v1alpha1.PolicyPeer{IPBlock: &v1alpha1.IPBlock{CIDR: "10.0.0.0/24"}}

	for _, x := range []struct {
		apiFrom *[]v1alpha1.PolicyPeer
		want    []string
	}{
		{nil, []string{"everyone"}},
		{&[]v1alpha1.PolicyPeer{proxy}, []string{proxy.IPBlock.CIDR}},
		{&[]v1alpha1.PolicyPeer{}, nil},
	} {
		w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.NetworkPolicy.APIFrom = x.apiFrom })
		w.Wait(0)
		policy := &networkingv1.NetworkPolicy{}
		w.Get(fakecluster.DeskName, policy)

		var admitted []string
		for _, rule := range policy.Spec.Ingress {
			switch {
			case rule.Ports[0].Port.IntVal != 8060:
			case len(rule.From) == 0:
				admitted = append(admitted, "everyone")
			default:
				admitted = append(admitted, rule.From[0].IPBlock.CIDR)
			}
		}
		if !slices.Equal(admitted, x.want) {
			t.Errorf("the policy admits %q, want %q", admitted, x.want)
		}
	}
}

func TestTheIngressOfADeskWaitsForItsCertificateAndRestartsNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	pod := w.CompanionPod(fakecluster.DeskName)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Desks[0].Ingress = &v1alpha1.IngressSpec{Host: "desk.example.com", TLSSecretName: "desk-tls"}
	})
	w.Settle()
	w.WantDesks(v1alpha1.ReasonNotYetKnown, "Secret desk-tls does not exist")
	w.Wait(3 * time.Minute)
	w.WantDesks(v1alpha1.ReasonFailing, "Secret desk-tls does not exist")

	w.PutSecret("desk-tls", nil)
	w.Wait(0)
	w.WantDesks(v1alpha1.ReasonReady, "")
	ingress := &networkingv1.Ingress{}
	w.Get(fakecluster.DeskName, ingress)
	backend := ingress.Spec.Rules[0].HTTP.Paths[0].Backend.Service
	if url := w.Network().Status.Desks[0].URL; url != "https://desk.example.com" || backend.Name != fakecluster.DeskName ||
		backend.Port.Name != "http" {
		t.Errorf("the URL is %s, and the backend %+v", url, backend)
	}

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].Ingress = nil })
	w.Settle()
	if w.Get(fakecluster.DeskName, ingress) || w.CompanionPod(fakecluster.DeskName).UID != pod.UID {
		t.Error("the Ingress stays, or the pod was replaced")
	}
}

func TestAFailingDeskNamesFieldsAndAffectsNoOtherCondition(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	w.EventsAbout("") // those so far

	w.Crash(fakecluster.DeskName, "--address-book: line 2 has no address")
	w.Wait(0)
	w.WantDesks(v1alpha1.ReasonFailing, "spec.desks[].addressBookConfigMap: line 2")
	w.Fail(fakecluster.DeskName, termination.With(errors.New("no desk"), termination.Reason{Code: termination.UnknownUsage}))
	w.Wait(0)
	w.WantDesks(v1alpha1.ReasonFailing, "set spec.image")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].TokenSecret = "database" })
	w.Wait(0)
	w.WantDesks(v1alpha1.ReasonFailing, `Secret database has no key "token"`)

	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
	if events := w.EventsAbout("desk finance"); !slices.Equal(events, []string{"Warning Failing"}) {
		t.Errorf("the events are %q", events)
	}
}

func TestAnUnreadyDeskFailsAfterThreeMinutesAlsoAcrossOperators(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	w.SetContainer(fakecluster.DeskName, corev1.ContainerStatus{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}})
	w.Wait(0)
	w.Wait(2 * time.Minute)
	w.WantDesks(v1alpha1.ReasonNotYetKnown, "kubectl -n default logs deployment/"+fakecluster.DeskName)

	w.RestartOperator()
	w.Wait(time.Minute)
	w.WantDesks(v1alpha1.ReasonFailing, "is not ready")
}

func TestADeskOnALostMachineDoesNotServe(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	pod := w.CompanionPod(fakecluster.DeskName)
	fakecluster.SetPodCondition(pod, corev1.PodReady, false, w.Clock, "", "")
	w.Must(w.API.Status().Update(t.Context(), pod))
	w.Wait(0)
	w.WantDesks(v1alpha1.ReasonNotYetKnown, "is not ready")
}

func TestRemovingADeskKeepsItsRequestsAndTokens(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Desks[0].Ingress = &v1alpha1.IngressSpec{Host: "desk.example.com"}
	})
	w.Settle()
	token := w.FirstToken(fakecluster.DeskName)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks = nil })
	w.Settle()
	for _, o := range []client.Object{&appsv1.Deployment{}, &corev1.Service{}, &networkingv1.Ingress{}, &networkingv1.NetworkPolicy{}} {
		if w.Get(fakecluster.DeskName, o) {
			t.Errorf("%s stays", kube.ObjectName(o))
		}
	}
	claim := &corev1.PersistentVolumeClaim{}
	if !w.Get(fakecluster.DeskName, claim) || len(claim.OwnerReferences) > 0 || w.FirstToken(fakecluster.DeskName) != token {
		t.Errorf("the token has changed, or the claim is %+v", claim.ObjectMeta)
	}
	if s := w.Network().Status; s.Desks != nil || w.Condition(v1alpha1.ConditionDesksReady).Type != "" {
		t.Errorf("the status is %+v", s)
	}
}

func TestADeskDoesNotUseTheClaimOfAnotherChain(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	claim := &corev1.PersistentVolumeClaim{}
	w.Get(fakecluster.DeskName, claim)
	claim.Annotations[desired.GenesisHashAnnotation] = "other"
	w.Must(w.API.Update(t.Context(), claim))

	w.Settle()
	w.WantDesks(v1alpha1.ReasonFailing, "has requests on another chain: rename the desk")
	if w.Get(fakecluster.DeskName, &corev1.Pod{}) {
		t.Error("a pod uses the claim")
	}
}

func TestADeskStopsWithTheNetworkAndAPauseChangesNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.Settle()
	w.WantDesks(v1alpha1.ReasonStopped, "")
	if w.Get(fakecluster.DeskName, &corev1.Pod{}) {
		t.Error("its pod runs")
	}

	writes := w.Writes
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused, n.Spec.Desks[0].Name = true, "other" })
	w.Wait(0)
	if w.Writes != writes+1 {
		t.Errorf("%d writes during a pause, want that of the status", w.Writes-writes)
	}
}

func TestADeskIsNotKnownToServeWhileTheNetworkCannotBeObserved(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")
	genesis := &corev1.ConfigMap{}
	w.DeleteObject(desired.GenesisName(fakecluster.Name), genesis)
	genesis.ResourceVersion, genesis.BinaryData, genesis.Data = "", nil, map[string]string{"genesis.json": "damaged"}
	w.Must(w.API.Create(t.Context(), genesis))

	w.Wait(time.Minute)
	w.WantDesks(v1alpha1.ReasonNotYetKnown, "cannot check")
	if !w.Get(fakecluster.DeskName, &appsv1.Deployment{}) {
		t.Error("its Deployment is deleted")
	}
}

func TestADeskBehindAGatewayHasLinksInItsMessagesAndItsURLInTheStatus(t *testing.T) {
	t.Parallel()
	const public = "https://pay.example.com/finance/"
	const desk = `{name: finance, accounts: [` + fakecluster.Acme + `], url: "` + public + `", webhook: {urlSecret: chat}}`
	w := fakecluster.DeskCluster{BooksCluster: fakecluster.NewBooksCluster(t, `{validators: {replicas: 1}, desks: [`+desk+`]}`)}
	w.PutSecret("chat", map[string]string{v1alpha1.WebhookURLKey: "https://chat.example.com/secret"})
	w.Settle()

	w.WantArg(fakecluster.DeskName, "--public-url="+public)
	if got := w.Network().Status.Desks[0].URL; got != public || w.Get(fakecluster.DeskName, &networkingv1.Ingress{}) {
		t.Errorf("the status has the URL %s, or the desk has an Ingress", got)
	}
}

func TestADeskReadsItsWebhookFromASecretAndMayReachIt(t *testing.T) {
	t.Parallel()
	const desk = `{name: finance, accounts: [` + fakecluster.Acme + `], ingress: {host: desk.example.com},
  webhook: {urlSecret: chat, format: Teams}}`
	w := fakecluster.DeskCluster{BooksCluster: fakecluster.NewBooksCluster(t,
		`{validators: {replicas: 1}, networkPolicy: {egress: {}}, desks: [`+desk+`]}`)}
	w.WantDesks(v1alpha1.ReasonFailing, "Secret chat does not exist")

	w.Must(w.API.Create(t.Context(), &corev1.Secret{
		Namespace: fakecluster.Namespace, Name: "chat",
		Data: map[string][]byte{v1alpha1.WebhookURLKey: []byte("https://chat.example.com/secret")},
	}))
	w.Settle()
	w.WantDesks(v1alpha1.ReasonReady, "")
	for _, arg := range []string{
		"--webhook-url-file=/etc/posnet/secrets/webhook/url", "--webhook-format=teams", "--public-url=https://desk.example.com",
	} {
		w.WantArg(fakecluster.DeskName, arg)
	}

	policy := &networkingv1.NetworkPolicy{}
	w.Get(fakecluster.DeskName, policy)
	isAllOfTCP := func(rule networkingv1.NetworkPolicyEgressRule) bool {
		return len(rule.To) == 0 && rule.Ports[0].Port == nil && *rule.Ports[0].Protocol == corev1.ProtocolTCP
	}
	if !slices.ContainsFunc(policy.Spec.Egress, isAllOfTCP) {
		t.Errorf("the desk may reach only %+v", policy.Spec.Egress)
	}
}

// The tests of hack/monitoring check the monitors against this file.
func TestTheDatadogCheckOfADeskIsTheGoldenOne(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewServingDesk(t, "")

	const annotation = "ad.datadoghq.com/desk-finance.checks"
	got := fmt.Sprintf("%s: '%s'\n", annotation, w.CompanionPod(fakecluster.DeskName).Annotations[annotation])
	golden.Check(t, "../../testdata/desk-annotations.yaml", got)
}
