package view

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// TemplateImage is the image in the pod template of the StatefulSet; empty without one.
func (cl *Cluster) TemplateImage() string {
	if cl.StatefulSet == nil {
		return ""
	}
	return desired.ImageOf(&cl.StatefulSet.Spec.Template.Spec)
}

// TemplateServiceAccount is the account in the template of the StatefulSet; empty without one.
func (cl *Cluster) TemplateServiceAccount() string {
	if cl.StatefulSet == nil {
		return ""
	}
	return cl.StatefulSet.Spec.Template.Spec.ServiceAccountName
}

// PodSpecs are those of the pods and of the StatefulSet's template.
func (cl *Cluster) PodSpecs() (specs []*corev1.PodSpec) {
	for _, v := range cl.Pods {
		specs = append(specs, &v.Pod.Spec)
	}
	if cl.StatefulSet != nil {
		specs = append(specs, &cl.StatefulSet.Spec.Template.Spec)
	}
	return specs
}

// LiveTemplate is the pod template that the StatefulSet has now. The StatefulSet must exist.
func (cl *Cluster) LiveTemplate() *desired.Template {
	set := cl.StatefulSet
	return &desired.Template{Revision: set.Status.UpdateRevision, Inputs: set.Annotations[desired.PodInputsAnnotation]}
}

// HasNewest reports whether a pod has the newest template, apart from metadata that the operator adds to the pod itself.
func (cl *Cluster) HasNewest(v *Pod, t desired.Templates) bool {
	newest := cl.StatefulSet.Status.UpdateRevision
	return v.Revision == newest || t.Good.Is(newest) && t.Good.Is(v.Revision)
}

// Renewed is the good template under another revision, for which its pods need no restart. That revision may be unknown yet.
func (cl *Cluster) Renewed(good *desired.Template, revision string) *desired.Template {
	renewed := &desired.Template{Revision: revision, Inputs: good.Inputs}
	if good.Revision != "" {
		renewed.Same = []string{good.Revision}
	}
	for _, v := range cl.Pods {
		if good.Is(v.Revision) && !slices.Contains(renewed.Same, v.Revision) {
			renewed.Same = append(renewed.Same, v.Revision)
		}
	}
	return renewed
}

// HasNewestImage reports whether a pod has the image of the newest template. Admission may rename the images of pods, so it
// also compares with the pods of that template.
func (cl *Cluster) HasNewestImage(v *Pod, t desired.Templates) bool {
	image := desired.ImageOf(&v.Pod.Spec)
	return image == cl.TemplateImage() || slices.ContainsFunc(cl.Pods, func(other *Pod) bool {
		return cl.HasNewest(other, t) && desired.ImageOf(&other.Pod.Spec) == image
	})
}
