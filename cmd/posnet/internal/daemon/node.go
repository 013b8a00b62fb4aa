// Package daemon is 'posnet node': its flags, which are also environment variables and keys of a file, and the memory it takes.
package daemon

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/telemetry"
	"github.com/posnet/posnet/node/textfile"
	"github.com/posnet/posnet/node/volume"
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
A flag overrides the environment, the environment the file.`,
		Example: `  # join a chain as a validator; the log shows which address needs how many POS
  posnet node --invitation trade.yaml --register

  # three nodes in three terminals, as in the original demonstration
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
			return volume.ExplainPermission(node.Run(cmd.Context(), cfg), cfg.DataDir)
		},
	}
	s.AddFlags(cmd.Flags(), &cfg)
	return cmd
}

// AddFlags adds the flags of a node to a command.
func (s *Settings) AddFlags(f *pflag.FlagSet, cfg *node.Config) {
	cli.PathVar(f, &s.config, "config", "", "YAML `file` with settings, whose keys are the names of these flags")
	cli.PathVar(f, &cfg.DataDir, "data-dir", cfg.DataDir, "`directory` of everything durable: keys, sign-state, database")
	cli.PathVar(f, &cfg.Genesis, "genesis", "", "genesis `file`; needed at the first start, checked at later ones")
	cli.PathVar(f, &s.invitation, "invitation", "", "`file` of 'posnet invite', in place of --genesis, --peers, --trust-height and --trust-hash; each of these overrides its part")
	f.BoolVar(&cfg.AwaitGenesis, "await-genesis", false, "wait for the genesis file to appear, showing this node's identity meanwhile")
	cli.PathVar(f, &s.secretFile, "ceremony-secret-file", "", "`file` with the secret under which this node attests its identity")
	f.StringVar(&cfg.NetworkUID, "network-uid", "", "UID of the PoSNetwork, part of the identity")
	f.Uint64Var(&cfg.Ordinal, "ordinal", 0, "number of this node, part of the identity (default: the number at the end of POSNET_POD_NAME, or 0)")
	cli.PathVar(f, &cfg.KeyFile, "key-file", "", "account key `file`, PKCS#8 PEM as openssl makes it (default: one made in the data directory)")
	f.StringVar(&cfg.IP, "ip", cfg.IP, "`address` to listen on for the API and for peers; 0.0.0.0 and :: both mean all, IPv4 and IPv6")
	f.IntVar(&cfg.APIPort, "api-port", cfg.APIPort, "`port` of the API; 0 picks a free one")
	f.IntVar(&cfg.PeerPort, "node-port", cfg.PeerPort, "`port` for peers, TCP and UDP; 0 picks a free one")
	f.StringSliceVar(&cfg.API.CORSOrigins, "cors-origin", nil, "`origin` whose web pages may read the API, such as https://shop.example, or * for all; repeat")
	f.StringSliceVar(&cfg.API.TrustedProxies, "trusted-proxy", nil, "`network` of proxies whose X-Forwarded-For names the client to the rate limit, such as 10.0.0.0/8; repeat")
	f.Float64Var(&cfg.API.Rate, "api-rate", 2000, "API `requests` a second of one client address; less than 0: unlimited")
	f.IntVar(&cfg.API.Burst, "api-burst", 4000, "API `requests` of one client address at once")
	cli.PathVar(f, &cfg.API.TokenFile, "api-token-file", "", "`file` of tokens, one a line, of which clients of the API need one; read again when it changes (default: they need none)")
	f.IntVar(&cfg.API.Streams, "api-streams", 256, "`streams` of events open at once, a sixteenth of them for one client address")
	f.StringVar(&cfg.Announce, "announce", "", "`host:port` where other nodes reach this one's port for peers, if that is not where it listens: behind published ports, NAT or a load balancer (default: that of 'posnet init --announce')")
	f.StringVar(&cfg.Owner, "owner", "", "`name` of the node's owner, which peers and 'posnet query validators' show: up to 32 of a-z, 0-9 and inner dashes; the chain does not check it")
	f.StringVar(&cfg.PrivateIP, "private-ip", cfg.PrivateIP, "`address` to listen on for metrics, health and logs")
	f.IntVar(&cfg.PrivatePort, "private-port", cfg.PrivatePort, "`port` of metrics, health and logs; 0 picks a free one, -1 is off")
	f.StringVar(&cfg.DebugAddress, "debug-address", "", "loopback `host:port` of profiles (/debug/pprof/) and the log level; off when empty")
	f.StringSliceVar(&cfg.Peers, "peers", nil, "first nodes to connect to, as `host:apiPort` or /dns/HOST/tcp/PORT/p2p/ID (ip4 or ip6 for an address); a name is resolved to all its addresses")
	f.StringVar(&cfg.PeerService, "peer-service", "", "`host:apiPort` behind which any node of the network may answer, another one each time, as behind a ClusterIP service; asked while there are too few peers")
	f.Uint64Var(&cfg.TrustHeight, "trust-height", 0, "`height` of a block you trust: a node without a state joins by snapshot, verified from this block on, instead of executing the whole chain; give --trust-hash too")
	f.StringVar(&cfg.TrustHash, "trust-hash", "", "`hash` of the block of --trust-height, 64 hexadecimal digits, from a source you trust (not from the peers that are asked)")
	f.Uint64Var(&cfg.KeepVersions, "keep-versions", cfg.KeepVersions, "recent `heights` of which old versions of the state tree are kept on the disk, one of every 4096 heights, or of fewer where these change 24 to 256 MiB of it; proofs are made at the tip")
	f.BoolVar(&s.history, "history", true, "keep an index of the transactions of every account, about 40 bytes a transfer; false deletes it")
	f.BoolVar(&s.explorer, "explorer", true, "show blocks, lottery and accounts to browsers at / of the API")
	cli.PathVar(f, &cfg.FaucetKeyFile, "faucet-key-file", "", "key `file` of an account whose POS the explorer gives away, 10 at a time; for test networks (default: no faucet)")
	f.Uint64Var(&cfg.KeepBlocks, "keep-blocks", 0, "remove the oldest blocks when the data directory is 70 % full, and keep this `number` of the newest in any case, at least 100 (default: all blocks stay)")
	f.BoolVar(&cfg.Register, "register", false, "register the node's account as a validator as soon as it can pay the fee; once it has stake it joins the set automatically")
	f.StringVar(&cfg.Upgrade, "upgrade", "", "`VERSION@HEIGHT`, such as 2@10000: signal support for the next protocol version from that height on (default: never)")
	f.StringVar(&s.diskSize, "disk-size", "", "`size` that the data directory may have, such as 50Gi, where that is less than its file system has; --keep-blocks goes by it")
	f.Uint64Var(&s.cacheMiB, "cache-mib", 0, "`MiB` of memory to cache accounts and other state in (default: an eighth of the container's memory limit; without one a 32nd of the machine's memory, 64 to 1024)")
	cli.PathVar(f, &cfg.LiveDir, "live-dir", "", "`directory` of settings that change while the node runs, each a file named as its flag; log-level, keep-blocks, disk-size, announce and owner, which win over the flags, peers, which adds to the flag, archives, trusted-block, upgrade and register")
	f.StringVar(&s.logLevel, "log-level", "info", "debug, info, warn or error")
	f.StringVar(&s.logFormat, "log-format", "auto", "json, text, or auto: text at a terminal")
}

