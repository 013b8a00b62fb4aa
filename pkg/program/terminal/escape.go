// Package terminal prepares text for a terminal.
//
// Text from a file, a peer or the chain can move the cursor, hide or reorder what follows, or begin a line that seems to be
// the program's own. [Line] and its variants replace the characters that do this with visible escapes. [Command] and [Path]
// write commands that can be pasted into a shell. [HideSecret] keeps the name of a secret's missing file out of errors.
package terminal

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Line returns text as one line of visible characters. Control characters, format characters such as those that change the
// direction of writing, and bytes that are not UTF-8 become escapes of Go: \n, \x1b, \u202e. Backslashes stay, so a second
// call changes nothing.
func Line(text string) string { return escape(text, "", goEscape) }

// Lines is [Line] for text whose layout is the program's own: it keeps line feeds and tabs.
func Lines(text string) string { return escape(text, "\n\t", goEscape) }

// Message is [Lines] for an error, which may have several lines of any origin. It indents all but the first, so that none
// seems to be another message.
func Message(text string) string {
	return strings.ReplaceAll(Lines(text), "\n", "\n    ")
}

// JSON is [Lines] for valid JSON, whose value stays the same. Encoders leave most of these characters unescaped.
func JSON(text string) string { return escape(text, "\n\t\r", jsonEscape) }

// escape replaces each character that is neither visible nor in keep.
func escape(text, keep string, replace func(character string) string) string {
	var out strings.Builder
	copied := 0
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRuneInString(text[at:])
		malformed := r == utf8.RuneError && size == 1
		if malformed || !unicode.IsGraphic(r) && !strings.ContainsRune(keep, r) {
			out.WriteString(text[copied:at])
			out.WriteString(replace(text[at : at+size]))
			copied = at + size
		}
		at += size
	}

	if copied == 0 {
		return text
	}
	return out.String() + text[copied:]
}

func goEscape(character string) string {
	return strings.Trim(strconv.QuoteToASCII(character), `"`)
}

func jsonEscape(character string) string {
	var out strings.Builder
	for _, unit := range utf16.Encode([]rune(character)) {
		fmt.Fprintf(&out, `\u%04x`, unit)
	}
	return out.String()
}

// Filter returns a writer that passes each write through one of this package's functions. A write must hold whole characters.
func Filter(w io.Writer, escape func(string) string) io.Writer { return filter{w, escape} }

type filter struct {
	to     io.Writer
	escape func(string) string
}

func (f filter) Write(p []byte) (int, error) {
	if _, err := io.WriteString(f.to, f.escape(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}
