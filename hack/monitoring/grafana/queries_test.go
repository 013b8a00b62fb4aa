package grafana

import (
	"regexp"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/prometheus"

	"github.com/posnet/posnet/hack/monitoring/names"
)

var sample = map[string]string{"namespace": "default", "network": "web", "pod": "web-0|web-1"}

func TestEveryQuerySpeaksOfMetricsAndLabelsThatExist(t *testing.T) {
	t.Parallel()
	known, err := names.Load("../../..")
	if err != nil {
		t.Fatal(err)
	}
	all := Queries()
	if len(all) < 80 {
		t.Fatalf("only %d queries were found", len(all))
	}
	for _, q := range all {
		if err := known.Check(Expand(q.Expr, sample)); err != nil {
			t.Errorf("%s, %s: %v\n%s", q.Dashboard, q.Panel, err, q.Expr)
		}
	}
}

// A legend or a table column that names a label which the query has lost is blank.
func TestEveryLabelThatIsShownIsInTheResult(t *testing.T) {
	t.Parallel()
	known, err := names.Load("../../..")
	if err != nil {
		t.Fatal(err)
	}
	inLegend := regexp.MustCompile(`\{\{(\w+)\}\}`)
	for _, d := range boards(t) {
		for _, p := range panelsOf(d) {
			for _, target := range p.Targets {
				q := target.(prometheus.Dataquery)
				var shown []string
				if q.LegendFormat != nil {
					for _, m := range inLegend.FindAllStringSubmatch(*q.LegendFormat, -1) {
						shown = append(shown, m[1])
					}
				}
				if len(p.Transformations) > 0 {
					shown = append(shown, p.Transformations[0].Options.(map[string]any)["byField"].(string))
				}
				for _, label := range shown {
					if err := known.Check("max by (" + label + ") (" + Expand(q.Expr, sample) + ")"); err != nil {
						t.Errorf("%s, %s: %v", *d.Uid, *p.Title, err)
					}
				}
			}
		}
	}
}

func TestVariablesAreReplacedInEveryFormThatGrafanaHas(t *testing.T) {
	t.Parallel()
	for expr, want := range map[string]string{
		`up{pod=~"$pod"}`:                           `up{pod=~"web-0|web-1"}`,
		`up{pod=~"${pod}"}`:                         `up{pod=~"web-0|web-1"}`,
		`up{pod=~"${pod:regex}"}`:                   `up{pod=~"web-0|web-1"}`,
		`rate(x[$__rate_interval]) + y[$__range]`:   `rate(x[2m]) + y[1h]`,
		`label_replace(up, "a", "$1", "b", "(.*)")`: `label_replace(up, "a", "$1", "b", "(.*)")`,
		`up{pod="$unknown"}`:                        `up{pod="$unknown"}`,
	} {
		if got := Expand(expr, sample); got != want {
			t.Errorf("%s became %s, want %s", expr, got, want)
		}
	}
	if got := Expand("x[$__range]", map[string]string{"__range": "7d"}); got != "x[7d]" {
		t.Errorf("a value that was given is not used: %s", got)
	}
}

// Google's managed Prometheus refuses any other selector.
func TestEveryQueryAndVariableNamesItsMetricsExactly(t *testing.T) {
	t.Parallel()
	files, err := Files()
	if err != nil {
		t.Fatal(err)
	}
	withoutName := regexp.MustCompile(`.*(__name__ *(=~|!)|label_values\(\{).*`)
	for name, text := range files {
		if line := withoutName.Find(text); line != nil {
			t.Errorf("%s has %s", name, line)
		}
	}
}
