package faults

import (
	"cmp"
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/sim/disk"
)

// owners recover the chain. While the faults last they are careless: they plan from few and stale reports, override
// what a plan would tell them, and adopt files in any order. Afterwards they follow the manual, and must succeed.
type owners struct {
	*disaster
	files []*recovery.List // all that they have planned
	heirs map[chain.Address]*sim.Node

	delay           uint64            // more milliseconds before their first plan
	unasked         *sim.Node         // whose report they do without; may be nil
	forger          *planForger       // nil: files are as planned
	beforeFirstFile func(n *sim.Node) // may be nil; the node does not run

	stale        []*recovery.Report // of an earlier plan
	offeredTo    map[*sim.Node]*recovery.List
	carefulPlans int
	plannedAt    uint64
}

const (
	// maxCarefulPlans is how often owners may have to plan after the faults. A node that lags finds out that it cannot
	// be a survivor only when it has caught up.
	maxCarefulPlans = 3
	// How long owners wait before they plan again: while a member is missing, and while all vote. Milliseconds.
	waitForMembers, waitForVotes = 8000, 600_000
)

func newOwners(d *disaster) *owners {
	o := &owners{disaster: d, heirs: map[chain.Address]*sim.Node{}, offeredTo: map[*sim.Node]*recovery.List{}}
	d.onStrike(func() {
		d.While(o.delay+d.lasting(50, 2000), o.actCarelessly)
		d.Always(1000, o.actCarefully)
	})
	return o
}

func (o *owners) offer(n *sim.Node, file *recovery.List) {
	isFirst := o.offeredTo[n] == nil
	o.offeredTo[n] = file
	wasUp := n.Up()
	n.Offer(file, o.lasting(1, 300))
	if isFirst && wasUp && o.Faulty && o.beforeFirstFile != nil {
		o.beforeFirstFile(n)
	}
}

func (o *owners) reports(nodes []*sim.Node) (reports []*recovery.Report) {
	for _, n := range nodes {
		if !n.Up() {
			continue
		}
		report, err := n.Replica.Report(len(o.heirs) > 0)
		if err != nil {
			o.ReportViolation("recovery: %s has no report: %v", n.Name, err)
			continue
		}
		reports = append(reports, report)
	}
	return reports
}

// plan drops the validators that are lost, and those that say that they cannot be survivors.
func (o *owners) plan(reports []*recovery.Report) (*recovery.List, error) {
	req := recovery.Request{Reason: "simulated", AcceptLoss: true, Skip: o.between(0, 3)}
	top := slices.MaxFunc(reports, func(a, b *recovery.Report) int { return cmp.Compare(a.Height, b.Height) })
	for _, v := range top.Validators {
		if heir := o.heirs[v.Address]; heir != nil && !o.isLost(heir) {
			req.Replace = append(req.Replace, recovery.Replacement{Lost: v.Address, Address: heir.Address(), Keys: heir.Keys()})
		} else if o.isLost(o.nodeOf(v.Address)) {
			req.Drop = append(req.Drop, v.Address)
		}
	}

	list, err := recovery.Plan(reports, req)
	if unaccounted, ok := errors.AsType[*recovery.UnaccountedError](err); ok {
		req.Drop = append(req.Drop, unaccounted.Validators...)
		return recovery.Plan(reports, req)
	}
	return list, err
}

func (o *owners) add(file *recovery.List) {
	r := file.Newest()
	o.Logf("owners plan %s: height %d, round %d, carried %t, %d members, loss %t, %d records",
		r.ID.Short(), r.Height, r.Round, r.Carried != nil, len(r.Members), r.AcceptLoss, len(file.All()))
	o.files = append(o.files, file)
}

// addHeirs starts new validators on copies of a database.
func (o *owners) addHeirs(image *disk.Disk, adopted *recovery.List, count int) {
	clear(o.heirs)
	for i := range count {
		heir, err := o.JoinWithCopy(image, adopted)
		if err != nil {
			o.ReportViolation("copy a database: %v", err)
			return
		}
		if !heir.Up() {
			heir.Lose()
			continue
		}
		if len(o.heirs) == 0 {
			o.anchor = heir
		}
		if set := heir.Replica.View().Set; i < set.Len() {
			o.heirs[set.At(i).Address] = heir
		}
	}
}

func (o *owners) actCarelessly() (pause uint64) {
	nodes := o.reachable()
	if len(nodes) == 0 {
		return never
	}
	if o.wantsPlan(nodes) {
		o.planCarelessly(nodes)
	}

	if len(o.files) > 0 {
		newest := o.files[len(o.files)-1]
		for _, n := range nodes {
			if o.offeredTo[n] != newest && o.chance(0.7) {
				o.offer(n, newest)
			}
		}
	}
	return o.lasting(100, 1500)
}

