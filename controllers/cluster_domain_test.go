package controllers_test

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	defaultDomain = "cluster.local"
	realDomain    = "corp.example"
	domainCommand = "helm upgrade own charts/posnet --namespace ops --reuse-values --set clusterDomain=" + realDomain
)

// dnsCluster has nodes that find each other only in the domains for which its DNS answers.
type dnsCluster struct {
	*fakecluster.Cluster
	r        *controllers.Reconciler
	answers  []string
	detected string
	halted   bool // all nodes wait for validators, whatever their connections
}

// newDNSCluster has an operator with the default domain, and has not reconciled yet.
func newDNSCluster(t *testing.T, spec, detected string, answers ...string) *dnsCluster {
	t.Helper()
	w := &dnsCluster{Cluster: fakecluster.New(t, spec), answers: answers, detected: detected}
	w.Unready = map[int32]bool{}
	w.configure(defaultDomain)
	return w
}

// configure restarts the operator with a domain.
func (w *dnsCluster) configure(domain string) {
	w.r = w.Operator()
	w.r.Nodes = w
	c := &w.r.Config
	c.ClusterDomain, c.DetectedDomain, c.HelmRelease, c.Namespace = domain, w.detected, "own", "ops"
}

func (w *dnsCluster) resolves(pod *corev1.Pod) bool {
	return slices.Contains(w.answers, desired.ClusterDomainOf(&pod.Spec))
}

// waits reports whether a node lacks peers. The only validator of a genesis needs none.
func (w *dnsCluster) waits(host string) bool {
	d, ordinal, err := w.Host(host)
	if err != nil || d.StartedFrom == nil {
		return false
	}
	return w.halted || !w.isConnected(host) && (ordinal > 0 || len(d.StartedFrom.Validators) > 1)
}

func (w *dnsCluster) isConnected(host string) bool {
	pods, _ := w.Running()
	return slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.Status.PodIP == host && w.resolves(&p) })
}

func (w *dnsCluster) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.Cluster.Node(ctx, host)
	if w.waits(host) {
		n.Reason = api.ReasonListening
	}
	return n, err
}

func (w *dnsCluster) Peers(_ context.Context, host, _ string) (chainclient.Peers, error) {
	if w.isConnected(host) {
		return chainclient.Peers{{ID: "another pod"}}, nil
	}
	return nil, nil
}

// run lets rounds of 15 s pass.
func (w *dnsCluster) run(rounds int) {
	w.T.Helper()
	for range rounds {
		w.RunFor(w.r, 1, 15*time.Second)
		for _, p := range w.Pods() {
			ordinal, _ := desired.Ordinal(fakecluster.Name, p.Name)
			w.Unready[ordinal] = w.waits(p.Status.PodIP)
		}
		w.Kubelet()
	}
}

func (w *dnsCluster) wantStable() {
	w.T.Helper()
	if status := w.Network().Status; status.Reason != v1alpha1.ReasonStable {
		w.T.Fatalf("the network is not Stable: %+v", status.Conditions)
	}
	w.WantRest(w.r)
}

func TestAWrongClusterDomainIsNamedAndItsCorrectionHealsTheNetwork(t *testing.T) {
	t.Parallel()
	w := newDNSCluster(t, `{}`, realDomain, realDomain)
	w.run(7)
	w.WantStalled(v1alpha1.ReasonWrongClusterDomain, defaultDomain, domainCommand+";", "--cluster-domain="+realDomain)

	w.configure(realDomain)
	w.run(6)
	w.wantStable()
	config := &corev1.ConfigMap{}
	w.Get(w.Pods()[0].Spec.Volumes[0].ConfigMap.Name, config)
	wantOnlyDomain(t, realDomain, w.Pods(), config)
}

func TestACorrectionHealsAlsoWhereTheRealDomainIsUnknown(t *testing.T) {
	t.Parallel()
	w := newDNSCluster(t, `{}`, "", realDomain)
	w.run(7)
	w.WantNoProblem()

	w.configure(realDomain)
	w.run(6)
	w.wantStable()
}

func TestACorrectionKeepsTheValidatorThatWorks(t *testing.T) {
	t.Parallel()
	w := newDNSCluster(t, fakecluster.OnePod, realDomain, realDomain)
	w.run(6)
	w.wantStable()
	first := w.PodUIDAt(0)

	w.ScaleTo(2)
	w.run(5)
	w.WantStalled(v1alpha1.ReasonWrongClusterDomain, domainCommand)

	w.configure(realDomain)
	w.run(8)
	w.wantStable()
	if w.PodUIDAt(0) != first {
		t.Error("the first validator was restarted")
	}
}

