package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// The outcomes of a mutant.
const (
	killed   = "killed"
	survived = "SURVIVED"
	failed   = "ERROR" // of the row, or of the run: says nothing about the tests
)

// Result is what became of a mutant.
type Result struct {
	*Mutant
	Outcome string
	By      string // the test that noticed, or why it is an error
	Seconds float64
	Output  string
}

// hunt plants mutants and runs tests. It may be used from several goroutines.
type hunt struct {
	root  string // of the module
	dir   string // for overlays; the caller removes it
	seeds int    // of the simulator, which judge instead of tests; 0: tests do

	mu    sync.Mutex
	clean map[string]func() error // by package: whether its tests pass without a bug, asked once
}

// judges says whose tests ought to notice a bug in a package: its own, then those built on it, the slowest last.
var judges = map[string][]string{
	"node":                  {"node", "node/integration"},
	"node/chain":            {"node/chain", "node/stake", "node/ledger", "node/consensus", "node/replica"},
	"node/keys":             {"node/keys", "node/stake", "node/ledger", "node/consensus"},
	"node/stake":            {"node/stake", "node/consensus", "node/ledger"},
	"node/consensus":        {"node/consensus", "node/replica", "node/sim"},
	"node/ledger":           {"node/ledger", "node/replica", "node/sim"},
	"node/signer":           {"node/signer", "node/replica"},
	"node/wal":              {"node/wal", "node/signer", "node/replica"},
	"node/store":            {"node/store", "node/replica"},
	"node/replica":          {"node/replica", "node/sim"},
	"node/internal/catchup": {"node/internal/catchup", "node/sim"},
	"node/internal/entries": {"node/internal/entries", "node/ledger"},
	"node/history":          {"node/history", "node/httpapi"},
	"node/query":            {"node/query", "node/httpapi"},

	"node/gossip/internal/relay": {"node/gossip/internal/relay", "node/gossip"},

	// The operator's tests drive whole reconciles, so those of any subject may notice.
	"controllers/internal/bootstrap": {"controllers/internal/bootstrap", "controllers/..."},
	"controllers/internal/observe":   {"controllers/internal/observe", "controllers/..."},
	"controllers/internal/treasury":  {"controllers/internal/treasury", "controllers/..."},
	"controllers/internal/view":      {"controllers/..."},
	"controllers/internal/workload":  {"controllers/internal/workload", "controllers/..."},
}

// try plants one mutant and lets tests or the simulator judge it.
func (h *hunt) try(ctx context.Context, m *Mutant) Result {
	start := time.Now()
	r := Result{Mutant: m, Outcome: survived}
	err := h.judge(ctx, &r)
	if err != nil {
		r.Outcome, r.By = failed, err.Error()
	}
	r.Seconds = time.Since(start).Seconds()
	return r
}

func (h *hunt) judge(ctx context.Context, r *Result) error {
	overlay, err := h.overlay(r.Mutant)
	if err != nil {
		return err
	}
	if h.seeds > 0 {
		return h.simulate(ctx, overlay, r)
	}
	packages := judges[r.pkg()]
	if packages == nil {
		packages = []string{r.pkg()}
	}
	if r.Tests != "" {
		packages = []string{r.Tests}
	}
	for _, pkg := range packages {
		if err := h.green(ctx, pkg); err != nil {
			return err
		}
		v, err := goTest(ctx, h.root, pkg, r.Search, "-overlay", overlay)
		r.Output = v.output
		switch {
		case err != nil:
			return err
		case !v.built:
			return fmt.Errorf("it does not compile:\n%s", v.output)
		case v.timeout:
			return fmt.Errorf("%s: the tests did not end within %s", pkg, limit)
		case !v.passed && v.test == "":
			return fmt.Errorf("%s: the run failed, and no test did:\n%s", pkg, v.output)
		case !v.passed:
			dir, _, _ := strings.Cut(pkg, " ")
			r.Outcome, r.By = killed, dir+" "+v.test
			return nil
		}
	}
	return nil
}

// green makes sure that the tests of a package pass without a bug: else a kill would mean nothing.
func (h *hunt) green(ctx context.Context, pkg string) error {
	h.mu.Lock()
	ask := h.clean[pkg]
	if ask == nil {
		ask = sync.OnceValue(func() error {
			v, err := goTest(ctx, h.root, pkg, 0)
			if err == nil && !v.passed {
				err = fmt.Errorf("the tests of %s fail without any bug planted, so they cannot judge one:\n%s", pkg, v.output)
			}
			return err
		})
		h.clean[pkg] = ask
	}
	h.mu.Unlock()
	return ask()
}

// overlay writes the file with the bug in it, and what puts it in the place of the real one.
func (h *hunt) overlay(m *Mutant) (string, error) {
	p, err := m.plant(h.root)
	if err != nil {
		return "", err
	}
	file, overlay := filepath.Join(h.dir, m.ID+".go"), filepath.Join(h.dir, m.ID+".json")
	b, err := json.Marshal(map[string]map[string]string{"Replace": {p.file: file}})
	return overlay, errors.Join(err, os.WriteFile(file, []byte(p.text), 0o600), os.WriteFile(overlay, b, 0o600))
}