// wantsPlan reports whether careless owners plan now: soon after they see a problem, and sometimes without one.
func (o *owners) wantsPlan(nodes []*sim.Node) bool {
	if len(o.files) == 0 {
		return true
	}
	newest := o.files[len(o.files)-1].Newest()
	hasLostMember := slices.ContainsFunc(newest.Members, func(m chain.RecoveryValidator) bool {
		return o.isLost(o.nodeOf(m.Address))
	})
	isRefused := slices.ContainsFunc(nodes, func(n *sim.Node) bool { return n.Refusal != nil })
	if hasLostMember || isRefused {
		return o.chance(0.5)
	}
	return o.chance(0.08)
}

func (o *owners) planCarelessly(nodes []*sim.Node) {
	if o.chance(0.5) {
		asked := o.some(nodes)
		nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *sim.Node) bool { return !asked[n] })
	}
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *sim.Node) bool { return n == o.unasked })
	reports := o.reports(nodes)
	if len(o.stale) > 0 && o.chance(0.2) {
		reports = o.stale
	}
	if len(reports) == 0 {
		return
	}
	o.stale = reports

	for _, r := range reports { // they believe to know who is lost
		r.HasQuorum = false
		r.Online = slices.DeleteFunc(r.Online, func(v recovery.Online) bool { return o.isLost(o.nodeOf(v.Address)) })
		for _, n := range o.reachable() {
			r.Online = append(r.Online, recovery.Online{Address: n.Address()})
		}
	}
	file, err := o.plan(reports)
	if err != nil || !file.Newest().HasMember(o.anchor.Address()) {
		return
	}
	if o.forger != nil && o.chance(0.7) {
		file = o.forger.falsify(file)
	}
	o.add(file)
}

func (o *owners) actCarefully() (pause uint64) {
	const interval = 1500
	if o.Faulty {
		return interval
	}
	for _, z := range o.zones {
		z.reconnect()
		if z.cut {
			z.end()
		}
	}

	nodes := o.reachable()
	reports := o.reports(nodes)
	if len(reports) < len(nodes) || o.isPatient(nodes) {
		return interval
	}
	if highestOf(nodes).Height == 0 {
		o.findCopy()
		return interval
	}

	file, err := o.plan(reports)
	switch {
	case errors.Is(err, recovery.ErrNotHalted):
		o.joinRunningChain(nodes)
	case errors.Is(err, recovery.ErrNoMembers):
		highest := highestOf(nodes)
		o.addHeirs(highest.Image(), highest.Recoveries, 1)
	case err != nil:
		o.Logf("owners cannot plan: %v", err)
	default:
		o.adoptEverywhere(nodes, file)
	}
	return interval
}

func highestOf(nodes []*sim.Node) *sim.Node {
	return slices.MaxFunc(nodes, func(a, b *sim.Node) int { return cmp.Compare(a.Height, b.Height) })
}

// findCopy starts a node on the database of a lost one, when no other has a block.
func (o *owners) findCopy() {
	lost := highestOf(o.Nodes)
	if _, err := o.JoinWithCopy(lost.Image(), lost.Recoveries); err != nil {
		o.ReportViolation("copy a database: %v", err)
	}
}

// isPatient reports whether the recovery that nodes have adopted may still succeed.
func (o *owners) isPatient(nodes []*sim.Node) bool {
	if o.plannedAt == 0 {
		o.plannedAt = o.Now - waitForMembers/2 // they let the network settle
	}
	allVote := slices.ContainsFunc(nodes, func(n *sim.Node) bool {
		v := n.Replica.View()
		return v.Recovery != nil && len(v.Recovery.Waiting) == 0
	})
	hasSucceeded := o.carefulPlans > 0 && slices.ContainsFunc(nodes, func(n *sim.Node) bool {
		return n.Height >= o.files[len(o.files)-1].Newest().BlockHeight()
	})
	if allVote && o.carefulPlans > 0 {
		return o.Now < o.plannedAt+waitForVotes
	}
	return !hasSucceeded && o.Now < o.plannedAt+waitForMembers
}

func (o *owners) adoptEverywhere(nodes []*sim.Node, file *recovery.List) {
	o.add(file)
	o.plannedAt = o.Now
	o.carefulPlans++
	if o.carefulPlans > maxCarefulPlans {
		o.ReportViolation("liveness: the owners have planned %d times since the faults ended", o.carefulPlans)
	}
	for _, n := range nodes {
		o.offer(n, file)
	}
}

// joinRunningChain gives its records to the nodes that lack them. A node that cannot adopt them is lost.
func (o *owners) joinRunningChain(nodes []*sim.Node) {
	i := slices.IndexFunc(nodes, func(n *sim.Node) bool {
		v := n.Replica.View()
		return v.Recovery == nil && v.HasQuorumPresent()
	})
	if i < 0 {
		return
	}

	running := nodes[i].Recoveries
	for _, n := range nodes {
		hasRefused := n.Refusal != nil && o.offeredTo[n].Fingerprint() == running.Fingerprint()
		switch {
		case n.Recoveries.Fingerprint() == running.Fingerprint():
		case n.Recoveries.Includes(running) || hasRefused:
			n.Lose()
		default:
			o.offer(n, running)
		}
	}
}
