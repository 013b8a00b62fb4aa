package query_test

import (
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestWhatAPersonShouldKnowIsShown(t *testing.T) {
	t.Parallel()
	solo, url, faucet := clitest.Served(t)
	solo.Warnings = []api.Warning{{Reason: api.WarningChainHalted, Message: "block 1 is due since noon"}}
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "status", "--node", url), "halted", "ChainHalted: block 1 is due since noon")
	clitest.Shows(t, clitest.Must(t, commands.New(), "query", "node", "--node", url), "ChainHalted: block 1 is due since noon")
	clitest.RefusedAtTimeout(t, commands.New, 2*time.Second, "block 1 is due since noon",
		"tx", "transfer", solo.Spare.String(), "1", "--key-file", faucet, "--wait", "--node", url)
}

func TestEveryQueryShowsItsAnswerAsTableAndAsJSON(t *testing.T) {
	t.Parallel()
	solo, url, faucet := clitest.Served(t)
	clitest.Must(t, commands.New(), "tx", "transfer", solo.Spare.String(), "1", "--key-file", faucet, "--node", url)
	solo.Forge()
	for _, c := range []struct {
		args string
		says string
	}{
		{"status", "idle: waiting for transactions"}, {"node", "Running"}, {"blocks", "FORGER"}, {"block", "1 precommit"}, {"block 1", "for"},
		{"draw 1", " lots\n  pos1"},
		{"draw 1", "won the lottery"}, {"draw 2", "VRF proof in block 1"}, {"draw 1 --round 1", "would win"}, {"validators", "100.0000 %"}, {"peers", "1.5 ms"},
		{"pool", "0 transactions waiting"}, {"account " + solo.Spare.String(), "1 POS"},
		{"account " + faucet + " --verify --genesis-hash " + solo.GenesisHash().String(), "by 1 signature on block 1"},
	} {
		args := append([]string{"query", "--node", url}, strings.Fields(c.args)...)
		clitest.Shows(t, clitest.Must(t, commands.New(), args...), c.says)
		var v any
		if text := clitest.Must(t, commands.New(), append(args, "-o", "json")...); json.Unmarshal([]byte(text), &v) != nil {
			t.Errorf("query %s -o json: %s", c.args, text)
		}
	}
	clitest.Refused(t, commands.New(), "--verify needs --genesis-hash", "query", "account", faucet, "--verify", "-o", "json", "--node", url)
	clitest.Refused(t, commands.New(), "block_not_found", "query", "block", "7", "--node", url)
	clitest.Refused(t, commands.New(), "heights begin at 1", "query", "draw", "0", "--node", url)
	clitest.Refused(t, commands.New(), "not an address", "query", "account", "pos1x", "--node", url)
	clitest.Refused(t, commands.New(), "not the address of a node", "query", "status", "--node", "ftp://x")
	clitest.RefusedAtTimeout(t, commands.New, 10*time.Millisecond, "127.0.0.1:1", "query", "status", "--node", "127.0.0.1:1")
}

func TestOwnersAreShownOnlyIfThereAreAny(t *testing.T) {
	t.Parallel()
	solo, url, _ := clitest.Served(t)
	query := func(args ...string) string {
		return clitest.Must(t, commands.New(), append([]string{"query", "--node", url}, args...)...)
	}
	for _, what := range []string{"status", "node", "validators", "peers"} {
		if out := strings.ToLower(query(what) + query(what, "-o", "json")); strings.Contains(out, "owner") || strings.Contains(out, "relayed") {
			t.Errorf("%s without owners:\n%s", what, out)
		}
	}
	solo.Owner = "acme"
	clitest.Shows(t, query("validators"), "MISSED  OWNER", "acme   25 POS  100.0000 %  1 of 1")
	clitest.Shows(t, query("peers"), "OWNER  RELAYED", "acme   no")
	clitest.Shows(t, query("node"), "acme")
	clitest.Shows(t, query("status"), "owners offline  none")
	url = lying(t, url, "/status", func(s string) string { return strings.Replace(s, `"online":1`, `"online":0`, 1) })
	clitest.Shows(t, query("status"), "owners offline  acme: 1 of 1 validator\n")

	url = lying(t, url, "/status", func(s string) string { return strings.Replace(s, `{`, `{"trailingStake":"25000000",`, 1) })
	clitest.Shows(t, query("status"), "25 POS, which cannot vote", "owners offline or behind  acme")
	url = lying(t, url, "/validators", func(s string) string {
		return strings.Replace(s, `"online":true`, `"online":false,"trailing":true`, 1)
	})
	clitest.Shows(t, query("validators"), " behind ")
}

