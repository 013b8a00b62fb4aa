package figure

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
)

// Report gathers the rounds of every system.
type Report struct {
	// Machine and Setting are told above the table and in the JSON line.
	Machine Machine
	Setting Setting
	Comparison
	// SameWork is a second comparison, with systems that verify signatures as posnet does. It may be empty.
	SameWork Comparison
	// Versions says what was measured, by system.
	Versions map[string]string
	Runs     []Run
}

// Comparison is the systems of one table.
type Comparison struct {
	// Systems are in the order of the columns.
	Systems []string
	// Rivals are some of Systems: the configurations of one product. Each ratio divides by the one that is better in its
	// figure. Without rivals, all ratios divide by the last system.
	Rivals []string
}

// sameWork returns the report of the second comparison, or nil.
func (r *Report) sameWork() *Report {
	if len(r.SameWork.Systems) == 0 {
		return nil
	}
	second := *r
	second.Comparison, second.SameWork = r.SameWork, Comparison{}
	return &second
}

// Machine is where it was measured.
type Machine struct {
	CPU        string `json:"cpu"`
	Cores      int    `json:"cores"`
	Filesystem string `json:"filesystem"`
}

// Setting is what was asked for.
type Setting struct {
	Validators int     `json:"validators"`
	Rounds     int     `json:"rounds"`
	Seconds    float64 `json:"seconds"`
	Rate       int     `json:"rate"` // 0: as much as is taken
}

// spread of one figure of one system; false where no round measured it.
func (r *Report) spread(f Figure, system string) (Spread, bool) {
	var values []float64
	for _, run := range r.Runs {
		if run.System != system {
			continue
		}
		if x := f.Of(run); !math.IsNaN(x) {
			values = append(values, x)
		}
	}
	if len(values) == 0 {
		return Spread{}, false
	}
	return SpreadOf(values), true
}

// base returns the system by which the ratios of a figure divide, or "" if no rival is better.
func (r *Report) base(f Figure) string {
	if len(r.Rivals) == 0 {
		return r.Systems[len(r.Systems)-1]
	}
	medians := make([]float64, len(r.Rivals))
	for i, s := range r.Rivals {
		medians[i] = math.NaN()
		if v, ok := r.spread(f, s); ok {
			medians[i] = v.Median
		}
	}
	if best := f.Better.Best(medians); best >= 0 {
		return r.Rivals[best]
	}
	return ""
}

// divided returns the systems that have ratios.
func (r *Report) divided() []string {
	if len(r.Rivals) == 0 {
		return r.Systems[:len(r.Systems)-1]
	}
	return slices.DeleteFunc(slices.Clone(r.Systems), func(s string) bool { return slices.Contains(r.Rivals, s) })
}

// ratio divides a system's median by that of the figure's base. It is not a number if either is missing.
func (r *Report) ratio(f Figure, system string) float64 {
	own, ok := r.spread(f, system)
	if !ok {
		return math.NaN()
	}
	base, _ := r.spread(f, r.base(f))
	return Ratio(own.Median, base.Median)
}

