package controllers

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/desks"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
)

// Metrics in addition to those of controller-runtime.
var (
	register = promauto.With(metrics.Registry)
	// ofNetworks are those with series for each network, labelled by namespace and name.
	ofNetworks []*prometheus.GaugeVec

	networkReady = networkGauge("posnet_operator_network_ready",
		"1 if the network is Ready, else 0.")
	networkHeight = networkGauge("posnet_operator_network_height",
		"Height of the chain as the operator last saw it; live, unlike status.")
	networkOnline = networkGauge("posnet_operator_network_online_stake_ratio",
		"Share of the stake that is online, from 0 to 1.")
	networkDegraded = networkGauge("posnet_operator_network_degraded",
		"1 if something about the network needs attention, else 0.")
	networkCondition = networkGauge("posnet_operator_network_condition",
		"1 while the condition of this type is True, else 0; its reason is a heading of docs/troubleshooting.md.",
		"type", "reason")
	networkDelivery = networkGauge("posnet_operator_network_delivery_current",
		"1 while an export or a webhook is Current, else 0. The component is export-NAME or webhook-NAME.",
		"component", "state")
	networkDesk = networkGauge("posnet_operator_network_desk_serving",
		"1 while a desk is Serving, else 0. The component is desk-NAME.",
		"component", "state")
	networkValidators = networkGauge("posnet_operator_network_validators",
		"Validators that the network declares; 0 while it is stopped.")
	networkDeclaredPod = networkGauge("posnet_operator_network_declared_pod",
		"1 for the pod of each declared validator, whether or not it exists. A stopped network has none.",
		"pod")
	networkChainFault = networkGauge("posnet_operator_network_chain_fault",
		"1 while the network is Degraded for this reason (ChainLost, NodesDisagree), else 0. Absent while unknown.",
		"reason")
	networkValidatorsReady = networkGauge("posnet_operator_network_validators_ready",
		"Validators whose pod is ready and votes.")
	networkValidatorsAbsent = networkGauge("posnet_operator_network_validators_absent",
		"Validators of any owner that are outside of the set, and need only running nodes and new blocks to enter it.")
	networkArchiveMissing = networkGauge("posnet_operator_network_archive_missing_blocks",
		"The largest number of blocks that an archive pod (spec.storage.archives) lacks; 0 if none lacks any.")

	stepErrors = register.NewCounterVec(prometheus.CounterOpts{
		Name: "posnet_operator_step_errors_total",
		Help: "Reconciles that failed, by the failed step.",
	}, []string{"step"})
)

func networkGauge(name, help string, labels ...string) *prometheus.GaugeVec {
	g := register.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, append([]string{"namespace", "name"}, labels...))
	ofNetworks = append(ofNetworks, g)
	return g
}

// updateMetrics exports the status of a network.
func (r *Reconciler) updateMetrics(o *view.Observation, next *v1alpha1.PoSNetworkStatus) {
	r.updateConditionMetrics(o.Network, next)
	if isRehearsal(next.Restore) {
		return
	}
	r.updateCompanionMetrics(o.Network, next)
	updateCertificateMetrics(o.Network, &o.TLS, r.Now)

	set := func(g *prometheus.GaugeVec, value float64) {
		g.WithLabelValues(o.Network.Namespace, o.Network.Name).Set(value)
	}
	declared := desired.Replicas(o.Network)
	if o.Network.Spec.Stopped {
		declared = 0
	}
	r.updateDeclaredPods(o.Network, declared)
	set(networkValidators, float64(declared))
	set(networkValidatorsReady, float64(o.Validators().Ready()))
	set(networkValidatorsAbsent, float64(len(o.Validators().Absentees())))
	set(networkArchiveMissing, float64(o.Cluster().ArchivePods().MissingBlocks()))
	if o.Chain == nil {
		set(networkOnline, 0)
		return
	}
	set(networkHeight, float64(o.Chain.Status.Height))
	if total := o.Chain.Validators.TotalStake; total > 0 {
		set(networkOnline, float64(policy.VotingStake(o.Validators().Online()))/float64(total))
	}
}

