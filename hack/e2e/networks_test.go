package e2e

import (
	"context"
	"errors"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
)

// The original's demonstration: seven transactions, three blocks, one left waiting, the same on every node.
func TestOriginalSample(t *testing.T) {
	parallel(t)
	e := cluster(t)
	n := e.apply(t, e.namespace(t), sample(t, "original-demo.yaml"))
	n.ready()
	_, faucet := n.faucet()
	var result struct {
		Nodes   int `json:"nodes"`
		Waiting int `json:"waiting"`
		Blocks  []struct {
			TxCount int `json:"txCount"`
		} `json:"blocks"`
	}
	n.cli(&result, 0, "sample", "--faucet-key", faucet, "--node", n.url(1), "--node", n.url(2))
	if result.Nodes != 3 || result.Waiting != 1 || len(result.Blocks) != 3 {
		t.Errorf("the sample made %+v", result)
	}
	for i, c := range n.all(3) {
		s, err := c.Status(t.Context())
		must(t, err)
		if s.Height != 3 || s.Mempool.Transactions != 1 {
			t.Errorf("node %d has %d blocks and %d waiting; want 3 and 1", i, s.Height, s.Mempool.Transactions)
		}
	}
	n.sameBlock(3, 3)
}

// Two networks of one name, in two namespaces, are two chains with different people in them.
func TestTwoNetworksDoNotMeet(t *testing.T) {
	onlyInFullOrOnOtherKubernetes(t)
	parallel(t)
	e := cluster(t)
	two := func() *v1alpha1.PoSNetwork {
		s, replicas := small(t, v1alpha1.DeleteData), int32(2)
		s.Spec.Validators.Replicas = &replicas
		return s
	}
	a, b := e.apply(t, e.namespace(t), two()), e.apply(t, e.namespace(t), two())
	a.ready()
	b.ready()
	if a.get().Status.GenesisHash == b.get().Status.GenesisHash {
		t.Fatal("two networks have one genesis")
	}
	peers := func(n *network) map[string]bool {
		ids := map[string]bool{}
		for i := range 2 {
			who, err := n.node(i).Node(t.Context())
			must(t, err)
			ids[who.PeerID] = true
		}
		return ids
	}
	ofA, ofB := peers(a), peers(b)
	for _, x := range []struct {
		n    *network
		mine map[string]bool
	}{{a, ofA}, {b, ofB}} {
		for i := range 2 {
			list, err := x.n.node(i).Peers(t.Context())
			must(t, err)
			if len(list.Peers) != 1 {
				t.Errorf("node %d of %s has %d peers, want the other one", i, x.n.namespace, len(list.Peers))
			}
			for _, p := range list.Peers {
				if !x.mine[p.PeerID] {
					t.Errorf("node %d of %s is connected to %s, which is no node of its network", i, x.n.namespace, p.PeerID)
				}
			}
		}
	}
	// What is signed for one is worth nothing in the other.
	faucet, _ := a.faucet()
	g, _, err := a.node(0).Genesis(t.Context())
	must(t, err)
	tx := chain.Tx{Kind: chain.TxTransfer, From: faucet.Public(), Nonce: 1, To: faucet.Public(), Amount: 1, Fee: g.Params.MinFee, Memo: []byte{}}
	raw := chain.Encode(&chain.SignedTx{Tx: tx, Signature: faucet.Sign(chain.TxMessage(g.Hash(), &tx))})
	if _, err := b.node(0).Submit(t.Context(), raw); err == nil {
		t.Error("a network accepts a transaction signed for another")
	}

	t.Run("a NetworkPolicy keeps the other network out", func(t *testing.T) {
		if os.Getenv("POSNET_E2E_KIND") == "" {
			t.Skip("needs a cluster that is known to enforce NetworkPolicy: CLUSTER=kind")
		}
		b.within(t).closesAPITo(a)
	})
}

// closesAPITo checks that the pods of another network reach the API by default, and not with an empty apiFrom.
func (n *network) closesAPITo(other *network) {
	target, err := n.getPod(n.t.Context(), 0)
	must(n.t, err)
	askFrom := func(from *network) error {
		_, err := kubectl("exec", "--namespace", from.namespace, from.pod(1), "--",
			"posnet", "query", "status", "--timeout", "3s", "--node", "http://"+net.JoinHostPort(target.Status.PodIP, "8050"))
		return err
	}
	eventually(n.t, "the other network reaches the API", func(context.Context) error { return askFrom(other) })

	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.NetworkPolicy.APIFrom = &[]v1alpha1.PolicyPeer{} })
	eventually(n.t, "only the network's own pods reach the API", func(context.Context) error {
		denied := askFrom(other)
		if denied == nil {
			return errors.New("the other network still reaches it")
		}
		if !strings.Contains(denied.Error(), "command terminated with exit code") {
			return denied // kubectl has failed, and not the query
		}
		n.t.Log(denied)
		return askFrom(n)
	})
	n.ready() // so the operator reaches it too
}
