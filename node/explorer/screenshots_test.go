package explorer_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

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
			s.problems = nil
		}
		s.pictures(t, name, paths)
		if name == "4" { // the picture in the README
			s.prefer("prefers-color-scheme", "light")
			s.do(chromedp.EmulateViewport(1120, 545, chromedp.EmulateScale(1.5)), chromedp.Navigate(s.url))
			if err := os.WriteFile(filepath.Join(*screenshots, "explorer.png"), inTab(s, chromedp.CaptureScreenshot()), 0o600); err != nil {
				t.Fatal(err)
			}
			s.expect("404")
		}
		s.problems = nil
	}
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
				s.prefer("prefers-color-scheme", scheme)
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

// prefer has the user want something of all pages.
func (s *site) prefer(feature, value string) {
	s.t.Helper()
	call(s, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: feature, Value: value}}})
}
