package payroll

import (
	"regexp"
	"slices"
	"strings"
)

// Words in the heading of a column that may say whether to pay. All guesses of this package are frozen: more words never
// close the gap, and each one refuses files that scripts pay today. Approvers see the values instead: see unused.go.
var (
	// scheduleWords head a column in which no row should stand out.
	scheduleWords = slices.Concat(dateWords, approvalWords, stopWords, statusWords,
		strings.Fields("zahlstatus zahlungsstatus betaalstatus betalingsstatus état"),
		[]string{"payer", "sender", "debtor", "from", "source account"})
	statusWords = strings.Fields("status statut state estado stato")
	// nameWords head no status, as in "State or province", "Approved by", "Created from" or "Net à payer".
	nameWords = strings.Fields("province by reference ref à created buy")
	// Below varyingWords, values may differ in a correct file: a state may be a region.
	varyingWords = append(strings.Fields("state état estado stato"), nameWords...)
	// approvalWords ask a question whose answer must be yes, and stopWords one whose answer must be no.
	approvalWords = append(strings.Fields("approved approval release released freigabe freigegeben"), "should be paid")
	stopWords     = slices.Concat(lockupWords, strings.Fields(`paid hold held block blocked stop disputed
		cancelled canceled bezahlt sperre gesperrt zahlsperre zahlungssperre bloqué`))
	// Below settledWords, only a date or a yes counts: a clearing number names a bank.
	settledWords = strings.Fields("clearing closed ausgleichsdatum payé payée pagado pagada pagato pagata betaald")
)

const paidPattern = `paid|(teil)?[bg]ezahlt|ausgeglichen|payée?s?|pagad[ao]s?|pagat[aeio]|betaald`

var hold = regexp.MustCompile(`(?i)\b(on.?hold|hold|blocked|stop(ped)?|suspended|disputed?|cancell?ed|rejected|` +
	`(do not|don.?t) pay|not approved|already paid|gesperrt|storniert|nicht zahlen)\b`)

// holdParts has a part of each alternative of [hold].
var holdParts = strings.Fields("hold block stop susp disp cancel reject pay approv paid sperr storn zahl")

// dayCount matches a value such as "21 days" or "In 12 days".
var dayCount = regexp.MustCompile(`^([Ii]n \d\d? days|-?\d{1,3} \pL+)$`)

// These match a value as [plainWords] writes it.
var (
	paidStatus = regexp.MustCompile(`^(part(ial)?ly )?(` + paidPattern + `)$`)
	// payableStatus has the ordinary statuses, of which a correct file has any mix.
	payableStatus = regexp.MustCompile(`^((not|nicht|non?|niet) |un|im|on)(` + paidPattern + `)$|` +
		`^(\d+ days? )?(not (yet )?|past |over)?due\b|^(nicht |noch nicht |über)?fällig|` +
		`^((awaiting|pending|(ready|approved) for) payment|(ready )?to pay|authori[sz]ed|released|open|` +
		`(auto |manually |workflow )?approved|active|free for payment|zur zahlung frei|` +
		`late|to be paid|not required|zu zahlen|comptabilisée?|validée?|approuvée?|aprobad[ao]|approvat[ao]|te betalen|` +
		`outstanding|current|posted|immediately|sofort|freigegeben|offen|gebucht|ouverte?|à payer|en retard|` +
		`(non )?échue?|pendiente( de pago)?|abiert[ao]|vencid[ao]|apert[ao]|da pagare|scadut[ao]|openstaand|vervallen)$`)
	// unpayableStatus counts even if all rows have it, so that none stands out.
	unpayableStatus = regexp.MustCompile(`(^| )(` + paidPattern + `|partial|in payment|settled|cleared|closed|` +
		`completed?|reversed|void(ed)?|deleted|cancel|declined|failed|held|draft|unapproved|approval|review|` +
		`processed|executed|sent|reimbursed|ausgeführt|erledigt|entwurf|réglée?|bloquée?|annulée?|brouillon|` +
		`(bloquead|anulad|cancelad|saldat|bloccat|annullat|sospes)[ao]|borrador|bozza)( |$)`)
	affirmative = regexp.MustCompile(`^([1txyj✓✔]|ok|yes|true|ja|wahr|oui|s[iíì])$`)
	// negative also matches a dash, 0 in any notation, and the date that some programs write for none.
	negative = regexp.MustCompile(
		`^([-–—0 €$£]*|[fn]|n a|no|none|false|nein|falsch|non|faux|no hold|not (on hold|blocked)|0?1 0?1 (1900|0001))$`)
)

