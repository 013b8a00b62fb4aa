package payroll

import (
	"regexp"
	"slices"
	"strings"
)

// Words in the heading of a column that may say whether to pay.
var (
	statusWords = strings.Fields("status statut")
	// regionWords head either a status or a part of an address.
	regionWords   = strings.Fields("state estado stato")
	approvalWords = strings.Fields("approved approval release released freigabe freigegeben")
	paidWords     = strings.Fields("paid bezahlt")
	paidHeadings  = []string{"paid to date", "clearing date", "date closed", "ausgleichsdatum", "payé le", "betaald op"}
	blockWords    = strings.Fields(`hold held block blocked stop disputed cancelled canceled
		sperre gesperrt zahlsperre zahlungssperre bloqué`)
	// partyWords make a heading ask who or how, as in "Paid to" and "Approved by".
	partyWords = strings.Fields("to by from via through von durch")
)

const paidPattern = `paid|(teil)?bezahlt|payée?|pagad[ao]|pagat[ao]|betaald`

var hold = regexp.MustCompile(`(?i)\b(on.?hold|hold|blocked|stop(ped)?|suspended|disputed?|cancell?ed|rejected|` +
	`(do not|don.?t) pay|not approved|already paid|gesperrt|storniert|nicht zahlen)\b`)

// These match a value as [cell.says] writes it.
var (
	paidStatus = regexp.MustCompile(`^(` + paidPattern + `)$`)
	// payableStatus has the ordinary statuses, of which a correct file has any mix.
	payableStatus = regexp.MustCompile(`^((not|nicht|non?|niet) |un|im|on)(` + paidPattern + `)$|` +
		`^(\d+ days? )?(not (yet )?|past |over)?due\b|^(nicht |noch nicht |über)?fällig|` +
		`^((awaiting|pending|(ready|approved) for) payment|(ready )?to pay|approved|authori[sz]ed|released|open|` +
		`active|free for payment|zur zahlung frei|` +
		`late|to be paid|not required|zu zahlen|comptabilisée?|validée?|approuvée?|aprobad[ao]|approvat[ao]|te betalen|` +
		`outstanding|current|posted|submitted|immediately|sofort|freigegeben|offen|gebucht|ouverte?|à payer|en retard|` +
		`(non )?échue?|pendiente( de pago)?|abiert[ao]|vencid[ao]|apert[ao]|da pagare|scadut[ao]|openstaand|vervallen)$`)
	// unpayableStatus counts even if all rows have it, so that none stands out.
	unpayableStatus = regexp.MustCompile(`(^| )(` + paidPattern + `|partial|in payment|settled|cleared|closed|` +
		`completed?|reversed|void(ed)?|deleted|cancel|declined|failed|held|draft|unapproved|approval|review|` +
		`ausgeglichen|erledigt|entwurf|réglée?|bloquée?|annulée?|brouillon|` +
		`(bloquead|anulad|cancelad|saldat|bloccat|annullat|sospes)[ao]|borrador|bozza)( |$)`)
	affirmative = regexp.MustCompile(`^([txyj✓✔]|ok|yes|true|ja|wahr|oui)$`)
	// negative also matches a dash, and 0 in any notation.
	negative = regexp.MustCompile(
		`^([-–—0 €$£]*|[fn]|n a|no|none|false|nein|falsch|non|faux|no hold|not (on hold|blocked))$`)
)

// says matches the words of a value, in lower case and without punctuation or a currency.
func (v cell) says(pattern *regexp.Regexp) bool {
	text := v.value
	if hasDigit(text) {
		text = withoutCurrency(text)
	}
	if found := words(text); len(found) > 0 { // a tick has none
		text = strings.Join(found, " ")
	}
	return pattern.MatchString(text)
}

// forbidsPayment looks at what a status says beyond its ordinary part, as in "Overdue (partially paid)".
func (v cell) forbidsPayment() bool {
	rest := payableStatus.ReplaceAllString(strings.Join(words(v.value), " "), "")
	isForbidden := unpayableStatus.MatchString(rest) && !payableStatus.MatchString(strings.TrimSpace(rest))
	return isForbidden || hold.MatchString(v.value)
}

