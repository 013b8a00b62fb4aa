package view

import (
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
