package payroll

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/csvtext"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// column is a column of the file.
type column struct {
	number int      // from 1
	name   string   // empty without a header
	words  []string // of its name
	role   role     // empty if it is ignored

	heading        string // its words, with spaces between them
	hasPaymentDays bool   // its heading is that of the day of a payment

	setByFlag bool     // a flag or a preview has chosen its role, which is therefore not guessed or questioned
	withheld  bool     // if it is ignored, no report may have its values. They still lead to warnings
	anonymous bool     // its name is withheld too, so its number stands for it
	reported  bool     // checkIgnored has reported one of its values, and reports no other
	cells     []cell   // of an ignored column, without the empty ones
	groups    []*group // of an ignored column; it stops growing above maxGroups

	days map[writtenDay]parsedDay
}

// String is how messages and flags name the column.
func (c *column) String() string {
	if c.anonymous {
		return strconv.Itoa(c.number)
	}
	return c.asWritten()
}

// asWritten is [column.String] for a text that only the file's author reads.
func (c *column) asWritten() string {
	if c.name == "" {
		return strconv.Itoa(c.number)
	}
	return textfile.Quote(c.name)
}

// layout says what the fields of a row mean.
type layout struct {
	text        *csvtext.Text
	columns     []*column
	separator   rune
	width       int  // the number of fields in the header or first row, as written
	allowsExtra bool // a row may have further columns, which are ignored
	standard    bool // every column has its standard name or position, so no note lists the columns
	previewed   bool // a person sees the first rows, and chooses the role of every column
	audience    audience.Audience
	forDesk     bool // that of the options
	withholds   bool // a column is withheld, unless a person chooses to show it
}

func layoutOf(t *table, options *Options) (*layout, error) {
	l := newLayout(t, options)
	if l.previewed {
		if err := l.applyMeanings(options.Meanings); err != nil {
			return nil, err
		}
	}
	if err := l.applyFlags(options); err != nil {
		return nil, err
	}
	if err := l.recognise(); err != nil {
		return nil, err
	}
	if err := l.checkComplete(options); err != nil {
		return nil, err
	}

	isUnusual := func(c *column) bool {
		return c.setByFlag || c.role == "" || t.hasHeader && !strings.EqualFold(c.name, string(c.role))
	}
	l.standard = !l.allowsExtra && !slices.ContainsFunc(l.columns, isUnusual)
	return l, nil
}

// newLayout has the columns of a table. Only those of a file without a header have roles yet.
func newLayout(t *table, options *Options) *layout {
	l := &layout{
		text: t.text, separator: t.separator, width: t.top.width,
		previewed: options.previewed, audience: options.Audience, forDesk: options.ForDesk, withholds: options.reachesDesk(),
	}
	if !t.hasHeader {
		l.addNumbered(t.top, options)
		return l
	}

	width := len(t.top.fields)
	if t.text.Format == csvtext.Workbook || l.previewed { // a value without a heading cannot slip there unseen
		width = t.top.width
	}
	for i := range width {
		l.addColumn(t.top.field(i))
	}
	return l
}

func (l *layout) addColumn(name string) {
	c := &column{number: len(l.columns) + 1, name: name, words: words(name), withheld: l.withholds, days: map[writtenDay]parsedDay{}}
	c.heading = strings.Join(c.words, " ")
	c.hasPaymentDays = paymentDate.MatchString(c.heading)
	l.columns = append(l.columns, c)
}

// addNumbered adds the columns of a file without a header, and infers their roles from its first row.
func (l *layout) addNumbered(first record, options *Options) {
	var inferred []role
	switch {
	case options.columns[roleTo] != "" && options.columns[roleAmount] != "":
		l.allowsExtra = true
	case address.MatchString(first.field(0)) && isNumber(first.field(1)) && !isNumber(first.field(2)):
		l.allowsExtra = true
		inferred = []role{roleTo, roleAmount, roleAsset}[:min(first.width, 3)]
	case l.previewed && !isStandardRow(first):
		inferred = make([]role, first.width)
	default:
		inferred = roles
	}

	for len(l.columns) < len(inferred) || l.allowsExtra && len(l.columns) < first.width {
		l.addColumn("")
	}
	for i, use := range inferred {
		if options.columns[use] == "" {
			l.columns[i].role = use
		}
	}
}

func (l *layout) applyFlags(options *Options) error {
	for _, use := range roles {
		if name := options.columns[use]; name != "" {
			if err := l.assign(name, use); err != nil {
				return fmt.Errorf("--column %s: %w", use, err)
			}
		}
	}
	for _, name := range options.ignored {
		if err := l.assign(name, ""); err != nil {
			return fmt.Errorf("--ignore-column: %w", err)
		}
	}
	return nil
}

