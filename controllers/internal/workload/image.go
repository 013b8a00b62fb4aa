package workload

import (
	"cmp"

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
	return cmp.Or(in.TemplateImage(), in.Network.Status.Image)
}
