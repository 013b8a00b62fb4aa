package simulate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/faults"
)

type campaign struct {
	First   uint64 `json:"firstSeed"`
	Seeds   uint64 `json:"seeds"` // that ran
	Profile string `json:"profile"`
	sim.Totals
	Versions map[uint64]int `json:"versions"` // runs by the version of the protocol they ended with
	RunsWith map[string]int `json:"runs"`     // runs in which it was injected, by fault
	Drawn    map[string]int `json:"drawn"`    // runs that could inject it, by fault
	Quiet    int            `json:"quiet"`    // runs with faults of which none was injected
	Failed   []failedSeed   `json:"failed"`
}

type failedSeed struct {
	Seed       uint64   `json:"seed"`
	Profile    string   `json:"profile"`
	Violations []string `json:"violations"`
	Again      string   `json:"again"`
}

// maxFailed is how many failing seeds end a campaign.
const maxFailed = 20

// runMany runs --seeds seeds on --jobs workers.
func (s *simulation) runMany(cmd *cobra.Command) error {
	began := time.Now()
	c := &campaign{First: s.seed, Profile: s.profile, RunsWith: map[string]int{}, Drawn: map[string]int{}, Versions: map[uint64]int{}, Failed: []failedSeed{}}
	c.Fired, c.Kinds = map[string]int{}, map[string]int{}
	err := s.runAll(cmd.Context(), c, cmd.ErrOrStderr())
	c.WallSeconds = time.Since(began).Seconds()
	err = cmp.Or(cli.Render(cmd.OutOrStdout(), s.output, c, showCampaign), err)
	switch {
	case err != nil:
		return err
	case len(c.Failed) > 0:
		return fmt.Errorf("%d of %d seeds broke a promise", len(c.Failed), c.Seeds)
	case cmd.Context().Err() != nil:
		return fmt.Errorf("stopped after %d of %d seeds", c.Seeds, s.seeds)
	}
	return nil
}

func (s *simulation) runAll(ctx context.Context, c *campaign, progress io.Writer) error {
	var enough atomic.Bool
	var mu sync.Mutex // guards c and reported
	reported := time.Now()
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(s.jobs)
	for seed := s.seed; seed < s.seed+s.seeds && ctx.Err() == nil && !enough.Load(); seed++ {
		workers.Go(func() error {
			cfg := s.scenario(seed)
			cfg.Stopped = func() bool { return ctx.Err() != nil }
			res, err := sim.Run(cfg)
			if errors.Is(err, sim.ErrStopped) {
				return nil
			}
			if err != nil {
				return fmt.Errorf("seed %d: %w", seed, err)
			}
			mu.Lock()
			defer mu.Unlock()
			c.add(cfg, res)
			enough.Store(len(c.Failed) >= maxFailed)
			if len(res.Violations) > 0 { // at once, since a campaign may run for hours
				_, _ = fmt.Fprintf(progress, "seed %d: %s\n  %s\n", seed, res.Violations[0], faults.Again(cfg))
			}
			if time.Since(reported) > 5*time.Second {
				reported = time.Now()
				_, _ = fmt.Fprintf(progress, "%d of %d seeds, %d heights, %d broken\n", c.Seeds, s.seeds, c.Heights, len(c.Failed))
			}
			return nil
		})
	}
	return workers.Wait()
}

func (c *campaign) add(cfg sim.Config, r sim.Result) {
	c.Seeds++
	c.Heights += r.Heights
	c.Transfers += r.Transfers
	c.Crashes += r.Crashes
	c.Events += r.Events
	c.Evidence += r.Evidence
	c.SimSeconds += r.SimSeconds
	c.Unbonded += r.Unbonded
	c.Recoveries.Add(r.Recoveries)
	c.Names.Add(r.Names)
	c.Versions[r.Version]++
	for kind, n := range r.Kinds {
		c.Kinds[kind] += n
	}
	for name, n := range r.Fired {
		c.Fired[name] += n
		c.RunsWith[name]++
	}
	for _, name := range r.Faults {
		c.Drawn[name]++
	}
	if len(r.Faults) > 0 && len(r.Fired) == 0 {
		c.Quiet++
	}
	if len(r.Violations) > 0 {
		c.Failed = append(c.Failed, failedSeed{r.Seed, r.Profile, r.Violations, faults.Again(cfg)})
	}
}

func showCampaign(w io.Writer, c *campaign) {
	cli.Row(w, "FAULT", "GROUP", "DRAWN", "STRUCK IN", "STROKES")
	drawn, never := 0, []string{}
	for _, f := range faults.All() {
		name := f.Name
		if c.Drawn[name] == 0 {
			continue
		}
		cli.Row(w, name, f.Group, c.Drawn[name], c.RunsWith[name], c.Fired[name])
		drawn++
		if c.RunsWith[name] == 0 {
			never = append(never, name)
		}
	}
	cli.Row(w)
	cli.Row(w, "profile", c.Profile)
	cli.Row(w, "seeds", fmt.Sprintf("%d from %d", c.Seeds, c.First))
	cli.Row(w, "faults", fmt.Sprintf("%d of %d were drawn, %d of these never struck%s; %d worlds had faults and none struck", drawn, len(faults.All()),
		len(never), strings.Join(append([]string{""}, never...), " "), c.Quiet))
	cli.Row(w, "heights", c.Heights)
	cli.Row(w, "final", fmt.Sprintf("%d transactions, %d pieces of evidence", c.Transfers, c.Evidence))
	cli.Row(w, "stake", fmt.Sprintf("%d times staked, %d adjusted, %d paid back; %d registered, %d entered, %d decisions and votes; %d chains ended with version 1",
		c.Kinds["stake"], c.Kinds["adjust"], c.Unbonded, c.Kinds["register"], c.Kinds["enter"], c.Kinds["decide"], c.Versions[1]))
	cli.Row(w, "assets", fmt.Sprintf("%d issued, %d deals, %d changes of keys, %d freezes, %d takes; %d chains ended with version 3",
		c.Kinds["issue"], c.Kinds["deal"], c.Kinds["keys"], c.Kinds["freeze"], c.Kinds["take"], c.Versions[3]))
	cli.Row(w, "names", fmt.Sprintf("%s; %d chains ended with version 4", describeNames(c.Names), c.Versions[4]))
	showRecoveries(w, c.Recoveries)
	cli.Row(w, "happened", fmt.Sprintf("%d crashes, %d events", c.Crashes, c.Events))
	cli.Row(w, "time", fmt.Sprintf("%.0f s simulated in %.0f s", c.SimSeconds, c.WallSeconds))
	for _, f := range c.Failed {
		cli.Row(w, "BROKEN", fmt.Sprintf("seed %d (%s): %s", f.Seed, f.Profile, f.Violations[0]))
		cli.Row(w, "", f.Again)
	}
	if len(c.Failed) == 0 {
		cli.Row(w, "promises", "all kept")
	}
}
