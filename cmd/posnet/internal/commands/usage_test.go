package commands_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/pkg/program/termination"
)

func TestAWrongCallIsToldWhatTheCommandTakes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, says string
		args       []string
	}{
		{
			"too few arguments", "takes ADDRESS|KEYFILE AMOUNT|all, not 1 argument; see 'posnet tx transfer --help'",
			[]string{"tx", "transfer", "pos1x"},
		},
		{"no argument", "needs HEIGHT; see 'posnet query draw --help'", []string{"query", "draw"}},
		{"an argument where there are only flags", `takes flags only, not 1 argument`, []string{"node", "extra"}},
		{"an unknown flag", "unknown flag: --api-prot; see 'posnet node --help'", []string{"node", "--api-prot", "1"}},
		{"what is no amount", `--stake "much": `, []string{"devnet", "--stake", "much"}},
		{"a rule that is no time", `--max-idle "much": write a time such as 500ms`, []string{"devnet", "--max-idle", "much"}},
		{"too small a cache", "--cache-mib 5: from 16 MiB to 1.0 TiB", []string{"node", "--cache-mib", "5"}},
		{"an unknown command of a group", `unknown command "blok" for "posnet query"; see 'posnet query --help'`, []string{"query", "blok"}},
		{"an unknown command", `unknown command "foo" for "posnet"`, []string{"foo"}},
		{"no node at the address", "does a node run there? --node URL or POSNET_NODE", []string{"query", "status", "--node", "127.0.0.1:1", "--timeout", "1s"}},
		{"no node", "is empty: give the URL of a node", []string{"query", "status", "--node", ""}},
		{"a receiver that is neither address nor file", "nor is it a key file here", []string{"tx", "transfer", "mum.pem", "1"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			clitest.Refused(t, commands.New(), c.says, c.args...)
		})
	}
}

func TestAGroupAloneShowsItsCommands(t *testing.T) {
	t.Parallel()
	for name, command := range map[string]string{"query": "status", "tx": "transfer", "keys": "generate", "genesis": "create"} {
		clitest.Shows(t, clitest.Must(t, commands.New(), name), "posnet "+name+" [command]", "\n  "+command+" ")
	}
}

func TestAKeyFileStandsForItsAddress(t *testing.T) {
	t.Parallel()
	solo, url, faucet := clitest.Served(t)
	alice := filepath.Join(t.TempDir(), "alice.pem")
	clitest.Must(t, commands.New(), "keys", "generate", "--out", alice)
	clitest.Must(t, commands.New(), "tx", "transfer", alice, "2", "--key-file", faucet, "--node", url)
	solo.Forge()
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "account", alice, "--node", url), "2 POS")
}

func TestTheHelpIsWholeAndItsExamplesWork(t *testing.T) {
	t.Parallel()
	clitest.CheckHelp(t, commands.New, "bench", "sample", "sim")
}

func TestTheHelpOfANodeListsEachFlagOnceInGroups(t *testing.T) {
	t.Parallel()
	root := commands.New()
	help := clitest.Must(t, root, "node", "--help")
	clitest.Shows(t, help, "Usage:", "Examples:",
		"Identity Flags:", "Peer Flags:", "API Flags:", "Storage Flags:", "Monitoring Flags:",
		"Kubernetes Operator Flags:\n  The operator sets these", "Other Flags:")

	node, _, err := root.Find([]string{"node"})
	if err != nil {
		t.Fatal(err)
	}
	node.Flags().VisitAll(func(f *pflag.Flag) {
		line := regexp.MustCompile(`(?m)^  (-\w, |    )--` + f.Name + `\s`)
		if n := len(line.FindAllString(help, -1)); n != 1 {
			t.Errorf("--%s is listed %d times, want once", f.Name, n)
		}
	})
}

func TestOnlyAnUnknownCommandOrFlagEndsWithTheCodeOfAnOldImage(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"future": termination.UnknownUsage, "archive future": termination.UnknownUsage, "follow --future": termination.UnknownUsage,
		"follow --timeout=soon": "",
	} {
		_, err := cli.Execute(t.Context(), commands.New(), strings.Fields(line))
		if got := termination.Parse(termination.Message(err)).Code; err == nil || got != want {
			t.Errorf("posnet %s ends with %v and the code %q, want %q", line, err, got, want)
		}
	}
}