func TestAnEmptyGenesisDoesNotMakeTheNodeTrusted(t *testing.T) {
	t.Parallel()
	_, url, faucet := clitest.Served(t)
	clitest.Refused(t, commands.New(), "it is empty", "query", "account", faucet, "--node", url, "--verify", "--genesis", "")
}

func TestDrawSendsTheFirstTokenOfAFile(t *testing.T) {
	t.Parallel()
	solo, _, _ := clitest.Served(t)
	s, err := httpapi.New(solo, httpapi.Options{Tokens: httpapitest.Tokens("first")})
	if err != nil {
		t.Fatal(err)
	}
	web := httptest.NewServer(s.Handler())
	t.Cleanup(web.Close)
	file := filepath.Join(t.TempDir(), "tokens")
	args := []string{"query", "draw", "1", "--node", web.URL, "--api-token-file", file}
	clitest.Refused(t, commands.New(), "unauthorized", args[:5]...)
	clitest.Refused(t, commands.New(), "--api-token-file: open", args...)
	if err := os.WriteFile(file, []byte("\n#revoked\n first\r\nsecond\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Shows(t, clitest.Must(t, commands.New(), args...), "would win")
}

// lying passes requests on and changes the answers to one path.
func lying(t *testing.T, url, path string, change func(string) string) string {
	t.Helper()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		res, err := http.Get(url + r.URL.RequestURI())
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer func() { _ = res.Body.Close() }()
		b, err := io.ReadAll(res.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		text := string(b)
		if strings.HasSuffix(r.URL.Path, path) {
			text = change(text)
			if text == string(b) {
				t.Errorf("nothing was changed in %s", b)
			}
		}
		maps.Copy(w.Header(), res.Header)
		w.Header().Del("Content-Length")
		w.WriteHeader(res.StatusCode)
		_, _ = io.WriteString(w, text)
	}))
	t.Cleanup(web.Close)
	return web.URL
}

func TestANodeThatLiesAboutADrawIsFoundOut(t *testing.T) {
	t.Parallel()
	solo, url, faucet := clitest.Served(t)
	clitest.Must(t, commands.New(), "tx", "stake", solo.Spare.String(), "5", "--key-file", faucet, "--node", url)
	for range 5 {
		solo.Forge()
	}
	clitest.Must(t, commands.New(), "query", "draw", "4", "--node", url)
	swap := func(old, with string) func(string) string {
		return func(s string) string { return strings.Replace(s, old, with, 1) }
	}
	otherSeed := func(s string) string {
		before, seed, _ := strings.Cut(s, `"seed":"`)
		return before + `"seed":"00000000` + seed[8:]
	}
	validator := chain.Address(solo.Validator.Public()).String()
	const wrongDraw = "draw of height 4 round 0 is wrong"
	for name, c := range map[string]struct {
		path   string
		change func(string) string
		says   string
	}{
		"another winner":      {"/4/draw", swap(`"winner":"`+validator, `"winner":"`+solo.Spare.String()), wrongDraw},
		"another reference":   {"/4/draw", swap(`"reference":"`, `"reference":"1`), wrongDraw},
		"another total":       {"/4/draw", swap(`"total":"`, `"total":"1`), wrongDraw},
		"another seed":        {"/4/draw", otherSeed, "the seed does not follow"},
		"more stake":          {"/validators", swap(`"stake":"25000000"`, `"stake":"26000000"`), "do not have the hash"},
		"another seed before": {"/3/draw", otherSeed, "vrf proof does not verify"},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.Refused(t, commands.New(), c.says, "query", "draw", "4", "--node", lying(t, url, c.path, c.change))
		})
	}
}
