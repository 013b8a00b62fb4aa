package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func init() {
	cobra.EnableCommandSorting = false // the everyday commands are added first
}

// useOwnHelp gives root and its subcommands a help that fits a terminal.
func useOwnHelp(root *cobra.Command) {
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		fmt.Fprintf(cmd.OutOrStdout(), "%s\n%s", wrapProse(cmp.Or(cmd.Long, cmd.Short)), cmd.UsageString())
	})
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		writeUsage(cmd, []FlagGroup{{}, {Title: "Global", Names: FlagNames(cmd.InheritedFlags())}})
		return nil
	})
}

// AddGroup adds subcommands, which the help lists in this order below a title.
func AddGroup(parent *cobra.Command, title string, commands ...*cobra.Command) {
	parent.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	for _, c := range commands {
		c.GroupID = title
	}
	parent.AddCommand(commands...)
}

// FlagGroup is a section of a command's help.
type FlagGroup struct {
	Title string // "Storage" gives the heading "Storage Flags:"
	Note  string // an optional sentence between the heading and the flags
	// Names are those of the flags, in order. A command may lack some. Nil stands for the flags that no group names.
	Names []string
}

// FlagNames returns the names in a set of flags. It never returns nil.
func FlagNames(flags *pflag.FlagSet) []string {
	names := []string{}
	flags.VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	return names
}

// GroupFlags makes the help of a command, and of those below it, list the flags in groups. One group must have nil Names.
func GroupFlags(cmd *cobra.Command, groups []FlagGroup) {
	cmd.SetUsageFunc(func(cmd *cobra.Command) error {
		writeUsage(cmd, groups)
		return nil
	})
}

// writeUsage keeps the headings and the indentation of Cobra, by which hack/compatibility finds commands and flags.
func writeUsage(cmd *cobra.Command, groups []FlagGroup) {
	w := cmd.OutOrStderr()
	fmt.Fprintln(w, "Usage:")
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(w, "  %s [command]\n", cmd.CommandPath())
	} else {
		fmt.Fprintf(w, "  %s\n", cmd.UseLine())
	}
	if len(cmd.Aliases) > 0 {
		fmt.Fprintf(w, "\nAliases:\n  %s\n", cmd.NameAndAliases())
	}
	if cmd.HasExample() {
		fmt.Fprintf(w, "\nExamples:\n%s", wrapExamples(cmd.Example))
	}

	writeCommands(w, cmd)
	for _, group := range groups {
		writeFlags(w, group, flagsOf(cmd, group, groups))
	}
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(w, "\n'%s COMMAND --help' explains a command and its flags.\n", cmd.CommandPath())
	}
}

func writeCommands(w io.Writer, cmd *cobra.Command) {
	ungrouped := &cobra.Group{Title: "Available Commands:"}
	for _, group := range slices.Concat(cmd.Groups(), []*cobra.Group{ungrouped}) {
		var lines string
		for _, c := range cmd.Commands() {
			if c.GroupID == group.ID && (c.IsAvailableCommand() || c.Name() == "help") {
				lines += hanging(fmt.Sprintf("  %-*s ", c.NamePadding(), c.Name()), c.Short)
			}
		}
		if lines != "" {
			fmt.Fprintf(w, "\n%s\n%s", group.Title, lines)
		}
	}
}

// flagsOf returns the visible flags that a command has in one of the groups.
func flagsOf(cmd *cobra.Command, group FlagGroup, groups []FlagGroup) []*pflag.Flag {
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	all.AddFlagSet(cmd.LocalFlags())
	all.AddFlagSet(cmd.InheritedFlags())

	names := group.Names
	if names == nil {
		names = slices.DeleteFunc(FlagNames(all), func(name string) bool {
			return slices.ContainsFunc(groups, func(g FlagGroup) bool { return slices.Contains(g.Names, name) })
		})
	}

	var flags []*pflag.Flag
	for _, name := range names {
		if f := all.Lookup(name); f != nil && !f.Hidden {
			flags = append(flags, f)
		}
	}
	return flags
}

// flagColumn is where the descriptions of flags begin. Below a longer name, the description has its own line.
const flagColumn = 29

func writeFlags(w io.Writer, group FlagGroup, flags []*pflag.Flag) {
	if len(flags) == 0 {
		return
	}
	fmt.Fprintf(w, "\n%s\n", strings.TrimSpace(group.Title+" Flags:"))
	if group.Note != "" {
		fmt.Fprint(w, hanging("  ", group.Note))
	}

	for _, f := range flags {
		name, description := describeFlag(f)
		if len(name)+len("  ") > flagColumn {
			fmt.Fprintln(w, name)
			name = ""
		}
		fmt.Fprint(w, hanging(fmt.Sprintf("%-*s", flagColumn, name), description))
	}
}

// describeFlag returns "  -o, --output string", and the usage with the default. Only pflag knows which defaults to show.
func describeFlag(f *pflag.Flag) (name, description string) {
	alone := pflag.NewFlagSet("", pflag.ContinueOnError)
	alone.AddFlag(f)
	before, after, _ := strings.Cut(alone.FlagUsages(), "--")
	name, description, _ = strings.Cut(after, "   ")
	return before + "--" + strings.TrimSuffix(name, "[=true|false]"), description
}
