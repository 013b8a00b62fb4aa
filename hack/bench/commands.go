package main

import (
	"context"
	"errors"
	"flag"
	"strings"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/gotest"
	"github.com/posnet/posnet/hack/bench/internal/payments"
	"github.com/posnet/posnet/hack/bench/internal/peak"
	"github.com/posnet/posnet/hack/bench/internal/startup"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// quickPeak is --quick for the commands that have a [peak.Size].
const quickPeak = "--rounds 1 --warmup 1s --duration 4s"

// commands are all but chain and curve.
var commands = []command{
	{
		name: "payments", declare: declarePayments,
		summary: "Named payments through the clients: beside PostgreSQL and a release, over slow links, and in outages.",
		quick:   "--rounds 1 --duration 1s --callers 1,100 --payments 2000 --later 10000 --idle 10s --slow 3s",
	},
	{
		name: "deals", declare: declareDeals, quick: quickPeak + " --accounts 5000",
		summary: "The peak in payments a second: as transfers, and as deals of 1 and of 100 parts.",
	},
	{
		name: "pair", declare: declarePair, quick: quickPeak + " --accounts 5000",
		summary: "Two builds in one network: CPU time for a transaction.",
	},
	{
		name: "networks", declare: declareNetworks, quick: quickPeak + " --accounts 5000",
		summary: "Two builds with a network each: latency, peak and memory.",
	},
	{
		name: "large", declare: declareLarge, quick: quickPeak + " --accounts 50000 --active 5000 --tickets 20000",
		summary: "Many accounts, and many used tickets, in turns with a new chain; joins by snapshot, and restarts.",
	},
	{
		name: "long", declare: declareLong, quick: quickPeak + " --accounts 5000 --transfers 100000",
		summary: "A long chain in turns with a new one; disk, catching up, and restarts.",
	},
	{
		name: "start", declare: declareStart, quick: "--rounds 1 --transfers 50 --idle 5s",
		summary: "Start times, latency and memory of an idle network, and the size of the image.",
	},
	{
		name: "backup", declare: declareBackup, quick: "--rounds 1 --accounts 5000 --duration 5s --transfers 10000 --empty-blocks 200",
		summary: "A backup in MinIO: delay, memory, growth, and the speed of restore and verify. It prints no JSON.",
	},
	{
		name: "export", declare: declareExport, quick: "--transfers 20000",
		summary: "posnet export catches up with a chain: rows a second, CPU time, memory and disk. It prints no JSON.",
	},
	{
		name: "micro", declare: declareMicro, quick: "--count 1 --benchtime 1x", noProgram: true,
		summary: "Go's micro-benchmarks, in the format of benchstat.",
	},
}

var (
	roundBounds    = bounds{1, 100}
	accountBounds  = bounds{100, 1_000_000}
	transferBounds = bounds{1000, 1_000_000_000}
)

func declarePayments(f *flag.FlagSet) benchmark {
	var s payments.Settings
	choicesVar(f, &s.Parts, "parts", payments.Parts, "the `parts` to run")
	f.StringVar(&s.Other, "other", workspace.LastRelease, "the `release` or commit to compare with, or "+payments.NoOther)
	numberVar(f, &s.Rounds, "rounds", 3, roundBounds,
		"`number` of rounds of the parts headline, clients, run, cost, outage and disk")
	durationVar(f, &s.Duration, "duration", 3*time.Second, 100*time.Millisecond,
		"`time` for which 100 callers pay; the other loads take between half and four times as long")
	choicesVar(f, &s.Clients, "clients", payments.Clients, "the `clients` of the part clients")
	listVar(f, &s.Callers, "callers", []int{1, 8, 100}, bounds{1, 1000}.parse, "`numbers` of concurrent callers of the part clients")
	numberVar(f, &s.Payments, "payments", 10_000, bounds{1, 1_000_000},
		"`number` of rows of a run, and of transfers and of payments in a round of the part cost")
	numberVar(f, &s.Later, "later", 60_000, bounds{1, 10_000_000}, "`number` of payments after the period of the statement")
	durationVar(f, &s.Idle, "idle", 30*time.Second, 0,
		"`time` for which the egress of idle validators is counted, or 0; they make a block every 10s")
	choicesVar(f, &s.Systems, "systems", payments.Systems, "the `systems` of the parts links and outage")
	durationVar(f, &s.Slow, "slow", 20*time.Second, time.Second, "`time` of the load with a slow disk")

	return func(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet) error {
		s.BuildComet = func(ctx context.Context) (workspace.Build, error) {
			p, err := buildComet(ctx, w)
			return workspace.Build{Name: "CometBFT " + p.version, Exe: p.exe}, err
		}
		return payments.Run(ctx, w, sheet, s)
	}
}

// declareSize declares the times and the rounds of a size, with these defaults.
func declareSize(f *flag.FlagSet, s *peak.Size, rounds int, duration time.Duration) {
	numberVar(f, &s.Rounds, "rounds", rounds, roundBounds, "`number` of rounds")
	durationVar(f, &s.Warmup, "warmup", 5*time.Second, 0, "`time` before each load is measured")
	durationVar(f, &s.Duration, "duration", duration, time.Second, "`time` for which each load is measured")
}

func declareAccounts(f *flag.FlagSet, s *peak.Size, accounts int) {
	numberVar(f, &s.Accounts, "accounts", accounts, accountBounds, "`number` of accounts that pay each other")
}

func declareOther(f *flag.FlagSet, other *string) {
	f.StringVar(other, "other", workspace.LastRelease, "the `release`, commit or program to compare with")
}

func declareDeals(f *flag.FlagSet) benchmark {
	d := &peak.Deals{}
	declareSize(f, &d.Size, 3, 20*time.Second)
	declareAccounts(f, &d.Size, 100_000)
	f.BoolVar(&d.Tickets, "tickets", false, "give each deal a ticket, as the clients do")
	return d.Run
}

func declarePair(f *flag.FlagSet) benchmark {
	p := &peak.Pair{}
	declareSize(f, &p.Size, 1, 45*time.Second)
	declareAccounts(f, &p.Size, 100_000)
	declareOther(f, &p.Other)
	numberVar(f, &p.Parts, "parts", 0, bounds{0, 100},
		"send deals with this `number` of parts instead of transfers; the other build must know protocol version 3")
	return p.Run
}

func declareNetworks(f *flag.FlagSet) benchmark {
	n := &peak.Networks{}
	declareSize(f, &n.Size, 6, 20*time.Second)
	declareAccounts(f, &n.Size, 20_000)
	declareOther(f, &n.Other)
	return n.Run
}

func declareLarge(f *flag.FlagSet) benchmark {
	l := &peak.Large{}
	declareSize(f, &l.Size, 2, 30*time.Second)
	numberVar(f, &l.Resting, "accounts", 1_000_000, bounds{100, 100_000_000},
		"`number` of accounts that rest; ten million take half an hour and 10 GB of disk")
	listVar(f, &l.Active, "active", []int{10_000, 100_000}, accountBounds.parse, "`numbers` of accounts that pay each other")

	t := &payments.Tickets{}
	numberVar(f, &t.Count, "tickets", 10*payments.CachedTickets, transferBounds,
		"`number` of used tickets and paid invoices; the default is ten times what the cache holds")
	f.StringVar(&t.Other, "other", payments.NoOther, "a `release` or commit whose growth the part tickets also measures")
	var parts []string
	choicesVar(f, &parts, "parts", []string{"accounts", "tickets"}, "the `parts` to run")

	return func(ctx context.Context, w *workspace.Workspace, sheet *figure.Sheet) error {
		t.Rounds = l.Rounds
		t.Duration = l.Duration / 2
		run := map[string]benchmark{"accounts": l.Run, "tickets": t.Run}
		for _, part := range parts {
			if err := run[part](ctx, w, sheet); err != nil {
				return err
			}
		}
		return nil
	}
}

func declareLong(f *flag.FlagSet) benchmark {
	l := &peak.Long{}
	declareSize(f, &l.Size, 3, 40*time.Second)
	declareAccounts(f, &l.Size, 100_000)
	numberVar(f, &l.Transfers, "transfers", 10_000_000, transferBounds,
		"`number` of transfers in the chain; ten million take 3 GB of disk for each of five nodes")
	return l.Run
}

func declareStart(f *flag.FlagSet) benchmark {
	s := &startup.Settings{}
	numberVar(f, &s.Rounds, "rounds", 3, roundBounds, "`number` of starts of a devnet, and of a network on the cluster of make up")
	numberVar(f, &s.Transfers, "transfers", 200, bounds{1, 1_000_000}, "`number` of transfers that are sent one at a time")
	durationVar(f, &s.Idle, "idle", 30*time.Second, time.Second, "`time` of rest before memory is read")
	return s.Run
}

func declareBackup(f *flag.FlagSet) benchmark {
	b := &gotest.Backup{}
	choicesVar(f, &b.Parts, "parts", gotest.BackupParts, "the `parts` to run")
	numberVar(f, &b.Rounds, "rounds", 3, roundBounds, "`number` of rounds of restore, a new node and verify")
	numberVar(f, &b.Accounts, "accounts", 100_000, accountBounds, "`number` of accounts; the larger state has ten times as many")
	durationVar(f, &b.Duration, "duration", 20*time.Second, time.Second, "`time` of the load at half of the peak")
	numberVar(f, &b.Transfers, "transfers", 100_000, transferBounds,
		"`number` of transfers in the chain of full blocks, and in the one that ages")
	numberVar(f, &b.EmptyBlocks, "empty-blocks", 2000, bounds{1, 1_000_000}, "`number` of blocks in the other chain")
	return b.Run
}

func declareExport(f *flag.FlagSet) benchmark {
	e := &gotest.Export{}
	numberVar(f, &e.Transfers, "transfers", 1_000_000, transferBounds, "`number` of transfers in the chain")
	return e.Run
}

func declareMicro(f *flag.FlagSet) benchmark {
	m := &gotest.Micro{}
	listVar(f, &m.Packages, "packages", gotest.HotPackages, func(word string) (string, error) {
		if !strings.HasPrefix(word, "./") {
			return "", errors.New("name packages from the root of the tree, such as ./node/keys")
		}
		return word, nil
	}, "the `packages` to measure")
	f.StringVar(&m.Bench, "bench", ".", "the `pattern` of the benchmarks, as for go test")
	f.StringVar(&m.Benchtime, "benchtime", "200ms", "the `time` or count of each, as for go test")
	numberVar(f, &m.Count, "count", 6, roundBounds, "`number` of runs of each; benchstat needs 6")
	return m.Run
}
