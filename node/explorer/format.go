package explorer

import (
	"fmt"
	"html/template"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

var functions = template.FuncMap{
	"until": until, "left": left, "millis": func(ms uint64) time.Time { return time.UnixMilli(int64(ms)) },
	"finality": finality, "share": func(part, whole any) float64 { return float64(unsigned(part)) / float64(unsigned(whole)) },
	"is":       func(b *bool) bool { return *b }, // to a template, every pointer is true
	"unsigned": unsigned, "short": short, "pos": pos, "count": count, "percent": percent, "clock": clock, "minute": minute, "bytes": size, "memo": memo,
	"amount": amount, "units": inUnit, "thresholds": assets.Thresholds, "change": change, "grouped": assets.Grouped,
	"zones": statement.Zones, "beginsWithWord": BeginsWithWord,
	"copyable": func(what string, value any) copyable { return copyable{what, value} },
	"add":      func(a, b uint64) uint64 { return a + b }, "sub": func(a, b uint64) uint64 { return a - b },
}

// copyable is what a copy button needs.
type copyable struct {
	What  string // for screen readers, such as "the address"
	Value any
}

var firstWord = regexp.MustCompile(`^[a-z]+[ ,:]`)

// BeginsWithWord reports whether a message may get a capital letter. Otherwise that would misquote what a visitor has typed.
func BeginsWithWord(message string) bool { return firstWord.MatchString(message) }

// short keeps enough of an address to distinguish it from others.
func short(a chain.Address) string { return shorten(a.String()) }

func shorten(address string) string { return address[:9] + "…" + address[len(address)-4:] }

// ending is the end of an address, which labels its arc of the ring.
func ending(a chain.Address) string {
	s := a.String()
	return s[len(s)-4:]
}

// unsigned reads an integer of any type, such as an amount of the API, or a pointer to one.
func unsigned(n any) uint64 {
	return reflect.Indirect(reflect.ValueOf(n)).Convert(reflect.TypeFor[uint64]()).Uint()
}

// pos writes base units as POS: 1234500000 is "1,234.5".
func pos(units any) string { return inUnit(assets.POS(), units) }

// inUnit writes base units with the decimals of their asset.
func inUnit(unit assets.Unit, units any) string {
	return assets.Grouped(unit.Unsigned(unsigned(units)))
}

// amount is [inUnit] for an amount that may be negative.
func amount(unit assets.Unit, units api.SignedUnits) string {
	if units < 0 {
		return "−" + inUnit(unit, -units)
	}
	return inUnit(unit, units)
}

// change is [amount] with a plus sign before what is positive.
func change(unit assets.Unit, units api.SignedUnits) string {
	if units > 0 {
		return "+" + amount(unit, units)
	}
	return amount(unit, units)
}

// count writes 31415 as "31,415".
func count(n any) string { return assets.Grouped(fmt.Sprint(n)) }

// until writes the end of a transaction's validity.
func until(validUntil uint64) string {
	if validUntil < chain.FirstTime {
		return "block " + count(validUntil)
	}
	return chain.FormatUntil(validUntil)
}

// left writes how long it is until a time.
func left(t time.Time) string {
	if d := time.Until(t); d > 0 {
		return chain.FormatWait(d)
	}
	return "any moment"
}

// percent writes a part of 1 with two or three significant digits: 24.8, 3.05, 0.0042.
func percent(part float64) string {
	v := 100 * part
	switch {
	case v == 0 || v >= 99.95:
		return strconv.FormatFloat(v, 'f', 0, 64) + " %"
	case v >= 10:
		return strconv.FormatFloat(v, 'f', 1, 64) + " %"
	case v >= 1:
		return strconv.FormatFloat(v, 'f', 2, 64) + " %"
	}
	return strconv.FormatFloat(v, 'g', 2, 64) + " %"
}

const minuteLayout = "2006-01-02 15:04"

// minute writes a time for a column of a table whose head names the zone.
func minute(t time.Time) string { return t.UTC().Format(minuteLayout) }

// when writes a time with its date, unless it is on the same day as now in UTC.
func when(t, now time.Time) string {
	t = t.UTC()
	if t.Format(time.DateOnly) == now.UTC().Format(time.DateOnly) {
		return t.Format(time.TimeOnly)
	}
	return t.Format(time.DateTime)
}

func clock(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05.000 UTC") }

func finality(ms *int64) string {
	if ms == nil {
		return "–"
	}
	return count(*ms) + " ms"
}

func size(n int) string { return humanize.IBytes(uint64(n)) }

// memo writes a memo as text, or in hexadecimal if it is not UTF-8. Invisible characters, and those that change the direction of text, are
// escaped: a memo must not look like another.
func memo(b []byte) string {
	if !utf8.Valid(b) {
		return fmt.Sprintf("0x%x", b)
	}
	var out strings.Builder
	var previous rune
	for _, r := range string(b) {
		const joiner, nonJoiner = '\u200d', '\u200c' // of emoji, and of Persian

		// After a letter of the Arabic script, the non-joiner is part of the spelling. Elsewhere it only hides a difference.
		isSpelling := r == nonJoiner && unicode.Is(unicode.Arabic, previous) && unicode.IsLetter(previous)
		previous = r
		if unicode.IsPrint(r) || r == joiner || isSpelling {
			out.WriteRune(r)
		} else {
			fmt.Fprintf(&out, `\u%04x`, r)
		}
	}
	return out.String()
}
