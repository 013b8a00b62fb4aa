package flagvalue

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// Record makes the flags that take one value remember all that they are given, for [Given]. The last one still counts.
// It may be called more than once.
func Record(flags *pflag.FlagSet) {
	flags.VisitAll(func(f *pflag.Flag) {
		if _, done := f.Value.(*recorder); done || takesSeveral(f) {
			return
		}
		if f.Value.Type() == "duration" && f.DefValue == "0s" {
			f.DefValue = "0" // the help omits 0s only for pflag's own type
		}
		f.Value = &recorder{Value: f.Value}
	})
}

// Given returns the different values of a recorded flag. The last is the one that counts. An empty value that was
// replaced is left out, since nothing is lost with it.
func Given(f *pflag.Flag) []string {
	if r, ok := f.Value.(*recorder); ok {
		return r.values
	}
	return nil
}

// Unrecorded returns the value that a flag had before [Record].
func Unrecorded(f *pflag.Flag) pflag.Value {
	if r, ok := f.Value.(*recorder); ok {
		return r.Value
	}
	return f.Value
}

func takesSeveral(f *pflag.Flag) bool {
	kind := f.Value.Type()
	isList := strings.HasSuffix(kind, "Slice") || strings.HasSuffix(kind, "Array")
	return isList || strings.HasPrefix(kind, "stringTo") || kind == "count"
}

type recorder struct {
	pflag.Value
	values []string
}

func (r *recorder) Set(text string) error {
	if err := r.Value.Set(text); err != nil {
		return err
	}

	value := cmp.Or(r.String(), text) // 60s and 1m are one value; a function flag has only its text
	r.values = slices.DeleteFunc(r.values, func(earlier string) bool { return earlier == value || earlier == "" })
	r.values = append(r.values, value)
	return nil
}

// IsBoolFlag tells pflag's help that a switch needs no value.
func (r *recorder) IsBoolFlag() bool { return r.Type() == "bool" }
