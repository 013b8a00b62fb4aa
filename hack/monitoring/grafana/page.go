package grafana

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// width is that of a dashboard, in the units of Grafana's grid.
const width = 24

// page places panels from left to right and from top to bottom, and numbers them. Those before the first row are the
// first screen.
type page struct {
	panels  []dashboard.PanelOrRowPanel
	lastRow *dashboard.RowPanel // receives further panels; nil on the first screen
	lastID  uint32
	x, y    uint32
	tall    uint32 // height of the line that is being filled
	err     error  // of the first panel that could not be made
}

func (p *page) next() uint32 {
	p.lastID++
	return p.lastID
}

func (p *page) newline() {
	p.x, p.y, p.tall = 0, p.y+p.tall, 0
}

// row begins a collapsed row. Its panels get the positions that they have when it is the only open row.
func (p *page) row(title string) {
	p.newline()
	if p.lastRow != nil {
		p.y = p.lastRow.GridPos.Y + 1
	}

	p.lastRow = &dashboard.RowPanel{
		Type: "row", Title: &title, Id: p.next(), Collapsed: true,
		GridPos: &dashboard.GridPos{X: 0, Y: p.y, W: width, H: 1},
	}
	p.panels = append(p.panels, dashboard.PanelOrRowPanel{RowPanel: p.lastRow})
	p.y++
}

// line places panels of one height side by side; they share the width.
func (p *page) line(height uint32, panels ...cog.Builder[dashboard.Panel]) {
	for _, b := range panels {
		p.add(width/uint32(len(panels)), height, b)
	}
}

func (p *page) add(w, h uint32, b cog.Builder[dashboard.Panel]) {
	made, err := b.Build()
	if err != nil {
		if p.err == nil {
			p.err = fmt.Errorf("panel %d: %w", p.next(), err)
		}
		return
	}
	if p.x+w > width {
		p.newline()
	}
	made.Id = cog.ToPtr(p.next())
	made.GridPos = &dashboard.GridPos{X: p.x, Y: p.y, W: w, H: h}
	p.x += w
	p.tall = max(p.tall, h)

	if p.lastRow != nil {
		p.lastRow.Panels = append(p.lastRow.Panels, made)
		return
	}
	p.panels = append(p.panels, dashboard.PanelOrRowPanel{Panel: &made})
}

// panelsOf lists the panels of a dashboard, including those in its rows.
func panelsOf(d dashboard.Dashboard) (all []dashboard.Panel) {
	for _, p := range d.Panels {
		if p.RowPanel != nil {
			all = append(all, p.RowPanel.Panels...)
		} else {
			all = append(all, *p.Panel)
		}
	}
	return all
}

// on puts the page on its dashboard.
func (p *page) on(b *dashboard.DashboardBuilder) (dashboard.Dashboard, error) {
	if p.err != nil {
		return dashboard.Dashboard{}, p.err
	}
	d, err := b.Build()
	d.Panels = p.panels
	d.SchemaVersion = schema
	for i := range d.Links {
		d.Links[i].Placement = nil // in sight, and not in a menu
	}
	for i := range d.Annotations.List {
		d.Annotations.List[i].Placement = nil
	}
	return d, err
}
