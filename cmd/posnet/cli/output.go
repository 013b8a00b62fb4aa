package cli

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/program/terminal"
	"github.com/posnet/posnet/pkg/telemetry"
)

// Further values of --output, each for the commands that have an annotation of its name.
const (
	FormatCSV      = "csv"
	FormatWorkbook = "xlsx"
)

// AddOutputFlag adds --output to a command and its subcommands.
func AddOutputFlag(cmd *cobra.Command, into *string) {
	cmd.PersistentFlags().StringVarP(into, "output", "o", "table", "table or json")
	_ = cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]string{"table", "json"}, cobra.ShellCompDirectiveNoFileComp))
	cmd.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		formats := []string{"table", "json"}
		for _, format := range []string{FormatCSV, FormatWorkbook} {
			if cmd.Annotations[format] != "" {
				formats = append(formats, format)
			}
		}

		last := len(formats) - 1
		switch {
		case !slices.Contains(formats, *into):
			return fmt.Errorf("--output %q: use %s or %s", *into, strings.Join(formats[:last], ", "), formats[last])
		case *into == FormatWorkbook && telemetry.IsTerminal(cmd.OutOrStdout()):
			return errors.New("--output xlsx: a workbook is not text: add > FILE.xlsx")
		}
		return nil
	}
}

// Render writes v as JSON, or as the table that show makes. No value can have characters that a terminal obeys.
// At a terminal the table has colour.
func Render[T any](w io.Writer, output string, v T, show func(io.Writer, T)) error {
	if output == "json" {
		e := json.NewEncoder(terminal.Filter(w, terminal.JSON))
		e.SetIndent("", "  ")
		return e.Encode(v)
	}
	if !hasColour(w) {
		return writeTable(w, v, show)
	}

	var text strings.Builder
	if err := writeTable(&text, v, show); err != nil {
		return err
	}
	_, err := io.WriteString(w, paintTables(text.String()))
	return err
}

func writeTable[T any](w io.Writer, v T, show func(io.Writer, T)) error {
	buffered := bufio.NewWriter(w) // a tabwriter writes each cell and each padding by itself
	t := tabwriter.NewWriter(buffered, 0, 8, 2, ' ', 0)
	show(terminal.Filter(t, terminal.Lines), v)
	return cmp.Or(t.Flush(), buffered.Flush())
}

// Row writes one line of a table. A cell may hold any text: it cannot begin another cell or line.
func Row(w io.Writer, cells ...any) {
	for i, c := range cells {
		if i > 0 {
			fmt.Fprint(w, "\t")
		}
		fmt.Fprint(w, terminal.Line(fmt.Sprint(c)))
	}
	fmt.Fprintln(w)
}

// Rows writes a line of a table for each value, with the label in the first one.
func Rows(w io.Writer, label string, values ...string) {
	for _, value := range values {
		Row(w, label, value)
		label = ""
	}
}

// Printf writes one line outside of a table. Its values may hold any text.
func Printf(w io.Writer, format string, values ...any) error {
	_, err := fmt.Fprintln(w, terminal.Line(fmt.Sprintf(format, values...)))
	return err
}

// IsTerminal reports whether w is one that may be written to in colour.
func IsTerminal(w io.Writer) bool { return os.Getenv("NO_COLOR") == "" && telemetry.IsTerminal(w) }

// Time formats a time for a table, with its zone.
func Time(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

// Clock formats a time with milliseconds, and with its date unless it is on the same day as now in UTC.
func Clock(t, now time.Time) string {
	t = t.UTC()
	if t.Format(time.DateOnly) == now.UTC().Format(time.DateOnly) {
		return t.Format("15:04:05.000 UTC")
	}
	return t.Format("2006-01-02 15:04:05.000 UTC")
}

// POS is an amount with its unit.
func POS(u api.Units) string { return chain.FormatPOS(uint64(u)) + " POS" }

// Short is the beginning and the end of an address.
func Short(a chain.Address) string { return addressbook.Short(a) }

// Thousands writes 31415926 as 31,415,926.
func Thousands(v uint64) string {
	s := strconv.FormatUint(v, 10)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// Plural is "1 block", "2 blocks".
func Plural(n int, word string) string {
	if n == 1 {
		return "1 " + word
	}
	return fmt.Sprintf("%d %ss", n, word)
}

// Progress is a terminal line that is rewritten in place. Without a terminal only Note writes.
type Progress struct {
	out   io.Writer
	live  bool
	quiet bool
}

// NewProgress writes to out if it is a terminal, unless quiet.
func NewProgress(out io.Writer, quiet bool) *Progress {
	return &Progress{out: out, live: !quiet && IsTerminal(out), quiet: quiet}
}

// Show replaces the line.
func (p *Progress) Show(text string) {
	if p.live {
		fmt.Fprint(p.out, "\r\x1b[K"+terminal.Line(text))
	}
}

// Note writes a permanent line, also without a terminal.
func (p *Progress) Note(text string) {
	p.Clear()
	if !p.quiet {
		fmt.Fprintln(p.out, terminal.Line(text))
	}
}

// Clear removes the line.
func (p *Progress) Clear() { p.Show("") }

// WriteNew writes a file that must not exist yet, and syncs it. After a failure there is none.
func WriteNew(path string, text []byte, mode os.FileMode) error {
	return durable.Create(path, text, mode)
}
