package explorer_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
)

const prefix = "/our/chain"

// belowPrefix serves a node below prefix, as a reverse proxy does. If announce is set, it names the prefix in a header.
func belowPrefix(node http.Handler, announce bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rest, ok := strings.CutPrefix(r.RequestURI, prefix)
		if !ok {
			http.Error(w, "outside of the prefix", http.StatusBadGateway)
			return
		}
		r = r.Clone(r.Context())
		r.RequestURI = "/" + strings.TrimPrefix(rest, "/")
		r.URL, _ = url.ParseRequestURI(r.RequestURI)
		if announce {
			r.Header.Set(httpapi.HeaderForwardedPrefix, prefix)
		}
		node.ServeHTTP(w, r)
	})
}

// resolve returns the path and query that a link on a page leads to.
func resolve(t *testing.T, page, link string) string {
	t.Helper()
	base, err := url.Parse(page)
	if err != nil {
		t.Fatal(err)
	}
	target, err := base.Parse(link)
	if err != nil {
		t.Fatal(err)
	}
	return target.RequestURI()
}

var anyLink = regexp.MustCompile(`(href|src|action)="([^"#]+)["#]`)

func TestEveryLinkStaysBelowThePathOfAProxy(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.gifts = w.Faucet
	id := pay(t, w, 1, "")
	w.ForgeMany(2)
	node := w.Serve(t, httpapi.Options{Limits: httpapi.Limits{Rate: 1e6, Burst: 1e6}}).Handler()

	for _, announce := range []bool{false, true} {
		proxy := belowPrefix(node, announce)
		pages := []string{
			"/", "/blocks/1", "/blocks/2/", "/transactions/" + id.String(), "/accounts/" + w.Spare.String(), "/validators/",
			"/blocks", "/rules", "/proofs", "/no/such/page", "/api/v1/docs", "/api/v1/docs/",
		}
		if announce {
			pages = append(pages, "") // only the header tells that the browser has no slash after the prefix
		}

		works := map[string]bool{}
		for _, page := range pages {
			links := anyLink.FindAllStringSubmatch(view(proxy, prefix+page).Body.String(), -1)
			if len(links) == 0 {
				t.Errorf("%s has no links", page)
			}
			for _, link := range links {
				target := resolve(t, prefix+page, link[2])
				isForm := link[1] == "action"
				if !strings.HasPrefix(target, prefix+"/") || !isForm && !works[target] && view(proxy, target).Code != http.StatusOK {
					t.Errorf("header %v: %s has %s, which leads to %s", announce, page, link[0], target)
				}
				works[target] = !isForm
			}
		}

		search := prefix + "/search?q=1"
		if got := resolve(t, search, view(proxy, search).Header().Get("Location")); got != prefix+"/blocks/1" {
			t.Errorf("header %v: a search leads to %s", announce, got)
		}
	}
}

func TestAPrefixThatIsNoPlainPathIsIgnored(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	h := w.Serve(t, httpapi.Options{}).Handler()
	for _, bad := range []string{"//other.example", `/\other.example`, "https://other.example", `/"><b>`, "/a b", "chain", "/"} {
		r := httptest.NewRequest(http.MethodGet, "/search?q=1", nil)
		r.Header.Set(httpapi.HeaderForwardedPrefix, bad)
		if got := ask(h, r).Header().Get("Location"); got != "./blocks/1" {
			t.Errorf("with the prefix %q a search leads to %s", bad, got)
		}
	}
}

func TestABrowserFollowsTheChainBelowThePathOfAProxy(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	w.Forge()
	s := openHandler(t, belowPrefix(w.Serve(t, httpapi.Options{}).Handler(), false))
	s.visit(prefix + "/")
	s.until(`document.querySelector("[role=status]").textContent === "Live"`)
	w.Forge()
	s.until(headline + `.startsWith("Block 2 was won by")`)

	if testing.Short() {
		return // the documentation loads megabytes of scripts
	}
	s.visit(prefix + "/api/v1/docs#/chain/getStatus")
	// The page scrolls to the operation and renders it again, so a single click of the mouse can miss its button.
	s.until(`(() => {
		document.querySelector(".try-out__btn:not(.cancel)")?.click();
		const execute = document.querySelector("button.execute");
		execute?.click();
		return execute !== null;
	})()`)
	s.until(`document.querySelector(".live-responses-table tbody .response-col_status")?.textContent === "200"`)
}
