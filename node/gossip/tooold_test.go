package gossip

import (
	"log/slog"
	"slices"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
)

// startTooOld starts a node that announces only the first consensus protocol.
func startTooOld(t *testing.T) *node {
	t.Helper()
	n := start(t, nil)
	n.host.RemoveStreamHandler(n.protos.consensus)
	n.host.SetStreamHandler(n.protos.firstConsensus, func(s network.Stream) { _ = s.Reset() })
	return n
}

func TestAPeerThatIsTooOldIsRefusedOnceAndConnectsAfterItsUpgrade(t *testing.T) {
	t.Parallel()
	log := &written{}
	n := start(t, func(c *Config) { c.Log = slog.New(slog.NewTextHandler(log, nil)) })
	old := startTooOld(t)

	for range 2 {
		eventually(t, "it has connected", func() bool { return old.dial(t.Context(), n.host.Peerstore().PeerInfo(n.ID())) == nil })
		eventually(t, "it is disconnected", func() bool { return log.count("too old") > 0 && !old.isConnected(n.ID()) })
	}
	if got := log.count("goes through 0.10.0 and 0.11.0"); got != 1 {
		t.Errorf("the log names the remedy %d times, want once", got)
	}
	if len(n.Peers()) > 0 || n.gate.Bans.Banned(old.ID()) {
		t.Fatal("it is a peer, or banned")
	}

	if err := old.Close(); err != nil {
		t.Fatal(err)
	}
	waitConnected(t, n, startAs(t, old.key, func(c *Config) { c.Seeds = []string{seedByID(n)} }))
}

func TestASeedThatIsTooOldIsReportedWithTheRemedy(t *testing.T) {
	t.Parallel()
	old := startTooOld(t)
	for _, seed := range []string{seedByID(old), old.api(t)} {
		report := hourlyReports(start(t, func(c *Config) { c.Seeds = []string{seed} }))
		want := []string{seed + " " + errTooOld.Error()}
		eventually(t, "that is the error of "+seed, func() bool { return slices.Equal(report(), want) })
	}
}
