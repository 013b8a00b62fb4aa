package review

import (
	"fmt"
	"strconv"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
)

// Field is one fact about a transaction, as a terminal and the desk's pages show it. Addresses are complete, because a
// lookalike of a short form is easy to make.
type Field struct {
	Label string
	// Values has one or more lines. They may hold any text from the chain, so whoever shows them must escape them.
	Values []string
}

type fields []Field

// add appends a field, unless it has no values.
func (f *fields) add(label string, values ...string) {
	if len(values) > 0 {
		*f = append(*f, Field{Label: label, Values: values})
	}
}

// Fields lists all that a signature agrees to, except for the nonce, which only the transaction's ID and its JSON show.
func (t *Transaction) Fields() []Field {
	var f fields
	f.add("transaction", t.ID.String())
	switch {
	case t.Cancellation:
		f.add("kind", "cancellation")
	case t.IsTransfer():
		f.add("kind", fmt.Sprint(chain.TxTransfer))
	default:
		f.add("kind", fmt.Sprint(t.Kind))
	}
	f.add("from", t.Label(t.From))
	if t.Amount > 0 && !t.Cancellation {
		f.add("to", t.Recipient(t.Kind, t.From, t.To))
		f.add("amount", chain.FormatPOS(uint64(t.Amount))+" POS")
	}
	f.add("effect", t.Does...)
	f = append(f, t.PayloadFields(t.Parties)...)
	f.addAssets(t.Effect, t.Parties)

	hasMemoAbove := t.IsTransfer() && t.Text == t.Parts[0].Text
	if t.Text != "" && !hasMemoAbove {
		f.add("memo", strconv.Quote(t.Text))
	}
	f.add("fee", fmt.Sprintf("%s POS, paid by %s", chain.FormatPOS(uint64(t.Fee)), t.Label(t.From)))
	f.add("valid until", chain.FormatUntil(t.ValidUntil))
	f = append(f, t.invoiceFields()...)
	return append(f, t.UnknownPayeeFields()...) // last, so that they are still on the screen when a person is asked
}

// UnknownPayeeFields warns of the unknown payees, if there are any.
func (p Parties) UnknownPayeeFields() []Field {
	if len(p.UnknownPayees) == 0 {
		return nil
	}

	lines := []string{"the address book lacks 1 payee:"}
	if len(p.UnknownPayees) > 1 {
		lines[0] = fmt.Sprintf("the address book lacks %d payees:", len(p.UnknownPayees))
	}
	for _, payee := range p.UnknownPayees {
		lines = append(lines, payee.String())
	}
	return []Field{{Label: "WARNING", Values: lines}}
}

// PayloadFields lists what the payload does.
func (e *Effect) PayloadFields(parties Parties) []Field {
	var f fields
	if e.IsTransfer() {
		f.addTransfer(e, parties)
		return f
	}

	if len(e.Parts) > 1 {
		f.addSummary(e)
	}
	f.addParts(e, parties)
	if e.Issue != nil {
		f.addIssue(e.Issue)
	}
	if e.Keys != nil {
		f.addKeys(e.Keys, parties)
	}
	if e.Holding != nil {
		f.addHolding(e, parties)
	}
	return f
}

// addTransfer adds the only payment of a deal. Its payer is the sender of the transaction.
func (f *fields) addTransfer(e *Effect, parties Parties) {
	p := e.Parts[0]
	asset := e.asset(p.Asset)
	amount := asset.Format(uint64(p.Amount))
	if asset.Issuer == p.From {
		amount += ", minted"
	}

	f.add("to", parties.Payee(p.From, p.To))
	f.add("amount", amount)
	if p.Text != "" {
		f.add("memo", strconv.Quote(p.Text))
	}
}

// addSummary adds what the parts add up to.
func (f *fields) addSummary(e *Effect) {
	var totals []string
	for _, total := range e.AssetTotals {
		totals = append(totals, e.asset(total.Asset).Format(uint64(total.Amount)))
	}
	f.add("payments", strconv.Itoa(len(e.Parts)))
	f.add("total", totals...)
}

func (f *fields) addParts(e *Effect, parties Parties) {
	for i, p := range e.Parts {
		amount := e.asset(p.Asset).Format(uint64(p.Amount))
		lines := []string{amount, "from " + parties.Label(p.From), "to   " + parties.Payee(p.From, p.To)}
		if p.Text != "" {
			lines = append(lines, "memo "+strconv.Quote(p.Text))
		}
		f.add(fmt.Sprintf("payment %d", i+1), lines...)
	}

	var totals []string
	for _, total := range e.Totals {
		asset := e.asset(total.Asset)
		verb := "pays"
		if asset.Issuer == total.Account {
			verb = "mints"
		}
		totals = append(totals, fmt.Sprintf("%s %s %s", parties.Label(total.Account), verb, asset.Format(uint64(total.Amount))))
	}
	f.add("by account", totals...)
}

func (f *fields) addIssue(i *Issue) {
	f.add("issues", i.Name)
	f.add("decimals", fmt.Sprint(i.Decimals))
	f.add("limit", chain.FormatAmount(uint64(i.Limit), i.Decimals))
	f.add("control", fmt.Sprintf("%s: %s", i.Control, assets.Powers(i.Control.String())))
}

func (f *fields) addKeys(k *Keys, parties Parties) {
	labels := func(keys []chain.Address) (all []string) {
		for _, key := range keys {
			all = append(all, parties.Label(key))
		}
		return all
	}
	joining, leaving := k.Changes()

	f.add("account", parties.Label(k.Account))
	f.add("new keys", labels(k.Keys.Keys)...)
	f.add("joins", labels(joining)...)
	f.add("leaves", labels(leaving)...)
	f.add("needed", assets.Thresholds(k.Keys))
	if k.Present != nil {
		f.add("until now", assets.Thresholds(k.Present))
	}
	f.add("serial", fmt.Sprint(k.Serial))
}

func (f *fields) addHolding(e *Effect, parties Parties) {
	h := e.Holding
	switch {
	case h.Frozen == nil:
		f.add("takes", e.asset(h.Asset).Format(uint64(h.Taken)))
	case *h.Frozen:
		f.add("freezes", h.Asset)
	default:
		f.add("unfreezes", h.Asset)
	}
	f.add("holder", parties.Label(h.Account))
}

func (f *fields) addAssets(e *Effect, parties Parties) {
	for _, asset := range e.Assets {
		lines := []string{asset.Name, "issued by " + parties.Label(asset.Issuer), assets.Powers(asset.Control)}
		if asset.About != "" {
			lines = append(lines, "its issuer says "+strconv.Quote(asset.About))
		}
		f.add("asset", lines...)
	}
}
