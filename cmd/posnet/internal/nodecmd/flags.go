package nodecmd

import (
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// AddFlags adds the flags of a node to f, and returns the groups in which the help lists them.
func (s *Settings) AddFlags(f *pflag.FlagSet, cfg *node.Config) []cli.FlagGroup {
	cli.PathVar(f, &s.config, "config", "", "YAML `file` with settings, whose keys are the names of these flags")
	flagvalue.RefuseEmpty(f.Lookup("config"), "run without a settings file")
	cli.PathVar(f, &cfg.LiveDir, "live-dir", "",
		"`directory` of files, named after flags, that change settings while the node runs")

	add := func(group *pflag.FlagSet) []string {
		f.AddFlagSet(group)
		return cli.FlagNames(group)
	}
	return []cli.FlagGroup{
		{Title: "Identity", Names: add(s.identityFlags(cfg))},
		{Title: "Peer", Names: add(peerFlags(cfg))},
		{Title: "API", Names: add(s.apiFlags(cfg))},
		{Title: "Storage", Names: add(s.storageFlags(cfg))},
		{Title: "Monitoring", Names: add(s.monitoringFlags(cfg))},
		{
			Title: "Kubernetes Operator", Names: add(s.operatorFlags(cfg)),
			Note: "The operator sets these in its pods. A node that you start yourself needs none of them.",
		},
		{Title: "Other"},
	}
}

// identityFlags configure which chain the node follows, and as whom.
func (s *Settings) identityFlags(cfg *node.Config) *pflag.FlagSet {
	f := &pflag.FlagSet{SortFlags: false}
	cli.PathVar(f, &cfg.Genesis, "genesis", "", "genesis `file`, needed at the first start and checked at later ones")
	cli.PathVar(f, &s.invitation, "invitation", "",
		"`file` of 'posnet invite', which supplies the genesis, peers and a trusted block")
	cli.PathVar(f, &cfg.Recovery, "recovery", "",
		"`file` of 'posnet recovery plan' to adopt permanently, after you have compared its fingerprint with the other owners")
	cli.PathVar(f, &cfg.KeyFile, "key-file", "",
		"account key `file` in PKCS#8 PEM (default: one made in the data directory)")
	f.BoolVar(&cfg.ChainBegun, "chain-begun", false,
		"never start a second chain from an empty data directory; set it once the first block is final")
	f.BoolVar(&cfg.Register, "register", false,
		"register the node's account as a validator as soon as it can pay the fee")
	f.StringVar(&cfg.Owner, "owner", "", "`name` of the node's owner, which is shown to others but not verified")
	f.StringVar(&cfg.Upgrade, "upgrade", "",
		"vote to switch the chain to a new protocol version at a block: `VERSION@HEIGHT`, such as 4@10000")
	return f
}

// peerFlags configure how the node finds other nodes, and joins their chain.
func peerFlags(cfg *node.Config) *pflag.FlagSet {
	f := &pflag.FlagSet{SortFlags: false}
	cli.IPVar(f, &cfg.IP, "ip", cfg.IP, "`address` to listen on, for peers and for the API")
	f.IntVar(&cfg.PeerPort, "node-port", cfg.PeerPort, "TCP and UDP `port` for peers, or 0 for a free one")
	f.StringVar(&cfg.Announce, "announce", "",
		"`host:port` at which peers reach this node behind NAT, published ports or a load balancer")
	f.StringSliceVar(&cfg.Peers, "peers", nil,
		"first nodes to connect to, as `host:apiPort` or /dns/HOST/tcp/PORT/p2p/ID")
	f.StringVar(&cfg.PeerService, "peer-service", "",
		"`host:apiPort` that leads to any node of the network, asked while there are too few peers")
	f.BoolVar(&cfg.PrivateChain, "private-chain", false,
		"serve only members and guests, and require API tokens; remembered until it is set to false; "+
			"a new node needs either value to follow private peers")
	f.StringSliceVar(&cfg.Guests, "guests", nil, "peer `ids` of newcomers and followers to admit to a private chain")
	f.Uint64Var(&cfg.TrustHeight, "trust-height", 0,
		"`height` of a trusted block, from which a node without a state joins by snapshot")
	f.StringVar(&cfg.TrustHash, "trust-hash", "",
		"`hash` of that block, from a source that you trust and not from the peers")
	return f
}

// apiFlags configure what the node serves to clients, and their limits.
func (s *Settings) apiFlags(cfg *node.Config) *pflag.FlagSet {
	f := &pflag.FlagSet{SortFlags: false}
	f.IntVar(&cfg.APIPort, "api-port", cfg.APIPort, "`port` of the API, or 0 for a free one")
	cli.PathVar(f, &cfg.API.TokenFile, "api-token-file", "",
		"`file` of tokens, in lines of TOKEN [NAME [read-only]] (default: none, or DATA-DIR/api-tokens if private)")
	flagvalue.RefuseEmpty(f.Lookup("api-token-file"), "require no token, unless the chain is private")
	cli.PathVar(f, &cfg.API.TLSCert, "api-tls-cert", "",
		"PEM `file` of the certificate with which the API serves HTTPS (default: plain HTTP)")
	flagvalue.RefuseEmpty(f.Lookup("api-tls-cert"), "serve the API without TLS")
	cli.PathVar(f, &cfg.API.TLSKey, "api-tls-key", "", "PEM `file` of that certificate's key")
	f.StringVar(&cfg.API.PlainHTTP, "api-plain-http", "none",
		"`clients` that get plain HTTP despite the certificate: none, local (and peer discovery) or all")
	f.Float64Var(&cfg.API.Rate, "api-rate", 2000,
		"`requests` a second from one client address, or less than 0 for no limit")
	f.IntVar(&cfg.API.Burst, "api-burst", 4000, "`requests` at once from one client address")
	f.IntVar(&cfg.API.Streams, "api-streams", 256, "event `streams` that may be open at once")
	f.StringSliceVar(&cfg.API.CORSOrigins, "cors-origin", nil,
		"`origin` whose web pages may read the API, such as https://shop.example or *")
	f.StringSliceVar(&cfg.API.TrustedProxies, "trusted-proxy", nil,
		"`network` of proxies whose X-Forwarded-For names the client, such as 10.0.0.0/8")
	f.BoolVar(&s.explorer, "explorer", true, "show blocks, lottery and accounts to browsers at / of the API")
	cli.PathVar(f, &cfg.AccountNamesFile, "account-names-file", "",
		"`file` of names that the explorer shows for accounts, in lines of ADDRESS NAME")
	cli.PathVar(f, &cfg.FaucetKeyFile, "faucet-key-file", "",
		"key `file` of an account whose POS the explorer gives away, for test networks")
	return f
}

// storageFlags configure what the node keeps on disk and in memory.
func (s *Settings) storageFlags(cfg *node.Config) *pflag.FlagSet {
	f := &pflag.FlagSet{SortFlags: false}
	cli.PathVar(f, &cfg.DataDir, "data-dir", cfg.DataDir, "`directory` for keys, sign-state and database")
	f.StringVar(&s.diskSize, "disk-size", "",
		"`size` that the data directory may take, such as 50Gi (default: that of its file system)")
	f.Uint64Var(&cfg.KeepBlocks, "keep-blocks", 0,
		"remove old blocks when the disk fills, but keep this `number` of the newest (default: keep all)")
	f.Uint64Var(&cfg.KeepVersions, "keep-versions", cfg.KeepVersions,
		"number of recent `heights` for which old versions of the state tree stay on disk; nothing reads them")
	f.BoolVar(&s.history, "history", true, "keep an index of the transactions of each account, or delete it if false")
	f.Uint64Var(&s.cacheMiB, "cache-mib", 0,
		"`MiB` of memory for caching the state (default: a share of the available memory)")
	return f
}

// monitoringFlags configure logs, metrics, health checks and profiles.
func (s *Settings) monitoringFlags(cfg *node.Config) *pflag.FlagSet {
	f := &pflag.FlagSet{SortFlags: false}
	f.StringVar(&s.logLevel, "log-level", "info", "lowest level to log: debug, info, warn or error")
	f.StringVar(&s.logFormat, "log-format", "auto", "json, text, or auto for text at a terminal and json elsewhere")
	cli.IPVar(f, &cfg.PrivateIP, "private-ip", cfg.PrivateIP, "`address` to listen on for metrics, health and logs")
	f.IntVar(&cfg.PrivatePort, "private-port", cfg.PrivatePort,
		"`port` of metrics, health and logs, 0 for a free one or -1 for none")
	f.StringSliceVar(&cfg.WatchedAccounts, "watched-accounts", nil, "`addresses` whose POS for fees the metrics show")
	f.StringVar(&cfg.DebugAddress, "debug-address", "",
		"loopback `host:port` for profiles (/debug/pprof/) and the log level (default: off)")
	return f
}

// operatorFlags configure how a pod takes part in the genesis that the operator creates.
func (s *Settings) operatorFlags(cfg *node.Config) *pflag.FlagSet {
	f := &pflag.FlagSet{SortFlags: false}
	f.BoolVar(&cfg.AwaitGenesis, "await-genesis", false,
		"wait for the genesis file to appear, and show the node's identity meanwhile")
	f.StringVar(&cfg.NetworkUID, "network-uid", "", "UID of the PoSNetwork, which is part of the identity")
	f.Uint64Var(&cfg.Ordinal, "ordinal", 0,
		"number of this node in its identity (default: the end of POSNET_POD_NAME, or 0)")
	cli.PathVar(f, &s.secretFile, "ceremony-secret-file", "",
		"`file` with the secret by which the node proves its identity to the operator")
	return f
}
