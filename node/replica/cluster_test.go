package replica_test

import (
	"cmp"
	"encoding/binary"
	"log/slog"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
)

// cluster is a network in which each validator has a machine of its own. All run in one goroutine, one event at a time,
// and each has its own clock, which the time of its events advances. So the clocks show how long the network would
// take if the validators ran side by side.
type cluster struct {
	tb      testing.TB
	genesis *chain.Genesis
	payers  []keys.PrivateKey
	members []*member
	events  []event // in the order of their times

	drafts   bool // the transport carries drafts and seals
	realTime bool // an event takes as long as it does on this machine; otherwise only executions take time
	// lose reports whether a frame is lost. It may be nil.
	lose func(to *member, kind byte) bool
}

// clusterLink is how long every frame takes.
const clusterLink = 500 * time.Microsecond

type event struct {
	at  time.Duration
	on  *member
	run func()
}

// member is one validator of a cluster.
type member struct {
	*replica.Replica
	cluster *cluster
	name    string
	peer    chain.PublicKey

	clock     time.Duration // when its current event began, or its last one ended
	began     time.Time     // of the current event, on this machine
	execution time.Duration // added to the clock by each execution

	executions int
	received   map[byte]int         // frames by kind
	decided    []replica.FinalBlock // without their outcomes
	decidedAt  time.Duration        // of the last block
}

func clusterKey(use byte, i int) keys.PrivateKey {
	seed := [32]byte{use, 0xc1}
	binary.BigEndian.PutUint64(seed[2:], uint64(i))
	return keys.FromSeed(seed)
}

// The uses of keys.
const (
	forAccount byte = iota
	forConsensus
	forVRF
	forPeer
	forPayer
)

// newCluster starts validators with equal stakes, and lets them meet.
func newCluster(tb testing.TB, params chain.Params, validators, payers int) *cluster {
	tb.Helper()
	g := &chain.Genesis{ChainID: "cluster", Time: epoch - 1000, Params: params}
	g.Params.MaxIdle = 0
	c := &cluster{tb: tb, genesis: g, drafts: true}
	for i := range payers {
		c.payers = append(c.payers, clusterKey(forPayer, i))
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: c.payers[i].Public(), Balance: 1 << 30})
	}
	for i := range validators {
		address := clusterKey(forAccount, i).Public()
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: address, Keys: chain.ValidatorKeys{
			Consensus: clusterKey(forConsensus, i).Public(),
			VRF:       clusterKey(forVRF, i).Public(),
			Peer:      clusterKey(forPeer, i).Public(),
		}})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: address, Validator: address, Amount: 1 << 30})
	}
	g.Sort()

	for i := range validators {
		c.members = append(c.members, c.start(i))
	}
	for _, m := range c.members {
		m.tick()
	}
	c.runUntil(func() bool { return c.all(func(m *member) bool { return m.View().Voting }) })
	return c
}

func (c *cluster) must(err error) {
	c.tb.Helper()
	if err != nil {
		c.tb.Fatal(err)
	}
}

func (c *cluster) start(i int) *member {
	disk := vfs.NewMem()
	c.must(signer.Create(disk, keep, clusterKey(forConsensus, i), clusterKey(forVRF, i)))
	own, err := signer.Open(disk, keep)
	c.must(err)
	db, err := store.Open(disk, "db", store.Options{Genesis: c.genesis.Hash()})
	c.must(err)

	m := &member{cluster: c, name: strconv.Itoa(i), peer: clusterKey(forPeer, i).Public(), received: map[byte]int{}}
	m.Replica, err = replica.Open(replica.Config{
		Genesis:  c.genesis,
		Self:     clusterKey(forAccount, i).Public(),
		Signer:   own,
		Store:    db,
		FS:       disk,
		WALDir:   "wal",
		Pool:     mempool.Config{MaxTxs: 20_000, MaxBytes: 1 << 26, Signatures: known},
		Ports:    m.ports(),
		Upgrade:  noUpgrade,
		Observer: m.observer(),
		Logger:   slog.New(slog.DiscardHandler),
	})
	c.must(err)
	c.tb.Cleanup(func() { c.must(cmp.Or(m.Close(), own.Close(), db.Close())) })
	return m
}

func (m *member) now() time.Duration {
	if m.cluster.realTime {
		return m.clock + time.Since(m.began)
	}
	return m.clock
}

