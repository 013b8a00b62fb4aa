package textfile_test

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// forms are one text as programs save it.
func forms(text string) map[string][]byte {
	wide := func(order binary.AppendByteOrder, mark string) []byte {
		var b []byte
		for _, u := range utf16.Encode([]rune(mark + text)) {
			b = order.AppendUint16(b, u)
		}
		return b
	}
	return map[string][]byte{
		"plain":                     []byte(text),
		"with a byte-order mark":    []byte("\ufeff" + text),
		"with Windows line ends":    []byte(strings.ReplaceAll(text, "\n", "\r\n")),
		"with old Mac line ends":    []byte(strings.ReplaceAll(text, "\n", "\r")),
		"with a control-Z":          []byte(text + "\x1a"),
		"with NULs behind it":       []byte(text + "\x00\x00\x00"),
		"UTF-16 from PowerShell":    wide(binary.LittleEndian, "\ufeff"),
		"UTF-16 from the other end": wide(binary.BigEndian, "\ufeff"),
	}
}

func TestATextIsTheSameWhateverSavedIt(t *testing.T) {
	t.Parallel()
	const text = "first: ü\nsecond: 😀"
	for name, b := range forms(text + "\n") {
		if got := string(textfile.Clean(b)); got != text {
			t.Errorf("%s: read as %q", name, got)
		}
	}
}

func TestAFileAboveItsCapIsRefusedByName(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "large.txt")
	for name, b := range forms(strings.Repeat("x", 100)) {
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := textfile.Read(path, 100); err != nil || len(got) != 100 {
			t.Errorf("%s: %d bytes, %v", name, len(got), err)
		}
		if _, err := textfile.Read(path, 99); err == nil || !strings.Contains(err.Error(), "large.txt") {
			t.Errorf("%s: a byte too much is read: %v", name, err)
		}
	}
}

func TestAFileIsNeverCutOffAtWhiteSpace(t *testing.T) {
	t.Parallel()
	path := t.TempDir() + "/file"
	if err := os.WriteFile(path, []byte("a"+strings.Repeat("\n", 100)+"b"), 0o600); err != nil {
		t.Fatal(err)
	}
	if text, err := textfile.Read(path, 10); !errors.Is(err, textfile.ErrTooLarge) {
		t.Errorf("read as %q, %v", text, err)
	}
}

func TestWholeNumbersAreExactOrRefused(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]uint64{
		"0": 0, "0.0": 0, "0e5": 0, "1000": 1000, "1000.0": 1000, "1e+3": 1000, "1.5E3": 1500, "12000e-3": 12, "18446744073709551615": 1<<64 - 1,
		"1e+18": 1e18, "9007199254740993": 1<<53 + 1, "9.007199254740993e15": 1<<53 + 1, "1.152921504606846976e+18": 1 << 60,
	} {
		if got, err := textfile.ParseUint(text); err != nil || got != want {
			t.Errorf("%s is read as %d (%v), want %d", text, got, err, want)
		}
	}
	for text, says := range map[string]string{
		"1.152921504606847e+18": "lost its last digits", "1e+22": "too large", "1e999999999": "too large", "18446744073709551616": "too large",
		"1.5": "not a whole number", "1e-3": "not a whole number", "-1": "not a whole number", "+1": "not a whole number", "": "not a whole number", "1 000": "not a whole number", "0x10": "not a whole number", "1e": "not a whole number",
	} {
		if got, err := textfile.ParseUint(text); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s is read as %d (%v), want %q", text, got, err, says)
		}
	}
}

type order struct {
	Name  string `json:"name"`
	Lines []item `json:"lines"`
	note  string
}

type item struct {
	Count uint64 `json:"count"`
	Size  size   `json:"size"`
}

type size string

func (s *size) UnmarshalText(b []byte) error { *s = size(b); return nil }

