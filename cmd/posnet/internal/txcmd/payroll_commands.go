package txcmd

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/pkg/program/flagvalue"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// runCommands is the [payroll.Commands] of 'posnet tx deal --parts'.
type runCommands struct {
	cmd   *cobra.Command
	flags *txFlags
}

func (c runCommands) Cancel(name string, isUnknown bool) string {
	given := c.given(func(flag string) bool {
		isOfConnection := c.cmd.InheritedFlags().Lookup(flag) != nil && c.flags.shared.Lookup(flag) == nil
		return isOfConnection || slices.Contains(signerFlags, flag) || flag == "outbox" || flag == "desk"
	})
	given = append(given, c.out("cancel-")...)
	if isUnknown {
		given = append(given, "--ticket")
	}

	if strings.HasPrefix(name, "-") {
		return terminal.Command(slices.Concat([]string{"posnet", "tx", "cancel"}, given, []string{"--", name})...)
	}
	return terminal.Command(append([]string{"posnet", "tx", "cancel", name}, given...)...)
}

func (c runCommands) PayRest() string {
	given := c.given(func(flag string) bool { return !slices.Contains([]string{"once", "skip-paid", "out", "dry-run"}, flag) })
	name := []string{"--once", c.flags.once + "-rest", "--skip-paid"}
	return terminal.Command(slices.Concat([]string{"posnet", "tx", "deal"}, given, c.out("rest-"), name)...)
}

// out returns --out with another file, since the present one may exist.
func (c runCommands) out(prefix string) []string {
	if c.flags.out == "" {
		return nil
	}
	dir, file := filepath.Split(c.flags.out)
	return []string{"--out", dir + prefix + file}
}

// given returns the arguments that set some of the flags as this command has them.
func (c runCommands) given(keeps func(flag string) bool) (args []string) {
	c.cmd.Flags().Visit(func(f *pflag.Flag) {
		if !keeps(f.Name) {
			return
		}
		values := flagvalue.Given(f)
		if list, isList := flagvalue.Unrecorded(f).(pflag.SliceValue); isList {
			values = list.GetSlice()
		} else if len(values) == 0 || f.Name == "node" { // its text lacks the passwords of the URLs
			values = []string{f.Value.String()}
		}

		for _, value := range values {
			switch {
			case f.NoOptDefVal == "":
				args = append(args, "--"+f.Name, value)
			case value == f.NoOptDefVal:
				args = append(args, "--"+f.Name)
			default:
				args = append(args, "--"+f.Name+"="+value)
			}
		}
	})
	return args
}
