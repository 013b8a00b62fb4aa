package main

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/cmd/posnet/internal/plugin"
	"github.com/posnet/posnet/hack/testing/golden"
)

// docs/cli.md is written from the commands themselves; hack/scripts/generate.sh runs this with -update.
func TestTheReferenceOfTheCommandsIsUpToDate(t *testing.T) {
	t.Parallel()
	golden.Check(t, "../../docs/cli.md", reference(commands.New(), plugin.Select("kubectl-posnet", nil)))
}

// quoted is code in the page: a raw string has no backquotes.
var quoted = regexp.MustCompile(`'([^'\n]+)'`)

func reference(root, kubectl *cobra.Command) []byte {
	var b bytes.Buffer
	b.WriteString(`# Command line

'posnet COMMAND --help' shows flags and examples. 'make generate' writes this page.
'bench', 'sample' and 'sim' need the program 'posnet-lab', next to 'posnet' or on 'PATH'. 'make build' builds both.
The [plugin of kubectl](#kubectl-posnet) is at the end of this page.

## Exit codes

Commands exit with 0 on success and 1 on failure. Commands that send transactions have [two more exit codes](paying.md#exit-codes).
With '-o json', errors are also written as JSON.

## Variables

| variable | sets |
|---|---|
| 'POSNET_NODE' | the default of '--node' |
| 'POSNET_API_TOKEN' | the [token](api.md#tokens) for the nodes |
| 'POSNET_CONNECTION_DIR' | a [directory](applications.md#the-connection-directory) with nodes, token, genesis hash and CAs |
| 'POSNET_KEY_FILE' | the default of '--key-file' |
| 'POSNET_ASSET' | the [default asset](#the-default-asset) of payments and statements |
| 'POSNET_FAUCET_KEY' | the key file of the faucet |
| 'POSNET_SIGNER', 'POSNET_SIGNER_COMMAND' | a [key in a KMS or HSM](approvals.md#keys-in-a-kms-or-hsm) |
| 'POSNET_ADDRESS_BOOK' | the default of '--address-book', an [address book](formats.md#address-book) |
| 'POSNET_DESK_TOKEN', 'POSNET_DESKS' | the token for a [desk](desk.md), and the desks whose links may get it |
| 'NO_COLOR' | no colour at a terminal, if it is not empty. On Windows, results have none |

'posnet node' and 'posnet doctor' also take [their flags from variables](nodes.md#settings).

## The default asset

'POSNET_ASSET' is an asset ID, or 'POS'. It is the asset of 'tx transfer' without '--asset', of a '--part FROM,TO,AMOUNT', and of a
'--parts' file that has no column for the asset. 'query statement' follows it too. It does not change fees, stake, 'tx faucet', the
commands of an issuer, or other queries.

Without the variable and the flag, 'tx transfer' pays POS, but only if it sees that the account has no other asset. Anyone can send you
an asset, so a script should write '--asset POS'.

## Completion

'posnet completion --help' says how to install it for bash, zsh, fish and PowerShell. It completes commands, flags, the names in
the address book, and for '--asset' the assets that the account has. Anyone can send an account an asset, so check a new one
with 'posnet query asset'.

## Rules for all commands

A receipt shows an address with its name in the address book, or else with the key file that the command has named.
Only '-o json' has the nonce or ticket of a transaction.

Commands retry an unreachable node until '--timeout' ends, by default for one minute. A health check needs a shorter one:
'posnet query status --timeout 3s'. For 'query statement', 'query history', 'query blocks' and 'query account', it limits
each request instead.

A key can come from a pipe wherever a key file is accepted: '--key-file <(openssl pkey -in locked.pem)', or '/dev/stdin'.
If the key takes up standard input and the output is a terminal, 'posnet tx approve' asks at that terminal. '--yes' skips the question.

If a flag that takes one value is repeated with different values, the last one counts, with a warning. A command that signs a transaction
refuses different values for '--once', '--parts', '--asset', '--bar', '--admit' and '--vote'. 'posnet tx' warns of a flag that has no effect.

Text from files, nodes and the chain cannot control the terminal. Line ends, escape sequences and invisible characters, such as those
that reverse the direction of writing, are shown as escapes: '\n', '\x1b', '\u202e'. JSON output has the exact values.
Times are in UTC, and may omit the date of today.

## Files with secrets

A secret may be given by mistake in place of its file. So if one of these settings names no file, the error does not repeat the value.
It has the setting, and the path as far as it exists: '/etc/posnet/…' means that '/etc/posnet' has nothing of the name that follows.
Help never shows the value of a variable.

| the file holds | settings, also as variables of a node or keys of its settings file |
|---|---|
| an account key | '--key-file', '--faucet-key-file', '--faucet-key', 'POSNET_KEY_FILE', 'POSNET_FAUCET_KEY', the argument of 'keys show' and 'keys import' |
| a key, in place of an address | each such argument, '--for', '--signer', '--fee-from', '--part', '--bar', '--admit', '--account', '--accounts' of 'desk' and 'follow' |
| the keys, identity or settings of a node | '--from', '--data-dir' of 'tx register', '--validator', '--config', '--ceremony-secret-file' |
| tokens | '--api-token-file', '--token-file', 'POSNET_API_TOKEN_FILE', 'POSNET_CONNECTION_DIR' |
| a TLS key or its certificate | '--api-tls-key', '--api-tls-cert', '--tls-key-file', '--tls-cert-file' |
| the secret or URL of a webhook | '--secret-file', '--webhook-url-file' |
| access to a backup | '--identity', '--credentials', 'AWS_WEB_IDENTITY_TOKEN_FILE', 'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE' |
| access to a database | 'POSNET_EXPORT_TO_FILE', 'PGSSLKEY', 'PGSERVICEFILE', and the files that its address names |
| access to a cluster | '--kubeconfig', 'KUBECONFIG' |
`)
	for _, group := range root.Groups() {
		fmt.Fprintf(&b, "\n## %s\n\n", strings.TrimSuffix(group.Title, ":"))
		for _, c := range root.Commands() {
			if c.GroupID == group.ID {
				list(&b, c)
			}
		}
	}
	b.WriteString(`
## posnet-operator

The operator is configured by the [values of its chart](../charts/posnet/README.md). 'posnet-operator --help' lists its flags. Each has a
variable, such as 'POSNET_OPERATOR_POLL_INTERVAL' for '--poll-interval'.

## kubectl posnet

The plugin is the program 'posnet' under the name 'kubectl-posnet', on 'PATH'. It runs 'kubectl', so it needs no port forwarding and no
token, but these [permissions](operations.md#permissions-of-the-plugin). NETWORK is optional if the namespace has only one.
All its commands have these flags:
`)
	page := bytes.NewBuffer(quoted.ReplaceAll(b.Bytes(), []byte("`$1`")))
	tabulate(page, kubectl.PersistentFlags())
	describeEach(page, kubectl)
	return page.Bytes()
}

