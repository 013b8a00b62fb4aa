package desired

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/datadog"
)

// This file has what the pods of package companion share with those of nodes.

// ComponentLabel tells the pods of a network apart. Those of nodes have the value "validator".
const ComponentLabel = componentLabel

// BackupComponent is the writer of the backup.
const BackupComponent = "backup"

// ComponentSelector selects the pods of one component of a network, such as "backup".
func ComponentSelector(name, component string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: merged(SelectorLabels(name), map[string]string{componentLabel: component})}
}

// ComponentMeta is the metadata of a component's object, which is deleted with the network.
func ComponentMeta(n *v1alpha1.PoSNetwork, component, name string) metav1.ObjectMeta {
	meta := ownedMeta(n, name)
	meta.Labels[componentLabel] = component
	return meta
}

// ComponentPod is a pod with one container, named as its component, that runs a command of posnet. It has the image,
// the restrictions, the resources and the choice of machines of a node, but none of its volumes and rules of spreading.
// It gets the labels and annotations of added, which may be nil.
func ComponentPod(
	in Input, component string, args []string, added *v1alpha1.CompanionTemplate,
) (corev1.PodTemplateSpec, error) {
	in.Restore = false // the account of spec.restore may read the backup
	node, err := podTemplate(in)
	if err != nil {
		return corev1.PodTemplateSpec{}, err
	}

	c := container(in, component, "/usr/local/bin/posnet")
	c.Args = args
	spec := corev1.PodSpec{
		Containers:                   []corev1.Container{c},
		ServiceAccountName:           node.Spec.ServiceAccountName,
		AutomountServiceAccountToken: new(false),
		EnableServiceLinks:           new(false),
		SecurityContext:              node.Spec.SecurityContext,
		ImagePullSecrets:             node.Spec.ImagePullSecrets,
		NodeSelector:                 node.Spec.NodeSelector,
		Tolerations:                  leavingDeadMachines(node.Spec.Tolerations),
		PriorityClassName:            node.Spec.PriorityClassName,
		SchedulerName:                node.Spec.SchedulerName,
		RuntimeClassName:             node.Spec.RuntimeClassName,
	}
	if machines := node.Spec.Affinity.NodeAffinity; machines != nil {
		spec.Affinity = &corev1.Affinity{NodeAffinity: machines}
	}

	added = cmp.Or(added, &v1alpha1.CompanionTemplate{})
	meta := ComponentMeta(in.Network, component, "")
	labels := merged(meta.Labels, added.Labels, Labels(in.Network.Name), map[string]string{componentLabel: component})
	return corev1.PodTemplateSpec{
		Labels: labels, Annotations: merged(meta.Annotations, added.Annotations),
		Spec: spec,
	}, nil
}

// deadMachineSeconds is how long a component stays on a machine that is not ready. Kubernetes' default is 300.
const deadMachineSeconds = 20

// leavingDeadMachines adds tolerations with that limit. Kubernetes uses the first that matches, so the owner's prevail.
func leavingDeadMachines(declared []corev1.Toleration) []corev1.Toleration {
	all := slices.Clone(declared)
	for _, taint := range []string{corev1.TaintNodeUnreachable, corev1.TaintNodeNotReady} {
		all = append(all, corev1.Toleration{
			Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute,
			TolerationSeconds: new(int64(deadMachineSeconds)),
		})
	}
	return all
}

// OverrideResources puts the owner's values, which may be nil, in place of the defaults in r. A default gives way to a
// value that contradicts it.
func OverrideResources(r corev1.ResourceRequirements, declared *v1alpha1.CompanionResources) {
	if declared == nil {
		return
	}

	//arch:orderless each key has its own entries
	for key, request := range declared.Requests {
		name := corev1.ResourceName(key)
		r.Requests[name] = request
		if limit, limited := r.Limits[name]; limited && limit.Cmp(request) < 0 {
			r.Limits[name] = request
		}
	}

	//arch:orderless each key has its own entries
	for key, limit := range declared.Limits {
		name := corev1.ResourceName(key)
		if limit.IsZero() {
			delete(r.Limits, name)
			continue
		}
		r.Limits[name] = limit
		if _, requested := declared.Requests[key]; !requested && limit.Cmp(r.Requests[name]) < 0 {
			r.Requests[name] = limit
		}
	}
}

// MonitorComponent has the Datadog agent collect the logs of a [ComponentPod], and those of its metrics on
// [PrivatePort] that are named, as in package datadog. Its service tag ends with the component.
func MonitorComponent(in Input, pod *corev1.PodTemplateSpec, metrics []string) {
	if !datadogEnabled(in) {
		return
	}
	c := &pod.Spec.Containers[0]
	labels, _ := datadogMetadata(in)
	const maxLabel = 63
	service := labels[datadog.ServiceTag]
	service = service[:min(len(service), maxLabel-len(c.Name)-1)] + "-" + c.Name
	pod.Labels = merged(pod.Labels, labels, map[string]string{datadog.ServiceTag: service})
	c.Env = append(c.Env, datadogEnv(in)...)

	target := datadog.Target{Network: in.Network.Name, Container: c.Name, Service: service, Port: PrivatePort}
	maps.Copy(pod.Annotations, datadog.ComponentAnnotations(target, metrics))
}

