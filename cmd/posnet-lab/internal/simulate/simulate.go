// Package simulate runs networks in simulated time from the command line: one seed to inspect, many to search for a violated
// promise, or networks of growing size to measure the protocol alone. Package node/sim is the simulator.
package simulate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/faults"
)

type simulation struct {
	seed, seeds, heights, txEvery uint64
	faultTime, faultLeast         uint64
	nodes, followers, jobs        int
	profile, output               string
	faults                        []string
	verbose, minimise, list       bool
	changed                       func(flag string) bool

	profiles []faults.Profile // that seeds take in turn
	chosen   []sim.Fault      // by --fault
}

// NewCommand returns posnet sim with its subcommand.
func NewCommand() *cobra.Command {
	s := &simulation{}
	cmd := &cobra.Command{
		Use:   "sim",
		Short: "Run a network with faults, in simulated time",
		Long: `Run a whole network in one process and in simulated time: the real consensus, ledger, signer, logs, store, pool and catch-up,
on a simulated clock, network and disks. One seed determines everything, so a run can be repeated exactly.

The faults of the profile last until every node has decided --heights blocks and --fault-least is over, or until --fault-time is. Then
all but Byzantine ones end, and the network must make progress. Every step is checked: no two blocks at a height, no conflicting
signatures by an honest key, no loss of final blocks, correct draws and balances, bounded memory. A violation ends the run with exit
code 1.`,
		Example: `  posnet sim --seed 7                      anything may go wrong
  posnet sim --seed 7 -v                   show each event
  posnet sim --seed 7 --minimise           shrink a failure
  posnet sim --profile disks --seeds 1000  seeds 1 to 1000, with fault counts
  posnet sim --fault crash,message-loss --nodes 7 --heights 500
  posnet sim --list                        all profiles and faults`,
		Args: cobra.NoArgs,
	}
	f := cmd.Flags()
	f.Uint64Var(&s.seed, "seed", 1, "`number` that determines everything; the first one with --seeds")
	f.Uint64Var(&s.seeds, "seeds", 1, "how `many` consecutive seeds to run")
	f.StringVar(&s.profile, "profile", "chaos", "what may go wrong: a `name`, or all in turn")
	f.StringSliceVar(&s.faults, "fault", nil, "faults by `name`, instead of those of the profile; none: no faults")
	f.IntVar(&s.nodes, "nodes", 0, "`validators`, 1 to 200; 0: 4 to 7, by the seed")
	f.IntVar(&s.followers, "followers", 0, "`nodes` without stake that join late")
	f.Uint64Var(&s.heights, "heights", 0, "`blocks` to decide with faults; 0: by the profile")
	f.Uint64Var(&s.txEvery, "tx-every", 0, "mean `milliseconds` between two transfers, 0: none; default: by the seed")
	f.Uint64Var(&s.faultTime, "fault-time", 0, "simulated `milliseconds` after which the faults end, 0: when all blocks are decided; default: by the profile")
	f.Uint64Var(&s.faultLeast, "fault-least", 0, "simulated `milliseconds` that the faults last at least; default: by the seed")
	f.IntVar(&s.jobs, "jobs", 1, "how many seeds run at once (one core each)")
	f.BoolVarP(&s.verbose, "verbose", "v", false, "show each event on a line")
	f.BoolVar(&s.minimise, "minimise", false, "shrink a failing run to the least that fails")
	f.BoolVar(&s.list, "list", false, "list the profiles and faults")
	f.StringVarP(&s.output, "output", "o", "text", "`format`: text or json")
	s.changed = f.Changed
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return s.run(cmd) }
	cmd.AddCommand(newMeasureCommand())
	return cmd
}