// describeEach writes a section for each command below c, with its usage and its own flags.
func describeEach(b *bytes.Buffer, c *cobra.Command) {
	for _, sub := range c.Commands() {
		switch {
		case sub.HasSubCommands():
			describeEach(b, sub)
		case sub.IsAvailableCommand():
			fmt.Fprintf(b, "\n### %s\n\n`%s %s`: %s.\n", sub.CommandPath(), c.CommandPath(), sub.Use, sub.Short)
			tabulate(b, sub.LocalFlags())
		}
	}
}

// tabulate writes a table of the flags, if there are any.
func tabulate(b *bytes.Buffer, flags *pflag.FlagSet) {
	header := "\n| flag | meaning |\n|---|---|\n"
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Hidden || f.Name == "help" {
			return
		}
		value, meaning := pflag.UnquoteUsage(f)
		if !slices.Contains([]string{"", "0", "0s", "false", "[]"}, f.DefValue) {
			meaning += " (default: " + f.DefValue + ")"
		}
		fmt.Fprintf(b, "%s| `%s` | %s |\n", header, strings.TrimSpace("--"+f.Name+" "+strings.ToUpper(value)), meaning)
		header = ""
	})
}

// list writes a line for a command and for each below it.
func list(b *bytes.Buffer, c *cobra.Command) {
	fmt.Fprintf(b, "- '%s': %s\n", c.CommandPath(), c.Short)
	for _, sub := range c.Commands() {
		if !sub.Hidden {
			list(b, sub)
		}
	}
}
