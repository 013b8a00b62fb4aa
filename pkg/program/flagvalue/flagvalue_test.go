package flagvalue_test

import (
	"testing"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/pkg/program/flagvalue"
)

func TestLeadingZerosDoNotMakeANumberOctal(t *testing.T) {
	t.Parallel()
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	number, name := flags.Int("number", 7, ""), flags.String("name", "", "")
	flagvalue.Decimal(flags)

	for text, want := range map[string]int{"0100": 100, "08": 8, "-010": -10, "0_10": 10, "0": 0, "000": 0, "1_000": 1000, "0x10": 16} {
		if err := flags.Parse([]string{"--number", text, "--name", text}); err != nil || *number != want || *name != text {
			t.Errorf("%s is the number %d and the name %s (%v), want %d", text, *number, *name, err, want)
		}
	}
}
