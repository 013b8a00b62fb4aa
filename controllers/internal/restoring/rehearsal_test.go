package restoring_test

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
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/rehearsal"
)

// connectedSpec has everything that reaches the outside, or is reached from there.
const connectedSpec = `{backup: {claimName: books, verify: {}},
	exports: [{name: books, databaseSecret: database}], webhooks: [{name: erp, url: "https://erp.example/"}],
	desks: [{name: finance, accounts: [` + fakecluster.Acme + `], ingress: {host: desk.example}, webhook: {urlSecret: chat}}],
	api: {ingress: {host: api.example}},
	service: {type: LoadBalancer}, peering: {type: NodePort, host: peer.example},
	podTemplate: {env: [{name: POSNET_PEERS, value: "other.example:8050"}]}}`

func wantIsolated(w *fakecluster.Restorable, when string) {
	w.T.Helper()
	var cronJobs batchv1.CronJobList
	var ingresses networkingv1.IngressList
	var deployments appsv1.DeploymentList
	var services corev1.ServiceList
	w.Must(w.API.List(w.T.Context(), &cronJobs))
	w.Must(w.API.List(w.T.Context(), &ingresses))
	w.Must(w.API.List(w.T.Context(), &deployments))
	w.Must(w.API.List(w.T.Context(), &services))

	if len(cronJobs.Items)+len(ingresses.Items) > 0 {
		w.T.Errorf("%s there are %d CronJobs and %d Ingresses", when, len(cronJobs.Items), len(ingresses.Items))
	}
	for _, d := range deployments.Items {
		if d.Name != fakecluster.DeskName {
			w.T.Errorf("%s there is the Deployment %s", when, d.Name)
		}
		if args := fmt.Sprint(d.Spec.Template.Spec.Containers[0].Args); strings.Contains(args, "webhook") {
			w.T.Errorf("%s the desk posts to the chat: %s", when, args)
		}
		wantUnmonitored(w, when, d.Spec.Template.ObjectMeta)
	}
	wantUnmonitored(w, when, w.Set().Spec.Template.ObjectMeta)
	for _, s := range services.Items {
		if s.Spec.Type == corev1.ServiceTypeLoadBalancer || s.Spec.Type == corev1.ServiceTypeNodePort {
			w.T.Errorf("%s Service %s has the type %s", when, s.Name, s.Spec.Type)
		}
	}
	for _, v := range w.Set().Spec.Template.Spec.Containers[0].Env {
		if v.Name == "POSNET_PEERS" {
			w.T.Errorf("%s the nodes have the peers %s", when, v.Value)
		}
	}
	if peers := w.Setting(desired.PeersKey) + w.Setting(desired.AnnounceKey) + w.Setting(desired.TrustedBlockKey); peers != "" {
		w.T.Errorf("%s the nodes are told of %s", when, peers)
	}
	w.WantCondition(v1alpha1.ConditionBackedUp, metav1.ConditionFalse, v1alpha1.ReasonRehearsal, "")
}

func wantUnmonitored(w *fakecluster.Restorable, when string, pod metav1.ObjectMeta) {
	w.T.Helper()
	if pod.Labels[rehearsal.Label] == "" || strings.Contains(fmt.Sprint(pod.Annotations), "openmetrics") {
		w.T.Errorf("%s a pod is monitored, with %v and %v", when, pod.Labels, pod.Annotations)
	}
}

func TestARehearsalKeepsTheInputsOfItsPods(t *testing.T) {
	t.Parallel()
	n := fakecluster.LostClusterWith(t, `{backup: {claimName: books}, resources: {requests: {cpu: "0.5"}}}`).Network()
	inputs := func(n *v1alpha1.PoSNetwork) string {
		return desired.PodInputs(desired.Input{Network: n, Restore: true})
	}
	if inputs(n) != inputs(desired.Isolated(n)) {
		t.Error("an upgrade of the operator would restart the pods of a rehearsal")
	}
}

func TestARehearsalReachesNothingAndNeverBecomesReal(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostClusterWith(t, connectedSpec)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Rehearsal = true })
	w.RestoreTreasury()
	w.Run(3, time.Second)
	wantIsolated(w, "while it restores")
	w.UntilRestored()
	w.AdoptHeirs(0)
	w.Finish()
	w.Run(3, time.Second)

	wantIsolated(w, "after the recovery")
	w.WantCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	w.WantCondition(v1alpha1.ConditionBooksCurrent, metav1.ConditionFalse, v1alpha1.ReasonRehearsal, "")
	warnings := fakecluster.EventsWith(w.R, "Warning Rehearsal")
	if reason := w.Network().Status.Reason; reason != v1alpha1.ReasonRehearsal || len(warnings) != 2 {
		t.Errorf("the reason is %s, after the warnings %q", reason, warnings)
	}
	w.BlocksPerRound = 0
	w.WantRest(w.R)

	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore = nil })
	w.Run(2, time.Second)
	wantIsolated(w, "without spec.restore")

	w.Must(w.API.Delete(t.Context(), &corev1.ConfigMap{
		Name: desired.GenesisName(fakecluster.Name), Namespace: fakecluster.Namespace,
	}))
	w.Recreate("")
	w.Run(4, time.Second)
	wantIsolated(w, "over its volumes alone")

	for ordinal := range int32(4) {
		w.LoseVolume(ordinal)
	}
	w.Recreate("")
	w.Run(2, time.Second)
	wantIsolated(w, "over its genesis alone")
}

func TestARehearsalIgnoresThePeersOfItsInvitation(t *testing.T) {
	t.Parallel()
	w := fakecluster.LostClusterWith(t, `{join: {invitation: demo}}`)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Rehearsal = true })
	w.Invite(w.ChainGenesis, "900 "+fakecluster.HashOfBlock(900).String(), "other.example:8010")
	w.Run(1, time.Second)
	w.LoseStatus() // as if its first write had failed
	w.Run(2, time.Second)

	wantIsolated(w, "with an invitation")
	if w.Network().Status.Fingerprint == "" {
		t.Errorf("the invitation was not accepted: %+v", w.Network().Status.Conditions)
	}
}

func TestARealNetworkRefusesToBecomeARehearsal(t *testing.T) {
	t.Parallel()
	w := &fakecluster.Restorable{Recoverable: fakecluster.NewRecoverable(t, `{backup: {claimName: books, otherChains: Allow}}`)}
	w.SetRestore(w.Network().Status.GenesisHash)
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Restore.Rehearsal = true })

	for _, when := range []string{"while it runs", "over its retained volumes"} {
		w.Run(3, time.Second)
		w.WantStalled(v1alpha1.ReasonRestoreRefused, "spec.restore.rehearsal has no effect")
		if status := w.Network().Status.Restore; status != nil || !w.RunsPod(fakecluster.WriterName) {
			t.Errorf("%s the writer has stopped, or status.restore is %+v", when, status)
		}
		w.Recreate("")
	}
}
