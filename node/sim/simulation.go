package sim

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger/reference"
	"github.com/posnet/posnet/node/replica"
)

// Simulation is one run: the nodes, their network, the faults and the checkers. Faults use what it exports.
type Simulation struct {
	*timeline

	// Faults only read these.
	Genesis     *chain.Genesis
	GenesisHash chain.Hash
	Nodes       []*Node           // validators, then followers, then twins
	Reference   *reference.Ledger // the state after the last block that an honest node has decided
	Faulty      bool              // the faults still last
	Paid        *chain.Tx         // the last final payment whose name owns all its invoices, or nil

	// Shared is for faults that work together. It is nil until one of them sets it.
	Shared any

	cfg                      Config
	byName                   map[string]*Node
	signatures               *keys.SignatureCache
	filters                  []func(*Message)
	fetches                  []func(*Fetch)
	gossips                  []func(*Gossip)
	finals                   []func(replica.FinalBlock)
	history                  *history // nil unless the run may lose its quorum
	load                     *load
	lottery                  lottery
	slots                    map[slot]chain.Hash   // what honest keys have signed
	blocks                   map[uint64]chain.Hash // decided by honest nodes, of the latest heights
	broken                   bool                  // a run ends at the first broken promise
	faultyStake              uint64                // that counts as Byzantine
	recoveryFrom, roundLimit uint64                // heights from this one on may need no more rounds than that
	result                   Result
	mentions                 map[string]*mention // by fault, for the log
	recent                   []string            // the last messages, for the log

	traders      [Traders]keys.PrivateKey
	paidAt       map[string]uint64 // the height of each final order of a trader, by its memo
	version2From uint64            // the first height of version 2; 0: none is decided
	audit        *reference.Audit  // of the blocks in Reference
}

// Run simulates a network: first with faults, until every honest node has decided cfg.Heights blocks, then without, for
// cfg.CalmHeights more. The error is of the simulation itself; broken promises are in the result.
func Run(cfg Config) (result Result, err error) {
	s := &Simulation{
		timeline: &timeline{Now: epoch, random: Stream(cfg.Seed, "world"), trace: sha256.New(), events: map[uint64][]func(){}},
		cfg:      cfg, byName: map[string]*Node{}, signatures: keys.NewSignatureCache(1 << 14), Faulty: true,
		blocks: map[uint64]chain.Hash{}, mentions: map[string]*mention{}, slots: map[slot]chain.Hash{}, lottery: lottery{won: map[chain.Address]share{}},
		paidAt: map[string]uint64{}, audit: reference.NewAudit(),
		result: Result{Seed: cfg.Seed, Profile: cfg.Profile, Nodes: cfg.Nodes, Totals: Totals{Fired: map[string]int{}, Kinds: map[string]int{}}, Faults: []string{}, Violations: []string{}},
	}
	began := time.Now()
	defer func() {
		if fault := recover(); fault != nil {
			s.ReportViolation("panic: %v\n%s", fault, debug.Stack())
			result = s.result
			return // the locks of the nodes may still be held
		}
		for _, n := range s.Nodes {
			if n.up {
				n.release()
			}
		}
	}()
	if err := s.build(); err != nil {
		return s.result, err
	}
	for _, f := range cfg.Faults {
		s.result.Faults = append(s.result.Faults, f.Name)
		f.Plan(s, Stream(cfg.Seed, f.Name))
	}
	if cfg.Begin != nil {
		cfg.Begin(s)
	}
	s.load = newLoad(s)
	s.openMarket()
	s.openBilling()
	for _, n := range slices.Clone(s.Nodes) {
		if n.wait > 0 { // a follower
			n.After(n.wait, func() { n.wait = 0; n.restart() })
		} else {
			n.restart()
		}
	}
	if err := s.faultPhase(); err != nil {
		return s.result, err
	}
	if err := s.recoveryPhase(); err != nil {
		return s.result, err
	}
	s.lottery.checkShares(s)
	s.checkFinalState()
	if cfg.End != nil {
		cfg.End(s)
	}
	r := &s.result
	r.Heights, r.Events = s.lowest(), s.count
	r.SimSeconds, r.WallSeconds = float64(s.Now-epoch)/1000, time.Since(began).Seconds()
	r.TraceHash = fmt.Sprintf("%x", s.trace.Sum(nil))
	return *r, nil
}

func (s *Simulation) faultPhase() error {
	err := s.runWhile(func() bool {
		elapsed := s.Now - epoch
		return (s.lowest() < s.cfg.Heights || elapsed < s.cfg.FaultLeast) && (s.cfg.FaultTime == 0 || elapsed <= s.cfg.FaultTime)
	})
	if err != nil {
		return err
	}
	s.Logf("the faults end") // everything works from now on, except Byzantine nodes
	s.Faulty = false
	for _, n := range s.Nodes {
		n.heal()
	}
	return nil
}

// runWhile lets events happen while a condition holds, and no promise is broken.
func (s *Simulation) runWhile(more func() bool) error {
	for !s.broken && more() {
		if len(s.instants) == 0 {
			return fmt.Errorf("nothing is left to happen at height %d", s.lowest())
		}
		s.step()
		if s.cfg.Stopped != nil && s.count%1024 == 0 && s.cfg.Stopped() {
			return fmt.Errorf("%w at height %d, after %d simulated seconds and %d events", ErrStopped, s.lowest(), (s.Now-epoch)/1000, s.count)
		}
		if s.count > cmp.Or(s.cfg.MaxEvents, defaultMaxEvents) {
			s.ReportViolation("liveness: after %d events and %d simulated seconds the slowest node is at height %d", s.count, (s.Now-epoch)/1000, s.lowest())
		}
	}
	return nil
}

