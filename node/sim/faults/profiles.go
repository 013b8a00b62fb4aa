package faults

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/sim"
)

// Profile is a kind of run.
type Profile struct {
	Name  string `json:"name"`  // a group of faults, chaos for all of them, or one without faults
	About string `json:"about"` // what may go wrong
	most  int    // faults that a seed draws
}

// Profiles lists all profiles.
var Profiles = []Profile{
	{"calm", "nothing goes wrong", 0},
	{"idle", "nothing goes wrong, and there are no transfers", 0},
	{networkGroup, "messages are lost, late, duplicated or damaged; links fail, and the network splits", 4},
	{clocksGroup, "clocks are wrong, jump or stop; processes are paused", 4},
	{disksGroup, "crashes at every operation, torn and lost writes, errors, full and slow disks", 4},
	{podsGroup, "pods move, restart, are absent for long, come back with old volumes or twice", 4},
	{stakeGroup, "stake moves and validators join while other things go wrong", 4},
	{peersGroup, "peers send false data to nodes that catch up", 4},
	{byzantineGroup, "less than a third of the stake attacks the others", 4},
	{assetsGroup, "thieves attack assets, approvals and tickets while other things go wrong", 3},
	{"chaos", "all of the above", 7},
	{recoveryGroup, "a third of the stake or more is permanently lost, and careless owners recover the chain", 0},
	{pairsGroup, "on a busy chain, two conditions at once: dead, frozen, slow, distant, returning, unoptimized", 0},
	{heldGroup, "crashes and full disks while a slow validator holds its votes back, and other things go wrong", 3},
	{sparesGroup, "validators die, return, trail and slow down; when a node says that one more may stop, one does", 0},
}

// FindProfile returns the profile of a name.
func FindProfile(name string) (Profile, error) {
	var names []string
	for _, p := range Profiles {
		if p.Name == name {
			return p, nil
		}
		names = append(names, p.Name)
	}
	return Profile{}, fmt.Errorf("there is no profile %q; there are %s", name, strings.Join(names, ", "))
}

func (p Profile) has(f sim.Fault) bool {
	hasOwnScenario := slices.Contains([]string{recoveryGroup, pairsGroup, heldGroup, sparesGroup}, f.Group)
	return f.Group == p.Name || (p.Name == "chaos" && !hasOwnScenario)
}

// isAdditional reports whether a fault is drawn in addition to those of a seed, and not among them.
func isAdditional(f sim.Fault) bool {
	return slices.Contains(Names(slices.Concat(relays, gossip)), f.Name)
}

func (p Profile) draw(r *rand.Rand) (out []sim.Fault) {
	from := slices.DeleteFunc(All(), func(f sim.Fault) bool { return !p.has(f) || isAdditional(f) })
	if len(from) == 0 || p.most == 0 {
		return nil
	}
	n := 1 + r.IntN(min(p.most, len(from)))
	for _, i := range r.Perm(len(from))[:n] {
		out = append(out, from[i])
	}
	return out
}

// source is the random source of one choice, so that overriding it does not change the others.
func source(seed uint64, what string) *rand.Rand {
	return sim.Stream(seed, "scenario "+what)
}

// Scenario is the run that follows from a profile and a seed. Everything in it may be changed.
func (p Profile) Scenario(seed uint64) sim.Config {
	switch p.Name {
	case recoveryGroup:
		return recoveryScenario(seed)
	case pairsGroup:
		return pairScenario(seed)
	case sparesGroup:
		return spareScenario(seed)
	}
	cfg := p.ScenarioBeforeVersion3(seed)
	planVersion3(&cfg)
	planVersion4(&cfg)
	return cfg
}

