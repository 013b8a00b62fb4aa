// Package deskcmd is 'posnet desk': its flags and files, and the process around package desk.
package deskcmd

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/desk/notify"
	"github.com/posnet/posnet/internal/pay/statedir"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// logService names the program in its log.
const logService = "posnet-desk"

// defaultTimeout is short, because a person waits for each page.
const defaultTimeout = 10 * time.Second

// options are the flags of the command.
type options struct {
	remote            *cli.Remote
	listen            string
	dataDir           string
	accounts          []string
	tokenFile         string
	addressBook       *string
	genesisHash       string
	certFile, keyFile string
	webhookURLFile    string
	webhookFormat     string
	publicURL         string
	metricsAddress    string
	logFormat         string
	demoKeyFile       string
}

// NewCommand returns posnet desk.
func NewCommand() *cobra.Command {
	o := &options{}
	cmd := &cobra.Command{
		Use:   "desk",
		Short: "Serve the web UI for entering and approving payments",
		Long: `The desk is where a company's payments wait for approval. A clerk enters a payment or uploads a CSV file. Approvers sign
in a browser, with a passkey or a key file, or at a terminal with 'posnet tx approve LINK'. The desk then sends the payments.

It has no key. It needs a chain with assets, and a token for its nodes that may submit transactions, if they ask for one.

Every path needs a token of --token-file, which has lines of TOKEN [NAME [read-only]]. Browsers send it as the password.
On a loopback address, the desk generates one. Signing in a browser needs HTTPS or localhost. The token file, the address
book, the certificate and the webhook's URL are read again when they change.

The desk's administrator can deceive its approvers, and passkeys belong to its host name: read docs/desk.md before you
rely on it.`,
		Example: `  posnet desk --accounts devnet/faucet.pem
  posnet desk --listen :8060 --node https://node.example.com --data-dir /var/lib/desk --accounts pos1… \
    --token-file tokens --address-book book.csv --tls-cert-file tls.crt --tls-key-file tls.key`,
		Args:        cobra.NoArgs,
		Annotations: map[string]string{cli.TimeoutPerRequest: "true"},
		RunE:        func(cmd *cobra.Command, _ []string) error { return o.run(cmd) },
	}

	o.remote = cli.AddRemoteFlags(cmd)
	o.remote.Timeout = defaultTimeout
	timeout := cmd.PersistentFlags().Lookup("timeout")
	timeout.DefValue = defaultTimeout.String()
	timeout.Usage = "how long to try one request to the nodes"
	cmd.PersistentFlags().Lookup("output").Usage = "table or json, for the error that ends the command"

	f := cmd.Flags()
	f.StringSliceVar(&o.accounts, "accounts", nil, "the company's `accounts`, with commas: addresses or key files (required)")
	f.StringVar(&o.listen, "listen", "127.0.0.1:8060", "`host:port` of the pages and the JSON routes")
	cli.PathVar(f, &o.dataDir, "data-dir", "", "`directory` of the requests and their signatures (default: desk in the state directory)")
	cli.PathVar(f, &o.tokenFile, "token-file", "", "`file` with the tokens; required beyond loopback (default: tokens in --data-dir)")
	o.addressBook = cli.AddAddressBookFlag(f)
	f.StringVar(&o.genesisHash, "genesis-hash", cli.DefaultGenesisHash(),
		"`hash` of the chain; nodes of other chains are ignored (default: that of POSNET_CONNECTION_DIR, or of the first node)")
	cli.PathVar(f, &o.certFile, "tls-cert-file", "", "PEM `file` with the certificate and its chain, to serve HTTPS")
	cli.PathVar(f, &o.keyFile, "tls-key-file", "", "PEM `file` with the key of --tls-cert-file")
	cli.PathVar(f, &o.webhookURLFile, "webhook-url-file", "",
		"`file` with the URL of a chat's webhook, which is told when a request waits, is held up, expires or is paid")
	f.StringVar(&o.webhookFormat, "webhook-format", string(notify.Slack), "slack or teams")
	f.StringVar(&o.publicURL, "public-url", "", "`URL` at which people open the desk, for the links in the webhook's messages")
	f.StringVar(&o.metricsAddress, "metrics-address", "", health.AddressUsage)
	f.StringVar(&o.logFormat, "log-format", "auto", "json, text, or auto for text at a terminal and json elsewhere")
	cli.PathVar(f, &o.demoKeyFile, "demo-key-file", "", "key `file` that the pages ask an approver to choose")
	f.Lookup("demo-key-file").Hidden = true // only 'posnet devnet --demo' may rely on it
	return cli.LogsAs(logService, cmd)
}

// check refuses flags that contradict each other, and fills in the data directory.
func (o *options) check() error {
	host, _, err := net.SplitHostPort(o.listen)
	switch {
	case err != nil:
		return fmt.Errorf("--listen: write it like 127.0.0.1:8060 or :8060: %w", err)
	case o.tokenFile == "" && !isLoopback(host):
		return errors.New("--token-file is required, because --listen is not a loopback address: " +
			"write one token a line, such as openssl rand -hex 32 makes")
	case (o.certFile == "") != (o.keyFile == ""):
		return errors.New("give both --tls-cert-file and --tls-key-file, or neither")
	case o.remote.Timeout <= 0:
		return errors.New("--timeout must be above 0")
	case o.dataDir != "":
		return nil
	}

	state, err := statedir.Path()
	if err != nil {
		return fmt.Errorf("name a directory with --data-dir: %w", err)
	}
	o.dataDir = filepath.Join(state, "desk")
	return nil
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

// readAccounts returns each account of --accounts once. Of a key file it keeps only the address.
func (o *options) readAccounts(cmd *cobra.Command) (accounts []chain.Address, _ error) {
	if len(o.accounts) == 0 {
		return nil, errors.New("--accounts is required: give the company's accounts, such as the faucet.pem of a devnet")
	}
	if len(o.accounts) > api.MaxAccounts {
		return nil, fmt.Errorf("--accounts takes at most %d accounts", api.MaxAccounts)
	}

	for i, written := range o.accounts {
		account, err := chain.ParseAddress(written)
		if err != nil {
			account, err = keyfile.ReadAddress(cmd, written)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", cli.NthValue("--accounts", i, len(o.accounts)), err)
		}
		if !slices.Contains(accounts, account) {
			accounts = append(accounts, account)
		}
	}
	return accounts, nil
}

// expectedChain is the hash of --genesis-hash, or zero.
func (o *options) expectedChain() (genesis chain.Hash, _ error) {
	if o.genesisHash == "" {
		return genesis, nil
	}
	if err := genesis.UnmarshalText([]byte(o.genesisHash)); err != nil {
		return genesis, fmt.Errorf("--genesis-hash: %w", err)
	}
	return genesis, nil
}
