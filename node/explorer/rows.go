package explorer

import (
	"fmt"
	"html"
	"html/template"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// markup writes the parts of a page that each row of a statement repeats. A page may have 10,000 rows, for which a
// template takes ten times as long.
//
// Nothing escapes its values automatically. Pass each text that comes from the chain or from a file to text.
type markup struct {
	strings.Builder
	names     *Names
	addresses map[chain.Address]string // those that it has encoded
}

// fragment returns what a function writes, for a template.
func fragment(names *Names, write func(*markup)) template.HTML {
	m := &markup{names: names}
	write(m)
	return template.HTML(m.String()) //nolint:gosec // see markup
}

// markupFunctions let templates use the same parts.
func (e *Explorer) markupFunctions() template.FuncMap {
	return template.FuncMap{
		"account": func(a chain.Address) template.HTML { return fragment(e.names(), func(m *markup) { m.account(a) }) },
		"label": func(a chain.Address) template.HTML {
			return fragment(e.names(), func(m *markup) { m.label(a, a.String()) })
		},
		"localTime":  func(t time.Time) template.HTML { return fragment(nil, func(m *markup) { m.localTime(t) }) },
		"entryCells": func(row shownEntry) template.HTML { return fragment(e.names(), func(m *markup) { m.entryCells(&row) }) },
		"statementRows": func(rows []shownEntry, width decimals) template.HTML {
			return fragment(e.names(), func(m *markup) { m.statementRows(rows, width) })
		},
	}
}

// raw writes tags, and values that cannot have a special character: numbers, times, hashes and addresses.
func (m *markup) raw(parts ...string) {
	for _, part := range parts {
		m.WriteString(part)
	}
}

// text writes any text, as content or in a quoted attribute.
func (m *markup) text(text string) { m.WriteString(html.EscapeString(text)) }

// account writes a link to an account.
func (m *markup) account(a chain.Address) {
	address := m.address(a)
	m.raw(`<a class="address" href="/accounts/`, address, `" title="`, address, `">`)
	m.label(a, address)
	m.raw(`</a>`)
}

// label writes the name of an account, or else its short address.
func (m *markup) label(a chain.Address, address string) {
	name := m.names.Of(a)
	if name == "" {
		m.raw(shorten(address))
		return
	}
	m.raw(`<bdi class="name">`)
	m.text(name)
	m.raw(`</bdi>`)
}

// address encodes each address once.
func (m *markup) address(a chain.Address) string {
	if m.addresses == nil {
		m.addresses = map[chain.Address]string{}
	}
	if m.addresses[a] == "" {
		m.addresses[a] = a.String()
	}
	return m.addresses[a]
}

// localTime writes a time in its own zone.
func (m *markup) localTime(t time.Time) {
	m.raw(`<time title="`, clock(t), `">`, t.Format(minuteLayout), `</time>`)
}

// statementRows writes the rows of a month, with their balances.
func (m *markup) statementRows(rows []shownEntry, width decimals) {
	const usualRowBytes = 800
	m.Grow(len(rows) * usualRowBytes)

	for i := range rows {
		row := &rows[i]
		m.raw(`<tr id="e`)
		m.text(row.ID)
		m.raw(`">`)
		m.entryCells(row)
		m.numberCell("amount", change(row.Unit, row.Amount), width)
		m.numberCell("balance", amount(row.Unit, row.Balance), width)
		m.raw("</tr>\n")
	}
}

func (m *markup) numberCell(class, number string, width decimals) {
	m.raw(`<td data-pad="`, width.paddingOf(number), `" class="number `, class, `">`, number, `</td>`)
}

// entryCells writes the time of an entry, which links to its transaction or block, and its description.
func (m *markup) entryCells(row *shownEntry) {
	m.raw(`<td class="time" data-reference="`, row.Reference(), `"><a href="`)
	switch {
	case row.Transaction == nil:
		m.raw(fmt.Sprint("/blocks/", row.Height))
	case row.IsPayment():
		m.raw("/transactions/", row.Transaction.String(), "?account=", m.address(row.Account))
	default:
		m.raw("/transactions/", row.Transaction.String())
	}
	m.raw(`">`)
	m.localTime(row.At)

	m.raw(`</a></td><td class="text">`)
	m.text(row.Words())
	if row.Blocks > 0 {
		m.raw(" ", count(row.Blocks), " block")
	}
	if row.Blocks > 1 {
		m.raw("s")
	}
	if row.Counterparty != nil {
		m.raw(" ")
		m.account(*row.Counterparty)
	}
	if text := row.MemoBytes(); len(text) > 0 && !row.HidesMemo {
		m.raw(`<bdi class="memo">`)
		m.text(memo(text))
		m.raw(`</bdi>`)
	}
	m.raw(`</td>`)
}
