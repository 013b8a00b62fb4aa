package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// switchValues is what pflag appends to the name of every boolean flag.
const switchValues = "[=true|false]"

func init() {
	cobra.AddTemplateFunc("withoutSwitchValues", withoutSwitchValues)
}

func withoutSwitchValues(usages string) string {
	return strings.ReplaceAll(usages, switchValues, strings.Repeat(" ", len(switchValues)))
}

// simplifyHelp lists boolean flags by their names alone, in the help of root and of all its subcommands.
func simplifyHelp(root *cobra.Command) {
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages |", ".FlagUsages | withoutSwitchValues |"))
}

// FlagGroup is a section of a command's help.
type FlagGroup struct {
	Title string // "Storage" gives the heading "Storage Flags:"
	Note  string // an optional line between the heading and the flags
	Flags *pflag.FlagSet
}

// GroupFlags makes the help of a command without subcommands list its flags in groups. Flags that are in no group come
// last. Like those of Cobra, all headings end in "Flags:", by which hack/compatibility finds them.
func GroupFlags(cmd *cobra.Command, groups []FlagGroup) {
	cmd.SetUsageFunc(func(cmd *cobra.Command) error {
		other := FlagGroup{Title: "Other", Flags: new(pflag.FlagSet)}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			grouped := slices.ContainsFunc(groups, func(g FlagGroup) bool { return g.Flags.Lookup(f.Name) != nil })
			if !grouped {
				other.Flags.AddFlag(f)
			}
		})

		w := cmd.OutOrStderr()
		fmt.Fprintf(w, "Usage:\n  %s\n\nExamples:\n%s\n", cmd.UseLine(), cmd.Example)
		for _, g := range slices.Concat(groups, []FlagGroup{other}) {
			fmt.Fprintf(w, "\n%s Flags:\n", g.Title)
			if g.Note != "" {
				fmt.Fprintf(w, "  %s\n", g.Note)
			}
			fmt.Fprint(w, withoutSwitchValues(g.Flags.FlagUsages()))
		}
		return nil
	})
}