func (m *member) ports() replica.Ports {
	c := m.cluster
	broadcast := func(kind byte, payload []byte) {
		for _, to := range c.members {
			if to != m && (c.drafts || kind != replica.FrameDraft) {
				m.send(to, kind, payload)
			}
		}
	}
	uptime := func() uint64 { return uint64(m.now().Milliseconds()) }

	return replica.Ports{
		Now:    func() uint64 { return epoch + uptime() },
		Uptime: uptime,
		SetTimer: func(t consensus.Timer, after uint64) {
			c.schedule(m, m.now()+time.Duration(after)*time.Millisecond, func() { m.Timer(t) })
		},
		Broadcast: broadcast,
		BroadcastSeal: func(seal, proposal []byte) {
			if c.drafts {
				broadcast(replica.FrameSeal, seal)
			} else {
				broadcast(replica.FrameProposal, proposal)
			}
		},
		Send: func(peer string, kind byte, payload []byte) {
			i := slices.IndexFunc(c.members, func(to *member) bool { return to.name == peer })
			m.send(c.members[i], kind, payload)
		},
	}
}

func (m *member) observer() replica.Observer {
	return replica.Observer{
		Clock: time.Now,
		Executed: func(time.Duration) {
			m.executions++
			m.clock += m.execution
		},
		Decided: func(d replica.FinalBlock) {
			d.Outcome = nil
			m.decided = append(m.decided, d)
			m.decidedAt = m.now()
		},
	}
}

func (m *member) send(to *member, kind byte, payload []byte) {
	c := m.cluster
	if c.lose != nil && c.lose(to, kind) {
		return
	}
	c.schedule(to, m.now()+clusterLink, func() {
		to.received[kind]++
		c.must(to.HandleFrame(m.name, m.peer, kind, payload))
	})
}

func (m *member) tick() {
	m.cluster.schedule(m, m.now()+50*time.Millisecond, func() {
		m.Tick()
		m.tick()
	})
}

func (c *cluster) schedule(on *member, at time.Duration, run func()) {
	i := len(c.events)
	for i > 0 && c.events[i-1].at > at {
		i--
	}
	c.events = slices.Insert(c.events, i, event{at, on, run})
}

// runUntil runs events until a condition holds, for at most a minute of the cluster's time.
func (c *cluster) runUntil(done func() bool) {
	c.tb.Helper()
	limit := c.events[0].at + time.Minute
	for !done() {
		e := c.events[0]
		c.events = c.events[1:]
		if e.at > limit {
			c.tb.Fatal("the cluster makes no progress")
		}

		m := e.on
		m.clock = max(m.clock, e.at)
		m.began = time.Now()
		e.run()
		m.clock = m.now()
		c.must(m.Err())
	}
}

func (c *cluster) all(holds func(*member) bool) bool {
	return !slices.ContainsFunc(c.members, func(m *member) bool { return !holds(m) })
}

// forger returns the winner of round 0 of the next height.
func (c *cluster) forger() *member {
	v := c.members[0].View()
	peer := v.Set.At(v.Set.Winner(v.Seed, v.Height+1, 0)).Keys.Peer
	return c.members[slices.IndexFunc(c.members, func(m *member) bool { return m.peer == peer })]
}

// admit puts a transfer from each of some payers into every pool. That takes no time: other cores do it.
func (c *cluster) admit(first, count int) {
	genesis := c.genesis.Hash()
	for i := first; i < first+count; i++ {
		from := c.payers[i%len(c.payers)]
		nonce, err := c.members[0].Pool().NextNonce(from.Public())
		c.must(err)

		to := c.payers[(i*7919+1)%len(c.payers)].Public()
		tx := chain.Tx{Kind: chain.TxTransfer, From: from.Public(), Nonce: nonce, To: to, Amount: 1, Fee: c.genesis.Params.MinFee}
		raw := chain.Encode(&chain.SignedTx{Tx: tx, Signature: from.Sign(chain.TxMessage(genesis, &tx))})
		for _, m := range c.members {
			_, err := m.Pool().Add(slices.Clone(raw))
			c.must(err)
		}
	}
}

// decide lets all members decide one block, and returns how long that took.
func (c *cluster) decide() time.Duration {
	c.tb.Helper()
	var began, ended time.Duration
	for _, m := range c.members {
		began = max(began, m.clock)
	}
	for _, m := range c.members {
		c.schedule(m, began, m.PoolChanged)
	}

	height := len(c.members[0].decided) + 1
	c.runUntil(func() bool { return c.all(func(m *member) bool { return len(m.decided) >= height }) })
	for _, m := range c.members {
		ended = max(ended, m.decidedAt)
	}
	return ended - began
}
