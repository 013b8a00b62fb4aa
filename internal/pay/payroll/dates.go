package payroll

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/pay/csvtext"
)

const (
	// termDays is the longest ordinary term of payment. A bill that is due within it may well be paid today.
	termDays = 90
	// approvalDays is how long before its day of payment a run may be prepared.
	approvalDays = 7
)

var (
	dueDateWords = append(strings.Fields("maturity fällig fälligkeit zahlungsziel échéance vencimiento scadenza"), "due date")
	dateWords    = append(strings.Fields("date due when execution schedule scheduled datum termin fecha"), dueDateWords...)
	// unrelatedDateWords head a date that says nothing about when to pay. The year of birth 65 would be read as 2065.
	unrelatedDateWords = strings.Fields("birth dob end expiry expires valid review geburtsdatum ende vertragsende gültig")
	// paymentDate matches the heading of the day of a payment, as opposed to its deadline.
	paymentDate = regexp.MustCompile(`ex[eé]cution|scheduled|^(last )?(pay|payment|process|transfer|value) (date|on)|` +
		`valuta|ausführung|(zahl|zahlungs|betaal)datum|(date|fecha|data)( of| d[ei])? (payment|paiement|pago|pagamento)`)

	// date matches 2027-01-31, 31.1.27, 1/31/2027, 31 Jan 2027 and January 31, 2027, also with a weekday or a time.
	date = regexp.MustCompile(`^(?:\pL+[.,]* )?(\d{4}[-./]\d\d?[-./]\d\d?|\d\d?[-./] ?\d\d?[-./] ?(\d\d|\d{4})|` +
		`\d\d?[-. ]+\pL{3,9}[-., ]+(\d\d|\d{4})|\pL{3,9}\.? \d\d?,? \d{4})($|[ T])`)
	// dateFiller matches what "2nd May 2027" and "2 de septiembre de 2027" have beyond that.
	dateFiller = regexp.MustCompile(`\B(st|nd|rd|th|iembre)\b| de\b`)
	// serialDate matches a date that has lost its format in a spreadsheet: the number of days since serialEpoch.
	serialDate  = regexp.MustCompile(`^[45]\d{4}$`)
	serialEpoch = time.Date(1899, time.December, 30, 0, 0, 0, 0, time.UTC)
	// monthName has a group for each month, in English, German, French, Spanish, Italian and Dutch.
	monthName = regexp.MustCompile(`^(?:(j[aä]n|ene|gen)|(f[eé][bv])|(m[aä]+r|mr)|(a[pvb]r)|(ma[yig]|mei)|` +
		`(jui?n|giu)|(jui?l|lug)|(aug|ao|ago)|(se[pt])|(o[ckt]t)|(nov)|(d[eéi][cz]))`)
)

// dateOrder says how to read 02/09/2027.
type dateOrder int

const (
	dayFirst dateOrder = iota
	monthFirst
)

// daysAllowed is how far ahead a date in the column may be, for a payment today.
func (c *column) daysAllowed() float64 {
	if c.hasPaymentDays {
		return approvalDays
	}
	return termDays
}

// likelyDateOrder returns the order in which the file's dates exist, or else the one that puts them closer to today.
func (p *parser) likelyDateOrder() dateOrder {
	var distance [2]float64
	var valid [2]int
	for _, c := range p.layout.columns {
		for _, v := range c.cells {
			if !strings.ContainsAny(v.value, "-/") { // no other date has two readings
				continue
			}
			for _, order := range []dateOrder{dayFirst, monthFirst} {
				if days, ok := p.daysUntil(c, v, order); ok {
					valid[order]++
					// The bounds let the ordinary dates decide, and prefer the far past to the far future.
					distance[order] += math.Abs(min(max(days, -termDays), termDays+1))
				}
			}
		}
	}

	isCloser := valid[monthFirst] == valid[dayFirst] && distance[monthFirst] < distance[dayFirst]
	if isCloser || valid[monthFirst] > valid[dayFirst] {
		return monthFirst
	}
	return dayFirst
}

// daysUntil returns how far ahead a cell's date is. It fails if the cell has none in that order.
func (p *parser) daysUntil(c *column, v cell, order dateOrder) (float64, bool) {
	if !hasDigit(v.value) {
		return 0, false
	}
	if (c.hasPaymentDays || c.has(dueDateWords)) && serialDate.MatchString(v.value) {
		days, _ := strconv.Atoi(v.value)
		return serialEpoch.AddDate(0, 0, days).Sub(p.options.Now).Hours() / 24, true
	}

	day, ok := c.dayOf(writtenDay{v.value, order})
	if !ok {
		return 0, false
	}

	// A workbook stores the days since 1900 or 1904, which rules out the wrong order.
	stored := p.layout.text.Numbers[csvtext.Cell{Line: p.rows[v.row].Line, Column: c.number}]
	if serial, err := strconv.ParseFloat(stored, 64); err == nil && stored != v.value {
		ok = slices.Contains([]string{"1899-12-30", "1904-01-01"}, day.AddDate(0, 0, -int(serial)).Format(time.DateOnly))
	}
	return day.Sub(p.options.Now).Hours() / 24, ok
}

// writtenDay is a value, and how to read it.
type writtenDay struct {
	text  string
	order dateOrder
}

type parsedDay struct {
	time   time.Time
	exists bool
}

// dayOf parses each value of a column once, although several checks ask for those of all rows.
func (c *column) dayOf(written writtenDay) (time.Time, bool) {
	if day, isKnown := c.days[written]; isKnown {
		return day.time, day.exists
	}

	text := strings.ReplaceAll(written.text, "/", "-")
	if c.has(dateWords) {
		text = dateFiller.ReplaceAllString(text, "")
		if compact, err := time.Parse("20060102", text); err == nil {
			text = compact.Format(time.DateOnly)
		}
	}
	day, ok := parseDate(text, written.order)
	c.days[written] = parsedDay{day, ok}
	return day, ok
}

func parseDate(text string, order dateOrder) (time.Time, bool) {
	match := date.FindStringSubmatch(text)
	if match == nil {
		return time.Time{}, false
	}

	parts := words(strings.ToLower(match[1]))
	if len(parts) != 3 {
		return time.Time{}, false
	}
	day, month, year := parts[0], parts[1], parts[2]
	isAmbiguous := hasDigit(month) && !strings.Contains(match[1], ".") // with dots, the day comes first
	switch {
	case hasDigit(day) && len(day) == 4:
		day, year = year, day
	case !hasDigit(day), isAmbiguous && order == monthFirst:
		day, month = month, day
	}
	if !hasDigit(month) {
		month = strconv.Itoa(monthOf(month))
	}

	format := "2 1 2006"
	if len(year) == 2 {
		format = "2 1 06"
	}
	parsed, err := time.Parse(format, day+" "+month+" "+year)
	return parsed, err == nil
}

// monthOf returns the number of a month. For an unknown name it is the earliest, so that the year still counts.
func monthOf(name string) int {
	match := monthName.FindStringSubmatch(name)
	if match == nil {
		return 1
	}
	return 1 + slices.Index(match[1:], match[0])
}
