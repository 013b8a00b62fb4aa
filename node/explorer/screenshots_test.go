package explorer_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
)

// To look at the pages, as PNG files in every width, light and dark:
//
//	go test ./node/explorer -run Screenshots -screenshots DIRECTORY
var screenshots = flag.String("screenshots", "", "`directory` for pictures of all pages")

// unequal are stakes of many validators.
func unequal(n int) []uint64 {
	stakes := make([]uint64, n)
	for i := range stakes {
		stakes[i] = uint64(2000/(i*i+3)) + 1
	}
	return stakes
}

func TestScreenshots(t *testing.T) {
	if *screenshots == "" {
		t.Skip("no -screenshots DIRECTORY")
	}
	for name, stakes := range map[string][]uint64{"1": {25}, "4": {40, 25, 25, 10}, "30": unequal(30)} {
		w := newWorld(t, stakes...)
		w.LateEvery, w.gifts = 97, w.Faucet
		id := pay(t, w, 1, "Coffee for <b>two</b>, order 4711")
		w.ForgeMany(1012)
		pay(t, w, 2, "for you")
		h := w.Forge()
		s := open(t, w)
		for range 10 { // each view knows some more of the past
			s.visit("/")
		}
		paths := map[string]string{"home": "/"}
		if name == "4" {
			paths["block"], paths["validators"] = fmt.Sprintf("/blocks/%d", h), "/validators"
			paths["transaction"], paths["account"] = "/transactions/"+id.String(), "/accounts/"+chain.Address(w.Faucet.Public()).String()
			paths["missing"], paths["proofs"] = "/blocks/99999", "/proofs"
			staking := newWorld(t, stakes...)
			staking.owners = []string{"acme", "globex", "acme"}
			ids := staking.Stakes()
			s := open(t, staking)
			s.pictures(t, name, map[string]string{
				"staker": "/accounts/" + chain.Address(w.Faucet.Public()).String(), "outside": "/accounts/" + w.Spare.String(), "standing": "/validators", "rules": "/rules",
				"adjust": "/transactions/" + ids["adjust"].String(), "decide": "/transactions/" + ids["decide"].String(),
			})
			s.TakeProblems()
		}
		s.pictures(t, name, paths)
		s.TakeProblems()
	}
}

// TestScreenshotsForTheREADME takes docs/explorer.png. It needs the font Inter (on Debian: fonts-inter).
func TestScreenshotsForTheREADME(t *testing.T) {
	if *screenshots == "" {
		t.Skip("no -screenshots DIRECTORY")
	}
	w := newWorld(t, 30, 25, 25, 20)
	w.away = nil
	names := map[chain.Address]string{}
	for i, company := range []string{"Bank", "Acme", "Mill", "Carrier"} {
		names[w.Set.At(i).Address] = company + "'s node"
	}
	w.Name(t, names)
	w.ForgeMany(1013)

	s := open(t, w)
	s.Prefer("prefers-color-scheme", "light")
	s.do(chromedp.EmulateViewport(1120, 575, chromedp.EmulateScale(1.5)), chromedp.Navigate(s.url))
	png := inTab(s, chromedp.CaptureScreenshot())
	if err := os.WriteFile(filepath.Join(*screenshots, "explorer.png"), png, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestScreenshotsOfBooks(t *testing.T) {
	if *screenshots == "" {
		t.Skip("no -screenshots DIRECTORY")
	}
	w := newWorld(t, 25, 25, 25, 25)
	w.away = nil
	w.Name(t, map[chain.Address]string{
		w.Faucet.Public(): "Acme payments", w.Spare: "Müller & Söhne Logistik GmbH", w.Set.At(0).Address: "Acme validator",
	})
	w.Pace = uint64((77 * time.Hour).Milliseconds())
	memos := []string{"Invoice 2026-0117", "", "Order 4711: two pallets of coffee, to be delivered to the Hamburg warehouse"}
	var id chain.Hash
	for i := range uint64(14) {
		tx := chain.Tx{Kind: chain.TxTransfer, Nonce: i + 1, To: w.Spare, Amount: (i*i + 3) * 730_000, Fee: 1000}
		tx.Memo = []byte(memos[i%3])
		if i%2 == 1 {
			tx.To = httpapitest.Key(byte(20 + i)).Public()
		}
		var err error
		if id, err = w.Submit(t.Context(), w.Sign(w.Faucet, tx)); err != nil {
			t.Fatal(err)
		}
		if i < 10 {
			w.ForgeMany(2)
		}
	}
	height := w.Forge()

	account := accountPath(w.Faucet.Public())
	open(t, w).pictures(t, "books", map[string]string{
		"home": "/", "blocks": "/blocks", "block": fmt.Sprint("/blocks/", height), "transaction": "/transactions/" + id.String(),
		"account": account, "month": account + "?month=2026-02", "search": account + "?memo=invoice",
	})
}

func TestScreenshotsOfAPrivateNode(t *testing.T) {
	if *screenshots == "" {
		t.Skip("no -screenshots DIRECTORY")
	}
	w := newWorld(t, 40, 25, 25, 10)
	w.MakePrivate()
	w.ForgeMany(30)
	open(t, w).pictures(t, "private", map[string]string{"home": "/", "peers": "/peers"})
}

// pictures writes one of each page for each width and scheme of colours.
func (s *site) pictures(t *testing.T, world string, paths map[string]string) {
	t.Helper()
	for page, path := range paths {
		for _, width := range []int64{320, 390, 768, 1280} {
			for _, scheme := range []string{"light", "dark"} {
				if scheme == "dark" && (width == 390 || width == 768) {
					continue
				}
				s.Prefer("prefers-color-scheme", scheme)
				s.do(chromedp.EmulateViewport(width, 800), chromedp.Navigate(s.url+path))
				png := inTab(s, chromedp.FullScreenshot(100))
				file := filepath.Join(*screenshots, fmt.Sprintf("%s-%s-%d-%s.png", page, world, width, scheme))
				if err := os.WriteFile(file, png, 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}