func (s *simulation) run(cmd *cobra.Command) error {
	w := cmd.OutOrStdout()
	switch {
	case s.output != "text" && s.output != "json":
		return fmt.Errorf("--output %q: text and json are known", s.output)
	case s.seeds == 0 || s.jobs < 1:
		return errors.New("--seeds and --jobs are at least 1")
	case s.nodes < 0 || s.nodes > 200 || s.followers < 0 || s.followers > 50:
		return errors.New("--nodes is from 0 to 200 and --followers from 0 to 50")
	case s.verbose && s.output == "json":
		return errors.New("--verbose and --output json exclude each other: events are text")
	case s.seeds > 1 && (s.verbose || s.minimise):
		return errors.New("--verbose and --minimise are for one world: give its --seed, without --seeds")
	case s.list:
		return listFaults(w, s.output)
	}
	s.profiles = faults.Profiles
	if s.profile != "all" {
		p, err := faults.FindProfile(s.profile)
		if err != nil {
			return err
		}
		s.profiles = []faults.Profile{p}
	}
	for _, name := range s.faults {
		if name == faults.NoFault && len(s.faults) == 1 {
			break
		}
		f, err := faults.Find(name)
		if err != nil {
			return err
		}
		s.chosen = append(s.chosen, f)
	}
	debug.SetGCPercent(400) // the heap is small, and a campaign allocates a lot
	if s.seeds > 1 {
		return s.runMany(cmd)
	}
	return s.runOne(cmd.Context(), w, s.scenario(s.seed))
}

// scenario is the configuration that follows from a seed, changed by the flags.
func (s *simulation) scenario(seed uint64) sim.Config {
	cfg := s.profiles[seed%uint64(len(s.profiles))].Scenario(seed)
	if s.nodes > 0 {
		cfg.Nodes, cfg.Weights = s.nodes, cfg.Weights[:min(len(cfg.Weights), s.nodes)]
	}
	if s.changed("followers") {
		cfg.Followers = s.followers
	}
	if s.heights > 0 {
		cfg.Heights = s.heights
		cfg.MaxEvents = max(cfg.MaxEvents, s.heights*uint64(cfg.Nodes*cfg.Nodes)*200)
	}
	if s.changed("fault-time") {
		cfg.FaultTime = s.faultTime
	}
	if s.changed("fault-least") {
		cfg.FaultLeast = s.faultLeast
	}
	if s.changed("tx-every") {
		cfg.TxEvery = s.txEvery
	}
	if len(s.faults) > 0 {
		cfg.Faults = s.chosen
	}
	return cfg
}

func (s *simulation) runOne(ctx context.Context, w io.Writer, cfg sim.Config) error {
	cfg.Stopped = func() bool { return ctx.Err() != nil }
	if s.verbose {
		cfg.Log = func(line string) { _, _ = fmt.Fprintln(w, line) }
	}
	var res sim.Result
	var err error
	if s.minimise {
		cfg, res, err = s.runMinimised(w, cfg)
	} else {
		res, err = sim.Run(cfg)
	}
	if err != nil {
		return err
	}
	if err := cli.Render(w, s.output, res, func(w io.Writer, r sim.Result) { showRun(w, cfg, r) }); err != nil {
		return err
	}
	if n := len(res.Violations); n > 0 {
		return fmt.Errorf("seed %d broke a promise; see it again: %s", res.Seed, faults.Again(cfg))
	}
	return nil
}

// runMinimised reports each attempt, unless the output is JSON.
func (s *simulation) runMinimised(w io.Writer, cfg sim.Config) (sim.Config, sim.Result, error) {
	if s.output != "text" {
		w = io.Discard
	}
	tries := 0
	cfg, res, err := faults.Minimise(cfg, func(c sim.Config) (sim.Result, error) {
		tries++
		_, _ = fmt.Fprintf(w, "try %d: %d validators, %d followers, %d heights, %d ms at least, a transfer every %d ms, faults: %s\n", tries,
			c.Nodes, c.Followers, c.Heights, c.FaultLeast, c.TxEvery, cmp.Or(strings.Join(faults.Names(c.Faults), " "), faults.NoFault))
		c.Log = nil
		res, err := sim.Run(c)
		if err == nil {
			_, _ = fmt.Fprintf(w, "  %s\n", append(res.Violations, "keeps all promises")[0])
		}
		return res, err
	})
	if err == nil && len(res.Violations) == 0 {
		_, _ = fmt.Fprintf(w, "seed %d keeps all promises: there is nothing to minimise\n\n", cfg.Seed)
	}
	return cfg, res, err
}

