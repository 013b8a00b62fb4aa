// Package flagvalue makes the flags of all programs read what people mean: 0100 is a hundred, and an empty value does not
// turn a protection off.
package flagvalue

import (
	"errors"
	"regexp"
	"strings"

	"github.com/spf13/pflag"
)

// Decimal makes the flags for whole numbers ignore leading zeros, which pflag takes for the mark of an octal number.
// It may be called more than once.
func Decimal(flags *pflag.FlagSet) {
	flags.VisitAll(func(f *pflag.Flag) {
		if _, done := f.Value.(decimal); !done && IsWhole(f) {
			f.Value = decimal{f.Value}
		}
	})
}

// IsWhole reports whether a flag takes one whole number.
func IsWhole(f *pflag.Flag) bool {
	kind := strings.TrimRight(f.Value.Type(), "0123456789")
	return kind == "int" || kind == "uint"
}

type decimal struct{ pflag.Value }

var leadingZeros = regexp.MustCompile(`^([-+]?)0[0_]*([0-9])`)

func (d decimal) Set(text string) error {
	return d.Value.Set(leadingZeros.ReplaceAllString(text, "$1$2"))
}

// RefuseEmpty makes an empty value an error, for a flag that turns a protection on: it is usually that of a shell variable
// that is not set. without completes the sentence "leave it out to ...".
func RefuseEmpty(f *pflag.Flag, without string) {
	f.Value = nonEmpty{f.Value, without}
}

type nonEmpty struct {
	pflag.Value
	without string
}

func (v nonEmpty) Set(text string) error {
	if strings.TrimSpace(text) == "" {
		return errors.New("it is empty: give a value, or leave it out to " + v.without)
	}
	return v.Value.Set(text)
}
