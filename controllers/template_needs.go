package controllers

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// templateWaits names an object without which pods of the declared template could not start; empty if there is none.
// Until it exists, the StatefulSet keeps its template, and a new network gets none.
func templateWaits(o *observation) string {
	spec := &o.net.Spec
	switch {
	case spec.API.TLSSecret != "" && o.tls.plan.Current == nil:
		return fmt.Sprintf("the pods wait for the certificate of Secret %s", spec.API.TLSSecret)
	case o.serviceAccountMissing:
		return fmt.Sprintf("the pods wait for ServiceAccount %s", spec.PodTemplate.ServiceAccountName)
	}
	return ""
}

// liveTemplateWaits reports whether the template of the StatefulSet needs such an object. A pod that is replaced would
// not come back.
func liveTemplateWaits(o *observation) bool {
	if o.set == nil {
		return false
	}
	lacksCertificate := desired.ServesTLS(&o.set.Spec.Template.Spec) && o.tls.plan.Current == nil
	return lacksCertificate || o.serviceAccountMissing && templateServiceAccount(o) == string(o.net.Spec.PodTemplate.ServiceAccountName)
}

// mayRollBack reports whether the StatefulSet can still get its previous template back, and so needs that one's objects.
func mayRollBack(o *observation) bool {
	return o.set != nil && o.templates.Good != nil && o.templates.Good.Inputs != o.liveTemplate().Inputs
}

// podSpecs are those of the pods and of the StatefulSet's template.
func podSpecs(o *observation) (specs []*corev1.PodSpec) {
	for _, v := range o.pods {
		specs = append(specs, &v.pod.Spec)
	}
	if o.set != nil {
		specs = append(specs, &o.set.Spec.Template.Spec)
	}
	return specs
}