func showRun(w io.Writer, cfg sim.Config, r sim.Result) {
	cli.Row(w, "seed", r.Seed)
	cli.Row(w, "profile", r.Profile)
	cli.Row(w, "nodes", fmt.Sprintf("%d validators, %d followers", r.Nodes, cfg.Followers))
	cli.Row(w, "faults", cmp.Or(strings.Join(r.Faults, " "), "none"))
	var fired []string
	for _, name := range slices.Sorted(maps.Keys(r.Fired)) {
		fired = append(fired, fmt.Sprintf("%s %d", name, r.Fired[name]))
	}
	cli.Row(w, "struck", cmp.Or(strings.Join(fired, ", "), "nothing"))
	if idle := slices.DeleteFunc(slices.Clone(r.Faults), func(name string) bool { return r.Fired[name] > 0 }); len(idle) > 0 {
		cli.Row(w, "never", strings.Join(idle, " ")+" (had no chance before the faulty part ended; --fault-least makes it longer)")
	}
	cli.Row(w, "heights", fmt.Sprintf("%d, of which %d needed a later round", r.Heights, r.Rounds))
	if wanted := cfg.Heights + cfg.CalmHeights; r.Heights < wanted {
		cli.Row(w, "", fmt.Sprintf("%d were wanted: the faulty part ended after %.0f s", wanted, float64(cfg.FaultTime)/1000))
	}
	cli.Row(w, "final", fmt.Sprintf("%d transactions, %d pieces of evidence", r.Transfers, r.Evidence))
	if r.Names.Sent > 0 {
		cli.Row(w, "names", describeNames(r.Names))
	}
	showRecoveries(w, r.Recoveries)
	cli.Row(w, "happened", fmt.Sprintf("%d crashes, %d messages, %d events", r.Crashes, r.Messages, r.Events))
	cli.Row(w, "time", fmt.Sprintf("%.1f s simulated in %.2f s: %.0f heights a second, %.0f times real time",
		r.SimSeconds, r.WallSeconds, float64(r.Heights)/max(r.WallSeconds, 1e-9), r.SimSeconds/max(r.WallSeconds, 1e-9)))
	cli.Row(w, "trace", r.TraceHash)
	for _, v := range r.Violations {
		cli.Row(w, "BROKEN", v)
	}
	if len(r.Violations) == 0 {
		cli.Row(w, "promises", "all kept")
	}
}

func describeNames(t sim.NameTotals) string {
	return fmt.Sprintf("%d rival transactions sent; %d single payments, %d deals of runs and %d cancellations final, %d of them with again",
		t.Sent, t.Singles, t.Deals, t.Cancellations, t.Again)
}

func showRecoveries(w io.Writer, t sim.RecoveryTotals) {
	if t == (sim.RecoveryTotals{}) {
		return
	}
	cli.Row(w, "recovered", fmt.Sprintf("%d times, %d after planning again; %d files were refused", t.Final, t.Replanned, t.Refused))
	cli.Row(w, "", fmt.Sprintf("%d carried a block, of which %d had been final only on lost nodes", t.Carried, t.Rescued))
	cli.Row(w, "", fmt.Sprintf("%d accepted a loss, of %d blocks in all", t.WithLoss, t.Lost))
}

type faultList struct {
	Profiles []faults.Profile `json:"profiles"`
	Faults   []sim.Fault      `json:"faults"`
}

func listFaults(w io.Writer, output string) error {
	return cli.Render(w, output, faultList{faults.Profiles, faults.All()}, func(w io.Writer, all faultList) {
		cli.Row(w, "PROFILE", "WHAT MAY GO WRONG")
		for _, p := range all.Profiles {
			cli.Row(w, p.Name, p.About)
		}
		cli.Row(w)
		cli.Row(w, "FAULT", "GROUP", "WHAT HAPPENS")
		for _, f := range all.Faults {
			cli.Row(w, f.Name, f.Group, f.About)
		}
	})
}