// ComponentPolicies are the NetworkPolicies of a component: one for its pods, and one that admits them to the API of the
// nodes. Each is nil where it is not needed. The clients of the API and the backup's writer also reach servicePort,
// unless that is 0.
func ComponentPolicies(in Input, component string, servicePort int32) (own, atNodes *networkingv1.NetworkPolicySpec) {
	n, spec := in.Network, &in.Network.Spec.NetworkPolicy
	if !enabled(spec.Enabled) {
		return nil, nil
	}

	pods := ComponentSelector(n.Name, component)
	readers := []networkingv1.NetworkPolicyPeer{{NamespaceSelector: cmp.Or(spec.MetricsFrom, &metav1.LabelSelector{})}}
	own = &networkingv1.NetworkPolicySpec{
		PodSelector: *pods,
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
		Ingress: []networkingv1.NetworkPolicyIngressRule{
			{From: append(readers, operatorPods(in.OperatorNamespace)...), Ports: tcp(PrivatePort)},
		},
	}
	switch {
	case servicePort == 0:
	case spec.APIFrom == nil:
		own.Ingress = append(own.Ingress, networkingv1.NetworkPolicyIngressRule{Ports: tcp(servicePort)})
	case len(*spec.APIFrom) > 0: // a rule without peers would admit everyone
		own.Ingress = append(own.Ingress, networkingv1.NetworkPolicyIngressRule{From: policyPeers(*spec.APIFrom), Ports: tcp(servicePort)})
	}
	if servicePort != 0 && spec.APIFrom != nil && n.Spec.Backup != nil {
		writer := []networkingv1.NetworkPolicyPeer{{PodSelector: ComponentSelector(n.Name, BackupComponent)}}
		own.Ingress = append(own.Ingress, networkingv1.NetworkPolicyIngressRule{From: writer, Ports: tcp(servicePort)})
	}
	if spec.Egress != nil {
		own.PolicyTypes = append(own.PolicyTypes, networkingv1.PolicyTypeEgress)
		own.Egress = append(dnsRules(), outsideEgress())
	}

	if spec.APIFrom == nil {
		return own, nil
	}
	return own, &networkingv1.NetworkPolicySpec{
		PodSelector: *podSelector(n.Name),
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
		Ingress: []networkingv1.NetworkPolicyIngressRule{
			{From: []networkingv1.NetworkPolicyPeer{{PodSelector: pods}}, Ports: tcp(APIPort)},
		},
	}
}

// ComponentService leads to the pod of a component, at its port of that name and number. The pod need not be ready: there
// is no other, and it can tell its users what is wrong.
func ComponentService(n *v1alpha1.PoSNetwork, component, name, portName string, number int32) *corev1.Service {
	s := service(n, name, corev1.ServiceSpec{
		Type:                     corev1.ServiceTypeClusterIP,
		PublishNotReadyAddresses: true,
		Ports:                    []corev1.ServicePort{port(portName, corev1.ProtocolTCP, number)},
	})
	s.Labels[componentLabel] = component
	s.Spec.Selector[componentLabel] = component
	return s
}

// NodeAddresses are the addresses of the API of each of the first pods, which resolve also while it is not ready.
func NodeAddresses(in Input, pods int32) (addresses []string) {
	n := in.Network
	for ordinal := range pods {
		host := PodName(n.Name, ordinal) + "." + PeerServiceName(n.Name)
		addresses = append(addresses, serviceAddress(host, n.Namespace, in.ClusterDomain))
	}
	return addresses
}

// NodeDomain is the domain of the hosts of [NodeAddresses].
func NodeDomain(in Input) string {
	address := serviceAddress(PeerServiceName(in.Network.Name), in.Network.Namespace, in.ClusterDomain)
	domain, _, _ := strings.Cut(address, ":")
	return domain
}

// RetainedComponentMeta is the metadata of a component's object that holds data. It outlives the network as the volumes
// of the validators do.
func RetainedComponentMeta(n *v1alpha1.PoSNetwork, component, name string) metav1.ObjectMeta {
	meta := retainedMeta(n, name)
	meta.Labels[componentLabel] = component
	if !Retained(n) {
		meta.OwnerReferences = []metav1.OwnerReference{PlainReference(n)}
	}
	return meta
}

// DeclaredTokenSecret returns the name of the Secret from which new pods read their tokens, or "".
func DeclaredTokenSecret(in Input) string { return tokenSecret(in) }
