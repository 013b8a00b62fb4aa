package cli

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/flagvalue"
	"github.com/posnet/posnet/pkg/program/termination"
)

// explainErrors replaces cobra's errors in every command below cmd: cobra counts arguments without naming them, and shows help for
// an unknown subcommand. It also adds advice for when no node answers.
func explainErrors(cmd *cobra.Command) {
	for _, c := range cmd.Commands() {
		if check := c.Args; check != nil {
			c.Args = func(c *cobra.Command, args []string) error {
				if check(c, args) != nil {
					return wrongArguments(c, args)
				}
				return nil
			}
		}
		if run := c.RunE; run != nil && c.Flag("node") != nil {
			c.RunE = func(c *cobra.Command, args []string) error {
				return adviseOnNodes(run(c, args), c.Flag("node").Value.String())
			}
		}
		if c.HasSubCommands() && !c.Runnable() {
			c.RunE = runGroup
		}
		explainErrors(c)
	}
	cmd.SetFlagErrorFunc(wrongFlag)
}

// wrongFlag explains an error in the flags of a command.
func wrongFlag(c *cobra.Command, err error) error {
	if words := c.Flags().Args(); c.HasSubCommands() && len(words) > 0 { // the flag is that of a mistyped subcommand
		return unknownCommand(c, words[0])
	}

	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok && unknown.GetSpecifiedShortnames() == "" {
		similar := similarFlags(c, unknown.GetSpecifiedName())
		return unknownUsage(fmt.Errorf("%w; %s%s", err, seeHelp(c), didYouMean(similar)))
	}
	return fmt.Errorf("%w; %s", ExplainFlag(err), seeHelp(c))
}

// unknownUsage marks the error for a command or a flag that this release lacks.
func unknownUsage(err error) error {
	return termination.With(err, termination.Reason{Code: termination.UnknownUsage})
}

// explainFirstWord replaces cobra's error if the first word of args is no command of root. cobra returns that before
// any function of ours runs.
func explainFirstWord(root *cobra.Command, args []string, err error) error {
	if _, _, notFound := root.Find(args); notFound == nil {
		return err
	}
	words := pflag.NewFlagSet("", pflag.ContinueOnError)
	words.ParseErrorsAllowlist.UnknownFlags = true
	words.BoolP("help", "h", false, "")
	if words.Parse(args) != nil || words.NArg() == 0 {
		return err
	}
	return unknownCommand(root, words.Arg(0))
}

// runGroup runs a command that only groups others.
func runGroup(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return c.Help()
	}
	return unknownCommand(c, args[0])
}

// wrongArguments names the arguments that a command expects. It only counts those that it got, which may be secrets.
func wrongArguments(c *cobra.Command, args []string) error {
	wants, found := strings.CutPrefix(c.Use, c.Name()+" ")
	switch {
	case !found:
		return fmt.Errorf("%q takes flags only, not %s; %s", c.CommandPath(), Plural(len(args), "argument"), seeHelp(c))
	case len(args) == 0:
		return fmt.Errorf("%q needs %s; %s", c.CommandPath(), wants, seeHelp(c))
	default:
		return fmt.Errorf("%q takes %s, not %s; %s", c.CommandPath(), wants, Plural(len(args), "argument"), seeHelp(c))
	}
}

func seeHelp(c *cobra.Command) string { return fmt.Sprintf("see '%s --help'", c.CommandPath()) }

// valueHints describe the values of each type of flag.
var valueHints = map[string]string{
	"float64":  "is not a number: write it like 3000 or 0.5",
	"int":      "is not a whole number: write it like 100",
	"uint64":   "is not a whole number of 0 or more: write it like 100",
	"duration": "is not a duration: write it with its unit, like 500ms, 30s or 1m30s",
	"bool":     "is neither true nor false",
	"intSlice": "is not a list of whole numbers: write it like 4,7,13",
}

// ExplainFlag names the flag of a bad value, and shows what a good one looks like.
func ExplainFlag(err error) error {
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok && strings.Trim(unknown.GetSpecifiedShortnames(), "0123456789.") == "" && unknown.GetSpecifiedShortnames() != "" {
		return fmt.Errorf("-%s is below 0: give a number above it", unknown.GetSpecifiedShortnames())
	}
	if _, ok := errors.AsType[*pflag.InvalidSyntaxError](err); ok { // its text has the whole argument
		return errors.New("an argument begins with --- or --=, and is no flag: if it is a key in PEM, give the name of its file")
	}
	invalid, ok := errors.AsType[*pflag.InvalidValueError](err)
	if !ok {
		return err
	}
	f := invalid.GetFlag()
	value := textfile.Quote(invalid.GetValue())
	good, known := valueHints[f.Value.Type()]
	_, explains := flagvalue.Unrecorded(f).(*MillisFlag) // its own error is more precise
	_, isPath := flagvalue.Unrecorded(f).(*path)
	switch {
	case isPath || f.Value.Type() == "stringSlice": // the value may stand for a key file
		return fmt.Errorf("--%s: %w", f.Name, invalid.Unwrap())
	case errors.Is(err, strconv.ErrRange) || overflows(f.Value.Type(), invalid.GetValue()):
		return fmt.Errorf("--%s %s is too large a number", f.Name, value)
	case !known || explains:
		return fmt.Errorf("--%s %s: %w", f.Name, value, invalid.Unwrap())
	}
	return fmt.Errorf("--%s %s %s", f.Name, value, good)
}

// overflows reports whether a value is too large for a numeric type of flag. The errors of pflag do not tell.
func overflows(flagType, value string) bool {
	var err error
	switch flagType {
	case "int":
		_, err = strconv.ParseInt(value, 0, 64)
	case "uint64":
		_, err = strconv.ParseUint(value, 0, 64)
	case "float64":
		_, err = strconv.ParseFloat(value, 64)
	}
	return errors.Is(err, strconv.ErrRange)
}
