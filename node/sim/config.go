package sim

import (
	"errors"
	"math/rand/v2"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
)

// Config describes a run. The same Config always gives the same run.
type Config struct {
	Seed    uint64
	Profile string // name of the set of faults, for reports
	Nodes   int    // validators, from 1
	Weights []uint64
	// Followers are nodes without stake, which start late and catch up.
	Followers int
	// Heights every honest node decides with faults; then the recovery phase begins.
	Heights uint64
	// FaultTime in milliseconds ends the faults even if Heights are not decided; 0: never.
	FaultTime uint64
	// FaultLeast in milliseconds is how long the faults last at least: a busy chain decides Heights within a second, and some faults need
	// longer.
	FaultLeast uint64
	// CalmHeights every honest node decides after the faults, within limits of time and rounds.
	CalmHeights uint64
	Faults      []Fault
	// TxEvery is the mean time between two transfers in milliseconds; 0: none.
	TxEvery uint64
	// Link is how long every message between two nodes takes, in milliseconds; 0: 1 to 5, as the seed decides. Faults that
	// delay messages add to it.
	Link uint64
	// MaxEvents ends a run that makes no progress; 0: 50 million.
	MaxEvents uint64
	// Params of the chain; nil: [chain.DefaultParams] without a fee.
	Params *chain.Params
	// Upgrade is the height from which the nodes of a chain of version 1 request version 2; 0: never. Each learns of it within UpgradeWithin
	// milliseconds, and all before the faults end.
	Upgrade, UpgradeWithin uint64
	// Version3 is the height from which nodes that have version 2 request version 3; 0: never. UpgradeWithin applies.
	// Traders then send its kinds of transaction, one for each transfer on average.
	Version3 uint64
	// Version4 is the height from which the nodes of a chain of version 3 request version 4; 0: never. It needs Version3. With 1,
	// a genesis of version 2 asks for version 4 in block 1. Rival programs then pay the same bills through different nodes.
	Version4 uint64
	// Authority lets the first of the clients decide alone.
	Authority bool
	// Log, when set, is called with a line for each event.
	Log func(line string)
	// Stopped, when set, is polled to end early, with [ErrStopped].
	Stopped func() bool
	// Released, when set, is called with every frame before it leaves a process.
	Released func(n *Node, kind byte, payload []byte)
	// Decided, when set, is called when a block is final and durable on a node.
	Decided func(*Node, replica.FinalBlock)
	// Contradicted, when set, is called when a node has found evidence.
	Contradicted func(*Node, *chain.Evidence)
	// Begin, when set, is called before the first event. It may plan further checks.
	Begin func(*Simulation)
	// End, when set, is called when the run is over.
	End func(*Simulation)
	// OutOfBounds allows a third of the stake or more to be faulty, for runs that test the consequences.
	OutOfBounds bool
}

// ErrStopped is the error of a run that [Config].Stopped ended.
var ErrStopped = errors.New("stopped")

// defaultMaxEvents is far more than an honest run of some thousand heights has.
const defaultMaxEvents = 50_000_000

// Fault is one thing that goes wrong.
type Fault struct {
	Name  string `json:"name"`            // in kebab-case
	Group string `json:"group,omitempty"` // what is affected
	About string `json:"about"`           // what happens, for people
	// Plan is called once, before the first event. It sets hooks and plans events. All its choices come from r, so that they do not
	// depend on other faults.
	Plan func(s *Simulation, r *rand.Rand) `json:"-"`
}

// Result is the outcome of a run.
type Result struct {
	Seed     uint64   `json:"seed"`
	Profile  string   `json:"profile"`
	Nodes    int      `json:"nodes"`
	Faults   []string `json:"faults"`
	Rounds   uint64   `json:"rounds"` // heights decided in a round above 0
	Messages uint64   `json:"messages"`
	Totals
	TraceHash  string   `json:"traceHash"`
	Version    uint64   `json:"version"` // of the protocol, in the end
	Violations []string `json:"violations"`
}

// Totals are the figures of a run that add up over several.
type Totals struct {
	Heights     uint64         `json:"heights"`   // decided by every honest node
	Transfers   uint64         `json:"transfers"` // final
	Crashes     int            `json:"crashes"`
	Events      uint64         `json:"events"`
	Evidence    int            `json:"evidence"`
	Kinds       map[string]int `json:"kinds"`    // final transactions by kind
	Unbonded    int            `json:"unbonded"` // how often stake that left was paid
	Recoveries  RecoveryTotals `json:"recoveries"`
	Names       NameTotals     `json:"names"`
	SimSeconds  float64        `json:"simSeconds"`
	WallSeconds float64        `json:"wallSeconds"`
	Fired       map[string]int `json:"fired"` // how often each fault was injected
}
