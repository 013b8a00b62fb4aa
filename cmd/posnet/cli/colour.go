package cli

import (
	"io"
	"os"
	"regexp"
	"runtime"
	"strings"
)

// style is a parameter of the terminal's sequence "select graphic rendition".
type style string

const (
	plain  style = ""
	bold   style = "1"
	red    style = "31"
	green  style = "32"
	yellow style = "33"
	cyan   style = "36"
)

func (s style) paint(text string) string {
	if s == plain {
		return text
	}
	return "\x1b[" + string(s) + "m" + text + "\x1b[0m"
}

// hasColour reports whether w is a terminal that shows colour, or a writer whose method Unwrap returns one.
func hasColour(w io.Writer) bool {
	if wrapper, wraps := w.(interface{ Unwrap() io.Writer }); wraps {
		return hasColour(wrapper.Unwrap())
	}
	if runtime.GOOS == "windows" { // its console prints the sequences as text, unless a program changes its mode
		return false
	}
	return IsTerminal(w) && os.Getenv("TERM") != "dumb"
}

// statusStyles say whether a status is a success, still open, or a failure.
var statusStyles = map[string]style{
	"final": green, "paid": green,
	"pending": yellow, "incomplete": yellow, "complete": yellow, "cancelling": yellow, "unknown": yellow,
	"partly paid": yellow, "waiting for approval": yellow,
	"cancelled": red, "expired": red, "replaced": red, "refused": red, "rejected": red, "failed": red, "lost": red,
}

var (
	// headerLine begins a table with columns, which ends at an empty line.
	headerLine = regexp.MustCompile(`^[A-Z][A-Z %]*$`)
	// labelledLine has a label, the spaces that align its value, and the value.
	labelledLine = regexp.MustCompile(`^([a-z][a-z0-9 ]*?|WARNING)(  +)(.*)$`)
)

// paintTables colours tables that are already aligned and escaped: headers, labels, statuses and warnings.
func paintTables(text string) string {
	lines := strings.Split(text, "\n")
	hasColumns := false
	for i, line := range lines {
		switch {
		case line == "":
			hasColumns = false
		case headerLine.MatchString(line):
			hasColumns = true
			lines[i] = bold.paint(line)
		case !hasColumns:
			lines[i] = paintLabelled(line)
		}
	}
	return strings.Join(lines, "\n")
}

func paintLabelled(line string) string {
	match := labelledLine.FindStringSubmatch(line)
	if match == nil {
		return line
	}

	label, gap, value := match[1], match[2], match[3]
	switch strings.ToLower(label) {
	case "warning":
		return yellow.paint(line)
	case "status":
		status, _, _ := strings.Cut(value, ":") // a reason may follow
		value = statusStyles[status].paint(value)
	}
	return cyan.paint(label) + gap + value
}
