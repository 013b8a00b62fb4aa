package bench

import (
	"encoding/json"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// busy is a chain that forges whenever a client asks for a block while transactions wait.
func busy(t *testing.T) (solo *httpapitest.Solo, url, faucet string) {
	t.Helper()
	return busyUntil(t, math.MaxUint64)
}

// busyUntil is one that stops forging at a height.
func busyUntil(t *testing.T, height uint64) (solo *httpapitest.Solo, url, faucet string) {
	t.Helper()
	solo, _, faucet = eager(t, 0)
	s, err := httpapi.New(solo, httpapi.Options{})
	if err != nil {
		t.Fatal(err)
	}
	api := s.Handler()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/raw") && solo.Status().Mempool.Transactions > 0 && solo.Status().Height < height {
			solo.Forge()
		}
		api.ServeHTTP(w, r)
	}))
	t.Cleanup(web.Close)
	return solo, web.URL, faucet
}

func TestLoadCountsWhatIsInBlocks(t *testing.T) {
	t.Parallel()
	solo, url, faucet := busy(t)
	var got loadResult
	text := clitest.Must(t, NewCommand(), "load", "--key-file", faucet, "--node", url+","+twin(t, url), "--accounts", "600", "--batch", "10", "--warmup", "20ms",
		"--transfers", "100", "--duration", "1h", "--in-flight", "40", "--signed-ahead", "100", "-o", "json")
	if err := json.Unmarshal([]byte(text), &got); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	if got.Interrupted || got.Refused != 0 || got.Final == 0 || got.Blocks == 0 || got.TxPerSecond <= 0 || got.Finality.P50 <= 0 || got.LastBlock < got.FirstBlock {
		t.Errorf("%+v", got)
	}
	inBlocks := uint64(0)
	for h := got.FirstBlock; h <= got.LastBlock; h++ {
		b, err := solo.BlockAt(t.Context(), h)
		if err != nil {
			t.Fatal(err)
		}
		inBlocks += uint64(len(b.Block.Txs))
	}
	if inBlocks != got.Final {
		t.Errorf("%d transfers are in blocks %d to %d, %d were counted", inBlocks, got.FirstBlock, got.LastBlock, got.Final)
	}
	// Fewer accounts than --streams: each has one that its transfers go through, and the others nothing to do.
	out, err := clitest.Run(t, NewCommand(), "load", "--key-file", faucet, "--node", url, "--accounts", "2", "--streams", "7", "--rate", "200", "--batch", "1", "--warmup", "0", "--duration", "500ms")
	if err == nil {
		clitest.Shows(t, out, "200 a second", "2 accounts", "final", "p99")
	} else if !strings.Contains(err.Error(), "nothing became final") { // on a machine that is as slow as that
		t.Error(err)
	}
}

func TestALoadMakesIdleAccountsFirst(t *testing.T) {
	t.Parallel()
	solo, url, faucet := busy(t)
	clitest.Must(t, NewCommand(), "load", "--key-file", faucet, "--node", url, "--accounts", "10", "--idle-accounts", "35", "--batch", "4", "--streams", "3",
		"--warmup", "20ms", "--transfers", "100", "--duration", "1h", "--in-flight", "40", "--signed-ahead", "100", "-o", "json")
	paid := map[chain.Address]bool{}
	for h := uint64(1); h <= solo.Status().Height; h++ {
		b, err := solo.BlockAt(t.Context(), h)
		if err != nil {
			t.Fatal(err)
		}
		for _, raw := range b.Block.Txs {
			tx, err := chain.DecodeTx(raw)
			if err != nil {
				t.Fatal(err)
			}
			paid[tx.Tx.To] = true
		}
	}
	if len(paid) != 45 {
		t.Errorf("%d accounts got money, want the 10 of the load and 35 others", len(paid))
	}
}