func TestAnotherClusterDomainRestartsNoNetworkThatDoesNotNeedIt(t *testing.T) {
	t.Parallel()
	both := []string{defaultDomain, realDomain}
	for name, c := range map[string]struct {
		spec, detected string
		answers        []string
		next           string
	}{
		"DNS answers for both":       {`{}`, realDomain, both, realDomain},
		"a single validator":         {fakecluster.OnePod, realDomain, []string{realDomain}, realDomain},
		"a mistyped value":           {`{}`, defaultDomain, []string{defaultDomain}, "typo"},
		"the real domain is unknown": {`{}`, "", []string{defaultDomain}, "typo"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newDNSCluster(t, c.spec, c.detected, c.answers...)
			w.run(6)
			w.wantStable()
			pods, generation := w.PodIdentities(), w.Set().Generation

			w.configure(c.next)
			w.run(3)
			w.wantStable()

			w.halted = true // nodes that wait are not enough to blame the domain
			w.run(4)
			w.WantSamePods(pods)
			if w.Set().Generation != generation || w.Network().Status.Reason == v1alpha1.ReasonWrongClusterDomain {
				t.Errorf("the StatefulSet has changed, or the reason is wrong: %s", w.Network().Status.Reason)
			}
		})
	}
}

// wantOnlyDomain checks the domain of each address in some objects.
func wantOnlyDomain(t *testing.T, domain string, objects ...any) {
	t.Helper()
	for _, object := range objects {
		text, err := json.Marshal(object)
		all, right := strings.Count(string(text), ".svc."), strings.Count(string(text), ".svc."+domain)
		if err != nil || all == 0 || right != all {
			t.Errorf("%T has %d addresses, and %d in %s: %v", object, all, right, domain, err)
		}
	}
}

func TestCompanionsFollowAnotherClusterDomainOnlyIfTheyNeedIt(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCompanyCluster(t)
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Backup.PodTemplate = &v1alpha1.CompanionTemplate{Env: []v1alpha1.EnvVar{{Name: "HTTPS_PROXY", Value: "proxy:3128"}}}
	})
	w.Until("the network is well", w.IsWell)
	before := w.CompanionPods()
	configure := func(domain string) {
		w.R.Config.ClusterDomain, w.R.Config.DetectedDomain = domain, realDomain
		w.Round()
		w.Round()
		if now := w.CompanionPods(); !slices.Equal(now, before) {
			t.Fatalf("the domain %s has replaced pods that work: %v, before %v", domain, now, before)
		}
	}
	read := func(name string, o client.Object) any {
		w.Get(name, o)
		return o
	}

	configure("typo")
	wantOnlyDomain(t, defaultDomain, read(fakecluster.VerifierName, &batchv1.CronJob{}))
	configure(realDomain)
	wantOnlyDomain(t, realDomain, read(fakecluster.VerifierName, &batchv1.CronJob{}))

	for _, name := range []string{fakecluster.WriterName, fakecluster.DeskName} {
		pod := &corev1.Pod{}
		w.Get(name, pod)
		pod.Status.ContainerStatuses[0].Ready = false
		w.Must(w.API.Status().Update(t.Context(), pod))
	}
	w.Round()
	wantOnlyDomain(t, realDomain, read(fakecluster.WriterName, &appsv1.Deployment{}), read(fakecluster.DeskName, &appsv1.Deployment{}))
}

func TestTheCompanionOfASingleValidatorGetsTheAdviceOnce(t *testing.T) {
	t.Parallel()
	c := controllers.Config{ClusterDomain: defaultDomain, DetectedDomain: realDomain, HelmRelease: "own", Namespace: "ops"}
	lookup := "lookup demo-0.demo-p2p.default.svc.cluster.local.: no such host"
	status := &v1alpha1.PoSNetworkStatus{Replicas: 1, Conditions: []metav1.Condition{
		{Type: v1alpha1.ConditionBackedUp, Status: metav1.ConditionFalse, Message: lookup + strings.Repeat(".", 900)},
		{Type: v1alpha1.ConditionBooksCurrent, Status: metav1.ConditionFalse, Message: "the database is down"},
	}}
	c.Installation().AdviseCompanionsOnDomain(defaultDomain, status)
	c.Installation().AdviseCompanionsOnDomain(defaultDomain, status)

	backup, books := status.Conditions[0].Message, status.Conditions[1].Message
	if strings.Count(backup, domainCommand) != 1 || len(backup) > problem.MaxMessage || strings.Contains(books, "helm") {
		t.Errorf("the messages are %q and %q", backup, books)
	}
}
