package warnings

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/httpapi/api"
)

// TooOld warns of the nodes that are too old, or that clients take for too old.
func TooOld(pods view.Pods) Warning {
	const manual = "; see docs/troubleshooting.md#imagetooold"
	tooOld := pods.Ordinals(func(v *view.Pod) bool { return view.IsTooOld(v.Node) })
	refused := pods.Ordinals(func(v *view.Pod) bool { return v.LacksLosses })

	w := Warning{Name: v1alpha1.ReasonImageTooOld}
	switch {
	case len(tooOld) > 0:
		w.Advice = fmt.Sprintf("the image of %s is older than release 0.11.0, so no node prunes: upgrade it"+manual, policy.Names(tooOld))
	case len(refused) > 0:
		w.Advice = fmt.Sprintf("the image of %s is too old, or a proxy removes the header %s from its answers"+manual,
			policy.Names(refused), api.HeaderLosses)
	}
	return w
}
