package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// refusedRepeats is the annotation of a command that lists the flags of [RefuseRepeats].
const refusedRepeats = "refused-repeats"

// RefuseRepeats makes a command fail if one of these flags is given different values. Of all other flags the last value
// counts, with a warning. Names that the command lacks are ignored.
func RefuseRepeats(cmd *cobra.Command, names ...string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[refusedRepeats] = strings.Join(names, " ")

	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		for _, f := range repeatedFlags(cmd) {
			if slices.Contains(names, f.Name) {
				return fmt.Errorf("--%s takes one value, and is given %d: run one command for each", f.Name, len(flagvalue.Given(f)))
			}
		}
		return run(cmd, args)
	}
}

// noticeRepeats makes a command and those below it warn of a value that a later one replaces. No value is
// shown, since it may be a secret.
func noticeRepeats(cmd *cobra.Command) {
	flagvalue.Record(cmd.Flags())
	flagvalue.Record(cmd.PersistentFlags())
	if run := cmd.RunE; run != nil {
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			warnOfRepeats(cmd)
			return run(cmd, args)
		}
	}
	for _, c := range cmd.Commands() {
		noticeRepeats(c)
	}
}

func warnOfRepeats(cmd *cobra.Command) {
	refused := strings.Fields(cmd.Annotations[refusedRepeats])
	for _, f := range repeatedFlags(cmd) {
		if !slices.Contains(refused, f.Name) {
			Warn(cmd, fmt.Sprintf("--%s is given %d different values, and only the last counts", f.Name, len(flagvalue.Given(f))))
		}
	}
}

// repeatedFlags returns the flags that take one value and were given several.
func repeatedFlags(cmd *cobra.Command) []*pflag.Flag {
	var repeated []*pflag.Flag
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if len(flagvalue.Given(f)) > 1 {
			repeated = append(repeated, f)
		}
	})
	return repeated
}
