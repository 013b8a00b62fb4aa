package sim

import (
	"math/rand/v2"
	"sync"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

const senders = 8

// receivers are accounts that transfers go to.
var receivers = sync.OnceValue(func() (all [1000]chain.Address) {
	for i := range all {
		all[i] = keys.FromSeed(chain.Sum([]byte("receiver"), chain.Uint64(uint64(i)))).Public()
	}
	return all
})

// load is clients that send transfers, and resend lost ones.
type load struct {
	sim      *Simulation
	r        *rand.Rand
	all      []*sender
	byAddr   map[chain.Address]*sender
	operator *operator
}

type sender struct {
	key   keys.PrivateKey
	nonce uint64 // of the last transaction sent
	final uint64 // of the last that became final
	since uint64 // when it became final, or the first one after it was sent
}

func newLoad(sim *Simulation) *load {
	l := &load{sim: sim, r: Stream(sim.cfg.Seed, "load"), byAddr: map[chain.Address]*sender{}, operator: &operator{sim: sim, r: Stream(sim.cfg.Seed, "operator")}}
	for i := range senders {
		s := &sender{key: sim.key("sender", i)}
		l.all = append(l.all, s)
		l.byAddr[s.key.Public()] = s
	}
	if sim.cfg.TxEvery > 0 {
		sim.Always(Between(l.r, 0, 2*sim.cfg.TxEvery), func() uint64 {
			l.send()
			return Between(l.r, 0, 2*sim.cfg.TxEvery)
		})
	}
	return l
}

const (
	ahead  = 16   // most transactions of one client that are not final
	resend = 5000 // milliseconds after which it takes them for lost
)

// send has one client send its next transfer to every node, as gossip would.
func (l *load) send() {
	s := l.all[l.r.IntN(senders)]
	switch {
	case s.nonce > s.final && l.sim.Now-s.since > resend:
		s.nonce = s.final
	case s.nonce-s.final >= ahead:
		return
	}
	if s.nonce == s.final {
		s.since = l.sim.Now
	}
	s.nonce++
	to := receivers()[l.r.IntN(len(receivers()))]
	tx := chain.Tx{Kind: chain.TxTransfer, From: s.key.Public(), Nonce: s.nonce, To: to, Amount: Between(l.r, 1, 1000), Fee: l.sim.Genesis.Params.MinFee}
	l.sim.Submit(l.sim.SignTx(s.key, &tx), l.r)
}

func (l *load) final(txs []*chain.SignedTx) {
	l.operator.final(txs)
	for _, tx := range txs {
		if s := l.byAddr[tx.Tx.From]; s != nil && tx.Tx.Nonce > s.final {
			s.final, s.since = tx.Tx.Nonce, l.sim.Now
			s.nonce = max(s.nonce, s.final)
		}
	}
}

// SignTx is the encoding of a transaction signed by its sender.
func (s *Simulation) SignTx(from keys.PrivateKey, tx *chain.Tx) []byte {
	return chain.SignTx(s.GenesisHash, tx, from.Sign)
}
