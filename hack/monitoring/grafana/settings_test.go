package grafana

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// written is a panel as Grafana reads it, with the settings that decide whether it can show its values.
type written struct {
	Title, Type string
	Panels      []*written // of a row
	Targets     []struct {
		RefID, Expr, LegendFormat, Format string
		Instant, Range                    bool
	}
	FieldConfig struct {
		Defaults  look
		Overrides []struct {
			Matcher    struct{ ID, Options string }
			Properties []struct {
				ID    string
				Value json.RawMessage
			}
		}
	}
	Options struct {
		GraphMode, TextMode string
		ReduceOptions       struct{ Calcs []string }
	}
	Transformations []struct {
		ID      string
		Options struct{ RenameByName map[string]string }
	}
}

// look is how the values of a field are shown.
type look struct {
	Unit, NoValue string
	Color         struct{ Mode string }
	Mappings      []struct {
		Options map[string]struct{ Text, Color string }
	}
	Thresholds struct {
		Steps []struct {
			Value *float64
			Color string
		}
	}
	Custom struct {
		ShowPoints      string
		SpanNulls       any
		ThresholdsStyle struct{ Mode string }
	}
	CellOptions struct{ Type string } `json:"custom.cellOptions"`
}

// lookOf applies the overrides of a field or a query to the defaults.
func (p *written) lookOf(t *testing.T, name string) look {
	t.Helper()
	result := p.FieldConfig.Defaults
	for _, override := range p.FieldConfig.Overrides {
		if override.Matcher.Options != name {
			continue
		}
		for _, set := range override.Properties {
			if set.ID == "thresholds" {
				result.Thresholds.Steps = nil // or decoding would write into those of the defaults
			}
			if err := json.Unmarshal([]byte(`{"`+set.ID+`":`+string(set.Value)+`}`), &result); err != nil {
				t.Fatal(err)
			}
		}
	}
	return result
}

func TestEveryPanelHasTheSettingsThatItsKindNeeds(t *testing.T) {
	t.Parallel()
	checks := map[string]func(*testing.T, *written){
		"stat": checkStat, "timeseries": checkChart, "state-timeline": checkTimeline, "table": checkTable,
	}
	files, err := Files()
	if err != nil {
		t.Fatal(err)
	}

	for name, text := range files {
		var d struct{ Panels []*written }
		if err := json.Unmarshal(text, &d); err != nil {
			t.Fatal(err)
		}
		all := slices.Clone(d.Panels)
		for _, row := range d.Panels {
			all = append(all, row.Panels...)
		}
		for _, p := range slices.DeleteFunc(all, func(p *written) bool { return p.Type == "row" }) {
			t.Run(name+"/"+p.Title, func(t *testing.T) {
				check, known := checks[p.Type]
				if !known {
					t.Fatalf("read how Grafana shows a panel of the kind %s, and add a check for it", p.Type)
				}
				check(t, p)
				checkOverrides(t, p)
				checkSteps(t, p.FieldConfig.Defaults)
			})
		}
	}
}

func checkStat(t *testing.T, p *written) {
	defaults, hasSparkline := p.FieldConfig.Defaults, p.Options.GraphMode != "none"
	for _, q := range p.Targets {
		if q.Range != hasSparkline || q.Instant == hasSparkline {
			t.Errorf("query %s: only a sparkline needs a range, which shows a value long after it has ended", q.RefID)
		}
		if strings.Contains(q.LegendFormat, "{{") && !strings.Contains(p.Options.TextMode, "name") {
			t.Errorf("query %s: the text mode %s hides the label of a single value", q.RefID, p.Options.TextMode)
		}
	}
	if len(p.Targets) > 1 && p.Options.TextMode != "value_and_name" {
		t.Error("Grafana drops an empty query, and then does not say which value is left")
	}
	if !slices.Equal(p.Options.ReduceOptions.Calcs, []string{"lastNotNull"}) {
		t.Errorf("it shows %v, and not the last value", p.Options.ReduceOptions.Calcs)
	}
	if defaults.Color.Mode != "thresholds" {
		t.Errorf("the colour mode %s ignores thresholds", defaults.Color.Mode)
	}

	checkMissingValue(t, defaults)
	for _, q := range p.Targets {
		value := p.lookOf(t, q.RefID)
		checkSteps(t, value)
		checkWords(t, value, q.Expr)
	}
}

