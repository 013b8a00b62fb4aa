package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// maxSuggestions is how many commands or flags an error offers.
const maxSuggestions = 3

// flagSynonyms are the flags for some words that people try.
var flagSynonyms = map[string]string{"name": "once", "currency": "asset", "message": "memo", "from": "for", "url": "node"}

// unknownCommand is the error of a word that is no subcommand of a group.
func unknownCommand(group *cobra.Command, typed string) error {
	return unknownUsage(fmt.Errorf("unknown command %q for %q; %s%s", typed, group.CommandPath(), seeHelp(group),
		didYouMean(similarCommands(group, strings.ToLower(typed)))))
}

// similarCommands returns the quoted paths of the commands that a word may mean. It prefers those of the group, but also
// finds a command whose group was left out or mistaken.
func similarCommands(group *cobra.Command, typed string) []string {
	isCalled := func(c *cobra.Command) bool { return c.Name() == typed || slices.Contains(c.SuggestFor, typed) }
	isClose := func(c *cobra.Command) bool { return resembles(typed, c.Name()) }
	all := commandsBelow(group.Root())

	for _, search := range []struct {
		among   []*cobra.Command
		matches func(*cobra.Command) bool
	}{{group.Commands(), isCalled}, {group.Commands(), isClose}, {all, isCalled}, {all, isClose}} {
		var paths []string
		for _, c := range search.among {
			if c.IsAvailableCommand() && search.matches(c) {
				paths = append(paths, "'"+c.CommandPath()+"'")
			}
		}
		if len(paths) > 0 {
			return paths
		}
	}
	return nil
}

func commandsBelow(parent *cobra.Command) (all []*cobra.Command) {
	for _, c := range parent.Commands() {
		all = append(append(all, c), commandsBelow(c)...)
	}
	return all
}

// similarFlags returns the flags in a command's help that an unknown name may mean.
func similarFlags(cmd *cobra.Command, typed string) (names []string) {
	typed = strings.ToLower(typed)
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && (flagSynonyms[typed] == f.Name || resembles(typed, f.Name)) {
			names = append(names, "--"+f.Name)
		}
	})
	return names
}

// didYouMean is the last sentence of an error, or "" without suggestions.
func didYouMean(suggestions []string) string {
	if len(suggestions) == 0 {
		return ""
	}
	return ". Did you mean " + strings.Join(suggestions[:min(len(suggestions), maxSuggestions)], " or ") + "?"
}

// resembles reports whether a word is the beginning of a name, or has one typing mistake, or two if it is long.
func resembles(typed, name string) bool {
	const shortestPrefix, longWord = 3, 7
	mistakes := 1
	if len(typed) >= longWord {
		mistakes = 2
	}
	return len(typed) >= shortestPrefix && strings.HasPrefix(name, typed) || differsByAtMost(typed, name, mistakes)
}

// differsByAtMost reports whether so many letters that are extra, missing, wrong or swapped turn a into b.
func differsByAtMost(a, b string, mistakes int) bool {
	switch {
	case mistakes < 0:
		return false
	case a == "" || b == "":
		return len(a)+len(b) <= mistakes
	case a[0] == b[0]:
		return differsByAtMost(a[1:], b[1:], mistakes)
	}

	mistakes--
	areSwapped := len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0]
	return differsByAtMost(a[1:], b, mistakes) || differsByAtMost(a, b[1:], mistakes) ||
		differsByAtMost(a[1:], b[1:], mistakes) || areSwapped && differsByAtMost(a[2:], b[2:], mistakes)
}
