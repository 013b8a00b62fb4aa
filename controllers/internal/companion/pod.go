package companion

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/posnet/posnet/controllers/desired"
)

// portName is the name of [Spec].Port.
const portName = "http"

// nodeFlag begins the argument with the addresses of the nodes.
const nodeFlag = "--node="

// podTemplate is the pod of a companion, without what comes from the operator's own objects. nodes may be empty.
func podTemplate(in desired.Input, spec *Spec, nodes []string) (*corev1.PodTemplateSpec, error) {
	args := slices.Clone(spec.Args)
	if len(nodes) > 0 {
		args = append(args, nodeFlag+strings.Join(nodes, ","))
	}
	if spec.MetricsPort != "" {
		args = append(args, fmt.Sprintf("--metrics-address=:%d", desired.PrivatePort), "--log-format=json")
	}

	pod, err := desired.ComponentPod(in, spec.Name, args, spec.Template)
	if err != nil {
		return nil, err
	}
	pod.Spec.ServiceAccountName = cmp.Or(spec.ServiceAccount, pod.Spec.ServiceAccountName)
	pod.Spec.Volumes = slices.Clone(spec.Volumes)

	c := &pod.Spec.Containers[0]
	c.Env = slices.Clone(spec.Env)
	c.VolumeMounts = slices.Clone(spec.Mounts)
	c.Resources = spec.Resources.within(c.Resources.Limits)
	if spec.Template != nil {
		desired.OverrideResources(c.Resources, spec.Template.Resources)
	}
	desired.OverrideResources(c.Resources, spec.OwnResources)
	if spec.MetricsPort != "" {
		c.Ports = []corev1.ContainerPort{{Name: spec.MetricsPort, ContainerPort: desired.PrivatePort, Protocol: corev1.ProtocolTCP}}
		c.ReadinessProbe = probe(spec.MetricsPort, "/readyz", 2)
		c.LivenessProbe = probe(spec.MetricsPort, "/healthz", 20)
	}
	if spec.Port != 0 {
		c.Ports = append(c.Ports, corev1.ContainerPort{Name: portName, ContainerPort: spec.Port, Protocol: corev1.ProtocolTCP})
	}

	if spec.Beside != "" {
		other := desired.ComponentSelector(in.Network.Name, spec.Beside)
		pod.Spec.Affinity = cmp.Or(pod.Spec.Affinity, &corev1.Affinity{})
		pod.Spec.Affinity.PodAffinity = &corev1.PodAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
				{TopologyKey: corev1.LabelHostname, LabelSelector: other},
			},
		}
	}
	desired.MonitorComponent(in, &pod, spec.Metrics)
	return &pod, nil
}

func probe(port, path string, periodSeconds int32) *corev1.Probe {
	get := &corev1.HTTPGetAction{Path: path, Port: intstr.FromString(port), Scheme: corev1.URISchemeHTTP}
	return &corev1.Probe{
		HTTPGet:       get,
		PeriodSeconds: periodSeconds, TimeoutSeconds: 5, FailureThreshold: 3, SuccessThreshold: 1,
	}
}

func mountFiles(pod *corev1.PodSpec, configMap string) {
	source := &corev1.ConfigMapVolumeSource{
		Name: configMap, DefaultMode: new(int32(0o444)),
	}
	mount(pod, "files", FilesDir, corev1.VolumeSource{ConfigMap: source})
}

func mount(pod *corev1.PodSpec, name, dir string, source corev1.VolumeSource) {
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: name, VolumeSource: source})

	c := &pod.Containers[0]
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: dir, ReadOnly: true})
}
