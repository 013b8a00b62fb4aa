package notify

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// event is what happens to a request at most once. Its value ends the name of a file.
type event string

const (
	waits   event = "waits"
	heldUp  event = "held-up"
	expires event = "expires"
	paid    event = "paid"
	expired event = "expired"

	// invoicePaid is apart from heldUp, because it overturns that notice: the desk will not pay once the money is there.
	invoicePaid event = "invoice-paid"
)

// waitsText is "" for a request that has all approvals.
func waitsText(item deskapi.Item) string {
	if item.Status != request.Incomplete {
		return ""
	}
	return fmt.Sprintf("%s waits for approval. It is valid until %s.", subject(item), validUntil(item))
}

func heldUpText(item deskapi.Item) string {
	state := "is held up"
	if item.PaidRows > 0 { // the reason says that too, but at its end, which may be cut off
		state = fmt.Sprintf("is held up after %d of its rows", item.PaidRows)
	}
	if item.RefusalCode == deskapi.CodeInvoicePaid { // its reason has memos
		return fmt.Sprintf("%s %s, because an invoice is already paid. Cancel it before you pay another way.", subject(item), state)
	}
	return fmt.Sprintf("%s %s: %s. Do not pay it another way.", subject(item), state, inert(item.Refusal))
}

func expiresText(item deskapi.Item) string {
	return fmt.Sprintf("%s is still open, and expires at %s.", subject(item), validUntil(item))
}

func paidText(item deskapi.Item) string {
	if item.Rows == 0 {
		return subject(item) + " is done."
	}
	return subject(item) + " is paid."
}

func expiredText(item deskapi.Item) string {
	if item.PaidRows > 0 {
		return fmt.Sprintf("%s has expired after %d of its rows.", subject(item), item.PaidRows)
	}
	return subject(item) + " has expired."
}

func subject(item deskapi.Item) string {
	name := "“" + inert(cmp.Or(item.Name, item.ID.Short())) + "”"
	switch {
	case item.Cancellation:
		return "The cancellation of " + name
	case item.Rows > 1:
		return fmt.Sprintf("The request %s with %d rows", name, item.Rows)
	}
	return "The request " + name
}

func validUntil(item deskapi.Item) string {
	if t, isTime := chain.TimeUntil(item.ValidUntil); isTime {
		return t.UTC().Format("2006-01-02 15:04 UTC")
	}
	return chain.FormatUntil(item.ValidUntil)
}

// maxInert is how many characters of a text from others a notice has. A section of Slack takes 3,000 in all.
const maxInert = 250

// lookalikes replace what could become a mention, a link or a card's date function. Both formats ask for plain text, but
// previews and other receivers may parse it all the same.
var lookalikes = strings.NewReplacer("<", "‹", ">", "›", "@", "＠", "://", "∶//", "www.", "www․", "](", "] (", "{{", "｛｛")

// inert makes a text from others one short line that a chat only shows.
func inert(text string) string {
	shown := []rune(lookalikes.Replace(terminal.Line(text)))
	if len(shown) > maxInert {
		return string(shown[:maxInert]) + "…"
	}
	return string(shown)
}
