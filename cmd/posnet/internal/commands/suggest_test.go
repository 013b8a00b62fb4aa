package commands_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

//nolint:misspell // the commands are mistyped on purpose
func TestAMistypedCommandOrFlagGetsASuggestion(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"tx trasnfer":                 "'posnet tx transfer'?",
		"tx trasnfer a 1 --asset POS": "'posnet tx transfer'?",
		"tx shwo":                     "'posnet tx show'?",
		"tx balances":                 "'posnet query balances' or 'posnet archive balances'?",
		"query balance":               "'posnet query balances'?",
		"qeury status":                "'posnet query'?",
		"pay a 1 --key-file k":        "'posnet tx transfer'?",
		"--timeout 1s status":         "'posnet query status' or 'posnet archive status'?",
		"backup --help":               "'posnet archive'?",
		"tx transfer a 1 --keyfile k": "--key-file?",
		"tx transfer a 1 --name x":    "--once?",
		"query status --nod x":        "--node?",
		"xyzzy":                       "",
		"tx show a --mem x":           "", // it hides --memo
	} {
		_, err := cli.Execute(t.Context(), commands.New(), strings.Fields(line))
		if err == nil {
			t.Fatalf("%s works", line)
		}
		if _, got, _ := strings.Cut(err.Error(), ". Did you mean "); got != want {
			t.Errorf("%s says %q, want the suggestion %q", line, err, want)
		}
	}
}

func TestTheAddressOfAPageIsNotTakenForAnOldNode(t *testing.T) {
	t.Parallel()
	_, url, _ := clitest.Served(t)
	clitest.Refused(t, commands.New(), "leave /api/v1/docs out of the node's address", "query", "status", "--node", url+"/api/v1/docs/")
}
