package explorer

import (
	"fmt"
	"math"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
)

// The ring in the units of its drawing, whose middle is 0, 0.
const (
	ringRadius = 166.0 // of the middle of its band
	labelAt    = 199.0
	gap        = 1.5   // half of the space between two arcs
	leastArc   = 0.004 // smaller arcs are drawn together with their neighbours
	leastLabel = 0.035 // smaller arcs have no room for a name

	letterWidth = 10.3 // of a label on a phone, where it is largest
	maxLetters  = 24   // of a label
)

// lottery is a draw as a ring, and as a table.
type lottery struct {
	Height, Round    uint64
	Decided          bool // the block was forged in this round
	Total, Reference uint64
	Winner           lot
	Lots             []lot // not more than fit a page; the winner is among them
	More             int   // lots that are not listed
	Excluded         []chain.Address
	Arcs             []arc
	Needle           string // degrees clockwise from the top
}

// lot is what a validator has on the ring.
type lot struct {
	Validator  chain.Address
	Start, End uint64
	Share      float64
	Won        bool
}

// Stake is the length of the lot.
func (l *lot) Stake() uint64 { return l.End - l.Start }

// arc is a lot, or several small ones, as the ring shows them.
type arc struct {
	Path string
	Won  bool

	Validator chain.Address
	LabelPath string // the line that the label follows; "" without room
	letters   int    // how many fit beside the arc
}

// Label is as much of the validator's name as fits, or the end of its address if it has no name.
func (a arc) Label(name string) string {
	if name == "" {
		return ending(a.Validator)
	}
	if letters := []rune(name); len(letters) > a.letters {
		return string(letters[:a.letters-1]) + "…"
	}
	return name
}

// lotteryOf draws the ring, and lists at most so many lots in the table.
func lotteryOf(d *httpapi.Draw, decided bool, most int) *lottery {
	out := &lottery{Height: d.Height, Round: d.Round, Decided: decided, Total: d.Total, Reference: d.Reference}
	total := float64(d.Total)
	out.Needle = fmt.Sprintf("%.3f", 360*(float64(d.Reference)+0.5)/total)
	for _, i := range d.Excluded {
		out.Excluded = append(out.Excluded, d.Set.At(i).Address)
	}
	from, small := 0.0, false // what is not drawn yet
	for i, a := range d.Arcs {
		l := lot{Validator: d.Set.At(a.Validator).Address, Start: a.Start, End: a.End, Share: float64(a.End-a.Start) / total, Won: a.Validator == d.Winner}
		start, end := float64(a.Start)/total, float64(a.End)/total
		if small && (l.Won || l.Share >= leastArc) {
			out.Arcs, from = append(out.Arcs, arc{Path: arcPath(from, start)}), start
		}
		small = !l.Won && end-from < leastArc && i < len(d.Arcs)-1
		if !small {
			out.Arcs, from = append(out.Arcs, l.arc(from, end)), end
		}
		if l.Won {
			out.Winner = l
		}
		out.Lots = append(out.Lots, l)
	}
	out.keepLargest(most)
	return out
}

// keepLargest drops the smallest lots from the table, but never the winner's.
func (l *lottery) keepLargest(most int) {
	if len(l.Lots) <= most {
		return
	}
	stakes := make([]uint64, len(l.Lots))
	for i := range l.Lots {
		stakes[i] = l.Lots[i].Stake()
	}
	slices.Sort(stakes)
	least := stakes[len(stakes)-most]
	kept := l.Lots[:0]
	for _, x := range l.Lots {
		if x.Won || x.Stake() >= least && len(kept) < most {
			kept = append(kept, x)
		}
	}
	l.Lots, l.More = kept, len(l.Lots)-len(kept)
}

func (l *lot) arc(from, to float64) arc {
	a := arc{Path: arcPath(from, to), Won: l.Won, Validator: l.Validator}
	if to-from >= leastLabel {
		a.LabelPath = labelPath((from + to) / 2)
		a.letters = min(int((to-from)*2*math.Pi*labelAt/letterWidth), maxLetters)
	}
	return a
}

// labelPath is a line outside the ring, with its middle at a part of the way around. In the lower half it runs
// anticlockwise, so that no label is upside down.
func labelPath(middle float64) string {
	reach, clockwise := 0.2, 1
	if middle > 0.25 && middle < 0.75 {
		reach, clockwise = -reach, 0
	}
	x1, y1 := at(labelAt, middle-reach)
	x2, y2 := at(labelAt, middle+reach)
	return fmt.Sprintf("M%.1f %.1fA%g %g 0 0 %d %.1f %.1f", x1, y1, labelAt, labelAt, clockwise, x2, y2)
}

// at is the point at a part of the way around, clockwise from the top.
func at(radius, part float64) (x, y float64) {
	sin, cos := math.Sincos(2 * math.Pi * part)
	return radius * sin, -radius * cos
}

// arcPath draws the ring from one part of the way around to another.
func arcPath(from, to float64) string {
	if to-from > 0.9999 { // an arc that ends where it begins is none
		return fmt.Sprintf("M0 %.2fA%[2]g %[2]g 0 1 1 0 %[2]gA%[2]g %[2]g 0 1 1 0 %.2[1]f", -ringRadius, ringRadius)
	}
	space := min(gap/(2*math.Pi*ringRadius), (to-from)/4)
	from, to = from+space, to-space
	x1, y1 := at(ringRadius, from)
	x2, y2 := at(ringRadius, to)
	large := 0
	if to-from > 0.5 {
		large = 1
	}
	return fmt.Sprintf("M%.2f %.2fA%g %g 0 %d 1 %.2f %.2f", x1, y1, ringRadius, ringRadius, large, x2, y2)
}
