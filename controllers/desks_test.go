package controllers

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
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/termination"
)

// Two addresses with valid checksums.
const (
	acme = "pos132yw8ht5p8cetl2jmvknewjawt9xwzdlrk2pyxlnwjyqrdq0dawqz2t6gu"
	mill = "pos132r4llc7kwz9z4m6e4d0aeq9g4jk3htu38sfpp36q4tmc7h5nutsw77840"
)

const deskName = testName + "-desk-finance"

// deskCluster is a cluster that also runs the pod of one desk.
type deskCluster struct{ *booksCluster }

// newServingDesk has a desk with an address book. more are further fields of the spec.
func newServingDesk(t *testing.T, more string) deskCluster {
	t.Helper()
	const desk = `desks: [{name: finance, accounts: [` + acme + `, ` + mill + `], addressBookConfigMap: payees}]`
	w := deskCluster{newBooksCluster(t, `{validators: {replicas: 1}, `+desk+`, `+more+`}`)}
	w.wantDesks(v1alpha1.ReasonFailing, "ConfigMap payees does not exist")

	w.must(w.api.Create(t.Context(), &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: "payees"},
		Data:       map[string]string{v1alpha1.AddressBookKey: "name,address\n"},
	}))
	w.settle()
	w.wantDesks(v1alpha1.ReasonReady, "")
	return w
}

func (w deskCluster) settle() {
	w.t.Helper()
	for range 3 {
		w.wait(0)
		w.kubernetes()
		w.runPod(deskName)
	}
	w.wait(0)
}

func (w deskCluster) wantDesks(reason, text string) {
	w.t.Helper()
	status := metav1.ConditionUnknown
	switch reason {
	case v1alpha1.ReasonReady:
		status = metav1.ConditionTrue
	case v1alpha1.ReasonFailing:
		status = metav1.ConditionFalse
	}
	w.wantCondition(v1alpha1.ConditionDesksReady, status, reason, text)
}

func (w deskCluster) setTokens(name, list string) {
	w.t.Helper()
	secret := &corev1.Secret{}
	w.get(name, secret)
	secret.Data[desired.TokenKey] = []byte(list)
	w.must(w.api.Update(w.t.Context(), secret))
}

func (w deskCluster) firstToken(name string) string {
	w.t.Helper()
	secret := &corev1.Secret{}
	w.get(name, secret)
	return tokenfile.First(secret.Data[desired.TokenKey])
}

func TestADeskServesBehindItsServiceWithAGeneratedToken(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	for _, arg := range []string{
		"desk", "--listen=:8060", "--data-dir=/var/lib/posnet/desk", "--accounts=" + acme + "," + mill, "--metrics-address=:9464",
		"--token-file=/etc/posnet/secrets/tokens/token", "--address-book=/etc/posnet/config-maps/address-book/book.csv",
		"--genesis-hash=" + w.network().Status.GenesisHash,
	} {
		w.wantArg(deskName, arg)
	}

	pod, service := w.companionPod(deskName), &corev1.Service{}
	w.get(deskName, service)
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
	if got := w.network().Status.Desks[0]; got != want {
		t.Errorf("the status is %+v, want %+v", got, want)
	}
	if token, events := w.firstToken(deskName), w.eventsAbout("with a new token"); len(token) != 64 || len(events) != 1 {
		t.Errorf("the token has %d characters, and its events are %q", len(token), events)
	}
}

func TestADeskAtRestCausesNoWriteEvenWithANewOperator(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "private: true")
	w.wait(15 * time.Second)

	before := w.writes
	w.restartOperator()
	for range 5 {
		w.wait(15 * time.Second)
	}
	if w.writes != before {
		t.Errorf("%d writes", w.writes-before)
	}
}

func TestADeskGetsNewTokensAndANewAddressBookAtOnceWithoutARestart(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	book := &corev1.ConfigMap{}
	w.get("payees", book)
	book.Data[v1alpha1.AddressBookKey] += "Mill,pos1c\n"

	for what, change := range map[string]func(){
		"tokens":       func() { w.setTokens(deskName, "the-token-of-alice-0123 alice\n") },
		"address book": func() { w.must(w.api.Update(t.Context(), book)) },
	} {
		before := w.companionPod(deskName)
		change()
		w.settle()
		if pod := w.companionPod(deskName); pod.UID != before.UID || pod.ResourceVersion == before.ResourceVersion {
			t.Errorf("after a change of the %s, the pod is replaced or not refreshed: %+v", what, pod.ObjectMeta)
		}
	}
}

