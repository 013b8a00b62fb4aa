package follower

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The files in testdata were written by posnet follow. Never change them: every later release must read them.
func TestStoredCursorFilesAreRead(t *testing.T) {
	t.Parallel()
	hash := func(text string) (h chain.Hash) {
		must(t, h.UnmarshalText([]byte(text)))
		return h
	}
	genesis := hash("53725235161565085ffa9d2b95850aca8025993fec3473d2eec84d4ebec5031c")
	solo := hash("f1b73740d1fee1a4cfae4f01d15deadb317c7f97f0358185cac9ea621d4e73f6")

	for name, want := range map[string]Checkpoint{
		"cursor-between-pages.json": {
			GenesisHash: genesis,
			Cursor:      "61.0.53725235",
			BlockHash:   hash("42c8141a74d548485f6b7a1ffb01720545938f0aa58040700f92a10e5e1d2d82"),
		},
		"cursor-within-page.json": {
			GenesisHash: genesis,
			Cursor:      "5.0.53725235",
			PageEnd:     "45.0.53725235",
			BlockHash:   hash("e1328de65e8c8d195602234305a001a6f998d740e0f50acc5d9fd70374dbce7a"),
		},
		"cursor-after-loss.json": { // of release 0.6.0
			GenesisHash: genesis,
			Cursor:      "61.0.53725235",
			BlockHash:   hash("42c8141a74d548485f6b7a1ffb01720545938f0aa58040700f92a10e5e1d2d82"),
			Losses:      api.Losses{{Recovery: chain.Hash{1}, FirstHeight: 40, EmptyUntil: 50}},
			QuietFrom:   58,
			UnsureAbove: 40,
			UsedUndone:  40,
		},
		"cursor-between-pages-0.10.0.json": {
			GenesisHash: solo,
			Cursor:      "3.0.f1b73740",
			BlockHash:   hash("2449b497e2823f1b77bc7d400c8494ae6504e21d8b8949cd833c717dd617f3ad"),
			QuietFrom:   3,
		},
		"cursor-within-page-0.10.0.json": {
			GenesisHash: solo,
			Cursor:      "2.1.f1b73740",
			PageEnd:     "3.0.f1b73740",
			BlockHash:   hash("2449b497e2823f1b77bc7d400c8494ae6504e21d8b8949cd833c717dd617f3ad"),
			QuietFrom:   3,
			UnsureAbove: 1,
		},
		"cursor-between-pages-0.11.0.json": {
			GenesisHash: solo,
			Cursor:      "3.0.f1b73740",
			BlockHash:   hash("2449b497e2823f1b77bc7d400c8494ae6504e21d8b8949cd833c717dd617f3ad"),
			QuietFrom:   3,
			OtherAssets: true,
		},
		"cursor-within-page-0.11.0.json": {
			GenesisHash: solo,
			Cursor:      "2.1.f1b73740",
			PageEnd:     "3.0.f1b73740",
			BlockHash:   hash("2449b497e2823f1b77bc7d400c8494ae6504e21d8b8949cd833c717dd617f3ad"),
			QuietFrom:   3,
			UnsureAbove: 1,
			OtherAssets: true,
		},
	} {
		text, err := os.ReadFile(filepath.Join("testdata", name))
		must(t, err)
		file, err := openCursor(writeFile(t, string(text)))
		must(t, err)
		file.close()

		if !reflect.DeepEqual(file.stored, want) {
			t.Errorf("%s is read as %+v, want %+v", name, file.stored, want)
		}
	}
}
