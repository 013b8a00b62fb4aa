package replica_test

import (
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
)

// outage is a cluster whose machines stop, restart and catch up. Only those with the same recovery are connected.
type outage struct {
	*cluster
	t     *testing.T
	sites []*site // the forger of block 2 is the last
	time  time.Duration

	// withhold reports whether a frame is lost. vote is zero for other kinds. It may be nil.
	withhold func(to *site, kind byte, vote chain.Vote) bool
}

// site is a machine of an outage.
type site struct {
	*member
	outage  *outage
	index   int // of its keys
	disk    *vfs.MemFS
	cfg     replica.Config
	running bool
	adopted chain.Hash
}

// newOutage starts validators with equal stakes, and lets them decide block 1. A block needs two transactions.
func newOutage(t *testing.T, validators int) *outage {
	t.Helper()
	params := chain.DefaultParams()
	params.MinTxs = 2
	founded := newCluster(t, params, validators, 2)

	o := &outage{cluster: &cluster{tb: t, genesis: founded.genesis, payers: founded.payers}, t: t}
	for i := range validators {
		m := &member{cluster: o.cluster, name: strconv.Itoa(i), peer: clusterKey(forPeer, i).Public(), received: map[byte]int{}}
		s := &site{member: m, outage: o, index: i}
		o.sites = append(o.sites, s)
		s.empty()
		s.start()
		t.Cleanup(s.stop)
	}
	o.pay()
	o.reach(1)

	forger := o.forger()
	i := slices.IndexFunc(o.sites, func(s *site) bool { return s.member == forger })
	o.sites = slices.Concat(o.sites[i+1:], o.sites[:i+1])
	return o
}

// empty gives a site a new disk with its keys.
func (s *site) empty() {
	s.disk = vfs.NewMem()
	s.outage.must(signer.Create(s.disk, keep, clusterKey(forConsensus, s.index), clusterKey(forVRF, s.index)))
}

func (s *site) open() {
	o := s.outage
	own, err := signer.Open(s.disk, keep)
	o.must(err)
	db, err := store.Open(s.disk, "db", store.Options{
		Genesis: o.genesis.Hash(), MemTableBytes: 256 << 10, CacheBytes: 1 << 20, TreeCacheBytes: 1 << 20,
	})
	o.must(err)

	s.cfg = replica.Config{
		Genesis: o.genesis, Self: s.address(), Key: own.ConsensusPublic(), Peer: s.peer, Signer: own, Store: db,
		FS: s.disk, WALDir: "wal", Signatures: known, Upgrade: noUpgrade, Ports: s.links(), Observer: s.observer(),
		Logger: slog.New(slog.DiscardHandler),
	}
	s.cfg.Observer.Halted = func(string, string) {}
}

func (s *site) close() { s.outage.must(errors.Join(s.cfg.Signer.Close(), s.cfg.Store.Close())) }

func (s *site) start() {
	o := s.outage
	s.open()
	s.clock = o.time
	var err error
	s.Replica, err = replica.Open(s.cfg)
	o.must(err)

	s.running, s.adopted = true, s.View().Recoveries.Fingerprint()
	o.members = append(o.members, s.member)
	s.tick()
	for _, other := range o.sites {
		if s.reaches(other) {
			s.PeerUp(other.name)
			other.PeerUp(s.name)
		}
	}
}

func (s *site) stop() {
	if !s.running {
		return
	}
	o := s.outage
	s.running = false
	o.members = slices.DeleteFunc(o.members, func(m *member) bool { return m == s.member })
	o.events = slices.DeleteFunc(o.events, func(e event) bool { return e.on == s.member })
	o.must(s.Close())
	s.close()
}

// restart loses some directories of the disk.
func (s *site) restart(losing ...string) {
	s.stop()
	for _, dir := range losing {
		s.outage.must(s.disk.RemoveAll(dir))
	}
	s.start()
}

// offer restarts a site with a recovery file.
func (s *site) offer(list *recovery.List) error {
	s.stop()
	s.open()
	err := replica.Adopt(s.cfg, list)
	s.close()
	s.start()
	return err
}

func (s *site) address() chain.Address { return clusterKey(forAccount, s.index).Public() }

func (s *site) reaches(to *site) bool { return to != s && to.running && to.adopted == s.adopted }

func (s *site) links() replica.Ports {
	o := s.outage
	named := func(peer string) *site {
		return o.sites[slices.IndexFunc(o.sites, func(other *site) bool { return other.name == peer })]
	}

	ports := s.ports()
	ports.Send = func(peer string, kind byte, payload []byte) { s.sendTo(named(peer), kind, payload) }
	ports.Broadcast = func(kind byte, payload []byte) {
		for _, to := range o.sites {
			s.sendTo(to, kind, payload)
		}
	}
	ports.BroadcastSeal = func(_, proposal []byte) { ports.Broadcast(replica.FrameProposal, proposal) }
	return ports
}

func (s *site) sendTo(to *site, kind byte, payload []byte) {
	o := s.outage
	if !s.reaches(to) || kind == replica.FrameDraft {
		return
	}
	var vote chain.SignedVote
	if kind == replica.FrameVote {
		o.must(chain.Decode(payload, &vote, 1024))
	}
	if o.withhold == nil || !o.withhold(to, kind, vote.Vote) {
		s.send(to.member, kind, payload)
		if _, isClaim := replica.ClaimedHeight(kind, payload); isClaim {
			o.schedule(to.member, s.now()+clusterLink, func() { to.fetch(s) })
		}
	}
}

