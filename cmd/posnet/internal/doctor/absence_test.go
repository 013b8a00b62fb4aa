package doctor

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// serveRules answers as the examined node, which tells its rules only for a token.
func serveRules(t *testing.T, cfg *node.Config, params chain.Params) (url string) {
	t.Helper()
	const token = "a-token-for-the-tests-0123456789"
	cfg.API.TokenFile = filepath.Join(t.TempDir(), "tokens")
	require.NoError(t, os.WriteFile(cfg.API.TokenFile, []byte(token+"\n"), 0o600))

	_, peerKey, _ := cfg.KeyFiles()
	self := api.Node{PeerID: idOf(t, peerKey)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var answer any = api.Rules{Params: params}
		switch {
		case strings.HasSuffix(r.URL.Path, "/node"):
			answer = self
		case r.Header.Get("Authorization") != "Bearer "+token:
			w.WriteHeader(http.StatusUnauthorized)
			answer = map[string]any{"error": map[string]any{"code": api.CodeUnauthorized, "message": "a token is needed"}}
		}
		_ = json.NewEncoder(w).Encode(answer)
	}))
	t.Cleanup(server.Close)
	cfg.APIPort = server.Listener.Addr().(*net.TCPAddr).Port
	return server.URL
}

func TestOnlyALowAbsentLimitGetsTheCommandThatRaisesIt(t *testing.T) {
	t.Parallel()
	const decide = "posnet tx decide absentLimit=100000 --wait "
	authority := chain.Address{7}
	for name, c := range map[string]struct {
		limit     uint64
		authority chain.Address
		want      string
	}{
		"no validator is removed": {limit: 0},
		"the default":             {limit: 100_000},
		"with an authority":       {1000, authority, decide + "--for " + authority.String() + " --key-file authority.pem --node URL"},
		"without an authority":    {limit: 1000, want: decide + "--key-file DIR/account.pem --node URL"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := newConfig(t)
			params := newGenesis(t, "web", cfg).Params
			params.Staking.AbsentLimit, params.Authority = c.limit, c.authority // as decisions have set them
			url := serveRules(t, cfg, params)

			got := checkAbsence(newSubject(t.Context(), newMachine().machine(), cfg))
			_, command, _ := strings.Cut(got.Do, ": ")
			want := strings.NewReplacer("DIR", cfg.DataDir, "URL", url).Replace(c.want)
			if got.Result != OK || command != want || strings.Contains(got.Found, "genesis") {
				t.Errorf("got %+v, want no more than advice, with the command %q", got, want)
			}
		})
	}
}

func TestWithoutANodeTheAbsentLimitIsThatOfTheGenesis(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	expect(t, checkAbsence, m, cfg, OK, "not known")

	newGenesis(t, "web", cfg)
	expect(t, checkAbsence, m, cfg, OK, "absentLimit is 100000 (from the genesis")
}