func TestADeskHasATokenOfTheAPIThatMaySubmit(t *testing.T) {
	t.Parallel()
	const first, second, reader = "the-first-token-0123456789", "the-second-token-0123456789", "the-reader-0123456789 read-only\n"
	w := newServingDesk(t, "api: {tokenSecret: tokens}")

	for _, x := range []struct{ list, want string }{{second + "\n" + first, first}, {reader + second, second}} {
		w.setTokens("tokens", x.list)
		w.settle()
		if got := w.firstToken(deskName + "-reader"); got != x.want {
			t.Errorf("with the list %q, the token is %q", x.list, got)
		}
	}

	w.setTokens("tokens", reader)
	w.wait(0)
	w.wantDesks(v1alpha1.ReasonFailing, "requires a token that is not read-only")
}

func TestOnlyTheClientsOfTheAPIReachADesk(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	proxy := v1alpha1.PolicyPeer{IPBlock: &v1alpha1.IPBlock{CIDR: "10.0.0.0/24"}}

	for _, x := range []struct {
		apiFrom *[]v1alpha1.PolicyPeer
		want    []string
	}{
		{nil, []string{"everyone"}},
		{&[]v1alpha1.PolicyPeer{proxy}, []string{proxy.IPBlock.CIDR}},
		{&[]v1alpha1.PolicyPeer{}, nil},
	} {
		w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.NetworkPolicy.APIFrom = x.apiFrom })
		w.wait(0)
		policy := &networkingv1.NetworkPolicy{}
		w.get(deskName, policy)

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
	w := newServingDesk(t, "")
	pod := w.companionPod(deskName)
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Desks[0].Ingress = &v1alpha1.IngressSpec{Host: "desk.example.com", TLSSecretName: "desk-tls"}
	})
	w.settle()
	w.wantDesks(v1alpha1.ReasonNotYetKnown, "Secret desk-tls does not exist")
	w.wait(3 * time.Minute)
	w.wantDesks(v1alpha1.ReasonFailing, "Secret desk-tls does not exist")

	w.putSecret("desk-tls", nil)
	w.wait(0)
	w.wantDesks(v1alpha1.ReasonReady, "")
	ingress := &networkingv1.Ingress{}
	w.get(deskName, ingress)
	backend := ingress.Spec.Rules[0].HTTP.Paths[0].Backend.Service
	if url := w.network().Status.Desks[0].URL; url != "https://desk.example.com" || backend.Name != deskName || backend.Port.Name != "http" {
		t.Errorf("the URL is %s, and the backend %+v", url, backend)
	}

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].Ingress = nil })
	w.settle()
	if w.get(deskName, ingress) || w.companionPod(deskName).UID != pod.UID {
		t.Error("the Ingress stays, or the pod was replaced")
	}
}

func TestAFailingDeskNamesFieldsAndAffectsNoOtherCondition(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	w.eventsAbout("") // those so far

	w.crash(deskName, "--address-book: line 2 has no address")
	w.wait(0)
	w.wantDesks(v1alpha1.ReasonFailing, "spec.desks[].addressBookConfigMap: line 2")
	w.fail(deskName, termination.With(errors.New("no desk"), termination.Reason{Code: termination.UnknownUsage}))
	w.wait(0)
	w.wantDesks(v1alpha1.ReasonFailing, "set spec.image")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks[0].TokenSecret = "database" })
	w.wait(0)
	w.wantDesks(v1alpha1.ReasonFailing, `Secret database has no key "token"`)

	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
	if events := w.eventsAbout("desk finance"); !slices.Equal(events, []string{"Warning Failing"}) {
		t.Errorf("the events are %q", events)
	}
}

func TestAnUnreadyDeskFailsAfterThreeMinutesAlsoAcrossOperators(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	w.setContainer(deskName, corev1.ContainerStatus{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}})
	w.wait(0)
	w.wait(2 * time.Minute)
	w.wantDesks(v1alpha1.ReasonNotYetKnown, "kubectl -n default logs deployment/"+deskName)

	w.restartOperator()
	w.wait(time.Minute)
	w.wantDesks(v1alpha1.ReasonFailing, "is not ready")
}

func TestADeskOnALostMachineDoesNotServe(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	pod := w.companionPod(deskName)
	setPodCondition(pod, corev1.PodReady, false, w.clock, "", "")
	w.must(w.api.Status().Update(t.Context(), pod))
	w.wait(0)
	w.wantDesks(v1alpha1.ReasonNotYetKnown, "is not ready")
}