// fetch applies the next block, if a peer has it.
func (s *site) fetch(from *site) {
	next := s.View().Height + 1
	if !s.reaches(from) || from.View().Height < next {
		return
	}
	block, err := from.cfg.Store.Block(next)
	s.outage.must(err)
	certificate, err := from.cfg.Store.Certificate(next)
	s.outage.must(err)
	s.outage.must(s.ApplyCertified(block, certificate))
}

func (s *site) report() *recovery.Report {
	report, err := s.Report(true)
	s.outage.must(err)
	return report
}

func (s *site) hasPrecommitted(height, round uint64) bool {
	return s.cfg.Signer.State().Compare(signer.Slot{Height: height, Round: round, Kind: signer.Precommit}) >= 0
}

func (o *outage) until(done func() bool) {
	o.t.Helper()
	o.runUntil(done)
	o.time = o.events[0].at
}

// idle lets more time pass than a validator counts as online.
func (o *outage) idle() {
	end := o.time + 2*replica.PresenceWindow*time.Millisecond
	o.until(func() bool { return o.events[0].at > end })
}

func (o *outage) pay() { o.admit(0, 2) }

// reach runs until every running site has a height, and checks that all sites have decided the same blocks.
func (o *outage) reach(height uint64) {
	o.t.Helper()
	o.until(func() bool { return o.all(func(m *member) bool { return m.View().Height >= height }) })

	final := map[uint64]chain.Hash{}
	for _, s := range o.sites {
		for _, d := range s.decided {
			at := d.Block.Header.Height
			if other, ok := final[at]; ok && other != d.Hash {
				o.t.Fatalf("the blocks %s and %s are both final at height %d", other.Short(), d.Hash.Short(), at)
			}
			final[at] = d.Hash
		}
	}
}

// decideOnlyAt runs until a height is final at one site, which then stops. The others have not seen its precommits.
func (o *outage) decideOnlyAt(s *site, height uint64) {
	o.t.Helper()
	before := o.withhold
	o.withhold = func(to *site, kind byte, vote chain.Vote) bool {
		hidden := to != s && vote.Kind == chain.Precommit && vote.Height == height
		return hidden || before != nil && before(to, kind, vote)
	}
	o.until(func() bool { return s.View().Height == height })
	s.stop()
	o.withhold = nil
}

// plan makes a recovery from the reports of the running sites. It drops the others, and those that report to be lost.
func (o *outage) plan() *recovery.List {
	o.t.Helper()
	o.idle()
	var reports []*recovery.Report
	req := recovery.Request{Reason: "a zone has burnt down"}
	for _, s := range o.sites {
		if s.running {
			reports = append(reports, s.report())
		}
		if !s.running || s.report().Lost != "" {
			req.Drop = append(req.Drop, s.address())
		}
	}
	list, err := recovery.Plan(reports, req)
	o.must(err)
	return list
}

// altered returns a list whose newest record is changed.
func (o *outage) altered(list *recovery.List, change func(*chain.Recovery)) *recovery.List {
	o.t.Helper()
	records := list.Records()
	newest := &records[len(records)-1]
	newest.Members = slices.Clone(newest.Members)
	change(newest)
	newest.EmptyUntil = newest.BlockHeight()

	list, err := recovery.NewList(records)
	o.must(err)
	return list
}

// adopt lets every running site adopt a list.
func (o *outage) adopt(list *recovery.List) {
	o.t.Helper()
	for _, s := range o.sites {
		if s.running {
			o.must(s.offer(list))
		}
	}
}

// finish adopts a list, and runs until its block and one with payments are final.
func (o *outage) finish(list *recovery.List) {
	o.t.Helper()
	o.adopt(list)
	height := list.Newest().BlockHeight()
	o.reach(height)
	o.pay()
	o.reach(height + 1)
}

// wantRefusal checks that a site refuses a list, and keeps what it had.
func (s *site) wantRefusal(list *recovery.List, cause string) {
	t := s.outage.t
	t.Helper()
	adopted, tip, signed := s.adopted, s.View().Hash, s.cfg.Signer.State()

	for _, err := range []error{s.CheckAdoption(list), s.offer(list)} {
		if !errors.Is(err, replica.ErrRecoveryRefused) || !strings.Contains(err.Error(), cause) {
			t.Fatalf("got %v, want a refusal with %q", err, cause)
		}
	}
	if s.adopted != adopted || s.View().Hash != tip || s.cfg.Signer.State() != signed {
		t.Error("the refusal has changed the node")
	}
}

// wantWaiting checks that no site signs, and that the first one waits for another.
func (o *outage) wantWaiting(missing *site) {
	o.t.Helper()
	signed := func() (slots []signer.Slot) {
		for _, s := range o.sites {
			slots = append(slots, s.cfg.Signer.State())
		}
		return slots
	}

	before := signed()
	o.idle()
	if after := signed(); !slices.Equal(before, after) {
		o.t.Fatalf("the sign-states have gone from %v to %v", before, after)
	}
	if waiting := o.sites[0].View().Recovery.Waiting; !slices.Equal(waiting, []chain.Address{missing.address()}) {
		o.t.Fatalf("it waits for %v, want %s", waiting, missing.address())
	}
}