// Load completes the configuration of a node from flags, which are those of AddFlags, the environment, the settings file and the machine.
func (s *Settings) Load(cmd *cobra.Command, flags *pflag.FlagSet, cfg *node.Config) error {
	doubts, err := fillFlags(flags, s.config, os.LookupEnv)
	if err != nil {
		return err
	}
	if err := s.apply(cmd, cfg); err != nil {
		return err
	}
	for _, doubt := range doubts {
		cfg.Log.Logger.Warn("a setting is given twice", "setting", doubt)
	}
	setGCPercent()
	limitMemory(cmd.Context(), cfg.Log.Logger, memlimit.FromCgroup)
	cfg.CacheBytes = cmp.Or(int64(s.cacheMiB)<<20, cacheSize(MemoryLimit(), machineMemory()))
	return nil
}

// apply checks the settings and completes the configuration with them.
func (s *Settings) apply(cmd *cobra.Command, cfg *node.Config) error {
	cfg.NoHistory, cfg.NoExplorer = !s.history, !s.explorer
	cfg.AwaitRepair = os.Getenv("POSNET_POD_NAME") != ""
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
			return fmt.Errorf("read the ceremony secret: %w", err)
		}
		cfg.CeremonySecret, err = base64.StdEncoding.DecodeString(textfile.StripWhitespace(string(secret)))
		if err != nil || len(cfg.CeremonySecret) < minSecretBytes {
			return fmt.Errorf("%s is not a ceremony secret: it must be the base64 of at least %d random bytes", s.secretFile, minSecretBytes)
		}
	}
	if s.cacheMiB > maxCache>>20 || s.cacheMiB > 0 && s.cacheMiB < node.MinCacheBytes>>20 {
		return fmt.Errorf("--cache-mib %d: from %d to %d", s.cacheMiB, node.MinCacheBytes>>20, maxCache>>20)
	}
	if s.diskSize != "" {
		if cfg.DiskBytes, err = node.ParseSize(s.diskSize); err != nil {
			return fmt.Errorf("--disk-size: %w", err)
		}
	}
	if !cmd.Flags().Changed("ordinal") {
		if cfg.Ordinal, err = podOrdinal(os.Getenv("POSNET_POD_NAME")); err != nil {
			return err
		}
	}
	if err := s.applyInvitation(cmd.Flags(), cfg); err != nil {
		return fmt.Errorf("--invitation: %w", err)
	}
	if file, err := os.ReadFile(filepath.Join(cfg.DataDir, invitation.IdentityKey)); err == nil && !cmd.Flags().Changed("announce") {
		if own, err := invitation.ParseIdentities(file); err == nil { // a node does not need this file
			cfg.Announce = own[0].Announce
		}
	}
	cfg.Log = telemetry.NewLogging(telemetry.LogOptions{Output: s.Log, Level: level, Format: format, Service: "posnet", Host: os.Getenv("POSNET_POD_NAME")})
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
	g, _, in, err := invitation.ReadGenesis(s.invitation)
	if err != nil {
		return err
	}
	if in == nil {
		return fmt.Errorf("%s is a genesis, not an invitation: use --genesis and --peers, or ask for the file of 'posnet invite'", s.invitation)
	}
	if given, _, _, err := invitation.ReadGenesis(cfg.Genesis); err == nil && given.Hash() != g.Hash() {
		return fmt.Errorf("%s is of chain %s, --genesis %s of %s: leave one of them out", s.invitation, g.Hash().Short(), cfg.Genesis, given.Hash().Short())
	}
	if len(cfg.Peers) == 0 {
		cfg.Peers = in.Peers
	}
	if in.Trusted != nil && !flags.Changed("trust-height") && cfg.TrustHash == "" {
		cfg.TrustHeight, cfg.TrustHash, cfg.Invited = in.Trusted.Height, in.Trusted.Hash.String(), true
	}
	return nil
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
