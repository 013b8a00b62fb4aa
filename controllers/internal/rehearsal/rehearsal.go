// Package rehearsal cuts the copy of a network off from the outside systems and the monitoring of its original.
package rehearsal

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/restorerules"
)

const (
	// Label marks the pods of a rehearsal, which the PodMonitor leaves out.
	Label = v1alpha1.Group + "/rehearsal"

	// isolatedMark is an annotation of the copy that [Isolated] returns. No stored object can have a key with a space.
	isolatedMark = "isolated copy"
	// scrapeAnnotation is the convention by which a Prometheus without PodMonitors finds pods.
	scrapeAnnotation = "prometheus.io/scrape"
	// With excludeAnnotation Datadog's agent collects nothing of a pod, also if it collects all logs by default.
	excludeAnnotation = "ad.datadoghq.com/exclude"
)

// Isolated returns a copy of a network without all that a rehearsal must not share with the original, as
// [restorerules.Table] lists it. The caller leaves out the peers of spec.join.
func Isolated(original *v1alpha1.PoSNetwork) *v1alpha1.PoSNetwork {
	fields := recoded[map[string]any](&original.Spec)
	restorerules.Isolate(fields)

	n := original.DeepCopy()
	n.Spec = recoded[v1alpha1.PoSNetworkSpec](fields)
	metav1.SetMetaDataAnnotation(&n.ObjectMeta, isolatedMark, "true")

	for i := range n.Spec.Desks {
		template := cmp.Or(n.Spec.Desks[i].PodTemplate, &v1alpha1.CompanionTemplate{})
		pod := metav1.ObjectMeta{Labels: template.Labels, Annotations: template.Annotations}
		Hide(n, &pod)
		template.Labels, template.Annotations = pod.Labels, pod.Annotations
		n.Spec.Desks[i].PodTemplate = template
	}
	return n
}

// recoded converts between a spec and its JSON. That cannot fail, because the spec was decoded from JSON.
func recoded[T any](from any) (to T) {
	text, err := json.Marshal(from)
	if err != nil {
		panic(fmt.Sprintf("encode a spec: %v", err))
	}

	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&to); err != nil {
		panic(fmt.Sprintf("decode a spec again: %v", err))
	}
	return to
}

// IsIsolated reports whether a network is a result of [Isolated].
func IsIsolated(n *v1alpha1.PoSNetwork) bool { return metav1.HasAnnotation(n.ObjectMeta, isolatedMark) }

// Hide keeps Prometheus and Datadog away from a pod if its network is [Isolated], so that it fires no alert.
func Hide(n *v1alpha1.PoSNetwork, pod *metav1.ObjectMeta) {
	if !IsIsolated(n) {
		return
	}
	metav1.SetMetaDataLabel(pod, Label, "true")
	maps.DeleteFunc(pod.Annotations, func(key, _ string) bool {
		return key == scrapeAnnotation || strings.HasPrefix(key, "ad.datadoghq.com/")
	})
	metav1.SetMetaDataAnnotation(pod, excludeAnnotation, "true")
}
