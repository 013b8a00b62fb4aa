package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
)

// releasedPrivateData is like [releasedData], for a private chain of protocol version 3 with every kind of transaction.
// The chain makes no empty blocks, so its state stays as the release left it.
func releasedPrivateData(version string) string { return "testdata/private-" + version + ".tar.gz" }

// The tokens in the file api-tokens of such a directory.
const (
	releasedToken         = "a-token-for-the-tests-that-has-no-name"
	releasedReadOnlyToken = "a-token-for-the-tests-that-only-reads"
)

func TestAPrivateDirectoryOfAReleasedVersionGivesTheSameAnswers(t *testing.T) {
	t.Parallel()
	if release := os.Getenv("POSNET_MAKE_RELEASED"); release != "" {
		makeReleasedPrivate(t, release)
	}

	archives, err := filepath.Glob(releasedPrivateData("*"))
	if err != nil || len(archives) == 0 {
		t.Fatalf("no private data directory of a release: %v", err)
	}
	for _, archive := range archives {
		t.Run(filepath.Base(archive), func(t *testing.T) {
			t.Parallel()
			continueReleasedPrivate(t, archive)
		})
	}
}

func continueReleasedPrivate(t *testing.T, archive string) {
	const validator, follower = 0, 1
	dir := t.TempDir()
	unpackReleased(t, archive, dir)
	placeReleasedKeys(t, dir, false)
	network := &testNet{t: t, faucet: releasedKey("faucet"), dirs: []string{dir, t.TempDir()}, nodes: make([]*testNode, 2)}

	text, err := os.ReadFile(filepath.Join(dir, "recorded.json"))
	if err != nil {
		t.Fatal(err)
	}
	var answers map[string]any // of the release, by path
	if err := json.Unmarshal(text, &answers); err != nil || len(answers) == 0 {
		t.Fatalf("no recorded answers: %v", err)
	}
	answersAsRecorded := func(i int, token string) {
		for path, want := range answers {
			got := answerLikeRelease(t, network.nodes[i].ports.API, path, token)
			includes(t, fmt.Sprintf("node %d, %s", i, path), got, want)
		}
	}

	// Only the directory makes the node private.
	network.start(validator)
	if got := statusOfGet(t, network.nodes[validator].ports.API, "/api/v1/status", ""); got != http.StatusUnauthorized {
		t.Errorf("a request without a token has the status %d, want 401", got)
	}
	answersAsRecorded(validator, releasedToken)
	answersAsRecorded(validator, releasedReadOnlyToken)
	network.stop(validator)

	// A new node executes the released blocks, with the same results.
	network.file = filepath.Join(dir, "genesis.json")
	network.tune = func(_ int, cfg *node.Config) { cfg.ForgetPrivacy = true }
	network.start(validator)
	network.start(follower)
	network.eventually("the follower has every block", func() bool { return network.height(follower) == network.height(validator) })
	answersAsRecorded(follower, releasedToken)

	// The chain continues.
	released := network.height(validator)
	network.genesis = new(chain.Genesis)
	network.get(validator, "genesis", network.genesis)
	var faucet struct{ NextNonce uint64 }
	network.get(validator, "accounts/"+chain.Address(network.faucet.Public()).String(), &faucet)
	network.sign(validator, chain.Tx{
		Kind: chain.TxTransfer, Nonce: faucet.NextNonce, To: releasedKey("mill").Public(), Amount: 1, Fee: 10_000,
	}, "")
	network.eventually("the follower has a new block", func() bool { return network.height(follower) > released })
}

// answerLikeRelease is [answerOf] for a recorded path. Releases up to 0.11.0 left the kinds of version 3 out of an
// account's transactions unless they were asked for, and such a page is now refused.
func answerLikeRelease(t *testing.T, port int, path, token string) any {
	t.Helper()
	if !strings.HasSuffix(path, "/transactions") {
		return answerOf(t, port, path, token)
	}

	page := answerOf(t, port, path+"?kinds=all", token).(map[string]any)
	page["transactions"] = slices.DeleteFunc(page["transactions"].([]any), func(final any) bool {
		kind := final.(map[string]any)["tx"].(map[string]any)["kind"].(string)
		return slices.Contains([]string{"deal", "issue", "keys", "freeze", "take"}, kind)
	})
	return page
}

// answerOf returns the decoded JSON with which the API on a port of loopback answers.
func answerOf(t *testing.T, port int, path, token string) (answer any) {
	t.Helper()
	url := fmt.Sprintf("http://127.0.0.1:%d/api/v1/%s", port, path)
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+token)
	req.Close = true

	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if err := json.NewDecoder(res.Body).Decode(&answer); err != nil || res.StatusCode != http.StatusOK {
		t.Fatalf("GET %s: status %d, %v, %v", path, res.StatusCode, answer, err)
	}
	return answer
}

// includes compares decoded JSON. The objects of got may have more fields, as those of a later release do.
func includes(t *testing.T, where string, got, want any) {
	t.Helper()
	switch want := want.(type) {
	case map[string]any:
		object, _ := got.(map[string]any)
		for name, field := range want {
			includes(t, where+"."+name, object[name], field)
		}
	case []any:
		list, _ := got.([]any)
		if len(list) != len(want) {
			t.Errorf("%s has %d items, want %d", where, len(list), len(want))
			return
		}
		for i := range want {
			includes(t, fmt.Sprintf("%s[%d]", where, i), list[i], want[i])
		}
	default:
		lacksHash := strings.HasSuffix(where, "/transactions.resume") && !strings.Contains(fmt.Sprint(want), "-")
		if cursor, ok := got.(string); ok && lacksHash {
			got, _, _ = strings.Cut(cursor, "-") // releases after 0.4.0 add the hash of the last block
		}
		if got != want {
			t.Errorf("%s is %v, want %v", where, got, want)
		}
	}
}