// updateConditionMetrics exports the conditions of a network. A rehearsal has no series, so that it fires no alert.
func (r *Reconciler) updateConditionMetrics(n *v1alpha1.PoSNetwork, next *v1alpha1.PoSNetworkStatus) {
	truth := func(kind string) float64 {
		if apimeta.IsStatusConditionTrue(next.Conditions, kind) {
			return 1
		}
		return 0
	}

	m := r.memoryOf(n) // first: it deletes the series of an earlier network with this name
	if isRehearsal(next.Restore) {
		forgetMetrics(types.NamespacedName{Namespace: n.Namespace, Name: n.Name})
		return
	}

	reasons := map[string]string{}
	for _, c := range next.Conditions {
		reasons[c.Type] = c.Reason
		if c.Reason == v1alpha1.ReasonNotConfigured {
			continue // no alert is about what is not meant to run
		}
		networkCondition.WithLabelValues(n.Namespace, n.Name, c.Type, c.Reason).Set(truth(c.Type))
	}
	deleteOutdated(networkCondition, n, m.reasons, reasons)
	m.reasons = reasons

	networkReady.WithLabelValues(n.Namespace, n.Name).Set(truth(v1alpha1.ConditionReady))
	networkDegraded.WithLabelValues(n.Namespace, n.Name).Set(truth(v1alpha1.ConditionDegraded))
	updateChainFaults(n, reasons)
}

// updateChainFaults takes the reason of each condition. A condition's series ends with its reason, which Datadog cannot
// tell from a dead operator. These series report the end of a fault as 0, and only once a node answers.
func updateChainFaults(n *v1alpha1.PoSNetwork, reasons map[string]string) {
	for _, fault := range []string{v1alpha1.ReasonChainLost, v1alpha1.ReasonNodesDisagree} {
		switch {
		case reasons[v1alpha1.ConditionDegraded] == fault:
			networkChainFault.WithLabelValues(n.Namespace, n.Name, fault).Set(1)
		case reasons[v1alpha1.ConditionAvailable] == v1alpha1.ReasonNotYetKnown:
			networkChainFault.DeleteLabelValues(n.Namespace, n.Name, fault)
		default:
			networkChainFault.WithLabelValues(n.Namespace, n.Name, fault).Set(0)
		}
	}
}

// updateDeclaredPods names the pods that should run. Prometheus does not know a Pending one, which has no address.
func (r *Reconciler) updateDeclaredPods(n *v1alpha1.PoSNetwork, declared int32) {
	m := r.memoryOf(n)
	for ordinal := range declared {
		networkDeclaredPod.WithLabelValues(n.Namespace, n.Name, desired.PodName(n.Name, ordinal)).Set(1)
	}
	for ordinal := declared; ordinal < m.declaredPods; ordinal++ {
		networkDeclaredPod.DeleteLabelValues(n.Namespace, n.Name, desired.PodName(n.Name, ordinal))
	}
	m.declaredPods = declared
}

// updateCompanionMetrics exports the state of each export, webhook and desk, also of one whose pod cannot be scraped.
func (r *Reconciler) updateCompanionMetrics(n *v1alpha1.PoSNetwork, next *v1alpha1.PoSNetworkStatus) {
	deliveryStates, deskStates := map[string]string{}, map[string]string{}
	for _, export := range next.Exports {
		deliveryStates["export-"+export.Name] = export.State
	}
	for _, webhook := range next.Webhooks {
		deliveryStates["webhook-"+webhook.Name] = webhook.State
	}
	for _, desk := range next.Desks {
		deskStates[desks.Component(desk.Name)] = desk.State
	}

	m := r.memoryOf(n)
	setStates(networkDelivery, n, deliveryStates, v1alpha1.DeliveryCurrent)
	deleteOutdated(networkDelivery, n, m.deliveryStates, deliveryStates)
	setStates(networkDesk, n, deskStates, v1alpha1.DeskServing)
	deleteOutdated(networkDesk, n, m.deskStates, deskStates)
	m.deliveryStates, m.deskStates = deliveryStates, deskStates
}

// setStates sets the series of each component and its state: to 1 for the healthy state, else to 0.
func setStates(g *prometheus.GaugeVec, n *v1alpha1.PoSNetwork, states map[string]string, healthy string) {
	for component, state := range states {
		value := 0.0
		if state == healthy {
			value = 1
		}
		g.WithLabelValues(n.Namespace, n.Name, component, state).Set(value)
	}
}

// deleteOutdated deletes the series of a network whose two further labels were a key and its value, and are no longer.
func deleteOutdated(g *prometheus.GaugeVec, n *v1alpha1.PoSNetwork, before, now map[string]string) {
	for key, was := range before {
		if value, exists := now[key]; !exists || value != was {
			g.DeleteLabelValues(n.Namespace, n.Name, key, was)
		}
	}
}

func forgetMetrics(n types.NamespacedName) {
	for _, v := range ofNetworks {
		v.DeletePartialMatch(prometheus.Labels{"namespace": n.Namespace, "name": n.Name})
	}
}
