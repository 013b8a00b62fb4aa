package deskapi_test

import (
	"testing"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/node/chain"
)

func TestALinkNamesExactlyOneDesk(t *testing.T) {
	t.Parallel()
	id := chain.Hash{1}
	page := deskapi.PagePath(id)
	for link, want := range map[string]string{
		"https://desk.example" + page:                       "https://desk.example",
		"HTTPS://Desk.Example:8443/acme" + page:             "https://desk.example:8443/acme",
		"https://desk.example" + page + "?from=mail#top":    "https://desk.example",
		"https://desk.example/acme/../mill" + page:          "https://desk.example/acme/../mill",
		"https://desk.example.other.example" + page:         "https://desk.example.other.example",
		"https://desk.example@other.example" + page:         "",
		"https://other.example?https://desk.example" + page: "",
		"https://desk.example" + page[:40]:                  "",
		"https://desk.example" + page + "/file":             "",
		"ftp://desk.example" + page:                         "",
		"https://" + page:                                   "",
	} {
		desk, got, err := deskapi.SplitLink(link)
		if desk != want || (err == nil) != (want != "") || err == nil && got != id {
			t.Errorf("%s: got %q, %s and %v, want %q", link, desk, got, err, want)
		}
	}
}
