package payroll

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/textfile"
)

// Words in the heading of a column that may say when or whether to pay.
var scheduleWords = strings.Fields(`date due when execution schedule scheduled maturity
	status state hold held block blocked stop approved approval release released paid disputed cancelled canceled
	datum termin fällig fälligkeit zahlungsziel sperre gesperrt zahlsperre zahlungssperre freigabe freigegeben bezahlt
	échéance statut bloqué fecha vencimiento estado scadenza stato`)

// payableValues are statuses that ask for a payment.
var payableValues = strings.Fields("approved authorised authorized released open unpaid due overdue freigegeben offen fällig")

// invoiceDateHeadings name a date that does not say when to pay, as [simplify] writes them.
var invoiceDateHeadings = strings.Fields(`invoicedate documentdate billdate issuedate postingdate
	rechnungsdatum belegdatum buchungsdatum factuurdatum datefacture datedefacture fechafactura fechadefactura datafattura`)

var (
	// date matches 2027-01-31, 31.1.27, 1/31/2027, 31 Jan 2027 and January 31, 2027, also with a weekday or a time.
	date = regexp.MustCompile(`^(\pL+[.,]* )?(\d{4}[-./]\d\d?[-./]\d\d?|\d\d?[-./] ?\d\d?[-./] ?(\d\d|\d{4})|` +
		`\d\d?[-. ]+\pL{3,9}[-., ]+(\d\d|\d{4})|\pL{3,9}\.? \d\d?,? \d{4})($|[ T])`)
	hold = regexp.MustCompile(`(?i)\b(on.?hold|hold|blocked|stop(ped)?|suspended|disputed?|cancell?ed|rejected|` +
		`(do not|don.?t) pay|not approved|already paid|gesperrt|storniert|nicht zahlen)\b`)
)

// concern is how strongly a value of an ignored column speaks against paying its row now.
type concern int

const (
	noConcern     concern = iota
	byHeading             // such as any value below "Status"
	byValue               // a date
	byResemblance         // an asset, a sender or a lockup, which a clerk has chosen to ignore
	byCurrency            // another than the one that is paid
	byHoldingBack         // such as "on hold"
)

// caution has the values of an ignored column that are of the highest concern.
type caution struct {
	concern concern
	example string
	lines   []int
}

// isQuestioned reports whether a column is ignored, and its values lead to warnings. At a terminal, --ignore-column
// silences those, except for a desk, because those who approve there have not seen the clerk's choice.
func (l *layout) isQuestioned(c *column) bool {
	isSilenced := c.setByFlag && l.audience == audience.Terminal && !l.forDesk
	return c.role == "" && !isSilenced
}

// noteCautions records the ignored values of a payment that deserve a warning. isPaidIn recognises its currency.
func (l *layout) noteCautions(r record, isPaidIn func(unit string) bool) {
	for i, value := range r.fields {
		c := l.columns[i]
		if value == "" || !l.isQuestioned(c) {
			continue
		}

		level := l.concernOf(c, value)
		if isCurrency(value) && !isPaidIn(value) {
			level = byCurrency
		}
		if level > c.caution.concern {
			c.caution = caution{concern: level, example: value}
		}
		if level == c.caution.concern && level != noConcern {
			c.caution.lines = append(c.caution.lines, r.line)
		}
	}
}

func (l *layout) concernOf(c *column, value string) concern {
	if hold.MatchString(value) {
		return byHoldingBack
	}
	if what, _ := l.resemblance(c.words, value); what != "" {
		return byResemblance
	}
	if slices.Contains(invoiceDateHeadings, strings.Join(c.words, "")) {
		return noConcern
	}
	if date.MatchString(value) {
		return byValue
	}
	if hasAny(c.words, scheduleWords) && !slices.Contains(payableValues, strings.ToLower(value)) {
		return byHeading
	}
	return noConcern
}

// cautions returns a warning for each of the first columns that have one.
func (l *layout) cautions() (warnings []lineWarning) {
	for _, c := range l.matching(func(c *column) bool { return c.caution.concern != noConcern }) {
		if len(warnings) == maxErrors {
			break
		}
		result := "every row is paid at once"
		if c.caution.concern == byCurrency {
			result = "no amount is converted"
		}
		warnings = append(warnings, lineWarning{lines: c.caution.lines, text: fmt.Sprintf(
			"the column %s is not used, so %s, whatever it says there: check values such as %s in %s",
			c, result, textfile.Quote(c.caution.example), listLines(c.caution.lines))})
	}
	return warnings
}
