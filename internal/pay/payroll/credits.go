package payroll

import (
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
)

// An export may write what a payee owes as a positive amount, with its direction in another column. The words below
// cannot be complete: the control total and the groups of a [Report] show what they miss.

const creditNoteWords = `(credit.?(note|memo|nota|factuur)|(vendor|supplier|bill|purchase|accpay) ?credit|in_refund|` +
	`(lieferanten|kreditoren|einkaufs|eingangs|bonus|teil)?gutschrift|rechnungskorrektur|korrekturrechnung|sz?torno(rechnung)?\b|` +
	`note de cr[eé]dit|facture d.avoir|avoir( fournisseur| n[°o]| ?\pL{0,3}-?\d)|nota (d[ei] )?(cr[eé]dito|abono|accredito)|` +
	`(factura )?rectificativa|kredit(nota|faktura)|hyvityslasku|dobropis|(faktura )?korygująca|jóváír|(cn|crn)[-/ ]?\d)`

var (
	// creditNote allows one word before it, and so does not match "Invoice 17 less credit note 3".
	creditNote = regexp.MustCompile(`(?i)^(\S+ )?\PL*` + creditNoteWords)
	// creditNoteParts has a part of each alternative of creditNoteWords.
	creditNoteParts = strings.Fields("cr cn kredit refund chrift korrektur torno avoir abono rectific hyvity dobropi koryg jóváír")
	// shownCredit matches an amount that a workbook formats as a credit.
	shownCredit = regexp.MustCompile(`(?i)(\d ?[-−]|\bcr)$`)

	// creditValues count as a whole value, and only beside others: a run may consist of refunds.
	creditValues = strings.Fields(`credit crédit crédito credito kredit crn refund reversal return rebate chargeback
		receivable incoming erstattung rückerstattung retoure avoir remboursement abono reembolso devolución rimborso korekta iade`)
	// creditCodes count like those, but only below one of the typeWords. 381 is the code of electronic invoices.
	creditCodes = strings.Fields("cn cm cr gs gu kg pc av nc td04 381")
	typeWords   = strings.Fields("type typ tipo kind art belegart doc document soort")
	// methodWords head columns whose "Credit" or "D" says nothing about the direction.
	methodWords = strings.Fields("terms method card department dept country land")
	// directions are the pairs of values by which books tell debits from credits.
	directions = strings.Fields(`d/c dr/cr dbit/crdt debit/credit s/h soll/haben d/h debe/haber dare/avere af/bij +/- in/out
		inv/cn re/gs kr/kg`)
)

const mayBeOwed = "may be money that the payee owes, such as a credit note, but is paid to the payee"

func isCreditNote(text string) bool {
	return containsPart(text, creditNoteParts) && creditNote.MatchString(text)
}

// checkCredit warns of a payment whose memo or unused fields call it a credit note.
func (p *parser) checkCredit(r record) {
	for i, value := range r.fields {
		switch c := p.layout.columns[i]; {
		case c.role == roleAmount && shownCredit.MatchString(value), c.role == roleMemo && isCreditNote(value):
			p.warn(KindCredit, r.line, "this reads like a credit note, but its amount is paid to the payee")
		case p.layout.isQuestioned(c) && isCreditNote(value):
			p.warnOfColumn(KindCredit, c, r.line, "the column "+c.String()+" reads like a credit note, but the amount is paid to the payee")
		}
	}
}

// checkDirections warns of the rows that an unused column sets against the others. It needs the groups of all rows.
func (p *parser) checkDirections() {
	for _, c := range p.layout.matching(p.layout.isQuestioned) {
		for _, g := range c.opposedGroups() {
			reason := "the column " + c.String() + beforeValue + textfile.Quote(g.value) + afterValue
			if c.withheld {
				reason = "the column " + c.String() + insteadOfValue + afterValue
			}
			for _, line := range g.lines {
				p.warnOfColumn(KindCredit, c, line, reason)
			}
		}
	}
}

func (c *column) opposedGroups() []*group {
	if len(c.groups) < 2 || len(c.groups) > maxGroups || hasAny(c.words, methodWords) {
		return nil
	}

	// Which side of a pair is paid depends on whose books they are, so the rarer one is suspected.
	usual, rare := c.groups[0], c.groups[1]
	if len(rare.lines) > len(usual.lines) {
		usual, rare = rare, usual
	}
	a, b := strings.ToLower(usual.value), strings.ToLower(rare.value)
	isPair := slices.Contains(directions, a+"/"+b) || slices.Contains(directions, b+"/"+a)
	if len(c.groups) == 2 && (isPair || isCreditNote(c.name)) {
		if len(rare.lines) == len(usual.lines) {
			return c.groups
		}
		return []*group{rare}
	}
	return slices.DeleteFunc(slices.Clone(c.groups), func(g *group) bool {
		value := strings.ToLower(g.value)
		isCode := hasAny(c.words, typeWords) && slices.Contains(creditCodes, value)
		return !isCode && !slices.Contains(creditValues, value)
	})
}
