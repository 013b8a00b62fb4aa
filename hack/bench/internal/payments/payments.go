// Package payments measures what users do: one account pays an asset under names, through the client libraries.
//
// This build takes turns with PostgreSQL and with another build, so that their ratios hold on a machine whose speed varies.
// The payments come from the programs in hack/payers. A payment that fails ends the benchmark, and so do balances that differ
// from the payments that were counted.
package payments

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/postgres"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	partHeadline  = "headline"
	partClients   = "clients"
	partRun       = "run"
	partCost      = "cost"
	partStatement = "statement"
	partLinks     = "links"
	partOutage    = "outage"
	partDisk      = "disk"

	clientGo         = "go"
	clientTypeScript = "typescript"
	clientPython     = "python"
	clientPostgres   = "postgresql"

	// NoOther, as [Settings.Other], leaves the other build out.
	NoOther = "none"
)

// The choices for [Settings.Parts] and [Settings.Clients].
var (
	Parts   = []string{partHeadline, partClients, partRun, partCost, partStatement, partLinks, partOutage, partDisk}
	Clients = []string{clientGo, clientTypeScript, clientPython, clientPostgres}
)

// Settings say what to measure, and for how long.
type Settings struct {
	Parts    []string
	Other    string        // the build to compare with
	Rounds   int           // of the parts headline, clients, run, cost, outage and disk
	Duration time.Duration // of 100 callers; the other loads are multiples of it

	Clients  []string      // of the part clients
	Callers  []int         // of the part clients
	Payments int           // rows of a run, and payments of each kind in a round of the part cost
	Later    int           // payments between the two readings of the statement
	Idle     time.Duration // for which the egress of idle validators is counted; 0: not at all
	Systems  []string      // of the parts links and outage
	Slow     time.Duration // of the load with a slow disk

	// BuildComet builds CometBFT, for the parts links and outage.
	BuildComet func(context.Context) (workspace.Build, error)
}

// side is one of the builds.
type side struct {
	key string // in the JSON line, and in the names of its networks
	workspace.Build
	payers payers
}

// benchmark is one run.
type benchmark struct {
	Settings
	w     *workspace.Workspace
	sheet *figure.Sheet

	this, other *side
	sides       []*side // this one, and then the other if there is one
	comet       workspace.Build
}

func newBenchmark(w *workspace.Workspace, sheet *figure.Sheet, s Settings) *benchmark {
	return &benchmark{
		Settings: s, w: w, sheet: sheet,
		this:  &side{key: "this", Build: w.This()},
		other: &side{key: "other"},
	}
}

// Run measures the parts. After an error, the sheet has what was measured until then.
func Run(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet, s Settings) error {
	b := newBenchmark(w, sheet, s)
	if err := b.prepare(ctx); err != nil {
		return err
	}

	parts := map[string]func(context.Context) error{
		partHeadline:  b.measureHeadline,
		partClients:   b.measureClients,
		partRun:       b.measureRun,
		partCost:      b.measureCost,
		partStatement: b.measureStatement,
		partLinks:     b.measureLinks,
		partOutage:    b.measureOutage,
		partDisk:      b.measureDisk,
	}
	for i, part := range s.Parts {
		w.Notef("part %d of %d: %s", i+1, len(s.Parts), part)
		if err := parts[part](ctx); err != nil {
			return fmt.Errorf("%s: %w", part, err)
		}
	}
	return nil
}

// inTurns returns the sides in the order of a round, counted from 0. They take turns at being first.
func (b *benchmark) inTurns(round int) []*side {
	order := slices.Clone(b.sides)
	if round%2 == 1 {
		slices.Reverse(order)
	}
	return order
}

// uses reports whether the part clients runs with a client.
func (s Settings) uses(client string) bool {
	return slices.Contains(s.Parts, partClients) && slices.Contains(s.Clients, client)
}

// prepare finds and builds all programs, so that no measurement is lost to one that is missing.
func (b *benchmark) prepare(ctx context.Context) error {
	if err := b.checkPrograms(ctx); err != nil {
		return err
	}

	usesComet := slices.Contains(b.Systems, systemComet) || slices.Contains(b.Systems, systemLibp2p)
	comparesSystems := slices.Contains(b.Parts, partOutage) || slices.Contains(b.Parts, partLinks)
	if comparesSystems && usesComet {
		var err error
		if b.comet, err = b.BuildComet(ctx); err != nil {
			return err
		}
	}

	b.sides = []*side{b.this}
	if b.Other != NoOther {
		var err error
		if b.other.Build, err = b.w.Other(ctx, b.Other); err != nil {
			return err
		}
		if b.other.Tree == "" {
			return fmt.Errorf("--other %s is a program, which has no clients: name a release or a commit", b.Other)
		}
		b.sides = append(b.sides, b.other)
	}

	for _, s := range b.sides {
		b.w.Notef("building the clients of %s", s.Name)
		var err error
		if s.payers, err = b.buildPayers(ctx, s); err != nil {
			return fmt.Errorf("build the clients of %s: %w", s.Name, err)
		}
	}
	return nil
}

func (b *benchmark) checkPrograms(ctx context.Context) error {
	for _, need := range []struct{ client, program string }{
		{clientTypeScript, "node"}, {clientTypeScript, "npm"}, {clientPython, "python3"},
	} {
		_, err := workspace.Find(need.program, "install it, or leave "+need.client+" out of --clients")
		if err != nil && b.uses(need.client) {
			return err
		}
	}
	if _, err := postgres.Find(); err != nil && b.uses(clientPostgres) {
		return fmt.Errorf("%w; or leave %s out of --clients", err, clientPostgres)
	}
	if slices.Contains(b.Parts, partDisk) {
		if _, err := workspace.Find("strace", "install it, or leave "+partDisk+" out of --parts"); err != nil {
			return err
		}
	}
	if slices.Contains(b.Parts, partLinks) {
		return b.checkLinks(ctx)
	}
	return nil
}
