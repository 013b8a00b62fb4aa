package bench

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
)

func TestALoadOfDealsCountsTheirParts(t *testing.T) {
	t.Parallel()
	solo, url, faucet := busy(t)
	solo.Upgrade()

	text := clitest.Must(t, NewCommand(), "load", "--key-file", faucet, "--node", url, "--accounts", "130", "--parts", "100",
		"--warmup", "0", "--transfers", "6", "--duration", "1h", "--in-flight", "4", "--signed-ahead", "6", "-o", "json")
	var got loadResult
	if err := json.Unmarshal([]byte(text), &got); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	if got.Refused != 0 || got.Final < 6 || got.PaymentsPerSecond != 100*got.TxPerSecond {
		t.Errorf("want at least 6 deals of 100 payments and no refusal, got %+v", got)
	}

	last, err := solo.BlockAt(t.Context(), got.LastBlock)
	if err != nil {
		t.Fatal(err)
	}
	deal, err := chain.DecodeTx(last.Block.Txs[0])
	if err != nil {
		t.Fatal(err)
	}
	parts, err := deal.Tx.Parts()
	if err != nil || len(parts) != 100 || parts[0].Asset == chain.POS {
		t.Errorf("want 100 parts in an asset, got %v (%v)", parts, err)
	}
}

func TestALoadOfDealsCanUseTickets(t *testing.T) {
	t.Parallel()
	solo, url, faucet := busy(t)
	solo.Upgrade()
	args := []string{
		"load", "--key-file", faucet, "--node", url, "--accounts", "4", "--tickets", "--warmup", "0", "--transfers", "20",
		"--duration", "1h", "--batch", "5", "--in-flight", "10", "-o", "json",
	}
	if _, err := clitest.Run(t, NewCommand(), args...); err == nil || !strings.Contains(err.Error(), "needs --parts") {
		t.Errorf("without --parts: %v", err)
	}

	text := clitest.Must(t, NewCommand(), append(args, "--parts", "1")...)
	var got loadResult
	if err := json.Unmarshal([]byte(text), &got); err != nil || got.Refused != 0 || got.Final < 20 {
		t.Fatalf("want at least 20 deals and no refusal, got %s (%v)", text, err)
	}
	last, err := solo.BlockAt(t.Context(), got.LastBlock)
	if err != nil {
		t.Fatal(err)
	}
	deal, err := chain.DecodeTx(last.Block.Txs[0])
	if err != nil || !chain.IsTicket(deal.Tx.Nonce) {
		t.Errorf("want a deal with a ticket, got %+v (%v)", deal, err)
	}
}

func TestALoadOfDealsIsRefusedBeforeItSpendsAnything(t *testing.T) {
	t.Parallel()
	solo, url, faucet := busy(t)
	for parts, want := range map[string]string{"1": "needs protocol version 3", "101": "--parts", "-1": "--parts"} {
		_, err := clitest.Run(t, NewCommand(), "load", "--key-file", faucet, "--node", url, "--accounts", "2", "--transfers", "1", "--warmup", "0", "--parts", parts)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("--parts %s: want an error with %q, got %v", parts, want, err)
		}
	}
	if solo.Tip() != 0 {
		t.Errorf("%d blocks were made", solo.Tip())
	}
}
