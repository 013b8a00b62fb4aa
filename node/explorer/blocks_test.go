package explorer_test

import (
	"html"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
)

// linkTo returns where the link with a text leads from a page, or "" if there is none.
func linkTo(t *testing.T, path, body, text string) string {
	t.Helper()
	link := regexp.MustCompile(`<a href="([^"]+)"[^>]*>` + regexp.QuoteMeta(text) + `</a>`).FindStringSubmatch(body)
	if link == nil {
		return ""
	}
	return resolve(t, path, html.UnescapeString(link[1]))
}

var blockRow = regexp.MustCompile(`<tr id="b(\d+)">`)

func TestOlderBlocksLeadFromTheFirstPageToTheNodesFirstBlock(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.ForgeMany(45)
	h := w.Serve(t, httpapi.Options{}).Handler()

	for _, first := range []int{1, 9, 20} { // 9 is the last block of a page
		w.Prune(uint64(first))
		var got, want []int
		for path, link := "/", "Older blocks →"; path != ""; link = "Older →" {
			body := view(h, path).Body.String()
			for _, row := range blockRow.FindAllStringSubmatch(body, -1) {
				height, _ := strconv.Atoi(row[1])
				got = append(got, height)
			}
			path = linkTo(t, path, body, link)
		}

		for height := 45; height >= first; height-- {
			want = append(want, height)
		}
		if !slices.Equal(got, want) {
			t.Errorf("the pages list %v, want %v", got, want)
		}
	}

	shows(t, h, "/blocks?before=30", http.StatusOK, "no blocks before 20", `before=55" rel="prev"`)
	shows(t, h, "/blocks?before=55", http.StatusOK, `<tr id="b45">`)
	shows(t, h, "/blocks?before=20", http.StatusGone, "history begins at height 20")
	shows(t, h, "/blocks?before=0", http.StatusOK, "No blocks")
	shows(t, h, "/blocks?before=x", http.StatusBadRequest, "before must be a number")
}

func TestThePageOfTheAPIFitsAPhoneAndLeadsBack(t *testing.T) {
	t.Parallel()
	const path = "/api/v1/docs/"
	body := view(unlimited(t, newWorld(t, 25)), path).Body.String()
	if back := linkTo(t, path, body, "← Explorer"); back != "/" || !strings.Contains(body, `name="viewport"`) {
		t.Errorf("the link leads to %q, or the page has no viewport", back)
	}
}
