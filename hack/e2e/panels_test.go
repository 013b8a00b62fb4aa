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
	Targets     []struct{ Expr, LegendFormat string }
	FieldConfig struct {
		Defaults struct {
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
	}
}

func readPanels(t *testing.T, dashboard string) []panel {
	t.Helper()
	text, err := os.ReadFile(repository + "/config/monitoring/grafana/" + dashboard + ".json")
	must(t, err)
	var board struct{ Panels []panel }
	must(t, json.Unmarshal(text, &board))
	return board.Panels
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
			name := strings.ReplaceAll(target.LegendFormat, "{{code}}", s.Metric["code"])
			if legend == "" || legend == name {
				return from.display(fmt.Sprint(s.Value[1]))
			}
		}
	}
	return from.FieldConfig.Defaults.NoValue, nil
}

// display applies the mappings and thresholds of a panel, as Grafana does.
func (p *panel) display(value string) (colour string, err error) {
	look := &p.FieldConfig.Defaults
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
