package txcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// Groups of shared flags.
var (
	signerFlags = []string{"key-file", "signer", "signer-command", "for"}
	sendFlags   = []string{"outbox", "wait"}
	orderFlags  = []string{"once", "memo", "memo-hex", "nonce", "valid-until", "out", "desk"}
)

// orderDefining are the flags that say what is paid or decided, or under which name. With the last of several values, a
// command would report success for an order that it has not carried out.
var orderDefining = []string{"once", "parts", "asset", "bar", "admit", "vote"}

// flagUse says what a command does with the shared flags. It warns of those that it neither uses nor refuses.
type flagUse struct {
	uses    []string
	refuses []string
	because string // why it refuses them
}

// declare lists the flags that a command uses in its help, and checks the others before it runs.
func (s *txFlags) declare(cmd *cobra.Command, use flagUse) *cobra.Command {
	for _, name := range use.uses {
		visible := *s.shared.Lookup(name) // it sets the same variable
		visible.Hidden = false
		cmd.Flags().AddFlag(&visible)
	}
	if slices.Contains(use.uses, "for") {
		_ = cmd.RegisterFlagCompletionFunc("for", keyfile.CompleteAccount)
	}

	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		for _, name := range use.refuses {
			if cmd.Flags().Changed(name) {
				return fmt.Errorf("%q takes no --%s: %s", cmd.CommandPath(), name, use.because)
			}
		}
		s.shared.VisitAll(func(f *pflag.Flag) {
			if !slices.Contains(use.uses, f.Name) {
				warnNoEffect(cmd, f.Name, fmt.Sprintf("on %q", cmd.CommandPath()))
			}
		})
		s.warnOfCombinations(cmd)
		s.waits = s.wait || !cmd.Flags().Changed("wait") && s.waitsByDefault(use)
		return run(cmd, args)
	}
	return cmd
}

// waitsByDefault makes exit code 0 mean that a named payment is final. A node forgets a pending one when it restarts.
func (s *txFlags) waitsByDefault(use flagUse) bool {
	isNewWithoutName := slices.Contains(use.uses, "nonce") && s.once == ""
	return !isNewWithoutName && !s.proposes()
}

// paying declares the flags of a command that signs a new transaction with a fee.
func (s *txFlags) paying(cmd *cobra.Command) *cobra.Command {
	s.declare(cmd, flagUse{uses: slices.Concat(signerFlags, sendFlags, orderFlags, []string{"fee", "insist"})})
	return s.named(cmd)
}

// named wraps a command that pays under the name of --once. Even a mistake in its arguments is no refusal if an earlier
// command may have paid that name.
func (s *txFlags) named(cmd *cobra.Command) *cobra.Command {
	cli.RefuseRepeats(cmd, orderDefining...)
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := checkName(cmd, s.once)
		if err == nil {
			err = run(cmd, args)
		}
		if err == nil {
			return nil
		}
		return exit(s.classify(cmd, err))
	}
	return cmd
}

// classify attaches an outcome to an error. That is unknown if any name that --once was given may have been paid.
func (s *txFlags) classify(cmd *cobra.Command, err error) payer.Result {
	var names []string
	for _, name := range flagvalue.Given(cmd.Flag("once")) {
		names = append(names, name, settlement.DealName(name, 0))
	}

	box := payer.Outbox{Dir: s.outbox}
	for _, name := range names {
		if result := box.Classify(err, payer.Named(name)); result.Outcome == payer.Unknown {
			return result
		}
	}
	return box.Classify(err, payer.Named(s.once))
}

// checkName checks the value of --once.
func checkName(cmd *cobra.Command, name string) error {
	switch {
	case cmd.Flags().Changed("once") && strings.TrimSpace(name) == "":
		return errors.New("--once is empty: give the name of the payment, such as order-4711, or leave the flag out")
	case isFlag(cmd, name):
		return fmt.Errorf("--once is followed by the flag %s: give the name of the payment; a shell variable may be empty", name)
	case !utf8.ValidString(name):
		return fmt.Errorf("--once %q is not UTF-8 text", name)
	}
	return nil
}

// isFlag reports whether an argument is one of the command's flags.
func isFlag(cmd *cobra.Command, arg string) bool {
	arg, _, _ = strings.Cut(arg, "=")
	if name, ok := strings.CutPrefix(arg, "--"); ok {
		return cmd.Flags().Lookup(name) != nil
	}
	return len(arg) == 2 && arg[0] == '-' && cmd.Flags().ShorthandLookup(arg[1:]) != nil
}
