package flagvalue_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/pkg/program/flagvalue"
)

func flagsOfEachKind() *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.String("text", "", "")
	flags.Duration("time", 0, "")
	flags.Bool("switch", false, "")
	flags.StringArray("list", nil, "")
	flags.Func("func", "", func(string) error { return nil })
	return flags
}

func TestAFlagRemembersItsDifferentValues(t *testing.T) {
	t.Parallel()
	for line, want := range map[string][]string{
		"--text=a --text=b --text=a": {"b", "a"},
		"--text= --text=a":           {"a"},
		"--text=a --text=":           {"a", ""},
		"--time=60s --time=1m":       {"1m0s"},
		"--switch --switch=false":    {"true", "false"},
		"--func=a --func=b":          {"a", "b"},
		"--list=a --list=b":          nil,
	} {
		flags := flagsOfEachKind()
		flagvalue.Record(flags)
		flagvalue.Record(flags)
		if err := flags.Parse(strings.Fields(line)); err != nil {
			t.Fatal(err)
		}
		flags.Visit(func(f *pflag.Flag) {
			if got := flagvalue.Given(f); !slices.Equal(got, want) {
				t.Errorf("%s gives %q, want %q", line, got, want)
			}
		})
	}
}

func TestRecordingDoesNotChangeTheHelp(t *testing.T) {
	t.Parallel()
	flags := flagsOfEachKind()
	want := flags.FlagUsages()
	flagvalue.Record(flags)
	if got := flags.FlagUsages(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