func (v cell) says(pattern *regexp.Regexp) bool { return pattern.MatchString(v.plain) }

// holds reports whether a value stops its row in any column.
func (v cell) holds() bool {
	return (containsPart(v.value, holdParts) && hold.MatchString(v.value)) || (!hasDigit(v.plain) && v.says(paidStatus))
}

// containsPart reports whether a text has one of some lower-case parts, in any case. It spares most cells a regular
// expression: they are codes or names, and lack the parts that every match has, which are much faster to look for.
func containsPart(text string, parts []string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(lower, part) })
}

// plainWords returns the words of a value, in lower case and without punctuation or a currency.
func plainWords(text string) string {
	if hasDigit(text) {
		text = withoutCurrency(text)
	}
	if found := words(text); len(found) > 0 { // a tick has none
		text = strings.Join(found, " ")
	}
	return text
}

// forbidsPayment looks at what a status says beyond its ordinary part, as in "Overdue (partially paid)".
func (v cell) forbidsPayment() bool {
	rest := payableStatus.ReplaceAllString(strings.Join(words(v.value), " "), "")
	return unpayableStatus.MatchString(rest) && !payableStatus.MatchString(strings.TrimSpace(rest))
}

// standingOut returns the cells of an unused column that speak against paying their row now.
func (p *parser) standingOut(c *column, order dateOrder) (marked []cell) {
	isUnusual := func(cell) bool { return false }
	if c.hasStatuses() { // no other column asks
		isUnusual = c.unusualAmong(len(p.rows))
	}
	for row := range p.rows {
		if v := c.cellOf(row); p.speaksAgainst(c, v, isUnusual(v), order) {
			marked = append(marked, v)
		}
	}
	return marked
}

func (p *parser) speaksAgainst(c *column, v cell, isUnusual bool, order dateOrder) bool {
	days, isDate := p.daysUntil(c, v, order)
	isNegative := v.value != "" && v.says(negative)
	switch {
	case isNegative && slices.Contains(statusWords, c.heading): // 0 may be any code
		return isUnusual
	case v.value == "", isNegative:
		return c.has(approvalWords) && c.heading != "release date" // only a bill on hold has that
	case v.holds(), c.has(settledWords) && (isDate || v.says(affirmative)):
		return true
	case isDate:
		return p.datesMeanPaid(c) || (days > c.daysAllowed() && !c.has(unrelatedDateWords))
	}
	return c.hasStatuses() && p.statusSpeaksAgainst(c, v, isUnusual)
}

// datesMeanPaid is true also for a date of payment that only some bills have.
func (p *parser) datesMeanPaid(c *column) bool {
	return c.has(stopWords) || (c.hasPaymentDays && len(c.cells) < len(p.rows))
}

// isOnlyEarly reports whether a cell that speaks against its row does so only because its date is far ahead.
func (p *parser) isOnlyEarly(c *column, v cell, order dateOrder) bool {
	_, isDate := p.daysUntil(c, v, order)
	return isDate && !p.datesMeanPaid(c) && !c.has(settledWords) && !hold.MatchString(v.value)
}

func (c *column) hasStatuses() bool { return c.has(scheduleWords) }

// statusSpeaksAgainst judges a value that matters only because of its heading.
func (p *parser) statusSpeaksAgainst(c *column, v cell, isUnusual bool) bool {
	switch {
	case v.forbidsPayment(), c.has(stopWords) && strings.EqualFold(v.value, "active"):
		return true
	case v.says(payableStatus):
		return false
	case c.has(approvalWords):
		return !v.says(affirmative) && !c.has(nameWords)
	case c.has(stopWords):
		isDeducted := p.layout.column(roleAmount).hasBalances() && !v.says(affirmative) // 1 is a flag
		isHarmless := p.figureOf(c, v) != nil && (isDeducted || c.hasQuantities())
		return !isHarmless
	}

	isFigure := c.has(dateWords) && (p.figureOf(c, v) != nil || dayCount.MatchString(v.value))
	return isUnusual && !isFigure
}

// unusualAmong returns a test for a status that is not a known one. It is unusual if another row has a payable status, or
// else unless most rows share it.
func (c *column) unusualAmong(rows int) func(cell) bool {
	hasPayable := slices.ContainsFunc(c.cells, func(v cell) bool { return v.says(payableStatus) })
	counts := map[string]int{}
	for _, v := range c.cells {
		counts[strings.ToLower(v.value)]++
	}
	return func(v cell) bool {
		isCommon := 2*counts[strings.ToLower(v.value)] > rows
		return hasPayable || (!isCommon && !c.has(varyingWords))
	}
}