func onHold(c *column) []cell {
	return cellsWhere(c.cells, func(v cell) bool { return hold.MatchString(v.value) && !v.says(negative) })
}

func calledPaid(c *column) []cell {
	return cellsWhere(c.cells, func(v cell) bool { return paidStatus.MatchString(strings.ToLower(v.value)) })
}

// notPayable returns the cells that speak against their payment, given what their heading asks.
func (p *parser) notPayable(c *column) []cell {
	has := func(list []string) bool { return hasAny(c.words, list) }
	switch {
	case has(paidWords) && slices.Contains(c.words, "be"), c.heading() == "à payer": // "To be paid" asks for consent
		return p.unapproved(c)
	case has(blockWords), has(lockupWords), has(paidWords) && !has(partyWords), slices.Contains(paidHeadings, c.heading()):
		return cellsWhere(c.cells, func(v cell) bool {
			isClear := v.says(negative) || v.says(payableStatus) || (has(paidWords) && p.isDeducted(c, v))
			return !isClear
		})
	case has(approvalWords):
		return p.unapproved(c)
	case has(statusWords):
		return oddStatuses(c, true)
	case paymentDate.MatchString(c.heading()) && len(c.cells) < len(p.rows):
		// Only the bills that have been paid have such a date.
		return cellsWhere(c.cells, func(v cell) bool { return date.MatchString(v.value) })
	case has(regionWords), has(dateWords):
		return oddStatuses(c, false)
	case namesSender(c):
		return uncommon(cellsWhere(c.cells, func(v cell) bool { return !date.MatchString(v.value) }))
	}
	return nil
}

// namesSender reports whether a heading is about who pays, unlike "Source of supply" and "Reste à payer".
func namesSender(c *column) bool {
	isOtherSource := slices.Contains(c.words, "source") && !hasAny(c.words, []string{"account", "wallet", "address"})
	return hasAny(c.words, senderWords) && !isOtherSource && !slices.Contains(c.words, "à")
}

// unapproved returns the cells that have neither a consent, nor its date or author.
func (p *parser) unapproved(c *column) (marked []cell) {
	for row := range p.rows {
		v := c.cellOf(row)
		if v.value == "" && c.cells[0].says(payableStatus) { // a bill that needs no approval has no such status
			continue
		}
		isSigned := date.MatchString(v.value) || isNumber(v.value) || hasAny(c.words, partyWords)
		isGiven := v.says(payableStatus) || v.says(affirmative) || isSigned
		if !isGiven || v.says(negative) {
			marked = append(marked, v)
		}
	}
	return marked
}

// oddStatuses returns the statuses that are known to forbid a payment, and the unknown ones that stand out. Unless its
// heading settles that a column is a status, it may as well have regions, dates or numbers of days.
func oddStatuses(c *column, isStatus bool) (marked []cell) {
	var unknown []cell
	hasOrdinary := false
	for _, v := range c.cells {
		switch {
		case !isStatus && hasDigit(v.value):
			hasOrdinary = hasOrdinary || hasAny(c.words, dateWords)
		case v.forbidsPayment():
			marked = append(marked, v)
		case v.says(payableStatus):
			hasOrdinary = true
		case isStatus, !v.says(negative):
			unknown = append(unknown, v)
		}
	}

	switch {
	case hasOrdinary:
		return append(marked, unknown...)
	case isStatus:
		return append(marked, uncommon(unknown)...)
	}
	return marked
}

// uncommon returns the cells whose value is not that of the majority.
func uncommon(cells []cell) []cell {
	counts := map[string]int{}
	for _, v := range cells {
		counts[strings.ToLower(v.value)]++
	}
	return cellsWhere(cells, func(v cell) bool { return 2*counts[strings.ToLower(v.value)] <= len(cells) })
}
