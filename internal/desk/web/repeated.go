package web

import (
	"net/url"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
)

// repetitionOf says what has become of an action that was repeated, or came too late. The action is named in the URL,
// which anyone can write, so each text depends on a state in which it is true.
func repetitionOf(form url.Values, e *desk.Entry) string {
	again, late := form.Get("again"), form.Get("late")
	switch {
	case again == "entry" && e.Status == request.Final:
		return "This was done earlier under the same name. Entering it again has paid nothing."
	case again == "entry":
		return "This request was here already, so no second one was made."
	case again == "cancellation" && e.Cancellation:
		return "This cancellation had been proposed already, so no second one was made."
	case again == "rejection" && e.Status == deskapi.Rejected:
		return "This request had been rejected already. The first reason stays."
	case late == "rejection" && e.Opened.IsSendable() && e.Status != deskapi.Rejected:
		return "The request was not rejected, because it has all approvals. Only a cancellation can stop it now."
	case late == "rejection" && !e.IsOpen() && e.Status != deskapi.Rejected:
		return "The request had ended before your rejection, which has changed nothing."
	case late == "rejection" && e.Opened.IsSendable():
		return "The last approval arrived together with your rejection, so the request may still be paid. Only a cancellation stops it for sure."
	case late == "cancellation" && !e.Opened.IsOpen():
		return "The request had ended already, so no cancellation was proposed."
	case late == "resending" && !e.IsOpen():
		return "The request had ended already, so it was not sent again."
	}
	return ""
}
