package commands_test

import (
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/cmd/posnet/internal/plugin"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

// secretFiles has each setting of posnet that may name a file with a secret, and a command that reads it. The words in
// braces are those of [prepareSecretFiles]. The variables of AWS have their test in internal/archive/bucket, without retries.
const secretFiles = `
--key-file              | {node} --key-file SECRET
--key-file              | {node} --log-format json --key-file SECRET --key-file SECRET.pem
POSNET_KEY_FILE         | POSNET_KEY_FILE=SECRET {node}
--api-token-file        | {node} --api-token-file SECRET
--api-token-file        | {node} --log-format json --api-token-file SECRET
--api-tls-key           | {node} --api-tls-cert me.pem --api-tls-key SECRET
--api-tls-key           | POSNET_API_TLS_KEY=SECRET {node} --api-tls-cert me.pem
--api-tls-cert          | {node} --api-tls-cert SECRET --api-tls-key me.pem
--faucet-key-file       | {node} --faucet-key-file SECRET
--faucet-key-file       | POSNET_FAUCET_KEY_FILE=SECRET {node}
--ceremony-secret-file  | {node} --ceremony-secret-file SECRET
--ceremony-secret-file  | POSNET_CEREMONY_SECRET_FILE=SECRET {node}
--config                | node --config SECRET
--config                | POSNET_CONFIG=SECRET node
--key-file              | {doctor} --key-file SECRET -o json
--api-token-file        | {doctor} --api-token-file SECRET
POSNET_CONNECTION_DIR   | POSNET_CONNECTION_DIR=SECRET {doctor}
--key-file              | init --data-dir new --key-file SECRET
--validator             | genesis create --validator SECRET=1
--account (2 of 2)      | genesis create --validator v=1 --account me.pem=5 --account SECRET=5
argument FILE           | keys show SECRET
argument FILE           | keys import SECRET
--from                  | keys install --data-dir installed --from SECRET

POSNET_API_TOKEN_FILE   | POSNET_API_TOKEN_FILE=SECRET query status --node {server}
POSNET_CONNECTION_DIR   | POSNET_CONNECTION_DIR=SECRET query status
--api-token-file        | query draw 1 --api-token-file SECRET
--api-token-file        | recovery report --api-token-file SECRET
argument                | query account SECRET
argument                | query balances SECRET -o json
argument                | query history SECRET
argument                | query stake SECRET
argument                | query statement SECRET
argument (1 of 2)       | query payment SECRET order-1

--key-file              | tx transfer me.pem 1 --key-file SECRET
POSNET_KEY_FILE         | POSNET_KEY_FILE=SECRET tx transfer me.pem 1
POSNET_FAUCET_KEY       | POSNET_FAUCET_KEY=SECRET tx faucet me.pem 1
--key-file              | notarise me.pem --key-file SECRET
POSNET_FAUCET_KEY       | POSNET_FAUCET_KEY=SECRET notarise me.pem
--data-dir              | tx register --data-dir SECRET
--for                   | tx transfer me.pem 1 --key-file me.pem --for SECRET
--for                   | tx resume --for SECRET
--signer                | tx transfer me.pem 1 --signer SECRET --signer-command false
--signer                | POSNET_SIGNER=SECRET tx transfer me.pem 1 --signer-command false
--fee-from              | tx keys me.pem --key-file me.pem --fee-from SECRET
--part: FROM            | tx deal --key-file me.pem --part SECRET,me.pem,1,POS
--part: TO              | tx deal --key-file me.pem --part me.pem,SECRET,1,POS
--bar                   | tx decide --key-file me.pem --bar SECRET
--admit                 | tx decide --key-file me.pem --admit SECRET
argument (1 of 2)       | tx transfer SECRET 1 --key-file me.pem
argument (1 of 2)       | tx transfer SECRET all --key-file me.pem
argument (1 of 2)       | tx transfer SECRET 1 --asset EUR.1.1 --key-file me.pem
argument (1 of 2)       | tx faucet SECRET 1 --key-file me.pem
argument (1 of 2)       | tx stake SECRET 1 --key-file me.pem
argument (1 of 2)       | tx unstake SECRET 1 --key-file me.pem
argument                | tx collect SECRET --key-file me.pem
argument                | tx freeze SECRET --asset EUR.1.1 --key-file me.pem
argument                | tx unfreeze SECRET --asset EUR.1.1 --key-file me.pem
argument (1 of 2)       | tx take SECRET 1 --asset EUR.1.1 --key-file me.pem
argument (2 of 2)       | tx keys me.pem SECRET --key-file me.pem
argument                | tx lost SECRET

--accounts (2 of 2)     | {desk} --accounts me.pem --accounts SECRET
--token-file            | {desk} --accounts me.pem --token-file SECRET
--tls-key-file          | {desk} --accounts me.pem --tls-cert-file me.pem --tls-key-file SECRET
--tls-cert-file         | {desk} --accounts me.pem --tls-cert-file SECRET --tls-key-file me.pem
--webhook-url-file      | {desk} --accounts me.pem --webhook-url-file SECRET
--accounts              | follow --accounts SECRET
--secret-file           | follow --asset POS --post {server} --cursor-file cursor --secret-file SECRET
POSNET_EXPORT_TO_FILE   | POSNET_EXPORT_TO_FILE=SECRET export {chain}
PGSSLKEY                | PGSSLKEY=SECRET PGSSLCERT=me.pem POSNET_EXPORT_TO={database} export {chain}
PGSERVICEFILE           | PGSERVICEFILE=SECRET PGSERVICE=books POSNET_EXPORT_TO={database} export {chain}
--identity              | archive verify . {chain} --identity SECRET
--desks-file            | archive write store {chain} --desks-file SECRET
`

// pluginSecretFiles is [secretFiles] for kubectl-posnet.
const pluginSecretFiles = `
--identity    | save --identity SECRET
--identity    | restore saved.age --identity SECRET
--credentials | restore saved.age --identity age.key --credentials SECRET
--kubeconfig  | status --kubeconfig SECRET
KUBECONFIG    | KUBECONFIG=SECRET status
`

// fakeKubectl fails as kubectl does without its configuration.
const fakeKubectl = "#!/bin/sh\necho \"error: stat $KUBECONFIG $*: no such file or directory\" >&2\nexit 1\n"

func newPlugin() *cobra.Command { return plugin.Select("kubectl-posnet", commands.New) }

// prepareSecretFiles makes the files and servers that the commands of a table need, and returns its rows.
func prepareSecretFiles(t *testing.T, table string) (uses []clitest.SecretFile) {
	t.Helper()
	_, node, _ := clitest.Served(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusUnauthorized)
		_, _ = io.WriteString(w, `{"error": {"code": "unauthorized", "message": "send a token"}}`)
	}))
	t.Cleanup(server.Close)

	dir := t.TempDir()
	t.Chdir(dir)
	for name, value := range map[string]string{"HOME": dir, "PATH": dir, "XDG_STATE_HOME": dir, "POSNET_NODE": node} {
		t.Setenv(name, value)
	}
	require.NoError(t, os.Mkdir("keys", 0o700))
	require.NoError(t, os.WriteFile("kubectl", []byte(fakeKubectl), 0o700))
	for _, line := range []string{
		"keys generate --out me.pem", "archive keygen --out age.key", "init --data-dir v",
		"genesis create --validator v=1000 --private-chain=false --out chain.json",
	} {
		clitest.Must(t, commands.New(), strings.Fields(line)...)
	}

	const ofNode = " --data-dir n0 --genesis chain.json --ip 127.0.0.1 --api-port 0 --node-port 0 --private-port -1"
	genesis := "--genesis-hash " + chain.Hash{1}.String()
	words := strings.NewReplacer(
		"{node}", "node"+ofNode, "{doctor}", "doctor"+ofNode, "{desk}", "desk --listen 127.0.0.1:0 "+genesis,
		"{chain}", genesis, "{server}", server.URL, "{database}", "postgres://"+server.Listener.Addr().String()+"/books",
	)
	for row := range strings.Lines(words.Replace(table)) {
		if setting, line, ok := strings.Cut(row, "|"); ok {
			uses = append(uses, clitest.SecretFile{Setting: strings.TrimSpace(setting), Line: strings.TrimSpace(line)})
		}
	}
	return uses
}