// ScenarioBeforeVersion3 is [Profile.Scenario] with a chain that ends with version 1 or 2.
func (p Profile) ScenarioBeforeVersion3(seed uint64) sim.Config {
	cfg := sim.Config{
		Seed: seed, Profile: p.Name,
		Nodes:   4 + source(seed, "nodes").IntN(4),
		Heights: 30, FaultTime: 120_000, CalmHeights: 5, MaxEvents: 4_000_000,
		TxEvery: sim.Between(source(seed, "load"), 20, 400),
	}
	params := rules(seed, &cfg)
	params.MinFee = source(seed, "fee").Uint64N(2) * 1000
	params.BlockReward = source(seed, "reward").Uint64N(2) * 7
	params.MaxIdle = sim.Between(source(seed, "idle"), 1000, 10_000)
	params.MaxTxs = []uint64{2, 20, 5000}[source(seed, "block").IntN(3)]
	cfg.Params = &params
	if source(seed, "late").IntN(3) == 0 {
		cfg.Followers = 1
	}
	if r := source(seed, "span"); r.IntN(4) == 0 { // few transfers, and time for what takes time
		cfg.FaultLeast, cfg.TxEvery = sim.Between(r, 15_000, 60_000), sim.Between(r, 300, 2000)
	}
	if r := source(seed, "weights"); r.IntN(3) == 0 { // one may be twenty times another, none has a third
		for range cfg.Nodes {
			cfg.Weights = append(cfg.Weights, sim.Between(r, 50_000, 1_000_000))
		}
		level(cfg.Weights)
	}
	cfg.Faults = p.draw(source(seed, "faults"))
	if p.has(relays[0]) && source(seed, "relays").IntN(5) == 0 {
		cfg.Faults = append(cfg.Faults, relays[0])
	}
	if r := source(seed, "gossip"); p.has(gossip[0]) && r.IntN(3) == 0 {
		cfg.Faults = append(cfg.Faults, gossip[r.IntN(len(gossip))])
	}
	if p.Name == assetsGroup {
		others := Profile{Name: "chaos", most: 3}.draw(source(seed, "other faults"))
		cfg.Faults = append(cfg.Faults, slices.DeleteFunc(others, ofAssets)...)
	}
	ofStake := func(f sim.Fault) bool { return f.Group == stakeGroup }
	if r := source(seed, "patience"); slices.ContainsFunc(cfg.Faults, ofStake) && r.IntN(4) > 0 { // stake is paid back after seconds, not blocks
		cfg.FaultLeast, cfg.TxEvery = sim.Between(r, 20_000, 60_000), sim.Between(r, 300, 2000)
	}
	switch p.Name {
	case "idle":
		cfg.TxEvery, params.MaxIdle, cfg.Heights, cfg.FaultTime, cfg.FaultLeast = 0, 60_000, 60, 0, 0
	case "calm":
		cfg.Heights, cfg.FaultTime, cfg.FaultLeast = 200, 0, 0
	case heldGroup:
		planHeldVotes(&cfg)
	}
	return cfg
}

// rules draws the protocol version and the rules of stake. In half of the runs all their periods are seconds.
func rules(seed uint64, cfg *sim.Config) chain.Params {
	r := source(seed, "rules")
	p := chain.DefaultParams()
	switch r.IntN(8) {
	case 0: // version 1 to the end
		p = chain.ParamsV1()
	case 1, 2:
		p = chain.ParamsV1()
		cfg.Upgrade, cfg.UpgradeWithin = sim.Between(r, 1, 25), []uint64{0, 5000, 60_000}[r.IntN(3)]
	default:
		p.Staking.MinStake = 1
		cfg.Authority = r.IntN(2) == 0
	}
	if r.IntN(2) == 0 {
		return p
	}
	p.SetDelay, p.EvidenceMaxAge = sim.Between(r, 2, 5), sim.Between(r, 2, 20)
	if p.Version() > 1 {
		p.Staking.Unbonding = sim.Between(r, 1, 8000)
		p.Staking.MinStake = []uint64{1, 40_000}[r.IntN(2)]
		p.Staking.CommissionPermille = []uint64{0, 100, 1000}[r.IntN(3)]
		p.Staking.AbsentLimit = []uint64{0, 1000, 1000, sim.Between(r, 1, 10)}[r.IntN(4)]
	}
	return p
}

func ofAssets(f sim.Fault) bool { return f.Group == assetsGroup }

// planVersion3 lets half of the runs, and all whose faults need it, begin with version 3 or upgrade to it.
func planVersion3(cfg *sim.Config) {
	r := source(cfg.Seed, "version 3")
	needed := slices.ContainsFunc(cfg.Faults, ofAssets)
	if !needed && r.IntN(2) == 0 {
		return
	}

	if cfg.Params.Version() == 1 {
		cfg.Upgrade = sim.Between(r, 1, 5)
	}
	cfg.Version3 = 1
	if r.IntN(2) == 0 {
		cfg.Version3 = sim.Between(r, 2, 15)
		cfg.UpgradeWithin = []uint64{0, 1000, 5000}[r.IntN(3)]
	}
	if needed { // assets must exist before they can be attacked
		cfg.FaultLeast = max(cfg.FaultLeast, 15_000)
		cfg.TxEvery = cfg.FaultLeast / sim.Between(r, 30, 80)
	}
}

// planVersion4 lets two thirds of the runs that reach version 3 begin with version 4, or switch to it later.
func planVersion4(cfg *sim.Config) {
	r := source(cfg.Seed, "version 4")
	if cfg.Version3 == 0 || r.IntN(3) == 0 {
		return
	}

	cfg.Version4 = cfg.Version3 + sim.Between(r, 1, 10)
	if cfg.Version3 == 1 && r.IntN(3) > 0 {
		cfg.Version4 = 1
	}
}

// level reduces the largest weight until no validator has a third.
func level(weights []uint64) {
	for {
		total, top := uint64(0), slices.Index(weights, slices.Max(weights))
		for _, w := range weights {
			total += w
		}
		if 3*weights[top] < total {
			return
		}
		weights[top] = (total - weights[top]) * 2 / 5
	}
}
