package workload

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
)

// exceededQuota precedes the name of the quota in a refusal. Only the message tells that cause from an admission policy.
const exceededQuota = "exceeded quota: "

func isQuotaRefusal(message string) bool { return strings.Contains(message, exceededQuota) }

// quotaShortage names the limits that are too low to give all pods the resources of want; empty if there is none. A
// quota with scopes may not apply to these pods, so it counts only if the refusal of the dry run names it.
func (s *Syncer) quotaShortage(ctx context.Context, in *Input, want *appsv1.StatefulSet, refusal string) (string, error) {
	var quotas corev1.ResourceQuotaList
	err := s.Objects.APIReader.List(ctx, &quotas, client.InNamespace(in.Network.Namespace))
	if kube.LacksRight(err) {
		return refusal, nil // with a role that was copied from 0.7.0, the dry run decides alone
	}
	if err != nil {
		return "", fmt.Errorf("list ResourceQuotas: %w", err)
	}

	var shortages []string
	for _, quota := range quotas.Items {
		hasScopes := len(quota.Spec.Scopes) > 0 || quota.Spec.ScopeSelector != nil
		if hasScopes && !strings.Contains(refusal, exceededQuota+quota.Name+",") {
			continue
		}
		if hasScopes && want.Spec.Template.Spec.PriorityClassName != in.StatefulSet.Spec.Template.Spec.PriorityClassName {
			return refusal, nil // the old pods may free nothing of this quota
		}

		for _, name := range slices.Sorted(maps.Keys(quota.Status.Hard)) {
			perPod, declared := nodeUsage(&want.Spec.Template.Spec, name)
			if !declared {
				continue
			}
			limit, needed := quota.Status.Hard[name], quota.Status.Used[name].DeepCopy()
			for _, v := range in.Pods {
				freed, _ := nodeUsage(&v.Pod.Spec, name)
				needed.Sub(freed)
			}
			for range *want.Spec.Replicas {
				needed.Add(perPod)
			}
			if needed.Cmp(limit) > 0 {
				shortages = append(shortages,
					fmt.Sprintf("%s%s allows %s=%s, and the rollout needs %s", exceededQuota, quota.Name, name, &limit, &needed))
			}
		}
	}
	return strings.Join(shortages, "; "), nil
}

// nodeUsage is what the node's container in a pod takes of a quota's resource, such as "limits.memory" or "cpu".
func nodeUsage(pod *corev1.PodSpec, name corev1.ResourceName) (usage resource.Quantity, declared bool) {
	resources := lists.Find(pod.Containers, func(c corev1.Container) bool { return c.Name == desired.NodeContainer }).Resources
	plain, isLimit := strings.CutPrefix(string(name), "limits.")
	key := corev1.ResourceName(strings.TrimPrefix(plain, "requests."))

	if request, requested := resources.Requests[key]; requested && !isLimit {
		return request, true
	}
	usage, declared = resources.Limits[key] // also the default of a request
	return usage, declared
}
