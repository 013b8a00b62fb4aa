package export

import (
	"context"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/termination"
)

func TestWrongFlagsAreExplained(t *testing.T) {
	const nowhere = "postgres:///books?host=/nonexistent"
	hash := "--genesis-hash=" + chain.Hash{1}.String()
	addressOf := func(n byte) chain.Address { return httpapitest.Key(n).Public() }
	tooMany := strings.Repeat(addressOf(1).String()+",", api.MaxAccounts) + addressOf(2).String()

	for _, c := range []struct {
		says, database string
		args           []string
	}{
		{"--genesis-hash is required", nowhere, []string{"--schema=web"}},
		{"--genesis-hash:", nowhere, []string{"--genesis-hash=abc"}},
		{"set POSNET_EXPORT_TO", "", []string{hash}},
		{"percent-encode", "postgres://me:hunter2%@db/books", []string{hash}},
		{"lower-case letters", nowhere, []string{hash, "--schema=my books"}},
		{"--accounts is empty", nowhere, []string{hash, "--accounts="}},
		{"--accounts:", nowhere, []string{hash, "--accounts=alice"}},
		{"at most 100", nowhere, []string{hash, "--accounts=" + tooMany}},
		{"must be above 0", nowhere, []string{hash, "--check-every=0"}},
		{"--metrics-address:", nowhere, []string{hash, "--metrics-address=9464"}},
		{"--node is empty", nowhere, []string{hash, "--node="}},
	} {
		t.Setenv(targetVariable, c.database)
		out, err := clitest.Run(t, NewCommand(), c.args...)
		if said := fmt.Sprint(out, err); !strings.Contains(said, c.says) || strings.Contains(said, "hunter2") {
			t.Errorf("export %v says %q, want %q and no password", c.args, said, c.says)
		}
	}
}

func TestAnUnusableURLEndsWithItsCodeAndWithoutItsPassword(t *testing.T) {
	t.Setenv(targetVariable, "postgres://me:hunter2%@db/books")
	_, err := clitest.Run(t, NewCommand(), "--genesis-hash="+chain.Hash{1}.String())
	if message := termination.Message(err); termination.Parse(message).Code != termination.NoDatabase ||
		strings.Contains(message, "hunter2") {
		t.Errorf("the termination message is %q", message)
	}
}

func TestTheDatabaseIsNamedByOneVariable(t *testing.T) {
	t.Setenv(targetFileVariable, "/nonexistent")
	for says, connection := range map[string]string{"set only one": "host=/nonexistent", "read the file": ""} {
		t.Setenv(targetVariable, connection)
		_, err := clitest.Run(t, NewCommand(), "--genesis-hash", chain.Hash{1}.String())
		if err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want %q", err, says)
		}
	}
}

func TestTheCommandExportsAPrivateChainWithAReadOnlyToken(t *testing.T) {
	pgtest.AlsoInShort(t)
	db := pgtest.NewDatabase(t)
	const secret = "a-token-that-may-only-read-the-chain"
	tokens := &httpapi.Tokens{}
	tokens.Set(tokenfile.Token{Secret: secret, ReadOnly: true})

	node := httpapitest.New(t)
	want := []string{fmt.Sprint(node.Forge(), "|t")}
	server, err := httpapi.New(node, httpapi.Options{Tokens: tokens, PrivateChain: true})
	require.NoError(t, err)
	web := httptest.NewServer(server.Handler())
	t.Cleanup(web.Close)

	t.Setenv(targetVariable, db.URL())
	t.Setenv("POSNET_API_TOKEN", secret)
	cmd := NewCommand()
	cmd.SetArgs([]string{"--node", web.URL, "--genesis-hash", node.GenesisHash().String()})
	cmd.SetErr(t.Output())
	ended := make(chan error, 1)
	go func() { ended <- cmd.ExecuteContext(t.Context()) }()
	t.Cleanup(func() { require.NoError(t, <-ended) })

	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	require.NoError(t, cli.WaitFor(ctx, func() error {
		rows, err := db.Query(ctx, `SELECT height, complete FROM posnet.export`)
		if err == nil && !slices.Equal(rows, want) {
			return fmt.Errorf("the export is at %q, want %q", rows, want)
		}
		return err
	}))
}