func checkChart(t *testing.T, p *written) {
	checkOverTime(t, p)
	defaults := p.FieldConfig.Defaults
	if defaults.Custom.ShowPoints != "auto" || defaults.Custom.SpanNulls != nil {
		t.Error("a value between two gaps has no line, and only the points mode auto draws it")
	}
	if hasLimit := len(defaults.Thresholds.Steps) > 1; hasLimit != (defaults.Custom.ThresholdsStyle.Mode == "dashed") {
		t.Error("a threshold is drawn only with a style")
	}
	if defaults.Color.Mode != "palette-classic" {
		t.Errorf("with the colour mode %s, the lines cannot be told apart", defaults.Color.Mode)
	}
}

func checkTimeline(t *testing.T, p *written) {
	checkOverTime(t, p)
	defaults := p.FieldConfig.Defaults
	if defaults.Color.Mode != "fixed" {
		t.Error("with thresholds as its colour mode, a timeline shows their steps instead of the states")
	}
	if len(defaults.Mappings) == 0 || defaults.Custom.SpanNulls != nil {
		t.Error("the states need words, and must end with their series")
	}
	checkWords(t, defaults, p.Targets[0].Expr)
}

func checkTable(t *testing.T, p *written) {
	queries := map[string]string{}
	for _, q := range p.Targets {
		queries["Value #"+q.RefID] = q.Expr
		if !q.Instant || q.Range || q.Format != "table" {
			t.Errorf("query %s does not give one row for each series", q.RefID)
		}
	}
	if len(queries) < 2 || p.Transformations[0].ID != "joinByField" || p.Transformations[1].ID != "organize" {
		t.Fatal("Grafana numbers the values only of several queries, and organizes them only after a join")
	}

	for field, title := range p.Transformations[1].Options.RenameByName {
		column := p.lookOf(t, title)
		expr, isValue := queries[field]
		if !isValue && column.Unit != "string" {
			t.Errorf("%s: a label such as 007 would be shown as a number", title)
		}
		if hasColours := len(column.Mappings) > 0 || len(column.Thresholds.Steps) > 1; hasColours && column.CellOptions.Type == "" {
			t.Errorf("%s: a cell without a type ignores its colours", title)
		}
		checkSteps(t, column)
		checkMissingValue(t, column)
		checkWords(t, column, expr)
	}
}

func checkOverTime(t *testing.T, p *written) {
	for _, q := range p.Targets {
		if !q.Range || q.Instant || q.LegendFormat == "" {
			t.Errorf("query %s needs a range and a name", q.RefID)
		}
	}
}

// checkOverrides finds those that Grafana would silently apply to nothing.
func checkOverrides(t *testing.T, p *written) {
	known := map[string][]string{}
	for _, q := range p.Targets {
		known["byName"] = append(known["byName"], q.LegendFormat)
		known["byFrameRefID"] = append(known["byFrameRefID"], q.RefID)
	}
	for _, transformation := range p.Transformations {
		known["byName"] = slices.AppendSeq(known["byName"], maps.Values(transformation.Options.RenameByName))
	}

	namedByLabel := strings.HasPrefix(p.Targets[0].LegendFormat, "{{")
	for _, override := range p.FieldConfig.Overrides {
		if m := override.Matcher; !namedByLabel && !slices.Contains(known[m.ID], m.Options) {
			t.Errorf("the override %v matches no field", m)
		}
	}
}

// checkSteps requires the order in which Grafana searches thresholds.
func checkSteps(t *testing.T, l look) {
	steps := l.Thresholds.Steps
	for i, s := range steps {
		if (s.Value == nil) != (i == 0) || i > 1 && *s.Value <= *steps[i-1].Value {
			t.Fatalf("threshold %d is out of order", i)
		}
	}
}

// checkMissingValue looks at the lowest threshold, which also colours the text for a missing value.
func checkMissingValue(t *testing.T, l look) {
	if base := l.Thresholds.Steps[0].Color; l.NoValue == "" || !slices.Contains([]string{grey, "text", "transparent"}, base) {
		t.Errorf("a missing value is %q in %s, which must look neither good nor bad", l.NoValue, base)
	}
}

// stateLine matches a line of a query that gives a number for a state.
var stateLine = regexp.MustCompile(`(?m) ([-+] \d+)$`)

// checkWords requires a word for each state of a query that has words.
func checkWords(t *testing.T, l look, expr string) {
	if len(l.Mappings) == 0 {
		return
	}
	for _, found := range stateLine.FindAllStringSubmatch(expr, -1) {
		state, _ := strconv.Atoi(strings.ReplaceAll(found[1], " ", ""))
		if w := l.Mappings[0].Options[strconv.Itoa(state)]; w.Text == "" || w.Color == "" {
			t.Errorf("the state %d has no word or no colour", state)
		}
	}
}