func TestALoadOfWhichNothingBecomesFinalIsAnError(t *testing.T) {
	t.Parallel()
	_, url, faucet := busyUntil(t, 2) // the accounts have their money by then
	out, err := clitest.Run(t, NewCommand(), "load", "--key-file", faucet, "--node", url, "--accounts", "2", "--rate", "1", "--warmup", "0", "--duration", "50ms")
	if err == nil || !strings.Contains(err.Error(), "nothing became final") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestLoadKeepsNoMoreInFlightThanItMay(t *testing.T) {
	t.Parallel()
	solo, url, faucet := eager(t, 1_000_000)
	var got loadResult
	text := clitest.Must(t, NewCommand(), "load", "--key-file", faucet, "--target", url, "--accounts", "100", "--batch", "10", "--streams", "4", "--in-flight", "20",
		"--warmup", "0", "--transfers", "100", "--duration", "1h", "--signed-ahead", "100", "-o", "json")
	if err := json.Unmarshal([]byte(text), &got); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	if got.InFlight != 20 || got.Final == 0 || got.Ended.Before(got.Began) || got.CPUPercent < 0 {
		t.Errorf("%s", text)
	}
	for h := got.FirstBlock; h <= got.LastBlock; h++ {
		b, err := solo.BlockAt(t.Context(), h)
		if err != nil {
			t.Fatal(err)
		}
		if n := len(b.Block.Txs); n > 20 {
			t.Errorf("block %d holds %d transfers: more than 20 were under way", h, n)
		}
	}
}

func TestTargetAndNodeAreTheSameFlag(t *testing.T) {
	t.Parallel()
	_, url, faucet := eager(t, 100)
	for _, flag := range []string{"--target", "--node"} {
		clitest.Shows(t, clitest.Must(t, NewCommand(), flag, url+","+twin(t, url), "--key-file", faucet, "--count", "2", "--warmup", "0"), "2 transfers to 2 nodes")
	}
	if _, err := clitest.Run(t, NewCommand(), "load", "--target", url, "--node", url, "--key-file", faucet); err == nil || !strings.Contains(err.Error(), "two names of the same") {
		t.Errorf("both at once: %v", err)
	}
}

func TestLoadSaysThatTheChainStandsStill(t *testing.T) {
	t.Parallel()
	_, url, faucet := eager(t, 0)

	// The timeout also limits the first request, which can take longer on a busy machine.
	for _, timeout := range []string{"1s", "5s", "30s"} {
		out, err := clitest.Run(t, NewCommand(), "load", "--key-file", faucet, "--node", url, "--accounts", "2",
			"--duration", "1s", "--warmup", "0", "--timeout", timeout)
		if err != nil && strings.Contains(err.Error(), "no answer within") {
			continue
		}
		if err == nil || !strings.Contains(err.Error(), "no block 1 within --timeout "+timeout) {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	t.Error("the node never answered")
}

func TestLoadRefusesWhatItCannotOffer(t *testing.T) {
	t.Parallel()
	_, url, faucet := eager(t, 100)
	poor := newKeyFile(t)
	for _, c := range []struct {
		says string
		args []string
	}{
		{"--key-file", []string{"--key-file", ""}},
		{"has 0 POS", []string{"--key-file", poor}},
		{"from 2 to", []string{"--key-file", faucet, "--accounts", "1"}},
		{"from 1 to", []string{"--key-file", faucet, "--batch", "0"}},
		{"--streams", []string{"--key-file", faucet, "--streams", "65"}},
		{"--rate -1 must be from", []string{"--key-file", faucet, "--rate", "-1"}},
		{"--rate 1e-09 must be from", []string{"--key-file", faucet, "--rate", "1e-9"}},
		{"--rate 1e+18 must be from", []string{"--key-file", faucet, "--rate", "1e18"}},
		{"--rate NaN", []string{"--key-file", faucet, "--rate", "NaN"}},
		{"--warmup -1s must not be negative", []string{"--key-file", faucet, "--warmup", "-1s"}},
		{"--duration 0s must be more than nothing", []string{"--key-file", faucet, "--duration", "0"}},
		{"--in-flight 10", []string{"--key-file", faucet, "--in-flight", "10", "--batch", "11"}},
		{"--signed-ahead", []string{"--key-file", faucet, "--signed-ahead", "-1"}},
	} {
		out, err := clitest.Run(t, NewCommand(), append([]string{"load", "--node", url}, c.args...)...)
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("bench load %s: %v, which does not mention %q\n%s", strings.Join(c.args, " "), err, c.says, out)
		}
	}
}

// A script with an unset variable gets a sentence, whatever it asks for.
func TestNoNodeAtAllIsRefused(t *testing.T) {
	t.Parallel()
	key := newKeyFile(t)
	for _, args := range [][]string{
		{"--key-file", key, "--target", ""}, {"load", "--key-file", key, "--target", " , "}, {"reads", "--node", ""},
		{"overload", "--key-file", key, "--target", ""},
	} {
		clitest.Refused(t, NewCommand(), "is empty: give the URL of a node", args...)
	}
}

// Each stream gets all transfers of its accounts, in the order of their nonces, whether they were signed ahead or not.
func TestStreamsKeepTheOrderOfNonces(t *testing.T) {
	t.Parallel()
	key, err := keys.Generate(nil)
	if err != nil {
		t.Fatal(err)
	}
	c := &accountSet{key: key, account: &api.Account{NextNonce: 1}}
	c.derive(7)
	s := newTxQueue(c, 3, 5)
	s.signAhead(t.Context(), 60, cli.NewProgress(io.Discard, true))
	next, stream := map[chain.Address]uint64{}, map[chain.Address]int{}
	for n := range 3 {
		for range 10 {
			for i, encoded := range s.nextBatch(n) {
				raw, rest, err := chain.CutBytes(encoded, chain.MaxTxBytes)
				if err != nil || len(rest) != 0 {
					t.Fatalf("part %d: %v", i, err)
				}
				tx, err := chain.DecodeTx(raw)
				if err != nil {
					t.Fatal(err)
				}
				from := tx.Tx.From
				if at, known := stream[from]; known && at != n {
					t.Fatalf("%s is in streams %d and %d", from, at, n)
				}
				stream[from] = n
				if next[from]++; tx.Tx.Nonce != next[from] {
					t.Fatalf("%s: nonce %d comes where %d should", from, tx.Tx.Nonce, next[from])
				}
			}
		}
	}
}

// Decisions change the fee that the genesis began with.
func TestTransfersPayTheFeeOfToday(t *testing.T) {
	t.Parallel()
	raise := func(solo *httpapitest.Solo) {
		t.Helper()
		rules, err := solo.Rules(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		dearer := rules.Params
		dearer.MinFee *= 3
		tx := chain.Tx{Kind: chain.TxDecide, Nonce: 1, Fee: rules.Params.MinFee, ValidUntil: 50, Payload: chain.ParamsPayload(&rules.Params, &dearer)}
		if _, err := solo.Submit(t.Context(), solo.Sign(solo.Validator, tx)); err != nil {
			t.Fatal(err)
		}
		solo.Forge()
	}
	solo, url, faucet := busy(t)
	raise(solo)
	clitest.Must(t, NewCommand(), "load", "--key-file", faucet, "--node", url, "--accounts", "10", "--streams", "3", "--warmup", "20ms",
		"--transfers", "100", "--duration", "1h", "--signed-ahead", "100")
	solo, url, faucet = eager(t, 100)
	raise(solo)
	clitest.Must(t, NewCommand(), "--count", "2", "--warmup", "0", "--key-file", faucet, "--node", url)
}
