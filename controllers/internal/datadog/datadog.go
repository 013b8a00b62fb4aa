// Package datadog computes the labels and annotations that have the Datadog agent collect the logs and metrics of a pod
// (autodiscovery, annotations v2).
package datadog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Without unreadyAnnotation the agent ignores a pod that is not ready, such as one that starts during a halt.
const unreadyAnnotation = "ad.datadoghq.com/tolerate-unready"

// Unified service tags.
const (
	EnvTag     = "tags.datadoghq.com/env"
	ServiceTag = "tags.datadoghq.com/service"
	VersionTag = "tags.datadoghq.com/version"
)

// Target is a container that the agent monitors.
type Target struct {
	Network   string
	Container string
	Service   string // the value of its ServiceTag
	Port      int    // of its metrics
}

func (t Target) networkTag() string { return "posnet_network:" + t.Network }

// Labels are the tags of a pod. version applies unless the spec has one.
func Labels(d v1alpha1.DatadogSpec, version string) map[string]string {
	labels := map[string]string{ServiceTag: cmp.Or(d.Service, "posnet"), VersionTag: cmp.Or(d.Version, version)}
	if d.Env != "" { // a default would hide the env tag of the agent
		labels[EnvTag] = d.Env
	}
	return labels
}

// NodeAnnotations configure the agent for the container of a node.
func NodeAnnotations(d v1alpha1.DatadogSpec, t Target) map[string]string {
	return annotations(t, instances(d, t))
}

// ComponentAnnotations configure it for another container: for its logs, and for the metrics that are named, without the
// "posnet_" prefix and the "_total" of counters.
func ComponentAnnotations(t Target, metrics []string) map[string]string {
	if len(metrics) == 0 {
		return annotations(t, nil)
	}
	checks := instances(v1alpha1.DatadogSpec{}, t)
	checks[0]["metrics"] = metrics
	return annotations(t, checks)
}

// annotations takes the instances of the openmetrics check. Without any, the agent collects only the logs.
func annotations(t Target, checks []map[string]any) map[string]string {
	prefix := "ad.datadoghq.com/" + t.Container
	logs := []any{map[string]any{"source": "posnet", "service": t.Service, "tags": []string{t.networkTag()}}}
	all := map[string]string{prefix + ".logs": encode(logs)}
	if len(checks) > 0 {
		all[prefix+".checks"] = encode(map[string]any{"openmetrics": map[string]any{"init_config": map[string]any{}, "instances": checks}})
		all[unreadyAnnotation] = "true" // a component is not ready while it is stuck
	}
	return all
}

// instances configure the openmetrics check. Extra metrics have an instance of their own, which sends histograms
// as the series .bucket, .sum and .count: monitors written for version 0.1.0 query those.
func instances(d v1alpha1.DatadogSpec, t Target) []map[string]any {
	standard := map[string]any{
		"openmetrics_endpoint": fmt.Sprintf("http://%%%%host%%%%:%d/metrics", t.Port),
		"namespace":            "posnet",
		"raw_metric_prefix":    "posnet_",
		"metrics":              standardMetrics,
		// Many hosts have a tag "owner" already.
		"rename_labels": map[string]string{"owner": "posnet_owner"},
		// As distributions, Datadog can compute percentiles over all nodes.
		"histogram_buckets_as_distributions": true,
		// The agent adds the pod name. A tag with the endpoint's address would start new series with each restart.
		"tags":            []string{t.networkTag(), "pod_name:%%kube_pod_name%%"},
		"tag_by_endpoint": false,
	}
	names := extraMetrics(d)
	if len(names) == 0 {
		return []map[string]any{standard}
	}

	extra := maps.Clone(standard)
	extra["metrics"] = names
	extra["histogram_buckets_as_distributions"] = false
	return []map[string]any{standard, extra}
}

func encode(plain any) string {
	text, _ := json.Marshal(plain) // maps, lists and strings cannot fail
	return string(text)
}
