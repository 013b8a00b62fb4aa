package stake

import (
	"fmt"
	"strings"
)

// String is [Draw.Ring] with the validators' indexes, and the result.
func (d Draw) String() string {
	text := d.Ring(func(a Arc) string { return fmt.Sprintf("v%-3d", a.Validator) })
	if len(d.Excluded) > 0 {
		text += fmt.Sprintf("  sit out (won an earlier round): %v\n", d.Excluded)
	}
	return text + fmt.Sprintf("  winner: v%d\n", d.Winner)
}

// Ring draws the ring of a lottery as text, one line for each arc. The mark * is the reference.
func (d Draw) Ring(label func(Arc) string) string {
	const width = 40
	var b strings.Builder
	fmt.Fprintf(&b, "height %d round %d: reference %d of %d lots\n", d.Height, d.Round, d.Reference, d.Total)
	for _, a := range d.Arcs {
		from, to := scale(a.Start, d.Total, width), scale(a.End, d.Total, width)
		bar := strings.Repeat(" ", from) + strings.Repeat("#", max(1, to-from))
		if a.Offset == 0 {
			at := min(scale(d.Reference, d.Total, width), len(bar)-1)
			bar = bar[:at] + "*" + bar[at+1:]
		}
		fmt.Fprintf(&b, "  %s |%-*s| lots %d to %d, offset %d\n", label(a), width+1, bar, a.Start, a.End-1, a.Offset)
	}
	return b.String()
}

// scale maps v of total onto n columns. 2^60 * 40 would overflow, so it divides
// first where it must.
func scale(v, total uint64, n int) int {
	for total > 1<<50 {
		v, total = v>>1, total>>1
	}
	return int(v * uint64(n) / max(total, 1))
}
