package faults

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/sim"
)

// Again is the command that repeats a run, with all that was changed since it was drawn.
func Again(cfg sim.Config) string {
	line := fmt.Sprintf("posnet sim --seed %d --profile %s --nodes %d --followers %d --heights %d --tx-every %d --fault-time %d --fault-least %d",
		cfg.Seed, cfg.Profile, cfg.Nodes, cfg.Followers, cfg.Heights, cfg.TxEvery, cfg.FaultTime, cfg.FaultLeast)
	return line + " --fault " + cmp.Or(strings.Join(Names(cfg.Faults), ","), NoFault) + " -v"
}

// Names lists the names of faults.
func Names(all []sim.Fault) (names []string) {
	for _, f := range all {
		names = append(names, f.Name)
	}
	return names
}

// NoFault stands for an empty list of faults.
const NoFault = "none"

// Minimise shrinks a scenario that breaks a promise to fewer faults, nodes, heights and transfers, as long as the same promise breaks. It
// calls run, such as [sim.Run], for every attempt, and returns the smallest scenario with its result.
func Minimise(cfg sim.Config, run func(sim.Config) (sim.Result, error)) (sim.Config, sim.Result, error) {
	best, err := run(cfg)
	if err != nil || len(best.Violations) == 0 {
		return cfg, best, err
	}
	kind := promise(best.Violations[0])
	for again := true; again; {
		again = false
		var steps []func(*sim.Config) bool // each reports false where nothing can be less
		for _, f := range cfg.Faults {
			steps = append(steps, func(c *sim.Config) bool {
				c.Faults = slices.DeleteFunc(c.Faults, func(g sim.Fault) bool { return g.Name == f.Name })
				return true
			})
		}
		steps = append(steps,
			func(c *sim.Config) bool { c.Followers--; return c.Followers >= 0 },
			func(c *sim.Config) bool {
				c.Nodes--
				c.Weights = c.Weights[:min(len(c.Weights), c.Nodes)]
				return c.Nodes > 0
			},
			func(c *sim.Config) bool { c.FaultLeast = 0; return cfg.FaultLeast > 0 },
			func(c *sim.Config) bool { c.FaultLeast /= 2; return cfg.FaultLeast > 0 },
			func(c *sim.Config) bool { c.Heights /= 2; return c.Heights > 0 },
			func(c *sim.Config) bool { c.TxEvery = 0; return cfg.TxEvery > 0 },
		)
		for _, step := range steps {
			next := cfg
			next.Faults = slices.Clone(cfg.Faults)
			if !step(&next) {
				continue
			}
			res, err := run(next)
			if err != nil {
				return cfg, best, err
			}
			if len(res.Violations) > 0 && promise(res.Violations[0]) == kind {
				cfg, best, again = next, res, true
			}
		}
	}
	return cfg, best, nil
}

// promise is which promise a violation is about: the word before its colon.
func promise(violation string) string {
	word, _, found := strings.Cut(violation, ":")
	if !found || strings.Contains(word, " ") {
		return "node" // about one node
	}
	return word
}