func TestEveryMistakeInAFileHasItsLineAndField(t *testing.T) {
	t.Parallel()
	const good = "{\n\"name\": \"a\",\n\"lines\": [\n{\"count\": 1, \"size\": \"x\"},\n{\"count\": \"2\", \"size\": \"y\"}\n]\n}"
	var o order
	if doubts, err := textfile.JSON([]byte(good), &o); err != nil || doubts != nil || len(o.Lines) != 2 || o.Lines[1] != (item{2, "y"}) || o.note != "" {
		t.Fatalf("%+v, %q, %v", o, doubts, err)
	}
	for _, c := range []struct{ old, with, says string }{
		{`"2"`, `"two"`, `line 5, lines[1].count: "two" is not a whole number`},
		{`"2"`, `{}`, `line 5, lines[1].count: a whole number`},
		{`"y"`, `7`, `line 5, lines[1].size: text in quotes`},
		{`"a"`, `7`, `line 2, name: text in quotes`},
		{`"a"`, "\"a\xfc\"", `line 2: a letter is in another encoding`},
		{`"name"`, `"naem"`, `line 2: there is no key "naem" here; the keys are name, lines`},
		{`"a",`, `"a"`, `line 3: this is not JSON`},
		{`"y"}`, `"y"},`, `line 6, lines[2]: this is not JSON`},
		{"]\n}", "", `line 6: the JSON ends too early`},
		{"]\n}", "]\n}\nend", `line 8: something follows`},
		{good, `[]`, `line 1: an object in braces`},
	} {
		_, err := textfile.JSON([]byte(strings.Replace(good, c.old, c.with, 1)), new(order))
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%q in place of %q: %v, want %q", c.with, c.old, err, c.says)
		}
	}
	for length := range len(good) {
		_, err := textfile.JSON([]byte(good[:length]), new(order))
		if err == nil || !strings.Contains(err.Error(), "is the file whole?") {
			t.Errorf("%q: %v, want an error about its early end", good[:length], err)
		}
	}
	for _, c := range []struct{ old, with, says string }{
		{`"count": 1, `, ``, `line 4, lines[0].count: it is missing`},
		{`"count": 1, `, `"count": 3, "Count": 1, `, `line 4, lines[0].count: it is written twice, and the last counts`},
		{`"a"`, `null`, `line 2, name: it is null`},
		{`"name": `, "\"name\":\u00a0", ``},
	} {
		doubts, err := textfile.JSON([]byte(strings.Replace(good, c.old, c.with, 1)), new(order))
		if err != nil || strings.Join(doubts, "; ") != c.says {
			t.Errorf("%q in place of %q: %q (%v), want %q", c.with, c.old, doubts, err, c.says)
		}
	}
}

func TestLettersWithinAStringStayAsTheyAre(t *testing.T) {
	t.Parallel()
	var o order
	_, err := textfile.JSON([]byte("{\u00a0\"name\"\u00a0:\"\\\"\u00a0\ufffd\\\\\"\u00a0}"), &o)
	if want := "\"\u00a0\ufffd\\"; err != nil || o.Name != want {
		t.Errorf("%q (%v), want %q", o.Name, err, want)
	}
}

func TestALongListOfEmptyEntriesIsRefused(t *testing.T) {
	t.Parallel()
	withLines := func(count int) []byte { return []byte(`{"lines":[{}` + strings.Repeat(",{}", count-1) + `]}`) }

	if _, err := textfile.JSON(withLines(8), new(order)); err != nil {
		t.Errorf("8 entries: %v", err)
	}
	if _, err := textfile.JSON(withLines(100), new(order)); err == nil || !strings.Contains(err.Error(), "empty or incomplete") {
		t.Errorf("100 entries: %v", err)
	}
}

// readers are the parts of this package that read files of users.
func readers() []hostile.Reader {
	var samples [][]byte
	for _, b := range forms("{\"name\": \"ü\",\n \"lines\": []}") {
		samples = append(samples, b)
	}
	return []hostile.Reader{
		{Name: "Clean", Spoil: hostile.SpoilBytes, Samples: samples, Read: func(b []byte) (any, error) { return textfile.Clean(b), nil }},
		{
			Name: "JSON", Spoil: hostile.SpoilJSON, Samples: [][]byte{[]byte(`{"name":"a","lines":[{"count":1,"size":"x"}]}`)},
			Factor: 64, // a list of {} becomes one of structures; chain.CheckJSON bounds untrusted ones
			Read:   func(b []byte) (any, error) { return textfile.JSON(b, new(order)) },
		},
		{Name: "Whole", Spoil: hostile.SpoilBytes, Samples: [][]byte{[]byte("1.5e3")}, Read: func(b []byte) (any, error) { return textfile.ParseUint(string(b)) }},
	}
}

func TestReadersHoldAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	for _, r := range readers() {
		r.Check(t)
	}
}

func FuzzText(f *testing.F) {
	all := readers()
	for _, b := range forms(`{"name":"a","lines":[{"count":1e0,"size":"x"}]}`) {
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, r := range all {
			r.Fuzz(t, b)
		}
		clean := textfile.Clean(b)
		if utf8.Valid(b) && strings.ContainsAny(string(clean), "\r") {
			t.Fatalf("%q keeps a carriage return", b)
		}
		if word := textfile.StripWhitespace(string(clean)); textfile.StripWhitespace(word) != word {
			t.Fatalf("%q is cleaned twice", word)
		}
	})
}
