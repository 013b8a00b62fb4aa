package desks

import (
	"cmp"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/controllers/policy"
)

// fields are the fields of a desk that stand for flags.
var fields = map[string]string{
	"--accounts":         "accounts",
	"--address-book":     "addressBookConfigMap",
	"--token-file":       "tokenSecret",
	"--webhook-url-file": "webhook.urlSecret",
}

// status computes the status of a desk. Its message has no duration, which would change with each reconcile.
func status(in *Input, desk *v1alpha1.DeskSpec, state companion.State, awaitsRecords bool) v1alpha1.DeskStatus {
	s := v1alpha1.DeskStatus{Name: desk.Name, URL: url(in, desk), AwaitsRecords: awaitsRecords}
	switch {
	case in.Stopped:
		s.State, s.Message = v1alpha1.DeskStopped, companion.Stopped
		return s
	case in.Held != "":
		s.State, s.Message = v1alpha1.DeskHeld, companion.HeldMessage(in.Held, state)
		return s
	case awaitsRecords && state.Problem == "": // it may take long, and has no deadline
		s.State, s.Message = v1alpha1.DeskStarting, "its records are being restored: "+state.Waits
		return s
	case state.Problem != "":
		s.State = v1alpha1.DeskFailing
		s.Message = companion.CannotRun + state.ProblemWithFields("spec.desks[].", fields)
	case state.Ready:
		s.State, s.Message = v1alpha1.DeskServing, switchNote(in, desk, state)
		return s
	default:
		unready := fmt.Sprintf("its pod is not ready, and kubectl logs deployment/%s shows why", objectName(in, desk))
		s.State, s.Message = v1alpha1.DeskStarting, cmp.Or(state.Waits, unready)
	}

	if state.KeptImage != "" { // which may be the cause
		s.Message += "; " + switchNote(in, desk, state)
	}

	if mayWait := in.Genesis == "" || in.Network.Spec.Paused; mayWait {
		return s
	}
	s.UnreadySince = unreadySince(in, desk.Name)
	if tracker := companion.ResumeTracker(s.UnreadySince.Time); tracker.HasTimedOut(in.Now) {
		s.State = v1alpha1.DeskFailing
	}
	return s
}

// switchNote says how a desk waits for version 4 of the protocol; empty if it does not.
func switchNote(in *Input, desk *v1alpha1.DeskSpec, state companion.State) string {
	switch {
	case state.KeptImage != "":
		return fmt.Sprintf("it keeps the image %s until the chain has version 4 of the protocol, or Deployment %s is deleted",
			state.KeptImage, objectName(in, desk))
	case in.AheadOfChain && apimeta.IsStatusConditionFalse(in.Network.Status.Conditions, v1alpha1.ConditionProtocolCurrent):
		return "it serves existing requests, but new ones need version 4 of the protocol: " +
			"set spec.upgrade.version, as the condition ProtocolCurrent says"
	}
	return ""
}

// unreadySince is the time in the last status, or else the present one.
func unreadySince(in *Input, name string) *metav1.Time {
	for _, last := range in.Network.Status.Desks {
		if last.Name == name && last.UnreadySince != nil {
			return last.UnreadySince.DeepCopy()
		}
	}
	return new(metav1.NewTime(in.Now.Truncate(time.Second)))
}

// url has HTTPS also for an Ingress without a Secret: a load balancer may have the certificate.
func url(in *Input, desk *v1alpha1.DeskSpec) string {
	switch {
	case desk.URL != "":
		return desk.URL
	case desk.Ingress != nil:
		return "https://" + desk.Ingress.Host
	}
	return serviceURL(in, desk)
}

func serviceURL(in *Input, desk *v1alpha1.DeskSpec) string {
	return fmt.Sprintf("http://%s.%s.svc:%d", objectName(in, desk), in.Network.Namespace, port)
}

// Unchecked is the result of a reconcile that has ended before it could call [Sync].
func Unchecked(in Input) (result Result) {
	for _, desk := range in.Network.Spec.Desks {
		result.Desks = append(result.Desks, v1alpha1.DeskStatus{
			Name: desk.Name, State: v1alpha1.DeskStarting, URL: url(&in, &desk), Message: companion.Unchecked,
			AwaitsRecords: awaitedRecords(&in, desk.Name),
		})
	}
	result.Condition = condition(result.Desks)
	return result
}

// condition describes the desks that are worst off. It is nil without desks.
func condition(desks []v1alpha1.DeskStatus) *metav1.Condition {
	if len(desks) == 0 {
		return nil
	}

	var summary companion.Summary
	for _, desk := range desks {
		summary.Add("desk "+desk.Name, desk.State, desk.Message)
	}
	status, reason, worst := summary.Worst()

	message := policy.FirstOf(worst, companion.MaxNamed, "; ", "%s")
	if len(worst) == 0 {
		reason, message = v1alpha1.ReasonReady, "every desk is ready"
	}
	return &metav1.Condition{Type: v1alpha1.ConditionDesksReady, Status: status, Reason: reason, Message: message}
}
