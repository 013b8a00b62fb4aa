package view

import (
	"cmp"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// PodTemplate is the pod template of the StatefulSet: which pods have it, and whether new pods could start from it.
type PodTemplate struct {
	*Cluster
	templates             desired.Templates
	images                desired.ByInputs
	chain                 *Chain
	TLS                   TLS
	serviceAccountMissing bool
}

// PodTemplate returns that part of the observation, as it is now.
func (o *Observation) PodTemplate() *PodTemplate {
	return &PodTemplate{
		Cluster:               o.Cluster(),
		templates:             o.Templates,
		images:                o.DeclaredImages,
		chain:                 o.Chain,
		TLS:                   o.TLS,
		serviceAccountMissing: o.ServiceAccountMissing,
	}
}

// DeclaredImage is the image of the template before admission, which may add a mirror or a digest; empty without a
// StatefulSet.
func (pt *PodTemplate) DeclaredImage() string {
	if pt.StatefulSet == nil {
		return ""
	}
	return cmp.Or(pt.images[pt.LiveTemplate().Inputs], pt.TemplateImage())
}

// KeptServiceAccount is the account that the pods keep while the declared one is missing; otherwise empty.
func (pt *PodTemplate) KeptServiceAccount() string {
	if !pt.serviceAccountMissing {
		return ""
	}
	return pt.TemplateServiceAccount()
}

// GenerationObserved reports whether the status of a StatefulSet describes its current spec.
func GenerationObserved(set *appsv1.StatefulSet) bool {
	return set.Status.ObservedGeneration == set.Generation
}

// TemplateEdit is a change of the pod template that did not come from the spec. The operator reports it and does not
// revert it, since the controller that made it would make it again.
type TemplateEdit struct {
	Fields   []string
	Original *corev1.PodTemplateSpec // nil if the history of the StatefulSet no longer has it
	Revision int64                   // the number of original in that history
	// Unchecked is why the API server has not told whether admission has made the change; empty if it has.
	Unchecked string
}

// Rewrite is what admission does to the live pod template. It is known only while the revision of that is not recorded.
type Rewrite struct {
	Next     []string // the fields that another write would change
	Repeated []string // those of them that an earlier write has changed already, so the policy is not idempotent
}

// Waits names an object without which pods of the declared template could not start; empty if there is none.
// Until it exists, the StatefulSet keeps its template, and a new network gets none.
func (pt *PodTemplate) Waits() string {
	spec := &pt.Network.Spec
	switch {
	case spec.API.TLSSecret != "" && pt.TLS.Plan.Current == nil:
		return fmt.Sprintf("the pods wait for the certificate of Secret %s", spec.API.TLSSecret)
	case pt.serviceAccountMissing:
		return fmt.Sprintf("the pods wait for ServiceAccount %s", spec.PodTemplate.ServiceAccountName)
	}
	return ""
}

// LiveWaits reports whether the template of the StatefulSet needs such an object. A pod that is replaced would
// not come back.
func (pt *PodTemplate) LiveWaits() bool {
	if pt.StatefulSet == nil {
		return false
	}
	lacksCertificate := desired.ServesTLS(&pt.StatefulSet.Spec.Template.Spec) && pt.TLS.Plan.Current == nil
	hasDeclaredAccount := pt.TemplateServiceAccount() == string(pt.Network.Spec.PodTemplate.ServiceAccountName)
	return lacksCertificate || pt.serviceAccountMissing && hasDeclaredAccount
}

// MayRollBack reports whether the StatefulSet can still get its previous template back, and so needs that one's objects.
func (pt *PodTemplate) MayRollBack() bool {
	return pt.StatefulSet != nil && pt.templates.Good != nil && pt.templates.Good.Inputs != pt.LiveTemplate().Inputs
}

// Untried reports whether no node has started yet on the template that has these [desired.PodInputs], or it was rolled
// back. It is false for the first template of a network.
func (pt *PodTemplate) Untried(inputs string) bool {
	switch {
	case pt.StatefulSet == nil:
		return false
	case pt.LiveTemplate().Inputs != inputs:
		return true
	}
	started := func(v *Pod) bool { return v.Node != nil && pt.HasNewest(v, pt.templates) }
	hasRun := GenerationObserved(pt.StatefulSet) && slices.ContainsFunc(pt.Pods, started)
	return pt.MayRollBack() && !hasRun
}

// TemplateResult is the state of the pod templates once the StatefulSet is applied.
type TemplateResult struct {
	desired.Templates
	Changing bool // the pod template changes in this reconcile
}

// Pending reports whether the StatefulSet, which may be nil, has a change that its controller has not observed yet. New
// metadata for the good template does not count, since it restarts no pod.
func (t TemplateResult) Pending(set *appsv1.StatefulSet) bool {
	if t.Changing || set == nil || GenerationObserved(set) {
		return t.Changing
	}
	onlyMetadata := t.Good != nil && t.Good.Revision == "" && t.Good.Inputs == set.Annotations[desired.PodInputsAnnotation]
	return !onlyMetadata
}

// IsLiveTemplate reports whether the StatefulSet certainly has a template now.
func IsLiveTemplate(set *appsv1.StatefulSet, t *desired.Template) bool {
	return t.Revision == set.Status.UpdateRevision && GenerationObserved(set)
}

// Outdated reports whether a pod has to be replaced for the newest template. A pod of a failed template that was rolled
// back may still recover, so it stays, unless the chain is halted and needs it.
func (pt *PodTemplate) Outdated(v *Pod) bool {
	return pt.OutdatedBy(v, pt.templates)
}

// OutdatedBy is [PodTemplate.outdated] with another record of the good and the failed template than the stored one.
func (pt *PodTemplate) OutdatedBy(v *Pod, t desired.Templates) bool {
	if pt.StatefulSet == nil || pt.StatefulSet.Status.UpdateRevision == "" {
		return false
	}
	newest := pt.StatefulSet.Status.UpdateRevision
	if pt.HasNewest(v, t) {
		// A corrected cluster domain replaces only the pods that need it.
		return v.Isolated && v.Revision != newest && v.Domain() != pt.TemplateDomain()
	}
	leftAsItIs := t.Failed != nil && t.Good != nil && v.Revision == t.Failed.Revision && newest == t.Good.Revision
	return !leftAsItIs || pt.chain == nil || pt.chain.Halted
}
