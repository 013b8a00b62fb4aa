package payroll

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

func warningsOf(t *testing.T, text string, options Options, decimals int) []Warning {
	t.Helper()
	file, err := Parse([]byte(text), options)
	require.NoError(t, err)
	file.checkBalances(slices.Repeat([]int{decimals}, len(file.Rows)))
	return file.AllWarnings()
}

func TestAWarningHasItsKindAndOnlyAColumnWhoseFlagEndsIt(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"to;amount;Status\na;1;Open\nb;2;Paid":              `status [3] "Status"`,
		"to;amount;Due\na;1;2030-01-01\nb;2;on hold":        `status [3] "Due", date [2] "Due"`,
		"to;amount;Payment date\na;1;\nb;2;2030-01-01":      `status [3] "Payment date"`,
		"to;amount;Note;Note\na;1;x;on hold":                "status [2] 4",
		"to;amount;Cost in $\na;1;on hold":                  "status [2] 3",
		"to;amount;Open balance\na;5;2":                     "balance [2] ",
		"to;amount;Type\na;1;Invoice\nb;2;Credit note":      `credit [3] "Type"`,
		"to;amount;memo\na;1;Credit note 7":                 "credit [2] ",
		"to;amount;Unit\na;1;HUF":                           `currency [2] "Unit"`,
		"Amounts in HUF\nto;amount\na;1":                    "currency [] ",
		"to;amount\na;10\na;20\na;30":                       "total [4] ",
		"to;amount;Status\na;1;Open\nb;0;Paid\nc;2;Overdue": "",
	} {
		var got []string
		for _, w := range warningsOf(t, text, optionsOf(t, euros), 2) {
			got = append(got, fmt.Sprintf("%s %v %s", w.Kind, w.Lines, w.Column))
			if w.Column == "" {
				continue
			}
			options := optionsOf(t, euros)
			require.NoError(t, options.IgnoreColumn(strings.Trim(w.Column, `"`)))
			if left := warningsOf(t, text, options, 2); len(left) > 0 {
				t.Errorf("%q: ignoring %s leaves %v", text, w.Column, left)
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestRoundingFollowsTheDecimalsOfTheAsset(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		amount, open string
		decimals     int
		warns        bool
	}{
		{"0.25", "0.2475", 2, false},
		{"0.25", "0.2449", 2, true},
		{"0.25", "0.2475", 8, true},
		{"0.24750001", "0.247500006", 8, false},
		{"100", "99.50", 0, false},
		{"100", "99.49", 0, true},
	} {
		text := "to;amount;Open balance\na;" + c.amount + ";" + c.open
		if got := warningsOf(t, text, optionsOf(t, euros), c.decimals); (len(got) > 0) != c.warns {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestAQuoteInAMemoIsReadOrGetsItsRemedy(t *testing.T) {
	t.Parallel()
	for memo, want := range map[string]string{
		`Monitor 27"`:    `error: line 3: the quotes are wrong: put a field that contains " in quotes`,
		`"Monitor 27`:    "error: line 3: the quotes are wrong",
		`"Monitor 27"""`: `Monitor 27"}`,
	} {
		text := "to,amount,memo\na,1,x\nb,2," + memo + "\nc,4,y"
		if got := outcome(Parse([]byte(text), optionsOf(t, euros))); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %q", memo, got, want)
		}
	}
}
