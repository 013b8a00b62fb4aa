package withnode_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"iter"
	"log/slog"
	"math"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

// complaints collects the warnings of calls. It replaces the default logger, so its test cannot be parallel.
type complaints struct {
	t   *testing.T
	log bytes.Buffer
}

func newComplaints(t *testing.T) *complaints {
	c := &complaints{t: t}
	previous := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(&c.log, &slog.HandlerOptions{Level: slog.LevelWarn})))
	t.Cleanup(func() { slog.SetDefault(previous) })
	return c
}

// expect fails unless the error or a new warning has the text. "" expects neither an error nor a warning.
func (c *complaints) expect(text string, err error) {
	c.t.Helper()
	if err != nil {
		fmt.Fprint(&c.log, err)
	}
	if said := c.log.String(); !strings.Contains(said, text) || (text == "" && said != "") {
		c.t.Errorf("the call said %q, want %q", said, text)
	}
	c.log.Reset()
}

func errorOf[T any](_ T, err error) error { return err }

func errorOfFirst[T any](pages iter.Seq2[T, error]) error {
	for _, err := range pages {
		return err
	}
	return nil
}

func TestAWrongFieldOfAPaymentIsNamed(t *testing.T) {
	const negative = math.MaxUint64 // -1 after a conversion
	o, c := newOffice(t), newComplaints(t)
	for _, row := range []struct {
		text   string
		change func(*client.Payment)
	}{
		{"to is", func(p *client.Payment) { p.To = chain.Address{} }},
		{"amount", func(p *client.Payment) { p.Amount = 0 }},
		{"amount", func(p *client.Payment) { p.Amount = negative }},
		{"fee", func(p *client.Payment) { p.Fee = negative }},
		{"memo", func(p *client.Payment) { p.Memo = strings.Repeat("m", 129) }},
		{"set Asset", func(p *client.Payment) { p.Asset = "" }},
		{"asset", func(p *client.Payment) { p.Asset = "EUR" }},
		{"asset", func(p *client.Payment) { p.Asset = " " }},
	} {
		p := client.Payment{To: wage.To, Asset: "POS", Amount: 5}
		row.change(&p)
		deal := client.Deal{For: o.from, Fee: p.Fee, Parts: []client.Part{{To: p.To, Asset: p.Asset, Amount: p.Amount, Memo: p.Memo}}}

		c.expect(row.text, errorOf(o.net.Pay(t.Context(), o.solo.Faucet, "a", p, nil)))
		c.expect(row.text, errorOf(o.net.PayDeal(t.Context(), client.KeySigner(o.solo.Faucet), "a", deal, nil)))
		c.expect(row.text, errorOf(o.net.Propose(t.Context(), "a", deal, 0)))
	}
	o.expectNothingSent()
}

func TestAnUnsetOrNegativeArgumentIsNamed(t *testing.T) {
	o, c := newOffice(t), newComplaints(t)
	ctx, net := t.Context(), o.net
	var unset chain.Address

	c.expect("has no name", errorOf(o.pay("", nil)))
	c.expect("DirOutbox", errorOf(o.pay("a", client.DirOutbox(""))))
	c.expect("key", errorOf(net.Pay(ctx, keys.PrivateKey{}, "a", wage, nil)))
	c.expect("signer", errorOf(net.PayWith(ctx, ed25519.PrivateKey{}, "a", wage, nil)))
	c.expect("signer", net.Cancel(ctx, nil, "a", unset, nil))
	c.expect("account", errorOf(net.Lookup(ctx, unset, "a")))

	c.expect("parts", errorOf(net.Propose(ctx, "a", client.Deal{For: o.from}, 0)))
	c.expect("sender", errorOf(net.ProposeCancellations(ctx, "a", unset)))
	c.expect("validity", errorOf(net.Propose(ctx, "a", o.deal(), -1)))
	c.expect("validFor", errorOf(net.Propose(ctx, "a", o.deal(), 3600)))
	c.expect("file", o.approve(nil))
	c.expect("file", errorOf(net.Missing(ctx, nil)))
	c.expect("file", errorOf(net.Send(ctx, nil)))
	c.expect("copy 1", errorOf(net.Merge(ctx, o.file("a"), nil)))

	o.commit(o.payment("b", 1))
	c.expect("asset", errorOf(net.Asset(ctx, "")))
	c.expect("accounts", errorOfFirst(net.Entries(ctx, api.EntryQuery{Accounts: []chain.Address{unset}})))
	c.expect("cursor", errorOfFirst(net.Entries(ctx, api.EntryQuery{Cursor: "17"})))
	expectText(t, errorOfFirst(net.FollowEntries(ctx, api.EntryQuery{})), "Assets")
	expectText(t, errorOfFirst(net.FollowEntries(ctx, api.EntryQuery{Assets: []string{""}})), "Assets")
	expectText(t, errorOfFirst(net.Entries(ctx, api.EntryQuery{Assets: []string{""}})), "Assets")
	expectText(t, errorOfFirst(net.Balances(ctx, api.BalanceQuery{Assets: []string{""}})), "Assets")
	c.expect("limit", errorOfFirst(net.Balances(ctx, api.BalanceQuery{Limit: -1})))
	o.expectNothingSent()
}

func TestAKeyThatLacksItsAccountIsToldTheArgument(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	approver := httpapitest.Key(31)

	_, err := o.net.Pay(t.Context(), approver, "a", wage, nil)
	expectRefusal(t, err, chain.Address(approver.Public()).String(), "set For")
	_, err = o.net.Approve(t.Context(), client.KeySigner(approver), o.file("a"), client.ApproveOptions{})
	expectRefusal(t, err, o.from.String(), "ApproveOptions.For")
}

func TestPOSIsAnAsset(t *testing.T) {
	t.Parallel()
	if got := must(newOffice(t).net.Asset(t.Context(), "POS")); got.Asset != "POS" || got.Decimals != 6 {
		t.Errorf("got %+v, want POS with 6 decimals", got)
	}
}
