package workload

import (
	"cmp"
	"maps"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// DecideImage resolves the image of the pods, and the default for the parts that the spec leaves out; own is that of
// the operator.
func (in *Input) DecideImage(own string) (image, byDefault string) {
	spec, running := &in.Network.Spec.Image, in.runningImage()
	switch {
	case in.Network.Status.DefaultImage != "":
		byDefault = in.Network.Status.DefaultImage
	case running != "" && spec.Repository == "" && spec.Tag == "":
		// An older operator did not keep the default; the network runs on it.
		byDefault = running
	case running == "" || desired.Image(in.Network, own) == running:
		byDefault = own
	default:
		// The original default is unknown: keep the running image for what the spec leaves out.
		return desired.Image(in.Network, running), ""
	}
	return desired.Image(in.Network, byDefault), byDefault
}

// runningImage is the image that the network runs; empty before its first pod.
func (in *Input) runningImage() string {
	return cmp.Or(in.PodTemplate.DeclaredImage(), in.Network.Status.Image)
}

// recordImages gives want the declared images, and returns that of its template. Only a template that is written now gets
// an entry: the one of an earlier operator stays as it is, and so do the pods beside the nodes.
func (in *Input) recordImages(want *appsv1.StatefulSet, plan desired.Input) (declared string) {
	images := desired.ByInputs{}
	maps.Copy(images, in.DeclaredImages)

	inputs := want.Annotations[desired.PodInputsAnnotation]
	isNew := in.StatefulSet == nil || inputs != in.LiveTemplate().Inputs
	if isNew && inputs == desired.PodInputs(plan) {
		images[inputs] = plan.Image
	}
	images.Annotate(want, desired.DeclaredImagesAnnotation)
	return cmp.Or(images[inputs], desired.ImageOf(&want.Spec.Template.Spec))
}
