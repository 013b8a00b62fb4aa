package sim

import (
	"math/rand/v2"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
)

func (s *Simulation) treasury() keys.PrivateKey {
	return keys.FromSeed(chain.Sum([]byte("treasury"), chain.Uint64(s.cfg.Seed)))
}

// operator bonds the treasury's stake, and resends each transaction until it is final.
type operator struct {
	sim     *Simulation
	r       *rand.Rand
	nonce   uint64 // of the treasury's last transaction sent
	pending []sentTx
	busy    bool // pending is resent regularly
}

// sentTx is a transaction with its signed encoding.
type sentTx struct {
	chain.Tx
	raw []byte
}

// resubmit is how long after a transaction the operator resends it.
const resubmit = 1000

func (o *operator) send(from keys.PrivateKey, tx chain.Tx) {
	tx.From, tx.Fee = from.Public(), o.sim.Genesis.Params.MinFee
	raw := chain.SignTx(o.sim.GenesisHash, &tx, from.Sign)
	o.pending = append(o.pending, sentTx{tx, raw})
	o.sim.Submit(raw, o.r)
	if !o.busy {
		o.busy = true
		o.sim.Always(resubmit, func() uint64 {
			for _, tx := range o.pending {
				o.sim.Submit(tx.raw, o.r)
			}
			return resubmit
		})
	}
}

// pay sends a transaction of the treasury.
func (o *operator) pay(tx chain.Tx) {
	o.nonce++
	tx.Nonce = o.nonce
	o.send(o.sim.treasury(), tx)
}

// final drops transactions that need no resending.
func (o *operator) final(txs []*chain.SignedTx) {
	o.pending = slices.DeleteFunc(o.pending, func(p sentTx) bool {
		return slices.ContainsFunc(txs, func(tx *chain.SignedTx) bool { return p.From == tx.Tx.From && p.Nonce <= tx.Tx.Nonce })
	})
}

// Bond bonds stake of the treasury to a node that is a validator, or about to be registered. It reports false, and does nothing, for a node
// whose stake does not count as honest, and while too many transactions are pending.
func (s *Simulation) Bond(to *Node, amount uint64) bool {
	o := s.load.operator
	if len(o.pending) >= 512 || !to.Expect(amount) {
		return false
	}
	o.pay(chain.Tx{Kind: chain.TxStake, To: to.public.Address, Amount: amount})
	return true
}

// Register sends a follower's registration as a validator, without stake.
func (s *Simulation) Register(n *Node) {
	o := s.load.operator
	if fee := s.Genesis.Params.MinFee; fee > 0 {
		o.pay(chain.Tx{Kind: chain.TxTransfer, To: n.public.Address, Amount: fee})
	}
	o.send(n.Account, chain.Tx{Kind: chain.TxRegister, Nonce: 1, To: n.public.Address, Payload: s.Registration(n.public.Address, n.Consensus, n.VRF, n.Peer)})
}

// Registration is the payload that registers keys for an account.
func (s *Simulation) Registration(account chain.Address, consensus, vrf, peer keys.PrivateKey) []byte {
	public := chain.ValidatorKeys{Consensus: consensus.Public(), VRF: vrf.Public(), Peer: peer.Public()}
	msg := chain.RegistrationMessage(s.GenesisHash, account, &public)
	return chain.Encode(&chain.Registration{Keys: public, ConsensusProof: consensus.Sign(msg), VRFProof: vrf.Sign(msg), PeerProof: peer.Sign(msg)})
}

// Clients is how many accounts faults may use to stake, adjust and decide.
const Clients = 6

// Client is the key of one of them. The first is the authority of networks that have one.
func (s *Simulation) Client(i int) keys.PrivateKey { return s.key("client", i) }

// Act sends a transaction of an account with its next nonce and the current fee. It expires soon, and is not resent: callers check the reference,
// and act again.
func (s *Simulation) Act(from keys.PrivateKey, tx chain.Tx, r *rand.Rand) {
	tx.From, tx.Nonce, tx.Fee = from.Public(), 1, s.Reference.Next.MinFee
	if a := s.Reference.Accounts[tx.From]; a != nil {
		tx.Nonce = a.Nonce + 1
	}
	tx.ValidUntil = s.Now + 20_000
	if s.Reference.Version == 1 {
		tx.ValidUntil = s.Reference.Height + 20
	}
	s.Submit(s.SignTx(from, &tx), r)
}

// Weight is the most stake that a node may have, including bonds that are not final.
func (n *Node) Weight() uint64 { return n.Stake + n.bonded }

// Expect counts stake that may be bonded to the node. It reports false, and counts nothing, for a node whose stake does not count as honest.
func (n *Node) Expect(amount uint64) bool {
	if !n.Trusted() {
		return false
	}
	n.bonded += amount
	return true
}

// Trusted reports whether a node's stake counts as honest, and no other process has its keys.
func (n *Node) Trusted() bool { return !n.distrusted && n.twinOf == nil }

// leastStake is a lower bound of the total stake. Honest stake only grows, except for that of nodes that count as faulty. Where absent
// validators soon leave the set, a single one may remain.
func (s *Simulation) leastStake() (total uint64) {
	limit, alone := s.Genesis.Params.Staking.AbsentLimit, ^uint64(0)
	for _, v := range s.Validators() {
		total, alone = total+v.Stake, min(alone, v.Stake)
	}
	if limit > 0 && limit < 100 {
		return alone
	}
	return total
}

// enterEvery is how often a node checks whether its validator can join the set, as package node does.
const enterEvery = 2000

// enterSet has the node's validator join the set as soon as possible, once the node has caught up.
func (n *Node) enterSet(life int) {
	n.schedule(life, enterEvery, func() {
		n.enterSet(life)
		if v := n.Replica.View(); v.Validator || !v.HeardQuorum || n.measureLag(&v).Behind {
			return
		}
		if raw := n.Replica.Enter(n.Account, n.Peer); raw != nil {
			n.Logf("%s asks to join the set", n.Name)
			n.SubmitTo(n, raw)
		}
	})
}

// upgrade is the protocol version that the node's owner has requested. Some learn of it later than others, but all before the
// faults end.
func (n *Node) upgrade() replica.Upgrade {
	hasVersion2 := n.Genesis.Params.Version() >= 2 || n.version2From > 0 && n.Height >= n.version2From
	switch {
	case n.Faulty && n.Now < n.upgradeAt:
	case n.cfg.Version4 > 0 && n.Reference.Version >= chain.Version3:
		return replica.Upgrade{Version: chain.Version4, Height: n.cfg.Version4}
	case n.cfg.Version3 > 0 && hasVersion2:
		return replica.Upgrade{Version: chain.Version3, Height: n.cfg.Version3}
	case n.cfg.Upgrade > 0:
		return replica.Upgrade{Version: 2, Height: n.cfg.Upgrade}
	}
	return replica.Upgrade{}
}
