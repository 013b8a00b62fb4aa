package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// panel is one of a Grafana dashboard.
type panel struct {
	Title       string
	Panels      []panel // of a row
	Targets     []struct{ RefID, Expr, LegendFormat string }
	FieldConfig struct {
		Defaults  json.RawMessage
		Overrides []struct {
			Matcher    struct{ Options string }
			Properties []struct {
				ID    string
				Value json.RawMessage
			}
		}
	}
}

// fieldLook is how a panel shows the values of a query.
type fieldLook struct {
	NoValue  string
	Mappings []struct {
		Options map[string]struct{ Text string }
	}
	Thresholds struct {
		Steps []struct {
			Value *float64
			Color string
		}
	}
}

// lookOf applies the overrides of a query to the panel's defaults.
func (p *panel) lookOf(t *testing.T, refID string) *fieldLook {
	t.Helper()
	look := &fieldLook{}
	must(t, json.Unmarshal(p.FieldConfig.Defaults, look))
	for _, override := range p.FieldConfig.Overrides {
		if override.Matcher.Options != refID {
			continue
		}
		for _, set := range override.Properties {
			must(t, json.Unmarshal(fmt.Appendf(nil, "{%q: %s}", set.ID, set.Value), look))
		}
	}
	return look
}

// readPanels lists the panels of a dashboard, including those in collapsed rows.
func readPanels(t *testing.T, dashboard string) []panel {
	t.Helper()
	text, err := os.ReadFile(repository + "/config/monitoring/grafana/" + dashboard + ".json")
	must(t, err)
	var board struct{ Panels []panel }
	must(t, json.Unmarshal(text, &board))

	all := slices.Clone(board.Panels)
	for _, row := range board.Panels {
		all = append(all, row.Panels...)
	}
	return all
}

// variable is how Grafana's variables are written in a query.
var variable = regexp.MustCompile(`\$\{?(\w+)(:\w+)?\}?`)

// expand replaces the variables of a panel's query.
func (n *network) expand(query string) string {
	values := map[string]string{
		"namespace": n.namespace, "network": n.name, "pod": ".+", "__range": "1m", "__rate_interval": "10s", "__interval": "5s",
	}
	return variable.ReplaceAllStringFunc(query, func(v string) string { return values[variable.FindStringSubmatch(v)[1]] })
}

// reading is what a person sees of a value in a panel: its word if it has one, else its colour.
type reading struct {
	panel  string
	legend string // empty if the panel has one value
	want   string
}

// notShown is the reading of a value that its panel omits.
const notShown = "nothing"

// ofService is a reading of the panel that has a value for each optional feature.
func ofService(legend, want string) reading { return reading{"Clients and services", legend, want} }

// shows waits until the panels of the network's dashboard read so. Their queries run as fast as the alerts.
func (p *prometheus) shows(n *network, readings ...reading) {
	p.t.Helper()
	panels := readPanels(p.t, "posnet-network")
	eventually(p.t, fmt.Sprintf("the dashboard shows %v", readings), func(ctx context.Context) error {
		for _, r := range readings {
			at := slices.IndexFunc(panels, func(one panel) bool { return one.Title == r.panel })
			got, err := p.read(ctx, n, &panels[at], r.legend)
			if err != nil {
				return err
			}
			if got != r.want {
				return fmt.Errorf("%s %s shows %s", r.panel, r.legend, got)
			}
		}
		return nil
	})
}

func (p *prometheus) read(ctx context.Context, n *network, from *panel, legend string) (string, error) {
	for _, target := range from.Targets {
		found, err := p.query(ctx, string(sooner(p.t, []byte(n.expand(target.Expr)))))
		if err != nil {
			return "", err
		}
		for _, s := range found {
			name := strings.ReplaceAll(target.LegendFormat, "{{alertname}}", s.Metric["alertname"])
			if legend == "" || legend == name {
				return from.lookOf(p.t, target.RefID).display(fmt.Sprint(s.Value[1]))
			}
		}
	}
	if legend != "" {
		return notShown, nil
	}
	return from.lookOf(p.t, "").NoValue, nil
}

// display applies the mappings and thresholds of a panel, as Grafana does.
func (look *fieldLook) display(value string) (colour string, err error) {
	for _, mapping := range look.Mappings {
		if word, found := mapping.Options[value]; found {
			return word.Text, nil
		}
	}

	number, err := strconv.ParseFloat(value, 64)
	for _, step := range look.Thresholds.Steps {
		if step.Value == nil || number >= *step.Value {
			colour = step.Color
		}
	}
	return colour, err
}
