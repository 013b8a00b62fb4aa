// Package nodecmd is 'posnet node': its flags, which are also environment variables and keys of a file, and the memory it takes.
package nodecmd

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/volume"
	"github.com/posnet/posnet/pkg/program/terminal"
	"github.com/posnet/posnet/pkg/telemetry"
)

// Settings are the flags whose values are converted before they become fields of node.Config.
type Settings struct {
	config, secretFile  string
	invitation          string
	logLevel, logFormat string
	cacheMiB            uint64
	diskSize            string
	history, explorer   bool
	Log                 io.Writer // nil: the standard output
}

// minSecretBytes is the minimum length of a ceremony secret.
const minSecretBytes = 16

// NewCommand returns posnet node.
func NewCommand() *cobra.Command {
	cfg := node.DefaultConfig()
	var s Settings
	cmd := &cobra.Command{
		Use:   "node",
		Short: "Run one node",
		Long: `Run one node until SIGTERM or Ctrl-C.

At the first start the node makes its keys in the data directory and keeps a copy of the genesis there; from then on it
belongs to that network and continues where it stopped. 'posnet genesis create' makes a genesis from the identities of the
validators; 'posnet init --help' goes the whole way, from keys to three nodes.

A node that has no state yet may take over that of a recent height from its peers instead of executing every block since the
genesis: give it the height and the hash of one block that you know to be the chain's, with --trust-height and --trust-hash.
An --invitation has such a block, the genesis and peers; check its fingerprint first, with 'posnet genesis show'.

Every flag is also an environment variable (--data-dir is POSNET_DATA_DIR) and a key of the YAML file given by --config.
A flag overrides the environment, the environment the file. Only --api-token-file has no variable: POSNET_API_TOKEN_FILE is
what commands send. docs/nodes.md has the details of the flags.`,
		Example: `  # join a chain as a validator; the log shows which address needs how many POS
  posnet node --invitation trade.yaml --register

  # three nodes in three terminals
  posnet node --ip 127.0.0.1 --node-port 8010 --api-port 8050 --private-port 9464 --data-dir n0 --genesis genesis.json
  posnet node --ip 127.0.0.1 --node-port 8011 --api-port 8051 --private-port 9465 --data-dir n1 --genesis genesis.json --peers 127.0.0.1:8050
  posnet node --ip 127.0.0.1 --node-port 8012 --api-port 8052 --private-port 9466 --data-dir n2 --genesis genesis.json --peers 127.0.0.1:8050 --key-file my.pem

  # a fourth that follows, and joins by snapshot; the hash is that of your own node's block, as 'posnet query block 120000' shows it
  posnet node --data-dir n3 --genesis genesis.json --peers seed.example.org:8050 --trust-height 120000 --trust-hash 5bd562070980bff26d433470de3a3a1440a7d1c3244e454e159710323b1bf759`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := s.Load(cmd, cmd.Flags(), &cfg); err != nil {
				return err
			}
			if err := CheckTokenVariable(&cfg, os.Getenv); err != nil {
				return err
			}

			err := node.Run(cmd.Context(), cfg)
			if errors.Is(err, replica.ErrRecoveryRefused) {
				return fmt.Errorf("%w\nNothing has changed. Without the setting --recovery, the node starts as before", err)
			}
			return volume.ExplainPermission(err, cfg.DataDir)
		},
	}
	groups := s.AddFlags(cmd.Flags(), &cfg)
	cli.GroupFlags(cmd, groups)
	return cmd
}

// Load completes the configuration of a node from flags, which are those of AddFlags, the environment, the settings file and the machine.
func (s *Settings) Load(cmd *cobra.Command, flags *pflag.FlagSet, cfg *node.Config) error {
	duplicates, err := fillFlags(flags, s.config, os.LookupEnv)
	if err != nil {
		return err
	}
	if err := s.apply(cmd, cfg); err != nil {
		return err
	}
	for _, duplicate := range duplicates {
		cfg.Log.Logger.Warn("a setting is given twice", "setting", duplicate)
	}
	LimitMemory(cmd.Context(), cfg.Log.Logger)
	cfg.CacheBytes = cmp.Or(int64(s.cacheMiB)<<20, cacheSize(MemoryLimit(), machineMemory()))
	return nil
}

