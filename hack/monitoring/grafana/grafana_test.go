package grafana

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

func boards(t *testing.T) []dashboard.Dashboard {
	t.Helper()
	all, err := dashboards()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestEveryPanelTellsWhatItShows(t *testing.T) {
	t.Parallel()
	for _, d := range boards(t) {
		titles := map[string]bool{}
		for _, p := range panelsOf(d) {
			title := *p.Title
			if title == "" || titles[title] {
				t.Errorf("%s: panel %d has no title, or that of another: %q", *d.Uid, *p.Id, title)
			}
			titles[title] = true
			if p.Description == nil || !strings.HasSuffix(*p.Description, ".") {
				t.Errorf("%s, %s: no description, or one that is no sentence", *d.Uid, title)
			} else if !strings.Contains(*p.Description, "Normal: ") {
				t.Errorf("%s, %s: the description does not say what is normal", *d.Uid, title)
			}
			if u := p.FieldConfig.Defaults.Unit; u == nil || *u == "" {
				t.Errorf("%s, %s: no unit", *d.Uid, title)
			}
			if len(p.Targets) == 0 {
				t.Errorf("%s, %s: no query", *d.Uid, title)
			}
		}
	}
}

// place is a panel or row on the grid.
type place struct {
	id   uint32
	name string
	dashboard.GridPos
}

// places lists the panels and rows with all rows open. Opening one moves the later ones down.
func places(d dashboard.Dashboard) []place {
	var all []place
	var shift, bottom uint32
	add := func(id uint32, title string, at dashboard.GridPos) {
		at.Y += shift
		bottom = max(bottom, at.Y+at.H)
		all = append(all, place{id, title, at})
	}

	for _, p := range d.Panels {
		row := p.RowPanel
		if row == nil {
			add(*p.Panel.Id, *p.Panel.Title, *p.Panel.GridPos)
			continue
		}
		add(row.Id, *row.Title, *row.GridPos)
		for _, inner := range row.Panels {
			add(*inner.Id, *inner.Title, *inner.GridPos)
		}
		shift = bottom - row.GridPos.Y - 1
	}
	return all
}

func TestPanelsHavePlacesAndNumbersOfTheirOwn(t *testing.T) {
	t.Parallel()
	for _, d := range boards(t) {
		all := places(d)
		for i, a := range all {
			if a.W == 0 || a.H == 0 || a.X+a.W > width {
				t.Errorf("%s: %s does not fit on the grid: %+v", *d.Uid, a.name, a.GridPos)
			}
			for _, b := range all[:i] {
				if a.id == b.id {
					t.Errorf("%s: %s and %s are both panel %d", *d.Uid, a.name, b.name, a.id)
				}
				if a.X < b.X+b.W && b.X < a.X+a.W && a.Y < b.Y+b.H && b.Y < a.Y+a.H {
					t.Errorf("%s: %s lies on %s", *d.Uid, a.name, b.name)
				}
			}
		}
	}
}

// A dashboard with an id replaces another one, or is refused; one with inputs cannot be read from a ConfigMap.
func TestTheFilesCanBeImportedAnywhere(t *testing.T) {
	t.Parallel()
	files, err := Files()
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		var d struct {
			ID         *int `json:"id"`
			UID        string
			Inputs     any `json:"__inputs"`
			Tags       []string
			Templating struct{ List []struct{ Name, Type string } }
		}
		if err := json.Unmarshal(text, &d); err != nil {
			t.Fatal(err)
		}
		if d.ID != nil || d.Inputs != nil || d.UID+".json" != name || !slices.Contains(d.Tags, tag) {
			t.Errorf("%s: id %v, inputs %v, uid %s, tags %v", name, d.ID, d.Inputs, d.UID, d.Tags)
		}
		if v := d.Templating.List[0]; v.Name != "datasource" || v.Type != "datasource" {
			t.Errorf("%s: the data source has to be the first variable, since the others ask it: %v", name, v)
		}
		if strings.Count(string(text), `"uid": "${datasource}"`) != strings.Count(string(text), `"type": "prometheus"`) {
			t.Errorf("%s: a query names a data source instead of the variable", name)
		}
	}
}
