package controllers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/rehearsal"
)

// connectedSpec has everything that reaches the outside, or is reached from there.
const connectedSpec = `{backup: {claimName: books, verify: {}},
	exports: [{name: books, databaseSecret: database}], webhooks: [{name: erp, url: "https://erp.example/"}],
	desks: [{name: finance, accounts: [` + acme + `], ingress: {host: desk.example}, webhook: {urlSecret: chat}}],
	api: {ingress: {host: api.example}},
	service: {type: LoadBalancer}, peering: {type: NodePort, host: peer.example},
	podTemplate: {env: [{name: POSNET_PEERS, value: "other.example:8050"}]}}`

func (w *restorable) wantIsolated(when string) {
	w.t.Helper()
	var cronJobs batchv1.CronJobList
	var ingresses networkingv1.IngressList
	var deployments appsv1.DeploymentList
	var services corev1.ServiceList
	w.must(w.api.List(w.t.Context(), &cronJobs))
	w.must(w.api.List(w.t.Context(), &ingresses))
	w.must(w.api.List(w.t.Context(), &deployments))
	w.must(w.api.List(w.t.Context(), &services))

	if len(cronJobs.Items)+len(ingresses.Items) > 0 {
		w.t.Errorf("%s there are %d CronJobs and %d Ingresses", when, len(cronJobs.Items), len(ingresses.Items))
	}
	for _, d := range deployments.Items {
		if d.Name != deskName {
			w.t.Errorf("%s there is the Deployment %s", when, d.Name)
		}
		if args := fmt.Sprint(d.Spec.Template.Spec.Containers[0].Args); strings.Contains(args, "webhook") {
			w.t.Errorf("%s the desk posts to the chat: %s", when, args)
		}
		w.wantUnmonitored(when, d.Spec.Template.ObjectMeta)
	}
	w.wantUnmonitored(when, w.set().Spec.Template.ObjectMeta)
	for _, s := range services.Items {
		if s.Spec.Type == corev1.ServiceTypeLoadBalancer || s.Spec.Type == corev1.ServiceTypeNodePort {
			w.t.Errorf("%s Service %s has the type %s", when, s.Name, s.Spec.Type)
		}
	}
	for _, v := range w.set().Spec.Template.Spec.Containers[0].Env {
		if v.Name == "POSNET_PEERS" {
			w.t.Errorf("%s the nodes have the peers %s", when, v.Value)
		}
	}
	if peers := w.setting(desired.PeersKey) + w.setting(desired.AnnounceKey) + w.setting(desired.TrustedBlockKey); peers != "" {
		w.t.Errorf("%s the nodes are told of %s", when, peers)
	}
	w.wantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonRehearsal, "")
}

func (w *restorable) wantUnmonitored(when string, pod metav1.ObjectMeta) {
	w.t.Helper()
	if pod.Labels[rehearsal.Label] == "" || strings.Contains(fmt.Sprint(pod.Annotations), "openmetrics") {
		w.t.Errorf("%s a pod is monitored, with %v and %v", when, pod.Labels, pod.Annotations)
	}
}

func TestARehearsalKeepsTheInputsOfItsPods(t *testing.T) {
	t.Parallel()
	n := lostClusterWith(t, `{backup: {claimName: books}, resources: {requests: {cpu: "0.5"}}}`).network()
	inputs := func(n *v1alpha1.PoSNetwork) string {
		return desired.PodInputs(desired.Input{Network: n, Restore: true})
	}
	if inputs(n) != inputs(desired.Isolated(n)) {
		t.Error("an upgrade of the operator would restart the pods of a rehearsal")
	}
}

func TestARehearsalReachesNothingAndNeverBecomesReal(t *testing.T) {
	t.Parallel()
	w := lostClusterWith(t, connectedSpec)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Rehearsal = true })
	w.restoreTreasury()
	w.run(3, time.Second)
	w.wantIsolated("while it restores")
	w.untilRestored()
	w.adoptHeirs(0)
	w.finish()
	w.run(3, time.Second)

	w.wantIsolated("after the recovery")
	w.wantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.wantCondition(v1alpha1.ConditionBooksCurrent, metav1.ConditionFalse, v1alpha1.ReasonRehearsal, "")
	warnings := eventsWith(w.r, "Warning Rehearsal")
	if reason := w.network().Status.Reason; reason != v1alpha1.ReasonRehearsal || len(warnings) != 2 {
		t.Errorf("the reason is %s, after the warnings %q", reason, warnings)
	}
	w.blocksPerRound = 0
	w.wantRest(w.r)

	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil })
	w.run(2, time.Second)
	w.wantIsolated("without spec.restore")

	w.must(w.api.Delete(t.Context(), &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Name: desired.GenesisName(testName), Namespace: testNamespace},
	}))
	w.recreate("")
	w.run(4, time.Second)
	w.wantIsolated("over its volumes alone")

	for ordinal := range int32(4) {
		w.loseVolume(ordinal)
	}
	w.recreate("")
	w.run(2, time.Second)
	w.wantIsolated("over its genesis alone")
}

func TestARehearsalIgnoresThePeersOfItsInvitation(t *testing.T) {
	t.Parallel()
	w := lostClusterWith(t, `{join: {invitation: demo}}`)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Rehearsal = true })
	w.invite(w.genesis, "900 "+hashOfBlock(900).String(), "other.example:8010")
	w.run(1, time.Second)
	w.loseStatus() // as if its first write had failed
	w.run(2, time.Second)

	w.wantIsolated("with an invitation")
	if w.network().Status.Fingerprint == "" {
		t.Errorf("the invitation was not accepted: %+v", w.network().Status.Conditions)
	}
}

func TestARealNetworkRefusesToBecomeARehearsal(t *testing.T) {
	t.Parallel()
	w := &restorable{recoverable: newRecoverable(t, `{backup: {claimName: books, otherChains: Allow}}`)}
	w.setRestore(w.network().Status.GenesisHash)
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Rehearsal = true })

	for _, when := range []string{"while it runs", "over its retained volumes"} {
		w.run(3, time.Second)
		w.wantStalled(v1alpha1.ReasonRestoreRefused, "spec.restore.rehearsal has no effect")
		if status := w.network().Status.Restore; status != nil || !w.runsPod(writerName) {
			t.Errorf("%s the writer has stopped, or status.restore is %+v", when, status)
		}
		w.recreate("")
	}
}
