package payments

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/posnet"
)

// payers has the command of each client of one build. The path of a [job] completes it.
type payers map[string][]string

// Among the clients of [payers], these stand for the Go programs that send batches, and that pay at a fixed rate.
const (
	batches = "batches"
	paced   = "paced"
)

// buildPayers builds the programs of this tree's hack/payers with the libraries of a side.
func (b *benchmark) buildPayers(ctx context.Context, s *side) (payers, error) {
	source := filepath.Join(b.w.Root, "hack", "payers")
	files, err := goFilesFor(s.Tree, source)
	if err != nil {
		return nil, err
	}

	exe := filepath.Join(b.w.Bin, "payers-"+s.key)
	args := append([]string{"-C", s.Tree, "-ldflags=-s", "-o", exe}, files...)
	if _, err := b.w.Shell(ctx, "build", `go_build "$@"`, args...); err != nil {
		return nil, err
	}
	p := payers{clientGo: {exe, "pay"}, batches: {exe, batches}, paced: {exe, paced}}

	if b.uses(clientTypeScript) {
		const build = `cd "$1"; TYPESCRIPT="$1/clients/typescript"; typescript_ready; build_typescript`
		if _, err := b.w.Shell(ctx, "build", build, s.Tree); err != nil {
			return nil, err
		}
		p[clientTypeScript] = []string{"node", filepath.Join(source, "payer.mjs"), filepath.Join(s.Tree, "clients", "typescript")}
	}
	if b.uses(clientPython) {
		// The interpreter itself: the launcher of a version manager is slow, and may not pass signals on.
		python, err := b.w.Shell(ctx, "build", `python_ready; echo "$PYTHON"`)
		if err != nil {
			return nil, err
		}
		library := "PYTHONPATH=" + filepath.Join(s.Tree, "clients", "python")
		p[clientPython] = []string{"env", library, python, "-B", filepath.Join(source, "payer.py")}
	}
	return p, nil
}

// goFilesFor lists the files of the Go payer in source that compile against a tree. Each build signs what its own client
// does: with the field name if it has protocol version 4.
func goFilesFor(tree, source string) ([]string, error) {
	unfit := "nameless.go"
	if !hasVersion4(tree) {
		unfit = "name.go"
	}

	files, err := filepath.Glob(filepath.Join(source, "*.go"))
	return slices.DeleteFunc(files, func(file string) bool {
		return strings.HasSuffix(file, "_test.go") || filepath.Base(file) == unfit
	}), err
}

// hasVersion4 reports whether the chains of a source tree record names and invoices.
func hasVersion4(tree string) bool {
	_, err := os.Stat(filepath.Join(tree, "node", "settlement", "name_field.go"))
	return err == nil
}

// job is a load, as hack/payers describes it.
type job struct {
	Node    string   `json:"node"`
	Key     string   `json:"key"`
	Asset   string   `json:"asset"`
	Amount  int      `json:"amount"`
	Payees  []string `json:"payees"`
	Prefix  string   `json:"prefix"`
	Seconds float64  `json:"seconds"`
	Callers int      `json:"callers"`
	Batch   int      `json:"batch"`
	Count   int      `json:"count"`
	Parts   int      `json:"parts"`

	Rate     int      `json:"rate"`
	Random   bool     `json:"random"`
	Spares   []string `json:"spares"`
	StopFile string   `json:"stopFile"`

	// meanwhile, unless nil, runs beside a Go payer. The load lasts until it returns, instead of for Seconds.
	meanwhile func(context.Context) error
}

// sample is what one load has measured. Times are for one payment.
type sample struct {
	Paid                       int
	PerSecond                  float64
	P50, P99                   float64 // milliseconds
	Requests                   float64
	ClientMicros, ServerMicros float64 // CPU time

	TxBytes         float64 // of a signed transaction
	Heights, Rounds float64 // of consensus, in all

	latencies []time.Duration // of each call or batch
}

// newSample combines the output of a payer with what the nodes have used meanwhile.
func newSample(output []byte, used posnet.Usage) (sample, error) {
	var r struct {
		Paid       int       `json:"paid"`
		Seconds    float64   `json:"seconds"`
		CPUSeconds float64   `json:"cpuSeconds"`
		Millis     []float64 `json:"millis"`
		TxBytes    float64   `json:"txBytes"`
	}
	if err := json.Unmarshal(output, &r); err != nil {
		return sample{}, fmt.Errorf("read the payer's result: %w in %.200q", err, output)
	}
	if r.Paid < 1 || r.Seconds <= 0 {
		return sample{}, errors.New("nothing was paid")
	}

	latencies := make([]time.Duration, len(r.Millis))
	for i, millis := range r.Millis {
		latencies[i] = time.Duration(millis * float64(time.Millisecond))
	}
	paid := float64(r.Paid)
	s := sample{
		Paid: r.Paid, PerSecond: paid / r.Seconds, Requests: used.Requests / paid,
		ClientMicros: 1e6 * r.CPUSeconds / paid, ServerMicros: 1e6 * used.CPU / paid,
		TxBytes: r.TxBytes, Heights: used.Heights, Rounds: used.Rounds, latencies: latencies,
	}
	s.P50, s.P99 = percentiles(latencies)
	return s, nil
}

func percentiles(latencies []time.Duration) (p50, p99 float64) {
	return figure.Milliseconds(figure.Percentile(latencies, 50)), figure.Milliseconds(figure.Percentile(latencies, 99))
}

func (s sample) String() string {
	return fmt.Sprintf("%s a second, p50 %s ms", figure.Text(s.PerSecond), figure.Text(s.P50))
}

func perSecond(s sample) float64    { return s.PerSecond }
func serverMicros(s sample) float64 { return s.ServerMicros }