func TestNoSettingRepeatsASecretInPlaceOfItsFile(t *testing.T) { // sets the environment: not in parallel
	uses := prepareSecretFiles(t, secretFiles)
	clitest.CheckSecretFiles(t, commands.New, uses)
	// The file of --out is created, that of --demo-key-file is only named on a page, and the other two take none.
	clitest.CheckSecretFlagsAreListed(t, commands.New(), uses, "out", "demo-key-file", "dry-run", "private-chain")
}

func TestNoSettingOfThePluginRepeatsASecretInPlaceOfItsFile(t *testing.T) { // sets the environment: not in parallel
	uses := prepareSecretFiles(t, pluginSecretFiles)
	clitest.CheckSecretFiles(t, newPlugin, uses)
	clitest.CheckSecretFlagsAreListed(t, newPlugin(), uses)
}

func TestNoKeyOfASettingsFileRepeatsASecret(t *testing.T) { // sets the environment: not in parallel
	node := strings.Fields(prepareSecretFiles(t, "| {node} --config node.yaml")[0].Line)
	for key, others := range map[string]string{
		"key-file": "", "api-token-file": "", "faucet-key-file": "", "ceremony-secret-file": "",
		"api-tls-key": "api-tls-cert: me.pem", "api-tls-cert": "api-tls-key: me.pem",
	} {
		require.NoError(t, os.WriteFile("node.yaml", []byte(key+": keys/hunter2.prod\n"+others), 0o600))
		out, err := clitest.Run(t, commands.New(), node...)
		if err == nil || !strings.Contains(err.Error(), key) || strings.Contains(out+err.Error(), "hunter2") {
			t.Errorf("want an error that names %s and not its value, got %v:\n%s", key, err, out)
		}
	}
}

func TestAWrongNumberOfArgumentsRepeatsNone(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"tx transfer hunter2", "node --api-token-file first hunter2"} {
		if _, err := clitest.Run(t, commands.New(), strings.Fields(line)...); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: want an error without the argument, got %v", line, err)
		}
	}
}

func TestHelpShowsTheValueOfNoVariableOfTheManual(t *testing.T) { // sets the environment: not in parallel
	docs := os.DirFS("../../../../docs")
	pages, err := fs.Glob(docs, "*.md")
	require.NoError(t, err)

	var variables []string
	form := regexp.MustCompile(`\b(POSNET_|AWS_|PG|KUBECONFIG)[A-Z_]*`)
	for _, page := range pages {
		text, err := fs.ReadFile(docs, page)
		require.NoError(t, err)
		variables = append(variables, form.FindAllString(string(text), -1)...)
	}
	clitest.CheckHelpHidesVariables(t, commands.New, variables...)
	clitest.CheckHelpHidesVariables(t, newPlugin, variables...)
}
