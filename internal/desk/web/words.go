package web

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
)

// statusText is the status of a request in a bookkeeper's words.
type statusText struct {
	Word     string
	Advice   string
	Alarming bool // a person must act, or payments may be missing
	Done     bool // the request has been carried out
}

var statusTexts = map[string]statusText{
	request.Incomplete: {Word: "Waits for approval"},
	request.Complete:   {Word: "Approved", Advice: "The desk is carrying it out."},
	request.Pending:    {Word: "Approved", Advice: "The desk is carrying it out."},
	request.Final:      {Word: "Paid", Done: true},
	request.Cancelled:  {Word: "Cancelled", Advice: "To pay what is unpaid after all, enter only that under a new name."},
	deskapi.Rejected:   {Word: "Rejected", Advice: "A corrected request can have the same name."},
	request.Expired: {
		Word: "Expired", Alarming: true,
		Advice: "Enter it again under the same name. Nothing will be paid twice.",
	},
	request.Replaced: {
		Word: "Replaced", Alarming: true,
		Advice: "Something else was carried out in its place. Check the statement before you pay under a new name.",
	},
	request.Unknown: {
		Word: "Result unknown", Alarming: true,
		Advice: "Its name was used, and the desk cannot see for what. Check the statement before you pay under a new name.",
	},
}

func statusTextOf(item deskapi.Item) statusText {
	switch {
	case item.Lost != nil:
		return lostTextOf(item)
	case !item.SupersededBy.IsZero():
		return supersededTextOf(item.Status)
	case item.RefusalCode == deskapi.CodeInvoicePaid:
		advice := "An invoice is already paid, so the desk does not send it. Cancel it, and enter what is still wanted under a new name."
		if item.Rows > 1 {
			advice = "An invoice is already paid, so the desk does not send it. Cancel it: its page then offers the rest as a new request."
		}
		return statusText{Word: "Held up", Advice: advice, Alarming: true}
	case item.Refusal != "":
		advice := "It is approved, and may still be carried out: the desk tries until it expires. Do not enter it under a new name."
		return statusText{Word: "Held up", Advice: advice, Alarming: true}
	case item.Status == request.Cancelled && item.Rows > chain.MaxParts: // 0.11.0 may have cancelled only one of its deals
		return statusText{Word: "Cancelled", Advice: "Its page offers the unpaid rows under a new name, once none of them can be paid."}
	case item.Status == request.Final && item.Rows == 0:
		return statusText{Word: "Done", Done: true}
	case item.Cancellation && item.Status == request.Replaced:
		return statusText{Word: "Too late", Advice: "The payment was made first.", Alarming: true}
	case item.Cancellation && item.Status == request.Expired:
		return statusText{Word: "Expired", Advice: "If the payment is still open, cancel it again.", Alarming: true}
	}
	return statusTexts[item.Status]
}

// supersededTextOf has no advice, because the successor has taken over what there was to do.
func supersededTextOf(status string) statusText {
	if status == deskapi.Rejected || status == request.Expired || status == request.Cancelled {
		return statusText{Word: statusTexts[status].Word}
	}
	return statusText{Word: "Superseded"}
}

var dismissedText = statusText{Word: "Dismissed", Advice: "The chain has lost it, and the desk does not send it again."}

