package commands_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

// ownCommands returns posnet and all commands below it, except those of posnet-lab.
func ownCommands() []*cobra.Command {
	all := []*cobra.Command{commands.New()}
	for i := 0; i < len(all); i++ {
		for _, c := range all[i].Commands() {
			if !c.DisableFlagParsing {
				all = append(all, c)
			}
		}
	}
	return all
}

func helpOf(t *testing.T, c *cobra.Command) string {
	t.Helper()
	return clitest.Must(t, c.Root(), append(strings.Fields(c.CommandPath())[1:], "--help")...)
}

func TestEveryHelpFitsATerminal(t *testing.T) {
	t.Parallel()
	for _, c := range ownCommands() {
		for line := range strings.SplitSeq(helpOf(t, c), "\n") {
			if utf8.RuneCountInString(line) > cli.HelpWidth {
				t.Errorf("%s has a line of more than %d columns: %s", c.CommandPath(), cli.HelpWidth, line)
			}
		}
	}
}

func TestWhereCommandsAreGroupedEachHasAGroup(t *testing.T) {
	t.Parallel()
	for _, c := range ownCommands() {
		if c.HasParent() && len(c.Parent().Groups()) > 0 && c.GroupID == "" {
			t.Errorf("%s has no group: add it with cli.AddGroup", c.CommandPath())
		}
	}
}

func TestTheHelpBeginsWithAPayment(t *testing.T) {
	t.Parallel()
	for first, args := range map[string][]string{"tx": {"--help"}, "transfer": {"tx", "--help"}} {
		before, _, found := strings.Cut(clitest.Must(t, commands.New(), args...), "\nPay:\n  "+first+" ")
		if !found || !strings.Contains(before, "posnet tx transfer ") {
			t.Errorf("%v: want an example of a payment, and then the command %s:\n%s", args, first, before)
		}
	}
}

func TestTheFlagsOfAPaymentAreGroupedAfterItsOwn(t *testing.T) {
	t.Parallel()
	help := clitest.Must(t, commands.New(), "tx", "transfer", "--help")
	_, own, _ := strings.Cut(help, "\nFlags:\n")
	own, _, _ = strings.Cut(own, "\n\n")
	if strings.Count(own, "--") != 1 || !strings.Contains(own, "--asset ") {
		t.Errorf("want only --asset outside of the groups; add a shared flag to flagGroups:\n%s", own)
	}
	clitest.Shows(t, help, "Payment Flags:", "Account Flags:", "Approval Flags:", "Connection Flags:")
}

func TestTheHelpNamesTheDemoThePluginAndTheManual(t *testing.T) {
	t.Parallel()
	help := clitest.Must(t, commands.New(), "--help")
	clitest.Shows(t, help, "posnet devnet --demo", "kubectl posnet", "docs/README.md")
}
