package plugin

import (
	"context"
	"slices"
	"strings"
	"time"
)

// operatorState says whether an operator keeps the status of a network current. The status itself cannot tell, because
// an operator at rest writes nothing.
type operatorState string

const (
	operatorRunning operatorState = "Running"
	operatorDown    operatorState = "NotRunning"
	operatorUnknown operatorState = "Unknown" // usually, the user may not list its pods
)

// operatorSelector matches the pods of the chart and of config/manager.
const operatorSelector = "--selector=app.kubernetes.io/name=posnet,app.kubernetes.io/component=operator"

// findOperator looks for a ready operator that watches the namespace.
func (c *cluster) findOperator(ctx context.Context) operatorState {
	ifNone := operatorDown
	pods, err := c.listPods(ctx, operatorSelector, "--all-namespaces")
	if err != nil {
		// The namespace may have an operator of its own. Finding none there proves nothing.
		ifNone = operatorUnknown
		pods, _ = c.listPods(ctx, operatorSelector)
	}

	for _, p := range pods {
		watched := p.watchedNamespaces()
		if p.isReady() && (len(watched) == 0 || slices.Contains(watched, c.namespace)) {
			return operatorRunning
		}
	}
	return ifNone
}

// listedPod is what the plugin reads of a Pod.
type listedPod struct {
	Metadata struct {
		Name, Namespace   string
		DeletionTimestamp time.Time
	}
	Spec struct {
		Containers []struct {
			Args []string
			Env  []struct {
				Name, Value string
				ValueFrom   struct{ FieldRef struct{ FieldPath string } }
			}
		}
	}
	Status struct{ Conditions []condition }
}

func (c *cluster) listPods(ctx context.Context, flags ...string) ([]listedPod, error) {
	ctx, cancel := context.WithTimeout(ctx, liveTimeout)
	defer cancel()

	var list struct{ Items []listedPod }
	err := c.kubectlJSON(ctx, &list, append([]string{"get", "pods", "--output=json"}, flags...)...)
	return list.Items, err
}

func (p *listedPod) isReady() bool {
	return p.Metadata.DeletionTimestamp.IsZero() && slices.ContainsFunc(p.Status.Conditions, func(k condition) bool {
		return k.Type == "Ready" && k.Status == "True"
	})
}

// watchedNamespaces reads the setting of an operator's pod. It is empty if the operator watches all namespaces.
func (p *listedPod) watchedNamespaces() []string {
	const flag, variable = "--watch-namespaces", "POSNET_OPERATOR_WATCH_NAMESPACES"
	var names string
	for _, container := range p.Spec.Containers {
		for i, arg := range container.Args {
			value, hasValue := strings.CutPrefix(arg, flag+"=")
			if hasValue || (i > 0 && container.Args[i-1] == flag) {
				names += "," + value
			}
		}

		for _, env := range container.Env {
			if env.ValueFrom.FieldRef.FieldPath == "metadata.namespace" {
				env.Value = p.Metadata.Namespace
			}
			if env.Name == variable && names == "" { // a flag wins
				names = env.Value
			}
			names = strings.ReplaceAll(names, "$("+env.Name+")", env.Value)
		}
	}
	return strings.FieldsFunc(names, func(r rune) bool { return r == ',' })
}
