package workload

import (
	"fmt"
	"maps"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/policy"
)

// The operator records the revision of the pod template in the StatefulSet. If admission changes the template at each
// write, as with a time stamp, that record makes another revision, which needs another record. So under such a policy, a
// revision is recorded only along with a write that has another reason.

// setWrite is the last write of the StatefulSet.
type setWrite struct {
	purpose    string // see purposeOf
	generation int64  // of the result, which an edit by another client changes
}

// purposeOf describes what a StatefulSet is to have, without what follows from the revisions of its template.
func purposeOf(want *appsv1.StatefulSet) string {
	annotations := maps.Clone(want.Annotations)
	delete(annotations, desired.DeclaredRevisionsAnnotation)
	delete(annotations, desired.TemplatesAnnotation)

	var good, failed string
	templates := desired.TemplatesOf(want)
	if templates.Good != nil {
		good = templates.Good.Inputs
	}
	if templates.Failed != nil {
		failed = templates.Failed.Inputs
	}
	return fmt.Sprintf("%d %q %q %q %q", *want.Spec.Replicas, want.Labels, annotations, good, failed)
}

// rememberWrite takes a StatefulSet that was applied, and what the API server has made of it.
func (m *Memory) rememberWrite(want *appsv1.StatefulSet, stored desired.Object) {
	m.lastWrite = setWrite{purposeOf(want), stored.GetGeneration()}
}

// onlyMakesARevision reports whether applying want would change the template again, and nothing that matters.
func (m *Memory) onlyMakesARevision(in *Input, want *appsv1.StatefulSet) bool {
	return len(in.Rewrite.Next) > 0 && m.lastWrite == setWrite{purposeOf(want), in.StatefulSet.Generation}
}

// diagnoseRewrite reports a policy that is known to change the template at each write.
func (in *Input) diagnoseRewrite() problem.List {
	if len(in.Rewrite.Repeated) == 0 {
		return nil
	}
	return kube.NotIdempotent("StatefulSet "+in.Network.Name, policy.FirstOf(in.Rewrite.Repeated, 3, ", ", "%s"))
}
