package figure

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strings"
	"text/tabwriter"
)

// Sheet is the result of a benchmark: tables for a person, and the same figures as one line of JSON.
type Sheet struct {
	Machine Machine
	Version string // of posnet
	tables  []*Table
}

// Name names a table, a row or a column.
type Name struct {
	Key   string // in the JSON line
	Title string // in the text
}

// Table is a part of a sheet. It is left out while it has no row.
type Table struct {
	name    Name
	columns []Name
	rows    []*Row
}

// Row has a value for each column of its table. A value that is not a number was not measured.
type Row struct {
	name   Name
	values []float64
	// Remark follows the values, in the text only.
	Remark string
}

// Column is the name of a column.
func Column(key, title string) Name { return Name{key, title} }

// Table adds a table. Without columns it is a list, with one value in each row.
func (s *Sheet) Table(key, title string, columns ...Name) *Table {
	t := &Table{name: Name{key, title}, columns: columns}
	s.tables = append(s.tables, t)
	return t
}

// Add adds a row.
func (t *Table) Add(key, title string, values ...float64) *Row {
	r := &Row{name: Name{key, title}, values: values}
	t.rows = append(t.rows, r)
	return r
}

// Write writes the tables, and then the JSON line. It writes nothing if no table has a row.
func (s *Sheet) Write(w io.Writer) error {
	var text strings.Builder
	figures := map[string]any{}
	for _, t := range s.tables {
		if len(t.rows) > 0 {
			text.WriteString(t.text() + "\n")
			figures[t.name.Key] = t.figures()
		}
	}
	if len(figures) == 0 {
		return nil
	}

	m := s.Machine
	_, err := fmt.Fprintf(w, "\nposnet %s on %s (%s), %s\n\n%s", s.Version, count(m.Cores, "core"), m.CPU, m.Filesystem, &text)
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(map[string]any{"machine": m, "version": s.Version, "figures": figures})
}

func (t *Table) text() string {
	var aligned strings.Builder
	columns := tabwriter.NewWriter(&aligned, 0, 8, 2, ' ', 0)

	fmt.Fprint(columns, strings.ToUpper(t.name.Title), "\t")
	for _, c := range t.columns {
		fmt.Fprint(columns, c.Title, "\t")
	}
	fmt.Fprintln(columns)
	for _, r := range t.rows {
		fmt.Fprint(columns, r.name.Title, "\t")
		for _, v := range r.values {
			fmt.Fprint(columns, Text(v), "\t")
		}
		fmt.Fprintln(columns, r.Remark)
	}
	_ = columns.Flush() // a strings.Builder does not fail

	var trimmed strings.Builder
	for line := range strings.Lines(aligned.String()) {
		trimmed.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return trimmed.String()
}

// figures maps the key of each row to its value, or to its values by column.
func (t *Table) figures() map[string]any {
	rows := map[string]any{}
	for _, r := range t.rows {
		if len(t.columns) == 0 {
			rows[r.name.Key] = jsonValue(r.values[0])
			continue
		}
		values := map[string]any{}
		for i, c := range t.columns {
			values[c.Key] = jsonValue(r.values[i])
		}
		rows[r.name.Key] = values
	}
	return rows
}

func jsonValue(x float64) any {
	if !Measured(x) {
		return nil
	}
	return round(x, decimals(x)+1)
}

// Measured reports whether x is a finite number.
func Measured(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }

// Text writes a figure with about three significant digits, and a whole number in full.
func Text(x float64) string {
	if !Measured(x) {
		return notMeasured
	}
	return number(x, decimals(x))
}

func decimals(x float64) int {
	switch size := math.Abs(x); {
	case size >= 100 || x == math.Trunc(x):
		return 0
	case size >= 10:
		return 1
	default:
		return 2
	}
}
