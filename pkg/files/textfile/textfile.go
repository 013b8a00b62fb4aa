// Package textfile reads text that people saved or pasted with any program: a key, a genesis, settings, a batch of
// transactions.
//
// [Clean] undoes what editors and shells do to a file, [JSON] reports line and field of an error in one, and [StripWhitespace] and [ParseUint] are for
// single values.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	textunicode "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ErrTooLarge marks a file that is larger than anything of its kind.
var ErrTooLarge = errors.New("file is too large")

// Read returns the text in a file as [Clean] does, or [ErrTooLarge] if that has more than most bytes.
func Read(path string, most int) ([]byte, error) {
	b, err := ReadBytes(path, 2*most+4) // UTF-16 has two bytes for a letter, a mark and an end
	if errors.Is(err, ErrTooLarge) {
		return nil, fileTooLarge(path, most)
	}
	if err != nil {
		return nil, err
	}

	b = Clean(b)
	if len(b) > most {
		return nil, fileTooLarge(path, most)
	}
	return b, nil
}

// ReadBytes is [os.ReadFile] with a limit: it returns [ErrTooLarge] as soon as it has read more than most bytes.
func ReadBytes(path string, most int) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	b, err := io.ReadAll(io.LimitReader(f, int64(most)+1))
	if err != nil {
		return nil, err
	}
	if len(b) > most {
		return nil, fileTooLarge(path, most)
	}
	return b, nil
}

// IsPipe reports whether a file can be read only once: a pipe, a socket or a terminal.
func IsPipe(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.Mode().IsRegular() && !info.IsDir()
}

func fileTooLarge(path string, most int) error {
	return fmt.Errorf("%s: %w: more than %d bytes; is this the right one?", path, ErrTooLarge, most)
}

// Clean returns text as UTF-8 with \n at the ends of lines: without a byte-order mark, and without the blanks, NULs and
// control-Zs at its end. UTF-16 is known by its mark. Any other bytes stay as they are. It never changes b.
func Clean(b []byte) []byte {
	b, _, _ = transform.Bytes(textunicode.BOMOverride(transform.Nop), b) // these decoders never fail
	b = bytes.TrimRight(b, "\x00\x1a \t\r\n")
	if bytes.IndexByte(b, '\r') < 0 {
		return b
	}
	b = bytes.ReplaceAll(b, []byte("\r\n"), []byte("\n"))
	return bytes.ReplaceAll(b, []byte("\r"), []byte("\n")) // an old Mac's line end
}

// StripWhitespace returns a pasted value without the white space and the invisible characters around and within it. It is for values
// that have none, such as addresses and hashes, which a terminal or a mail may have broken into lines.
func StripWhitespace(s string) string {
	if !utf8.ValidString(s) { // the reader reports what is wrong
		return s
	}
	return strings.Map(func(r rune) rune {
		if r > ' ' && r < 0x7f || r > 0x7f && !unicode.IsSpace(r) && !unicode.Is(unicode.Cf, r) {
			return r
		}
		return -1
	}, s)
}

// Words returns the words of a list, which white space separates. A # begins a comment that ends with its line.
func Words(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for row := range strings.Lines(text) {
			row, _, _ = strings.Cut(row, "#")
			for word := range strings.FieldsSeq(row) {
				if !yield(word) {
					return
				}
			}
		}
	}
}

// line is the number of the line that holds the byte at offset.
func line(b []byte, offset int64) int {
	return 1 + bytes.Count(b[:min(offset, int64(len(b)))], []byte("\n"))
}

// exactFloat is the number up to which floating point, all that JavaScript and jq 1.6 have, holds every integer.
const exactFloat = 1 << 53

// maxNumber is more characters than any program writes a number with.
const maxNumber = 64

// ParseUint reads a whole number from 0 in any form in which programs write one: 1000, 1000.0, 1e+3. A form that shows that
// digits were lost is an error.
func ParseUint(s string) (uint64, error) {
	if v, err := strconv.ParseUint(s, 10, 64); err == nil {
		return v, nil
	}
	if len(s) > maxNumber {
		return 0, notWhole(s)
	}
	mantissa, power, scaled := strings.Cut(strings.ToLower(s), "e")
	whole, part, _ := strings.Cut(mantissa, ".")
	zeros := 0
	if scaled {
		var err error
		if zeros, err = strconv.Atoi(power); err != nil {
			return 0, notWhole(s)
		}
	}
	digits := strings.TrimRight(whole+part, "0")
	zeros += len(whole) - len(digits)
	digits = strings.TrimLeft(digits, "0")
	switch {
	case whole == "" || strings.Trim(whole+part, "0123456789") != "":
		return 0, notWhole(s)
	case digits == "":
		return 0, nil
	case zeros < 0:
		return 0, notWhole(s)
	case zeros > 20:
		return 0, tooLarge(s)
	}
	v, err := strconv.ParseUint(digits+strings.Repeat("0", zeros), 10, 64)
	if err != nil {
		return 0, tooLarge(s)
	}
	if float, err := strconv.ParseFloat(s, 64); zeros > 0 && v > exactFloat && (err != nil || float >= 1<<64 || uint64(float) != v) {
		return 0, fmt.Errorf("%s lost its last digits in a program that rounds large numbers: take the number from the original, and write it in quotes", Quote(s))
	}
	return v, nil
}

var thousandsPoint = regexp.MustCompile(`^[1-9][0-9]{0,2}\.[0-9]{3}$`)

// CheckPoint refuses a number such as 100.000, which is a hundred in some countries and a hundred thousand in others.
func CheckPoint(s string) error {
	if !thousandsPoint.MatchString(s) {
		return nil
	}
	asDecimal := strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
	if asDecimal == s {
		asDecimal += "0"
	}
	return fmt.Errorf("the point in %s may separate thousands or decimals: write %s or %s",
		s, strings.Replace(s, ".", "", 1), asDecimal)
}

func notWhole(s string) error { return fmt.Errorf("%s is not a whole number from 0", Quote(s)) }

func tooLarge(s string) error { return fmt.Errorf("%s is too large", Quote(s)) }

// Quote quotes input in an error, at most 80 bytes of it.
func Quote(s string) string {
	const most = 80
	if len(s) > most {
		s = strings.ToValidUTF8(s[:most], "") + "…"
	}
	return strconv.Quote(s)
}