// lostTextOf says what a person can do about a lost request.
func lostTextOf(item deskapi.Item) statusText {
	text := statusText{Word: "Lost", Alarming: true}
	if item.Lost.WasOpen {
		text.Word = "Interrupted by a loss"
	}

	switch {
	case item.Lost.Cancelled && request.IsOpen(item.Status):
		text.Word = "Cancellation lost"
		text.Advice = "The desk never sends it, but a copy can be paid until it is cancelled again."
	case item.Lost.Cancelled:
		text.Word = "Cancellation lost"
		text.Advice = "It can no longer be paid. Dismiss it."
	case item.Status == request.Pending:
		text.Advice = "A node has it again, so it may soon be final."
	case item.Status == request.Complete && item.Lost.Urgent:
		text.Advice = "It is not in force. Send it again before any payment."
	case item.Status == request.Complete:
		text.Advice = "Send it again, or dismiss it."
	case item.Status == request.Incomplete:
		text.Advice = "It lacks approvals now. Send a lost change of keys again first, or approve it."
	case item.Cancellation && item.Status == request.Expired:
		text.Advice = "It has expired. If the payment is still open, cancel it again."
	case item.Cancellation:
		text.Advice = "The payment has been made since."
	case item.Status == request.Expired:
		text.Advice = "It has expired. Enter it again under the same name: nothing will be paid twice."
	default:
		text.Advice = statusTexts[item.Status].Advice
	}
	return text
}

var kinds = map[chain.TxKind]string{
	chain.TxKeys: "Change of keys", chain.TxIssue: "New asset", chain.TxFreeze: "Freezing or unfreezing",
	chain.TxTake: "Taking from a holder", chain.TxStake: "Stake", chain.TxAdjust: "Change of stake",
}

// kindOf says what a request is.
func kindOf(r *request.Request) string {
	first := &r.Files()[0].Tx
	return kindWord(first.Kind, r.IsCancellation(), isExchange(first), r.Rows())
}

func kindWord(kind chain.TxKind, isCancellation, isExchange bool, rows int) string {
	switch {
	case isCancellation:
		return "Cancellation"
	case isExchange:
		return "Exchange"
	case rows > 1:
		return "Payment run"
	case rows == 1:
		return "Payment"
	}
	return cmp.Or(kinds[kind], "Change of validators or rules")
}

// isExchange reports whether an account other than the sender pays. Such a transaction is alone in its request.
func isExchange(tx *chain.Tx) bool {
	return slices.ContainsFunc(tx.Payments(), func(p chain.Part) bool { return p.From != tx.From })
}

func titleOf(item deskapi.Item) string {
	name := cmp.Or(item.Name, "Request "+item.ID.Short())
	if item.Cancellation {
		return "Cancel " + name
	}
	return name
}

// missing is the approvals that an account lacks. It reads "Ann or Ben", "Ann and Ben", or "2 of Ann, Ben and Cem".
type missing struct {
	Account party
	More    int
	Needed  int  // in all
	New     bool // the keys are those that the request sets
	Keys    []party
}

func missingOf(book *addressbook.Book, e *desk.Entry) (shown []missing) {
	for _, m := range e.Missing {
		one := missing{Account: partyOf(book, m.Account), More: int(m.More), Needed: int(e.Opened.Threshold(m)), New: m.New}
		for _, key := range m.Keys {
			one.Keys = append(one.Keys, partyOf(book, key))
		}
		slices.SortStableFunc(one.Keys, func(a, b party) int { return cmp.Compare(a.Name, b.Name) })
		shown = append(shown, one)
	}
	return shown
}

// Given is how many approvals the account has.
func (m missing) Given() int { return m.Needed - m.More }

// Asks reports whether a key that can approve has a person's name in the address book.
func (m missing) Asks(person string) bool {
	return person != "" && slices.ContainsFunc(m.Keys, func(key party) bool { return strings.EqualFold(key.Name, person) })
}

// IsOwnKey reports whether only the key that has the account's address can approve.
func (m missing) IsOwnKey() bool { return len(m.Keys) == 1 && m.Keys[0] == m.Account }

// Lead returns the words before the keys.
func (m missing) Lead() string {
	if m.More == 1 || m.More == len(m.Keys) {
		return ""
	}
	return fmt.Sprintf("%d of ", m.More)
}

// Before returns what precedes the key with an index.
func (m missing) Before(index int) string {
	switch {
	case index == 0:
		return ""
	case index < len(m.Keys)-1:
		return ", "
	case m.More == 1:
		return " or "
	}
	return " and "
}
