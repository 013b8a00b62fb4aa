package explorer

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// fairness compares the draws that validators won with their stake.
type fairness struct {
	Blocks  int
	Rows    []fairRow // largest stake first
	Scale   int       // draws at the right end of the bars
	Outside int       // rows outside of their band
	More    int       // validators that are not shown
}

type fairRow struct {
	Validator chain.Address
	Share     float64 // of the stake, on average
	Low, High int     // the range of wins that chance explains
	Won       int
	Forged    int
}

// fairnessOf counts blocks, and shows at most so many validators.
func fairnessOf(blocks []*summary, most int) *fairness {
	f := &fairness{Blocks: len(blocks)}
	rows := map[chain.Address]*fairRow{}
	row := func(a chain.Address) *fairRow {
		if rows[a] == nil {
			rows[a] = &fairRow{Validator: a}
		}
		return rows[a]
	}
	uses := map[*stake.Set]int{}
	for _, b := range blocks {
		uses[b.set]++
		row(b.Drawn).Won++
		row(b.Forger).Forged++
	}
	for set, n := range uses {
		for i := range set.Len() {
			v := set.At(i)
			row(v.Address).Share += float64(n) * float64(v.Stake) / float64(set.Total())
		}
	}
	for _, r := range rows {
		r.Share /= float64(f.Blocks)
		f.Rows = append(f.Rows, *r)
	}
	slices.SortFunc(f.Rows, func(a, b fairRow) int {
		return cmp.Or(cmp.Compare(b.Share, a.Share), bytes.Compare(a.Validator[:], b.Validator[:]))
	})
	f.Rows, f.More = upTo(most, f.Rows)
	for i := range f.Rows {
		r := &f.Rows[i]
		r.Low, r.High = luck(f.Blocks, r.Share)
		f.Scale = max(f.Scale, r.High, r.Won, r.Forged)
		if r.Won < r.Low || r.Won > r.High {
			f.Outside++
		}
	}
	return f
}

// luck is the range of wins of n fair draws with probability p each, except for half a percent on either side.
func luck(n int, p float64) (low, high int) {
	if p <= 0 {
		return 0, 0
	}
	if p >= 1 {
		return n, n
	}
	// The weights of all numbers of wins, relative to that of the likeliest: far from it they vanish, and nothing overflows.
	weights := make([]float64, n+1)
	mode := min(n, int(float64(n+1)*p))
	odds := p / (1 - p)
	weights[mode] = 1
	sum := 1.0
	for k := mode; k < n && weights[k] > 0; k++ {
		weights[k+1] = weights[k] * odds * float64(n-k) / float64(k+1)
		sum += weights[k+1]
	}
	for k := mode; k > 0 && weights[k] > 0; k-- {
		weights[k-1] = weights[k] / odds * float64(k) / float64(n-k+1)
		sum += weights[k-1]
	}
	const outside = 0.005
	for below := weights[low]; below <= outside*sum; below += weights[low] {
		low++
	}
	high = n
	for above := weights[high]; above <= outside*sum; above += weights[high] {
		high--
	}
	return low, high
}
