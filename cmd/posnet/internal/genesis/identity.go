package genesis

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/volume"
)

// NewInitCommand returns posnet init.
func NewInitCommand() *cobra.Command {
	cfg := node.DefaultConfig()
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Generate a node's keys, for a network set up by hand",
		Long: `Make a data directory with a node's keys, and in it identity.json: their public halves, each with a proof that it is
held. 'posnet genesis create' takes these identities; the keys stay where they are. Safe to repeat.`,
		Example: `  # a network of three by hand: a validator, a validator still without stake, and a node with the key you made;
  # each 'posnet node' in its own terminal
  posnet init --data-dir n0 && posnet init --data-dir n1
  openssl genpkey -algorithm ed25519 -out my.pem
  posnet keys generate --out faucet.pem
  posnet genesis create --validator n0=25 --validator n1 --account faucet.pem=1000 --min-txs 2 --max-txs 2 --max-idle 0 --set-delay 2
  posnet node --data-dir n0 --genesis genesis.json --api-port 8050 --node-port 8010 --private-port 9464
  posnet node --data-dir n1 --genesis genesis.json --api-port 8051 --node-port 8011 --private-port 9465 --peers 127.0.0.1:8050
  posnet node --data-dir n2 --genesis genesis.json --api-port 8052 --node-port 8012 --private-port 9466 --peers 127.0.0.1:8050 --key-file my.pem
  posnet sample --faucet-key faucet.pem --node http://127.0.0.1:8050,http://127.0.0.1:8051,http://127.0.0.1:8052`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cfg.Check(); err != nil {
				return err
			}
			id, err := InitNode(cfg)
			if err != nil {
				return err
			}
			return cli.Printf(cmd.OutOrStdout(), "%s: keys of %s; the genesis needs %s",
				cfg.DataDir, id.Address, filepath.Join(cfg.DataDir, invitation.IdentityKey))
		},
	}
	f := cmd.Flags()
	cli.PathVar(f, &cfg.DataDir, "data-dir", cfg.DataDir, "`directory` to make")
	cli.PathVar(f, &cfg.KeyFile, "key-file", "", "account key `file` to use instead of a new one")
	f.StringVar(&cfg.Announce, "announce", "", "`host:port` where other owners reach this node's port for peers; it goes into the identity, and the node announces it")
	f.StringVar(&cfg.NetworkUID, "network-uid", "", "UID of the network, part of the identity")
	f.Uint64Var(&cfg.Ordinal, "ordinal", 0, "number of the node, part of the identity")
	return cmd
}

// InitNode creates or opens the keys of a data directory and writes its identity file. An announced address stays until another is given.
func InitNode(cfg node.Config) (*chain.Identity, error) {
	id, err := node.OpenIdentity(&cfg, slog.New(slog.DiscardHandler))
	if errors.Is(err, volume.ErrInUse) {
		return nil, fmt.Errorf("%s has keys, and a node runs with them: there is nothing to do, unless you need %s for a genesis; then end the node first", cfg.DataDir, invitation.IdentityKey)
	}
	if err != nil {
		return nil, err
	}
	public := id.Public
	if err := id.Close(); err != nil {
		return nil, err
	}
	path := filepath.Join(cfg.DataDir, invitation.IdentityKey)
	there, _ := textfile.ReadBytes(path, invitation.MaxBytes)
	if before, err := invitation.ParseIdentities(there); err == nil && cfg.Announce == "" {
		cfg.Announce = before[0].Announce
	}
	b, err := invitation.MarshalIdentities(invitation.Identity{Identity: public, Announce: cfg.Announce})
	if err == nil && !bytes.Equal(there, b) {
		err = os.WriteFile(path, b, 0o644) //nolint:gosec // public keys and proofs
	}
	if err != nil {
		return nil, fmt.Errorf("write the identity: %w", err)
	}
	return &public, nil
}