// apply checks the settings and completes the configuration with them.
func (s *Settings) apply(cmd *cobra.Command, cfg *node.Config) error {
	cfg.NoHistory, cfg.NoExplorer = !s.history, !s.explorer
	cfg.KeyFileFromVariable = keyIsOnlyInEnvironment(cmd.Flags(), cfg)
	cfg.PodName = os.Getenv("POSNET_POD_NAME")
	cfg.AwaitRepair = cfg.PodName != ""
	level, err := telemetry.ParseLevel(s.logLevel)
	if err != nil {
		return err
	}
	format, err := telemetry.ParseFormat(s.logFormat)
	if err != nil {
		return err
	}
	if s.secretFile != "" {
		secret, err := textfile.Read(s.secretFile, maxSettings)
		if err != nil {
			return fmt.Errorf("--ceremony-secret-file: %w", terminal.HideSecret(err))
		}
		cfg.CeremonySecret, err = base64.StdEncoding.DecodeString(textfile.StripWhitespace(string(secret)))
		if err != nil || len(cfg.CeremonySecret) < minSecretBytes {
			return fmt.Errorf("%s is not a ceremony secret: it must be the base64 of at least %d random bytes", s.secretFile, minSecretBytes)
		}
	}
	if s.cacheMiB > maxCache>>20 || s.cacheMiB > 0 && s.cacheMiB < node.MinCacheBytes>>20 {
		return fmt.Errorf("--cache-mib %d: from %s to %s", s.cacheMiB, humanize.IBytes(node.MinCacheBytes), humanize.IBytes(maxCache))
	}
	if s.diskSize != "" {
		if cfg.DiskBytes, err = node.ParseSize(s.diskSize); err != nil {
			return fmt.Errorf("--disk-size: %w", err)
		}
	}
	if !cmd.Flags().Changed("ordinal") {
		if cfg.Ordinal, err = podOrdinal(cfg.PodName); err != nil {
			return err
		}
	}
	if err := s.applyInvitation(cmd.Flags(), cfg); err != nil {
		return fmt.Errorf("--invitation: %w", err)
	}
	s.applyPrivacy(cmd.Flags(), cfg)
	if file, err := textfile.Read(filepath.Join(cfg.DataDir, invitation.IdentityKey), invitation.MaxBytes); err == nil && !cmd.Flags().Changed("announce") {
		if own, err := invitation.ParseIdentities(file); err == nil { // a node does not need this file
			cfg.Announce = own[0].Announce
		}
	}
	cfg.Log = telemetry.NewLogging(telemetry.LogOptions{Output: s.Log, Level: level, Format: format, Service: "posnet", Host: cfg.PodName})
	cfg.Log.SetDefault()
	cfg.Addresses = podAddress(os.Getenv("POD_IP"), cfg.Log.Logger)
	return nil
}

// applyInvitation takes from the invitation what no other setting gives.
func (s *Settings) applyInvitation(flags *pflag.FlagSet, cfg *node.Config) error {
	if s.invitation == "" {
		return nil
	}
	cfg.Genesis = cmp.Or(cfg.Genesis, s.invitation)
	g, in, err := cfg.ReadGenesis(s.invitation)
	if err != nil {
		return err
	}
	if in == nil {
		return fmt.Errorf("%s is a genesis, not an invitation: use --genesis and --peers, or ask for the file of 'posnet invite'", s.invitation)
	}
	given, _, err := cfg.ReadGenesis(cfg.Genesis)
	switch {
	case err != nil: // the node reports it
	case given.Hash() != g.Hash():
		return fmt.Errorf("%s is of chain %s, --genesis %s of %s: leave one of them out", s.invitation, g.Hash().Short(), cfg.Genesis, given.Hash().Short())
	case given.Protocol < g.Protocol: // the hash does not cover it, and the API serves a genesis without it
		cfg.Genesis = s.invitation
	}
	cfg.InvitedRecoveries = in.Recoveries
	if len(cfg.Peers) == 0 {
		cfg.Peers = in.Peers
	}
	if in.Trusted != nil && !flags.Changed("trust-height") && cfg.TrustHash == "" {
		cfg.TrustHeight, cfg.TrustHash, cfg.Invited = in.Trusted.Height, in.Trusted.Hash.String(), true
	}
	return nil
}

// applyPrivacy follows --private-chain if that is given, and otherwise the invitation or the genesis. The node itself follows
// a file that it awaits, and its database.
func (s *Settings) applyPrivacy(flags *pflag.FlagSet, cfg *node.Config) {
	if flags.Changed("private-chain") {
		cfg.ForgetPrivacy = !cfg.PrivateChain
		return
	}

	cfg.PrivateChain = cfg.AsksForPrivacy(s.invitation) || cfg.HasPrivateGenesis() || (!cfg.AwaitGenesis && cfg.AsksForPrivacy(cfg.Genesis))
}

// podAddress is the address that the node announces to peers. POD_IP is a common variable of other tools, so a bad value is only a warning.
func podAddress(ip string, log *slog.Logger) []netip.Addr {
	if ip == "" {
		return nil
	}
	a, err := netip.ParseAddr(ip)
	if err != nil {
		log.Warn("POD_IP is not an IP address: peers are given the addresses of this machine", "value", ip)
		return nil
	}
	return []netip.Addr{a}
}

// podOrdinal is the number at the end of a StatefulSet pod's name.
func podOrdinal(pod string) (uint64, error) {
	if pod == "" {
		return 0, nil
	}
	n, err := strconv.ParseUint(pod[strings.LastIndex(pod, "-")+1:], 10, 32)
	if err != nil {
		return 0, fmt.Errorf("POSNET_POD_NAME %q does not end in -NUMBER: give --ordinal", pod)
	}
	return n, nil
}
