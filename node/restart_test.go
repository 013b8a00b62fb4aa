package node

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/join"
	"github.com/posnet/posnet/node/internal/peerkey"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/pkg/telemetry"
)

// awaitingGenesis returns the configuration of a node that only listens.
func awaitingGenesis(t *testing.T) *Config {
	t.Helper()
	cfg := DefaultConfig()
	cfg.IP, cfg.APIPort, cfg.PeerPort, cfg.PrivatePort = "127.0.0.1", 0, 0, -1
	cfg.DataDir, cfg.Genesis, cfg.AwaitGenesis = t.TempDir(), filepath.Join(t.TempDir(), "genesis.json"), true
	cfg.Log = telemetry.NewLogging(telemetry.LogOptions{Output: io.Discard})
	cfg.cacheFiles()
	return &cfg
}

// runUntilListening ends a run as soon as its API listens.
func runUntilListening(t *testing.T, cfg *Config, lastErr error) error {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cfg.APIPort, cfg.Listening = 0, func(string) { cancel() }
	return runOnce(ctx, cfg, lastErr)
}

func TestKeyFilesAreReadOnceInAProcess(t *testing.T) {
	t.Parallel()
	cfg, dir := awaitingGenesis(t), t.TempDir()
	cfg.KeyFile, cfg.FaucetKeyFile = filepath.Join(dir, "account.pem"), filepath.Join(dir, "faucet.pem")
	if err := errors.Join(keys.SavePrivateFile(cfg.KeyFile, newKey()), keys.SavePrivateFile(cfg.FaucetKeyFile, newKey())); err != nil {
		t.Fatal(err)
	}
	if err := runUntilListening(t, cfg, nil); err != nil {
		t.Fatal(err)
	}

	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if err := runUntilListening(t, cfg, peerkey.ErrYield); err != nil {
		t.Errorf("the second run: %v", err)
	}
}

func TestOnlyTheFirstRunNeedsAToken(t *testing.T) {
	t.Parallel()
	cfg := awaitingGenesis(t)
	cfg.API.TokenFile = filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(cfg.API.TokenFile, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := runUntilListening(t, cfg, nil); err == nil {
		t.Error("a process starts without a token")
	}
	if err := runUntilListening(t, cfg, peerkey.ErrYield); err != nil {
		t.Errorf("a later run: %v", err)
	}

	cfg.API.TokenFile = t.TempDir() // unreadable, in a way that revokes nothing in a running node
	live, err := newLiveSettings(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if live.APITokens().Accepts("") {
		t.Error("the API is open")
	}
}

func TestAStoppedNodeDownloadsASnapshotWithATemporaryKey(t *testing.T) {
	t.Parallel()
	cfg := awaitingGenesis(t)
	live, err := newLiveSettings(cfg)
	if err != nil {
		t.Fatal(err)
	}
	id, err := OpenIdentity(cfg, cfg.Log.Logger)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = id.Close() })

	p := newProcess(*cfg, live, id)
	usesOwnKeyAfter := func(mode peerkey.Mode) bool {
		lastErr := (&peerkey.Watcher{Mode: mode}).CarryOver(join.ErrReplaceState)
		key := p.downloadNetwork(chain.Hash{}, false, lastErr).Key
		return key.Public() == id.Peer.Public()
	}
	if !usesOwnKeyAfter(peerkey.Own) {
		t.Error("a validator that signs uses a temporary key")
	}

	if err := id.Signer.Stop(api.ReasonDoubleIdentity, signer.Slot{Height: 1, Kind: signer.Precommit}); err != nil {
		t.Fatal(err)
	}
	if usesOwnKeyAfter(peerkey.Temporary) {
		t.Error("a copy uses the key of its original")
	}
	if !usesOwnKeyAfter(peerkey.Regained) {
		t.Error("a node that was cut off with a temporary key uses one again")
	}
}
