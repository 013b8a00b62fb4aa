// Package cli has what the commands of posnet share: the flags that name a node, the two forms of output (a table for
// people, JSON for programs), and the steps of sending a transaction.
package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/signals"
	"github.com/posnet/posnet/node/telemetry"
)

// Complete adds to a root command that has all its subcommands what both programs share: the version, two spellings of each flag, and
// errors that name what was expected.
func Complete(root *cobra.Command) *cobra.Command {
	root.Version, root.SilenceUsage, root.SilenceErrors = telemetry.Build().Version, true, true
	// The flags of the original demonstration had underscores; both forms work.
	root.SetGlobalNormalizationFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(strings.ReplaceAll(name, "_", "-"))
	})
	explainErrors(root)
	return root
}

// Main runs the command that was typed and, if it fails, ends the process with its exit code.
func Main(root *cobra.Command) {
	ctx, stop := signals.Context(context.Background())
	cmd, err := root.ExecuteContextC(ctx)
	stop()
	if err != nil {
		os.Exit(Report(cmd, err))
	}
}

// Exit codes of commands that pay. Every other failure is 1.
const (
	ExitUnknown  = 3 // the outcome of the payment is unknown
	ExitPayAgain = 4 // it failed permanently, so that paying again is safe
)

// ExitError is an error with a specific exit code.
type ExitError struct {
	Code int
	Err  error
	// Answered: the command has already written its answer, which must be the only document with --output json.
	Answered bool
}

// Error is the message.
func (e *ExitError) Error() string { return e.Err.Error() }

// Unwrap gives the error without its code.
func (e *ExitError) Unwrap() error { return e.Err }

// Report shows the error of a command, with --output json also as JSON where its answer would be, and returns its exit code.
func Report(cmd *cobra.Command, err error) (code int) {
	fmt.Fprintln(cmd.ErrOrStderr(), "posnet: "+err.Error())
	exit := &ExitError{Code: 1}
	errors.As(err, &exit)
	if f := cmd.Flag("output"); f != nil && f.Value.String() == "json" && !exit.Answered {
		type body struct {
			Code    string `json:"code,omitempty"`
			Message string `json:"message"`
		}
		_ = json.NewEncoder(cmd.OutOrStdout()).Encode(map[string]body{"error": {client.Code(err), err.Error()}})
	}
	return exit.Code
}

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
			c.RunE = func(c *cobra.Command, args []string) error { return Advise(run(c, args)) }
		}
		if c.HasSubCommands() && !c.Runnable() {
			c.RunE, c.DisableFlagsInUseLine = runGroup, true
		}
		explainErrors(c)
	}
	cmd.SetFlagErrorFunc(func(c *cobra.Command, err error) error { return fmt.Errorf("%w; %s", ExplainFlag(err), seeHelp(c)) })
}

// runGroup runs a command that only groups others.
func runGroup(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return c.Help()
	}
	return fmt.Errorf("unknown command %q for %q; %s", args[0], c.CommandPath(), seeHelp(c))
}

// wrongArguments names the arguments that a command expects.
func wrongArguments(c *cobra.Command, args []string) error {
	wants, found := strings.CutPrefix(c.Use, c.Name()+" ")
	switch {
	case !found:
		return fmt.Errorf("%q takes flags only, not %q; %s", c.CommandPath(), args[0], seeHelp(c))
	case len(args) == 0:
		return fmt.Errorf("%q needs %s; %s", c.CommandPath(), wants, seeHelp(c))
	default:
		return fmt.Errorf("%q takes %s, not %s; %s", c.CommandPath(), wants, strings.Join(args, " "), seeHelp(c))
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
	invalid, ok := errors.AsType[*pflag.InvalidValueError](err)
	if !ok {
		return err
	}
	f := invalid.GetFlag()
	good, known := valueHints[f.Value.Type()]
	_, explains := f.Value.(*MillisFlag) // its own error is more precise
	switch {
	case errors.Is(err, strconv.ErrRange):
		return fmt.Errorf("--%s %q is too large a number", f.Name, invalid.GetValue())
	case !known || explains:
		return fmt.Errorf("--%s %q: %w", f.Name, invalid.GetValue(), invalid.Unwrap())
	}
	return fmt.Errorf("--%s %q %s", f.Name, invalid.GetValue(), good)
}