// Table writes a row for each figure, with a column for each system and for its ratio. SameWork gets a second table.
func (r *Report) Table(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s on %s (%s), %s; medians and ranges\n\n", count(r.Setting.Validators, "validator"), count(r.Machine.Cores, "core"),
		r.Machine.CPU, r.Machine.Filesystem)
	t := tabwriter.NewWriter(&b, 0, 8, 2, ' ', 0)
	head := []string{"FIGURE", "UNIT"}
	for _, s := range r.Systems {
		head = append(head, strings.ToUpper(s))
	}
	base := r.Systems[len(r.Systems)-1]
	if len(r.Rivals) > 0 {
		base = "BETTER"
		head = append(head, base)
	}
	for _, s := range r.divided() {
		head = append(head, strings.ToUpper(s+"/"+base))
	}
	fmt.Fprintln(t, strings.Join(head, "\t"))
	for _, f := range All() {
		row := []string{f.Title, f.Unit}
		for _, s := range r.Systems {
			v, ok := r.spread(f, s)
			if !ok {
				row = append(row, "-")
				continue
			}
			row = append(row, f.text(v))
		}
		if len(r.Rivals) > 0 {
			row = append(row, cmp.Or(r.base(f), notMeasured))
		}
		for _, s := range r.divided() {
			row = append(row, times(r.ratio(f, s)))
		}
		fmt.Fprintln(t, strings.Join(row, "\t"))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	b.WriteByte('\n')
	for _, run := range r.Runs {
		if !slices.Contains(r.Systems, run.System) {
			continue
		}
		if half := run.Peak.TxPerSecond() / 2; run.Paced.Final > 0 && run.Paced.TxPerSecond() < keptUp*half {
			fmt.Fprintf(&b, "%s did not keep up with half of a peak once: %s of %s tx/s, and its times there are those of a queue\n",
				run.System, number(run.Paced.TxPerSecond(), 0), number(half, 0))
		}
	}
	for _, s := range r.Systems {
		fmt.Fprintf(&b, "%s: %s\n", s, r.Versions[s])
	}
	if second := r.sameWork(); second != nil {
		b.WriteString("\nThe same work: every node verifies each signature\n")
		if err := second.Table(&b); err != nil {
			return err
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// keptUp is the part of what was offered that a system has to make final to be said to bear it.
const keptUp = 0.9

// text is "median [min-max]", or the value alone if the rounds agree.
func (f Figure) text(v Spread) string {
	median, low, high := number(v.Median, f.Decimals), number(v.Min, f.Decimals), number(v.Max, f.Decimals)
	if low == high {
		return median
	}
	return fmt.Sprintf("%s [%s-%s]", median, low, high)
}

func times(x float64) string {
	if !Measured(x) {
		return notMeasured
	}
	if x >= 10 {
		return number(x, 1) + "x"
	}
	return number(x, 2) + "x"
}

// number writes thousands apart, as 12,345.
func number(x float64, decimals int) string {
	s := strconv.FormatFloat(x, 'f', decimals, 64)
	whole, rest, _ := strings.Cut(s, ".")
	for i := len(whole) - 3; i > 0 && whole[i-1] != '-'; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	if rest != "" {
		return whole + "." + rest
	}
	return whole
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// JSON writes the medians as one line, with the ratios of the first system that has any, and each figure's better rival.
func (r *Report) JSON(w io.Writer) error {
	line := struct {
		Machine  Machine           `json:"machine"`
		Setting  Setting           `json:"setting"`
		Versions map[string]string `json:"versions"`
		summary
		SameWork summary `json:"sameWork,omitzero"`
	}{Machine: r.Machine, Setting: r.Setting, Versions: r.Versions, summary: r.summary()}
	if second := r.sameWork(); second != nil {
		line.SameWork = second.summary()
	}
	return json.NewEncoder(w).Encode(line)
}

// summary is one comparison in the JSON line.
type summary struct {
	Medians map[string]map[string]float64 `json:"medians"`
	Ratios  map[string]float64            `json:"ratios,omitempty"`
	Better  map[string]string             `json:"better,omitempty"`
}

func (r *Report) summary() summary {
	l := summary{Medians: map[string]map[string]float64{}, Ratios: map[string]float64{}, Better: map[string]string{}}
	for _, f := range All() {
		for _, s := range r.Systems {
			v, ok := r.spread(f, s)
			if !ok {
				continue
			}
			if l.Medians[s] == nil {
				l.Medians[s] = map[string]float64{}
			}
			l.Medians[s][f.Key] = round(v.Median, f.Decimals+1)
		}
		if divided := r.divided(); len(divided) > 0 {
			if x := r.ratio(f, divided[0]); Measured(x) {
				l.Ratios[f.Key] = round(x, 3)
			}
		}
		if base := r.base(f); slices.Contains(r.Rivals, base) {
			l.Better[f.Key] = base
		}
	}
	return l
}

func round(x float64, decimals int) float64 {
	p := math.Pow10(decimals)
	return math.Round(x*p) / p
}