func TestRemovingADeskKeepsItsRequestsAndTokens(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	w.edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Desks[0].Ingress = &v1alpha1.IngressSpec{Host: "desk.example.com"}
	})
	w.settle()
	token := w.firstToken(deskName)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Desks = nil })
	w.settle()
	for _, o := range []client.Object{&appsv1.Deployment{}, &corev1.Service{}, &networkingv1.Ingress{}, &networkingv1.NetworkPolicy{}} {
		if w.get(deskName, o) {
			t.Errorf("%s stays", kube.ObjectName(o))
		}
	}
	claim := &corev1.PersistentVolumeClaim{}
	if !w.get(deskName, claim) || len(claim.OwnerReferences) > 0 || w.firstToken(deskName) != token {
		t.Errorf("the token has changed, or the claim is %+v", claim.ObjectMeta)
	}
	if s := w.network().Status; s.Desks != nil || w.condition(v1alpha1.ConditionDesksReady).Type != "" {
		t.Errorf("the status is %+v", s)
	}
}

func TestADeskDoesNotUseTheClaimOfAnotherChain(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	claim := &corev1.PersistentVolumeClaim{}
	w.get(deskName, claim)
	claim.Annotations[desired.GenesisHashAnnotation] = "other"
	w.must(w.api.Update(t.Context(), claim))

	w.settle()
	w.wantDesks(v1alpha1.ReasonFailing, "has requests on another chain: rename the desk")
	if w.get(deskName, &corev1.Pod{}) {
		t.Error("a pod uses the claim")
	}
}

func TestADeskStopsWithTheNetworkAndAPauseChangesNothing(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Stopped = true })
	w.settle()
	w.wantDesks(v1alpha1.ReasonStopped, "")
	if w.get(deskName, &corev1.Pod{}) {
		t.Error("its pod runs")
	}

	writes := w.writes
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Paused, n.Spec.Desks[0].Name = true, "other" })
	w.wait(0)
	if w.writes != writes+1 {
		t.Errorf("%d writes during a pause, want that of the status", w.writes-writes)
	}
}

func TestADeskIsNotKnownToServeWhileTheNetworkCannotBeObserved(t *testing.T) {
	t.Parallel()
	w := newServingDesk(t, "")
	genesis := &corev1.ConfigMap{}
	w.deleteObject(desired.GenesisName(testName), genesis)
	genesis.ResourceVersion, genesis.BinaryData, genesis.Data = "", nil, map[string]string{"genesis.json": "damaged"}
	w.must(w.api.Create(t.Context(), genesis))

	w.wait(time.Minute)
	w.wantDesks(v1alpha1.ReasonNotYetKnown, "cannot check")
	if !w.get(deskName, &appsv1.Deployment{}) {
		t.Error("its Deployment is deleted")
	}
}

func TestADeskBehindAGatewayHasLinksInItsMessagesAndItsURLInTheStatus(t *testing.T) {
	t.Parallel()
	const public = "https://pay.example.com/finance/"
	const desk = `{name: finance, accounts: [` + acme + `], url: "` + public + `", webhook: {urlSecret: chat}}`
	w := deskCluster{newBooksCluster(t, `{validators: {replicas: 1}, desks: [`+desk+`]}`)}
	w.putSecret("chat", map[string]string{v1alpha1.WebhookURLKey: "https://chat.example.com/secret"})
	w.settle()

	w.wantArg(deskName, "--public-url="+public)
	if got := w.network().Status.Desks[0].URL; got != public || w.get(deskName, &networkingv1.Ingress{}) {
		t.Errorf("the status has the URL %s, or the desk has an Ingress", got)
	}
}

func TestADeskReadsItsWebhookFromASecretAndMayReachIt(t *testing.T) {
	t.Parallel()
	const desk = `{name: finance, accounts: [` + acme + `], ingress: {host: desk.example.com},
  webhook: {urlSecret: chat, format: Teams}}`
	w := deskCluster{newBooksCluster(t, `{validators: {replicas: 1}, networkPolicy: {egress: {}}, desks: [`+desk+`]}`)}
	w.wantDesks(v1alpha1.ReasonFailing, "Secret chat does not exist")

	w.must(w.api.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: testNamespace, Name: "chat"},
		Data:       map[string][]byte{v1alpha1.WebhookURLKey: []byte("https://chat.example.com/secret")},
	}))
	w.settle()
	w.wantDesks(v1alpha1.ReasonReady, "")
	for _, arg := range []string{
		"--webhook-url-file=/etc/posnet/secrets/webhook/url", "--webhook-format=teams", "--public-url=https://desk.example.com",
	} {
		w.wantArg(deskName, arg)
	}

	policy := &networkingv1.NetworkPolicy{}
	w.get(deskName, policy)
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
	w := newServingDesk(t, "")

	const annotation = "ad.datadoghq.com/desk-finance.checks"
	got := fmt.Sprintf("%s: '%s'\n", annotation, w.companionPod(deskName).Annotations[annotation])
	golden.Check(t, "testdata/desk-annotations.yaml", got)
}
