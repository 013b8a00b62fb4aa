package gossip

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
)

var recoveryX, recoveryY = chain.Sum([]byte("x")), chain.Sum([]byte("y"))

func seedByID(n *node) string { return fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/p2p/%s", n.Port(), n.ID()) }

func reportsOther(t *testing.T, n *node, want string) {
	t.Helper()
	eventually(t, "it reports that a node "+want, func() bool {
		return slices.ContainsFunc(n.OtherRecoveries(), func(o OtherRecovery) bool { return strings.HasSuffix(o.String(), want) })
	})
}

func TestNodesWithDifferentRecoveriesSaySoAndBanNobody(t *testing.T) {
	t.Parallel()
	x, y := recoveryX.Short(), recoveryY.Short()
	for name, c := range map[string]struct {
		seed, dialler         chain.Hash
		seedSays, diallerSays string
	}{
		"the dialler is left behind": {
			recoveryX, chain.Hash{},
			"has not adopted the recovery " + x + ", and this node has", "has adopted the recovery " + x + ", and this node has not",
		},
		"each has its own": {
			recoveryX, recoveryY,
			"has adopted the recovery " + y + ", and this node has adopted " + x,
			"has adopted the recovery " + x + ", and this node has adopted " + y,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seed := start(t, func(cfg *Config) {
				cfg.Recovery, cfg.Prefer = c.seed, func(chain.PublicKey) bool { return true }
			})
			dialler := start(t, func(cfg *Config) { cfg.Recovery, cfg.Seeds = c.dialler, []string{seedByID(seed)} })
			reportsOther(t, dialler, c.diallerSays)
			reportsOther(t, seed, c.seedSays)
			if len(seed.Peers()) > 0 || seed.banned(OffenceWrongGenesis)+dialler.banned(OffenceWrongGenesis) > 0 {
				t.Fatal("the nodes are peers, or one has banned the other")
			}

			if err := dialler.Close(); err != nil {
				t.Fatal(err)
			}
			adopted := startAs(t, dialler.key, func(cfg *Config) { cfg.Recovery, cfg.Seeds = c.seed, []string{seedByID(seed)} })
			waitConnected(t, seed, adopted)
			eventually(t, "the difference is forgotten", func() bool { return len(seed.OtherRecoveries()) == 0 })
		})
	}
}

func TestTheAPIOfASeedShowsItsRecovery(t *testing.T) {
	t.Parallel()
	answer := map[string]any{
		"genesisHash": testGenesis, "peerID": mustID(t).String(), "p2pPort": refusingPort(t),
		"recovery": map[string]any{"fingerprint": recoveryX},
	}
	seed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(answer) }))
	t.Cleanup(seed.Close)
	address := seed.Listener.Addr().String()

	n := start(t, func(cfg *Config) { cfg.Seeds = []string{address} })
	want := address + " has adopted the recovery " + recoveryX.Short() + ", and this node has not"
	reportsOther(t, n, want)
	report := hourlyReports(n)
	eventually(t, "that is the error of the seed", func() bool { return slices.Equal(report(), []string{want}) })
}

func TestNodesWithAnotherRecoveryAreBoundedAndExpire(t *testing.T) {
	t.Parallel()
	var all dissenters
	now := time.Now()
	for i := range 2 * maxDissenters {
		all.note(now, PeerID(fmt.Sprint(i)), OtherRecovery{Ours: recoveryX})
	}
	if got := len(all.current(now)); got != maxDissenters {
		t.Errorf("%d are kept", got)
	}
	if got := len(all.current(now.Add(2 * dissenterTTL))); got != 0 {
		t.Errorf("%d are still reported", got)
	}
}