const (
	// recoveryTime is the least time limit of the first block after the faults, in milliseconds: restarts, discovery, catch-up, and the
	// timeout of one round.
	recoveryTime = 60_000
	// recoveryRounds is how many rounds a height may then need, besides those that faulty forgers waste.
	recoveryRounds = 4
	// recoveryTimeOfOwners is added to the limit in a run that loses its quorum, in milliseconds.
	recoveryTimeOfOwners = 1_800_000
)

// recoveryPhase checks that the network recovers: every honest node decides CalmHeights more, in few rounds.
func (s *Simulation) recoveryPhase() error {
	if s.broken || s.cfg.CalmHeights == 0 || s.cfg.OutOfBounds {
		return nil
	}
	began, from, round := s.Now, uint64(0), uint64(0)
	for _, n := range s.Nodes {
		if !n.Gone {
			from = max(from, n.Height)
		}
		if n.Up() {
			round = max(round, n.Replica.View().Round)
		}
	}
	// Timeouts grow with each round, and the current round may last until its timeout.
	p := &s.Genesis.Params
	limit := recoveryTime + 2*(p.ProposeTimeout+p.PrevoteTimeout+p.PrecommitTimeout+(round+8)*(p.ProposeTimeoutStep+p.PrevoteTimeoutStep+p.PrecommitTimeoutStep))*recoveryRounds
	limit += s.cfg.CalmHeights * (p.MaxIdle + 10_000)
	s.recoveryFrom, s.roundLimit = from+2, round+recoveryRounds
	for _, n := range s.Validators() {
		if n.distrusted {
			s.roundLimit++ // it may waste one
		}
	}
	if s.history != nil { // owners may still have to plan, and members begin in a high round
		s.recoveryFrom, limit = 0, limit+recoveryTimeOfOwners
	}
	behind := func() bool { return s.lowest() < from+s.cfg.CalmHeights }
	err := s.runWhile(func() bool { return behind() && s.Now-began <= limit })
	if err == nil && !s.broken && behind() {
		s.ReportViolation("liveness: %d s after the faults ended the slowest node is at height %d, not at %d", (s.Now-began)/1000, s.lowest(), from+s.cfg.CalmHeights)
	}
	return err
}

// Validators are the nodes with stake in the genesis, without duplicates.
func (s *Simulation) Validators() []*Node { return s.Nodes[:s.cfg.Nodes] }

// EndFaultsWithin shortens the faults, so that they last at most some more milliseconds.
func (s *Simulation) EndFaultsWithin(ms uint64) {
	end := s.Now - epoch + ms
	s.cfg.FaultTime = min(cmp.Or(s.cfg.FaultTime, end), end)
}

// Stream is the random source of a part of this run.
func (s *Simulation) Stream(name string) *rand.Rand { return Stream(s.cfg.Seed, name) }

// Injected counts an injection of a fault.
func (s *Simulation) Injected(f Fault) {
	s.result.Fired[f.Name]++
	if s.cfg.Log != nil {
		s.logFault(f)
	}
}

// OnSend calls see with every message, which it may change, until the faults end.
func (s *Simulation) OnSend(see func(*Message)) {
	s.OnSendAlways(func(m *Message) {
		if s.Faulty {
			see(m)
		}
	})
}

// OnSendAlways is [Simulation.OnSend] to the end of the run, for Byzantine nodes.
func (s *Simulation) OnSendAlways(see func(*Message)) { s.filters = append(s.filters, see) }

// OnFetch calls see with every response to a node that catches up.
func (s *Simulation) OnFetch(see func(*Fetch)) { s.fetches = append(s.fetches, see) }

// Later is After, unless the faults have ended by then.
func (s *Simulation) Later(ms uint64, fn func()) {
	s.After(ms, func() {
		if s.Faulty {
			fn()
		}
	})
}

// While calls fn repeatedly while the faults last. The first pause is given, and fn returns the next; milliseconds.
func (s *Simulation) While(pause uint64, fn func() uint64) {
	s.Later(pause, func() { s.While(max(1, fn()), fn) })
}

// Always is [Simulation.While] to the end of the run.
func (s *Simulation) Always(pause uint64, fn func() uint64) {
	s.After(pause, func() { s.Always(max(1, fn()), fn) })
}

// lowest is the height that every honest node has decided.
func (s *Simulation) lowest() uint64 {
	low := ^uint64(0)
	for _, n := range s.Nodes {
		if n.promised() {
			low = min(low, n.Height)
		}
	}
	return low
}

// ReportViolation records a broken promise; the run ends.
func (s *Simulation) ReportViolation(format string, args ...any) {
	v := fmt.Sprintf(format, args...)
	s.broken = !s.cfg.OutOfBounds // such a run is about what follows
	if len(s.result.Violations) < 20 {
		s.result.Violations = append(s.result.Violations, v)
	}
	s.logRecent()
	s.Logf("VIOLATION %s", v)
}

// Logf writes a line to the log, if there is one.
func (s *Simulation) Logf(format string, args ...any) {
	if s.cfg.Log != nil {
		s.cfg.Log(fmt.Sprintf("%10.3fs  ", float64(s.Now-epoch)/1000) + fmt.Sprintf(format, args...))
	}
}