// assign gives a role to the column with a name, or else with that number.
func (l *layout) assign(name string, use role) error {
	found := l.matching(func(c *column) bool { return sameName(c.name, name) })
	if len(found) == 0 {
		found = l.matching(func(c *column) bool { return strconv.Itoa(c.number) == name })
	}

	switch {
	case len(found) == 0:
		return fmt.Errorf("there is no column %s among %s", textfile.Quote(name), listColumns(l.columns))
	case len(found) > 1:
		return fmt.Errorf("the column %s is repeated: give its number", found[0])
	case found[0].setByFlag:
		return fmt.Errorf("the column %s is given twice", found[0])
	}
	found[0].role = use
	found[0].setByFlag = true
	return nil
}

// recognise gives the remaining roles to the columns with a common name for them.
func (l *layout) recognise() error {
	for _, use := range roles {
		found := l.namedAs(use)
		if len(found) == 0 || l.column(use) != nil {
			continue
		}
		if len(found) > 1 {
			remedy := l.audience.Choose(
				fmt.Sprintf("choose one with --column %s=NAME or its number", use),
				"remove or rename all but one")
			return fmt.Errorf("the column for %q is repeated, as %s: %s", use, listColumns(found), remedy)
		}
		found[0].role = use
	}
	return nil
}

// namedAs returns the columns that have a common name for a role, and whose role is not chosen.
func (l *layout) namedAs(use role) []*column {
	return l.matching(func(c *column) bool { return !c.setByFlag && slices.Contains(headings[use], simplify(c.name)) })
}

// ErrNoAsset means that neither a file nor the options name the asset of its rows.
var ErrNoAsset = errors.New(`there is no column "asset"`)

func (l *layout) checkComplete(options *Options) error {
	for _, use := range []role{roleTo, roleAmount} {
		if l.column(use) == nil {
			return fmt.Errorf("there is no column %q: %s", use, l.audience.Choose(
				fmt.Sprintf("choose one of %s with --column %s=NAME%s", listColumns(l.columns), use, l.otherMissing(use, options)),
				fmt.Sprintf(`choose it in this form, rename one of %s to %q, or use the headings "payee" and "amount"`,
					listColumns(l.columns), use)))
		}
	}
	if l.column(roleAsset) == nil && len(options.symbols) > 0 {
		return errors.New(`there is no column "asset" for --asset SYMBOL=ASSET: choose one with --column asset=NAME`)
	}
	if l.column(roleAsset) == nil && options.asset == "" {
		return fmt.Errorf("%w: %s", ErrNoAsset,
			l.audience.Choose("give the asset with --asset, or choose a column with --column asset=NAME", chooseAsset))
	}
	return l.checkMisspeltMemo()
}

// otherMissing continues the remedy for a missing column with the flags for the others, so that one message has them all.
func (l *layout) otherMissing(missing role, options *Options) string {
	needed := []role{roleAmount, roleMemo}
	if len(options.symbols) > 0 {
		needed = append(needed, roleAsset)
	}

	var flags []string
	for _, use := range needed {
		if use != missing && l.column(use) == nil {
			flags = append(flags, fmt.Sprintf("--column %s=NAME", use))
		}
	}
	if len(flags) == 0 {
		return ""
	}
	return ", and others with " + strings.Join(flags, " and ")
}

func (l *layout) matching(matches func(*column) bool) []*column {
	return slices.DeleteFunc(slices.Clone(l.columns), func(c *column) bool { return !matches(c) })
}

// column returns the one with a role, or nil.
func (l *layout) column(use role) *column {
	for _, c := range l.columns {
		if c.role == use {
			return c
		}
	}
	return nil
}

// isChosen reports whether a person has chosen the column with a role.
func (l *layout) isChosen(use role) bool {
	c := l.column(use)
	return c != nil && c.setByFlag
}

// describe says which columns are used and ignored.
func (l *layout) describe() []string {
	if l.standard {
		return nil
	}

	var used []string
	for _, use := range roles {
		if c := l.column(use); c != nil {
			used = append(used, fmt.Sprintf("%s=%s", use, c))
		}
	}
	notes := []string{"columns used: " + strings.Join(used, ", ")}
	if ignored := l.matching((*column).isUnused); len(ignored) > 0 {
		notes = append(notes, "columns ignored: "+listColumns(ignored))
	}
	return notes
}

func listColumns(columns []*column) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.String()
	}
	return strings.Join(names, ", ")
}
