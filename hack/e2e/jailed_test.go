package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
)

// contradicts lets a validator sign two votes for one height and round, as two processes with its keys would, until its stake is cut.
// Its node is away meanwhile, and finds out from the chain.
func contradicts(n *network, p *prometheus) {
	goOn := n.pause(last)
	c := n.node(0)
	g, _, err := c.Genesis(n.t.Context())
	must(n.t, err)
	who, err := chain.ParseAddress(n.get().Status.Validators[last].Address)
	must(n.t, err)
	copied := filepath.Join(n.t.TempDir(), "consensus.pem")
	must(n.t, inCluster(n.t.Context(), "cp", "-a", filepath.Join(smallDisk(last), "node", "validator", "consensus.pem"), copied))
	key, _, err := keys.LoadPrivateFile(copied)
	must(n.t, err)
	height := n.height(0) // once: the chain goes on, and votes for two heights are no contradiction
	vote := func(block string) []byte {
		v := chain.Vote{Kind: chain.Prevote, Height: height, BlockHash: chain.Sum([]byte(block))}
		return chain.Encode(&chain.SignedVote{Vote: v, Validator: who, Signature: key.Sign(chain.VoteMessage(g.Hash(), &v))})
	}
	evidence := chain.Encode(chain.NewEvidence(chain.EvidenceVotes, who, vote("one"), vote("another")))
	pod, err := n.getPod(n.t.Context(), 0)
	must(n.t, err)
	// Peers are reached from within the cluster only.
	program, err := os.Executable()
	must(n.t, err)
	must(n.t, inCluster(n.t.Context(), "env", fmt.Sprintf("%s=%s %s %x", tellsPeer, pod.Status.PodIP, g.Hash(), evidence), program))
	eventually(n.t, "the validator is jailed", func(ctx context.Context) error {
		all, err := c.Validators(ctx, 0)
		if err != nil {
			return err
		}
		for _, v := range all.Validators {
			if v.Address.String() == who.String() && v.Jailed {
				return nil
			}
		}
		return errors.New("it is not")
	})
	goOn()
	p.fires("PosnetValidatorJailed(web-3)")
	n.runbook("PosnetValidatorJailed")

	// It could return after the unbonding time, which is a week. Sooner there are new keys on a new volume, and the operator makes them its
	// successor.
	begin := scripts(n.t, "operations.md", "### A machine that died")
	n.typed(n.t.TempDir(), strings.ReplaceAll(begin[len(begin)-1], "web-2", n.pod(last)))
	eventually(n.t, "the pod has new keys", func(context.Context) error {
		if now := n.get().Status.Validators; len(now) <= last || now[last].Address == "" || now[last].Address == who.String() {
			return errors.New("it has the old ones, or none")
		}
		return nil
	})
	n.well(p)
}

// tellsPeer is the variable that makes this test program send evidence to a node, and nothing else.
const tellsPeer = "POSNET_E2E_TELLS_PEER"

func TestMain(m *testing.M) {
	if task := os.Getenv(tellsPeer); task != "" {
		if err := tellPeer(task); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}

	if err := takeOverParallelLimit(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

func tellPeer(task string) error {
	var address string
	var genesis, evidence []byte
	if _, err := fmt.Sscanf(task, "%s %x %x", &address, &genesis, &evidence); err != nil {
		return err
	}
	key, err := keys.Generate(nil)
	if err != nil {
		return err
	}
	met, taken := make(chan gossip.PeerID, 1), make(chan struct{}, 1)
	net, err := gossip.New(gossip.Config{
		Key: key, Genesis: chain.Hash(genesis), ListenIP: "127.0.0.1", Seeds: []string{address + ":8050"},
		OnFrame: func(_ gossip.PeerID, kind gossip.FrameKind, _ []byte) bool {
			if kind == gossip.FrameKind(replica.FrameEvidence) { // it has been found true, and is passed on to all peers
				select {
				case taken <- struct{}{}:
				default:
				}
			}
			return true
		},
		OnPeer: func(id gossip.PeerID, up bool) {
			if up {
				select {
				case met <- id:
				default:
				}
			}
		},
		Admit:   func(_ gossip.PeerID, raws [][]byte) []error { return make([]error, len(raws)) },
		Pending: func(bool, int) []gossip.Pending { return nil },
	})
	if err != nil {
		return err
	}
	defer func() { _ = net.Close() }()
	if err := net.Start(); err != nil {
		return err
	}
	late := time.After(30 * time.Second)
	select {
	case id := <-met:
		net.Send(id, gossip.FrameKind(replica.FrameEvidence), evidence)
	case <-late:
		return fmt.Errorf("no peer at %s", address)
	}
	select {
	case <-taken:
		return nil
	case <-late:
		return fmt.Errorf("%s did not pass the evidence on", address)
	}
}
