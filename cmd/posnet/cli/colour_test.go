package cli

import (
	"io"
	"os"
	"runtime"
	"strings"
	"testing"
)

func TestTablesArePaintedWithoutChangingTheirText(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"status  final\n":              "<36m>status<0m>  <32m>final<0m>\n",
		"status  pending: it waits":    "<36m>status<0m>  <33m>pending: it waits<0m>",
		"status  expired":              "<36m>status<0m>  <31m>expired<0m>",
		"valid until  final":           "<36m>valid until<0m>  final",
		"WARNING  1 payee\n         a": "<33m>WARNING  1 payee<0m>\n         a",
		"NAME    LINK\nstatus  final":  "<1m>NAME    LINK<0m>\nstatus  final",
		"no payment is unfinished":     "no payment is unfinished",
	} {
		want = strings.NewReplacer("<", "\x1b[", ">", "").Replace(want)
		if got := paintTables(text); got != want {
			t.Errorf("%q is painted as %q, want %q", text, got, want)
		}
	}
}

// screen collects what is written to a device.
type screen struct {
	strings.Builder
	device io.Writer
}

func (s *screen) Unwrap() io.Writer { return s.device }

func TestOnlyATableAtATerminalHasColour(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the null device stands for a terminal")
	}
	device, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer device.Close()

	for name, c := range map[string]struct {
		device                 io.Writer
		output, noColour, term string
		want                   bool
	}{
		"a terminal":      {device: device, want: true},
		"a pipe":          {device: io.Discard},
		"JSON":            {device: device, output: "json"},
		"NO_COLOR":        {device: device, noColour: "1"},
		"a dumb terminal": {device: device, term: "dumb"},
	} {
		t.Setenv("NO_COLOR", c.noColour)
		t.Setenv("TERM", c.term)
		out := &screen{device: c.device}
		if err := Render(out, c.output, "final", func(w io.Writer, status string) { Row(w, "status", status) }); err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(out.String(), "\x1b["); got != c.want {
			t.Errorf("%s: colour is %t, want %t: %q", name, got, c.want, out)
		}
	}
}
