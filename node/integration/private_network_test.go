package integration

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

const privateToken = "0123456789abcdef0123456789abcdef"

// privateNet is a network whose nodes are private unless a test changes that. The faucet decides alone.
type privateNet struct {
	*testNet
	owners []*owner
}

// owner is what a test knows of a node before it starts.
type owner struct {
	peerID       string
	account      keys.PrivateKey
	registration *chain.Registration
	liveDir      string
}

// newPrivateNet makes validators with a stake of 100 each, followed by other nodes that the genesis does not know.
func newPrivateNet(t *testing.T, validators, others int, tune func(*chain.Params)) *privateNet {
	t.Helper()
	network := &privateNet{testNet: newTestNet(t, validators, func(p *chain.Params) {
		p.MaxIdle, p.SetDelay = 200, 2
		if tune != nil {
			tune(p)
		}
	})}
	network.genesis.Params.Authority = network.faucet.Public()
	file, err := network.genesis.MarshalFile()
	network.must(err)
	network.must(os.WriteFile(network.file, file, 0o600))

	for range others {
		network.dirs = append(network.dirs, t.TempDir())
		network.nodes = append(network.nodes, nil)
	}
	for _, dir := range network.dirs {
		cfg := alone(t, dir)
		id, err := node.OpenIdentity(&cfg, cfg.Log.Logger)
		network.must(err)
		network.owners = append(network.owners, &owner{
			peerID:       gossip.IDOf(id.Public.Keys.Peer).String(),
			account:      id.Account,
			registration: id.Registration(network.genesis.Hash()),
			liveDir:      t.TempDir(),
		})
		network.must(id.Close())
		network.must(os.WriteFile(filepath.Join(dir, "tokens"), []byte(privateToken), 0o600))
	}
	return network
}

func (network *privateNet) must(err error) {
	network.t.Helper()
	if err != nil {
		network.t.Fatal(err)
	}
}

// run starts node i, with the running nodes as its seeds.
func (network *privateNet) run(i int, changes ...func(*node.Config)) {
	network.t.Helper()
	network.tune = func(_ int, cfg *node.Config) {
		cfg.PrivateChain = true
		cfg.LiveDir = network.owners[i].liveDir
		cfg.API.TokenFile = filepath.Join(cfg.DataDir, "tokens")
		for _, change := range changes {
			change(cfg)
		}
	}
	network.start(i)
}

func notPrivate(cfg *node.Config) { cfg.PrivateChain = false }

// seed makes node i the only seed.
func (network *privateNet) seed(i int) func(*node.Config) {
	return func(cfg *node.Config) { cfg.Peers = []string{network.apiAddress(i)} }
}

func (network *privateNet) apiAddress(i int) string {
	return "127.0.0.1:" + strconv.Itoa(network.nodes[i].ports.API)
}

// list replaces the guests of a node.
func (network *privateNet) list(host int, guests ...int) {
	network.t.Helper()
	var ids []string
	for _, i := range guests {
		ids = append(ids, network.owners[i].peerID)
	}
	network.setLive(host, "guests", strings.Join(ids, "\n"))
}

func (network *privateNet) setLive(i int, name, text string) {
	network.t.Helper()
	path := filepath.Join(network.owners[i].liveDir, name)
	network.must(os.WriteFile(path+".new", []byte(text), 0o600))
	network.must(os.Rename(path+".new", path))
}

func (network *privateNet) ask(i int) *client.Client {
	c := network.client(i)
	c.Token = privateToken
	return c
}

func (network *privateNet) info(i int) *api.Node {
	network.t.Helper()
	var n api.Node
	network.get(i, "node", &n)
	return &n
}

func (network *privateNet) status(i int) *api.Status {
	network.t.Helper()
	c := network.ask(i)
	defer c.Close()
	s, err := c.Status(network.t.Context())
	network.must(err)
	return s
}

// peer is node j as node i sees it. It is zero if they are not connected.
func (network *privateNet) peer(i, j int) api.Peer {
	network.t.Helper()
	c := network.ask(i)
	defer c.Close()
	all, err := c.Peers(network.t.Context())
	network.must(err)

	at := slices.IndexFunc(all.Peers, func(p api.Peer) bool { return p.PeerID == network.owners[j].peerID })
	if at < 0 {
		return api.Peer{}
	}
	return all.Peers[at]
}

// offer submits a transaction at node i, and returns a function that waits until it is final.
func (network *privateNet) offer(i int, key keys.PrivateKey, tx chain.Tx) (wait func()) {
	network.t.Helper()
	ctx, c := network.t.Context(), network.ask(i)
	account, err := c.Account(ctx, key.Public(), false)
	network.must(err)
	tx.From, tx.Nonce, tx.ValidUntil = key.Public(), account.NextNonce, client.Until(account, time.Hour)
	raw := chain.SignTx(network.genesis.Hash(), &tx, key.Sign)
	_, err = c.Put(ctx, raw, 0)
	network.must(err)

	return func() {
		network.t.Helper()
		network.eventually("the transaction is final: "+tx.Kind.String(), func() bool {
			outcome, err := c.Put(ctx, raw, time.Second)
			network.must(err)
			return outcome.Status == api.OutcomeFinal
		})
	}
}

func (network *privateNet) commit(i int, key keys.PrivateKey, tx chain.Tx) {
	network.t.Helper()
	network.offer(i, key, tx)()
}

func (network *privateNet) address(i int) chain.Address { return network.owners[i].account.Public() }

func (network *privateNet) oneUnit() chain.Tx {
	return chain.Tx{Kind: chain.TxTransfer, To: network.address(0), Amount: 1}
}

// register has node at commit the registration of node i, which need not run.
func (network *privateNet) register(at, i int) {
	network.t.Helper()
	o := network.owners[i]
	network.commit(at, network.faucet, chain.Tx{Kind: chain.TxTransfer, To: network.address(i), Amount: 1})
	network.commit(at, o.account, chain.Tx{Kind: chain.TxRegister, To: network.address(i), Payload: chain.Encode(o.registration)})
}

func (network *privateNet) stake(at, i int, amount uint64) {
	network.t.Helper()
	adjust := chain.Tx{Kind: chain.TxAdjust, To: network.address(i), Amount: amount, Payload: chain.TargetPayload(amount)}
	network.commit(at, network.faucet, adjust)
}

func (network *privateNet) bar(at, i int, barred bool) {
	network.t.Helper()
	network.commit(at, network.faucet, chain.Tx{Kind: chain.TxDecide, To: network.address(i), Payload: chain.BarredPayload(barred)})
}

// follows waits until node i has a block that node j does not have yet.
func (network *privateNet) follows(i, j int) {
	network.t.Helper()
	tip := network.info(j).Height
	network.eventually("node "+strconv.Itoa(i)+" has a new block", func() bool { return network.info(i).Height > tip })
}

// isCutOff checks that a node receives none of the next blocks of a member, which no longer admits it.
func (network *privateNet) isCutOff(i, member int) {
	network.t.Helper()
	network.eventually("the member does not admit node "+strconv.Itoa(i), func() bool {
		admission := network.peer(member, i).Admission
		return admission == "" || admission == api.AdmissionStranger
	})

	const inFlight, watched = 2, 15 // blocks; the second gives the node time to dial again
	last := network.info(member).Height + inFlight
	network.eventually("the chain continues", func() bool { return network.info(member).Height > last+watched })
	if got := network.info(i).Height; got > last {
		network.t.Errorf("node %d has block %d, and was cut off at %d", i, got, last)
	}
}
