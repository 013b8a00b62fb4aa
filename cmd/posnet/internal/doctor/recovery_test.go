package doctor

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestANodeThatIsLeftBehindByARecoveryIsTold(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	genesis := newGenesis(t, "web", cfg).Hash().String()
	expect(t, checkRecovery, m, cfg, OK, "none is adopted")

	adopted := &api.RecoveryStatus{Fingerprint: chain.Hash{7}}
	seed := serve(t, 0, &fakeNode{PeerID: "seed", GenesisHash: genesis, Recovery: adopted})
	cfg.Peers = []string{seed.address()}
	expect(t, checkRecovery, m, cfg, Fault, "has adopted the recovery "+adopted.Fingerprint.Short()+", and this node has not")
}

func TestADamagedRecoveryFileIsAFault(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	cfg.Recovery = filepath.Join(t.TempDir(), "recovery.json")
	if err := os.WriteFile(cfg.Recovery, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	expect(t, checkRecovery, m, cfg, Fault, "damaged")
}

func TestTheRecoveryOfARunningNodeIsReported(t *testing.T) {
	t.Parallel()
	id := chain.Hash{7}
	for _, c := range []struct {
		node api.Node
		want Result
		says string
	}{
		{api.Node{Recovery: &api.RecoveryStatus{Fingerprint: id, BlockHeight: 9}}, OK, "is in block 9"},
		{
			api.Node{Reason: api.ReasonRecovering, Message: "waits for b", Recovery: &api.RecoveryStatus{Fingerprint: id, Pending: true}},
			Warning, "waits for b",
		},
		{api.Node{Recovery: &api.RecoveryStatus{Fingerprint: id, Pending: true, Problem: "it has voted"}}, Fault, "it has voted"},
		{api.Node{RefusedRecovery: &api.RefusedRecovery{Fingerprint: id.String(), Message: "it is stale"}}, Fault, "it is stale"},
		{api.Node{Warnings: api.Warnings{{Reason: api.WarningRecoveryDiffers, Message: "b has adopted"}}}, Warning, "b has adopted"},
	} {
		cfg := newConfig(t)
		_, peerKey, _ := cfg.KeyFiles()
		c.node.PeerID = idOf(t, peerKey)
		cfg.APIPort = serve(t, 0, &fakeNode{Node: c.node}).port
		expect(t, checkRecovery, newMachine(), cfg, c.want, c.says)
	}
}
