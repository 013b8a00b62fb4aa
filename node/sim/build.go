package sim

import (
	"cmp"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger/reference"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/sim/disk"
)

func (s *Simulation) build() (err error) {
	if s.cfg.Nodes < 1 || s.cfg.Nodes > 200 {
		return fmt.Errorf("%d nodes: from 1 to 200 can be simulated", s.cfg.Nodes)
	}
	g := &chain.Genesis{ChainID: "sim", Time: epoch - 1000, Params: *cmp.Or(s.cfg.Params, defaultParams())}
	fund := func(key keys.PrivateKey, balance uint64) {
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: key.Public(), Balance: balance})
	}
	for i := range senders {
		fund(s.key("sender", i), 1<<46)
	}
	fund(s.treasury(), 1<<50)
	for i := range Clients {
		fund(s.Client(i), 1<<46)
	}
	for i := range s.traders {
		s.traders[i] = s.key("trader", i)
		if s.cfg.Version3 > 0 {
			fund(s.traders[i], 1<<46)
		}
	}
	if s.cfg.Version4 == 1 && g.Params.Version() == 2 {
		g.Protocol = chain.Version4
	}
	if s.cfg.Authority {
		g.Params.Authority = s.Client(0).Public()
	}
	for i := range s.cfg.Nodes + s.cfg.Followers {
		n := s.newNode(i)
		if i >= s.cfg.Nodes {
			n.wait = s.between(1, 20_000)
			continue
		}
		// Unequal, but none with a third where there are four: the loss of any one must not stop the chain.
		n.Stake = s.between(900_000, 1_100_000)
		if i < len(s.cfg.Weights) {
			n.Stake = s.cfg.Weights[i]
		}
		g.Validators = append(g.Validators, n.public)
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: n.public.Address, Validator: n.public.Address, Amount: n.Stake})
		fund(n.Account, 1<<40)
	}
	g.Sort()
	s.Genesis, s.GenesisHash = g, g.Hash()
	s.Reference, err = reference.Open(g)
	return err
}

// defaultParams let any stake validate, and ask for no fee.
func defaultParams() *chain.Params {
	p := chain.DefaultParams()
	p.Staking.MinStake = 1
	p.MinFee = 0
	return &p
}

// key derives the key that has a role on a node, or of an account.
func (s *Simulation) key(role string, i int) keys.PrivateKey {
	return keys.FromSeed(chain.Sum([]byte(role), chain.Uint64(s.cfg.Seed), chain.Uint64(uint64(i))))
}

// newNode makes a node with a new disk that has its keys.
func (s *Simulation) newNode(i int) *Node {
	n := &Node{
		Simulation: s, Index: i, Name: fmt.Sprintf("n%d", i), Disk: disk.New(), claims: map[string]uint64{},
		Account: s.key("account", i), Consensus: s.key("consensus", i), VRF: s.key("vrf", i), Peer: s.key("peer", i),
	}
	n.public = chain.GenesisValidator{Address: n.Account.Public(), Keys: chain.ValidatorKeys{
		Consensus: n.Consensus.Public(), VRF: n.VRF.Public(), Peer: n.Peer.Public(),
	}}
	if s.cfg.UpgradeWithin > 0 {
		n.upgradeAt = s.Now + Stream(s.cfg.Seed, "upgrade of "+n.Name).Uint64N(s.cfg.UpgradeWithin)
	}
	if err := signer.Create(n.Disk, "validator", n.Consensus, n.VRF); err != nil {
		panic(err) // a new disk in memory does not fail
	}
	s.add(n)
	return n
}

func (s *Simulation) add(n *Node) {
	s.Nodes = append(s.Nodes, n)
	s.byName[n.Name] = n
}

// Join adds a node without stake, which starts at once with an empty chain.
func (s *Simulation) Join() *Node {
	n := s.newNode(len(s.Nodes))
	s.Logf("%s joins", n.Name)
	n.restart()
	return n
}
