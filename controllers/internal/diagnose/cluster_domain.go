package diagnose

import (
	"cmp"
	"fmt"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
)

// Installation is what a diagnosis of the cluster domain needs to know of the operator.
type Installation struct {
	Domains     view.Domains
	HelmRelease string // empty if it is unknown
	Namespace   string
}

// domainAdvice is how to give the operator the detected domain.
func (i Installation) domainAdvice() string {
	return fmt.Sprintf("the cluster's domain is %[1]s: "+
		"run helm upgrade %[2]s charts/posnet --namespace %[3]s --reuse-values --set clusterDomain=%[1]s; "+
		"without Helm, give the operator --cluster-domain=%[1]s",
		i.Domains.Detected, cmp.Or(i.HelmRelease, "RELEASE"), i.Namespace)
}

// DiagnoseDomain reports pods that cannot find each other until the operator gets another cluster domain.
func (i Installation) DiagnoseDomain(cl *view.Cluster) (found problem.List) {
	domains, live := i.Domains, cl.TemplateDomain()
	if cl.TemplateIsolates() && domains.Contradicts(live) && domains.Contradicts(domains.Configured) {
		found.Add(v1alpha1.ReasonWrongClusterDomain, "the nodes do not find each other in the DNS domain %s; %s", live, i.domainAdvice())
	}
	return found
}

// AdviseCompanionsOnDomain adds the remedy to the conditions of companions whose error names a node in a doubtful
// domain. A single validator needs no DNS, so its network has no other sign of that mistake.
func (i Installation) AdviseCompanionsOnDomain(domain string, status *v1alpha1.PoSNetworkStatus) {
	if status.Replicas != 1 || domain == "" || !i.Domains.Contradicts(domain) {
		return
	}

	advice := "; if DNS does not know the node's name, " + i.domainAdvice()
	for _, kind := range []string{v1alpha1.ConditionBackedUp, v1alpha1.ConditionBooksCurrent, v1alpha1.ConditionDesksReady} {
		condition := apimeta.FindStatusCondition(status.Conditions, kind)
		if condition == nil || condition.Status != metav1.ConditionFalse {
			continue
		}
		// A condition that this reconcile has not computed may have the advice already.
		if strings.Contains(condition.Message, ".svc."+domain) && !strings.HasSuffix(condition.Message, advice) {
			condition.Message = problem.Truncate(condition.Message, problem.MaxMessage-len(advice)) + advice
		}
	}
}
