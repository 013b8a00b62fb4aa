package browsertest

import (
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// Prefer has the user want something of all pages.
func (tab *Tab) Prefer(feature, value string) {
	tab.t.Helper()
	features := []*emulation.MediaFeature{{Name: feature, Value: value}}
	Call(tab, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: features})
}

// CheckAccessible holds the present page to what phones, weak eyes and screen readers need. page names it in failures.
func (tab *Tab) CheckAccessible(page string) {
	tab.t.Helper()
	tab.fitsAPhone(page)
	tab.isReadableInLightAndDark(page)
	tab.hasNamesForEverything(page)
}

// offenders returns the beginnings of the elements that match a selector, and for which a condition on e holds.
func (tab *Tab) offenders(selector, condition string) []string {
	tab.t.Helper()
	return Eval[[]string](tab, "[...document.querySelectorAll(`"+selector+"`)].filter(e => "+condition+
		").map(e => e.outerHTML.slice(0, 80))")
}

func (tab *Tab) fitsAPhone(page string) {
	tab.t.Helper()
	tab.Do(chromedp.EmulateViewport(320, 640))
	wide := tab.offenders("body *", "e.getBoundingClientRect().right > 320.5")
	if len(wide) > 0 || Eval[int](tab, "document.documentElement.scrollWidth") > 320 {
		tab.t.Errorf("%s is wider than 320 pixels: %q", page, wide)
	}
}

// contrasts lists texts that stand out too little from the page, or from their filled button (WCAG 2.2, 1.4.3).
const contrasts = `(() => {
  const light = (c) => {
    const [r, g, b] = c.match(/[\d.]+/g).map((v) => (v /= 255) <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4);
    return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
  };
  const hasText = (e) => [...e.childNodes].some((n) => n.nodeType === 3 && n.data.trim());
  const page = getComputedStyle(document.documentElement);
  return [...document.querySelectorAll("body *:not(title)")].filter(hasText).flatMap((e) => {
    const style = getComputedStyle(e), text = light(e.closest("svg") ? style.fill : style.color);
    const isFilled = e.matches("button") && style.backgroundColor.startsWith("rgb(");
    const paper = light((isFilled ? style : page).backgroundColor);
    const ratio = Math.max(paper, text) / Math.min(paper, text);
    return ratio < 4.5 ? [e.textContent + " " + ratio] : [];
  });
})()`

func (tab *Tab) isReadableInLightAndDark(page string) {
	tab.t.Helper()
	papers := map[string]bool{}
	for _, scheme := range []string{"light", "dark"} {
		tab.Prefer("prefers-color-scheme", scheme)
		papers[Eval[string](tab, "getComputedStyle(document.documentElement).backgroundColor")] = true
		if faint := Eval[[]string](tab, contrasts); len(faint) > 0 {
			tab.t.Errorf("%s, %s: hard to read: %q", page, scheme, faint)
		}
	}
	if len(papers) != 2 {
		tab.t.Errorf("%s has the backgrounds %v", page, papers)
	}
}

// hasNamesForEverything is what a screen reader needs.
func (tab *Tab) hasNamesForEverything(page string) {
	tab.t.Helper()
	if headlines := tab.offenders("h1", "true"); len(headlines) != 1 {
		tab.t.Errorf("%s has the headlines %q, want one", page, headlines)
	}

	for _, rule := range []struct{ lacks, selector, condition string }{
		{"a name of each field", "input:not([type=hidden]), select", `!e.ariaLabel && !e.labels.length`},
		{"a name of each section", "section[aria-labelledby]", `!document.getElementById(e.getAttribute("aria-labelledby"))`},
		{"a name of each drawing", "svg", `e.getAttribute("aria-hidden") !== "true" && !e.querySelector("title")`},
		{"a head of each column", "table", // the heads of rows do not count
			`(head => head.querySelectorAll("th").length !== [...e.rows[head.rowIndex + 1].cells].reduce((n, cell) => n + cell.colSpan, 0))(
				e.tHead?.lastElementChild ?? e.rows[0])`},
		{"ids that are there once", "[id]", `document.querySelectorAll("#" + CSS.escape(e.id)).length > 1`},
		{"text in each link and button", "a, button", `!e.textContent.trim()`},
	} {
		if bad := tab.offenders(rule.selector, rule.condition); len(bad) > 0 {
			tab.t.Errorf("%s lacks %s: %q", page, rule.lacks, bad)
		}
	}
}
