// Package follow is 'posnet follow': its flags, and the lines that it prints. Package follower does the work.
package follow

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/internal/books/follower"
	reports "github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// logService names the program in its log.
const logService = "posnet-follow"

// The values of --on-loss.
const (
	onLossStop   = "stop"
	onLossNotify = "notify"
)

type options struct {
	remote         *cli.Remote
	accounts       []string
	assets         []string
	from           uint64
	skips          []string
	onLoss         string
	undone         uint64
	post           string
	secretFile     string
	caFile         string
	cursorFile     string
	metricsAddress string
	logFormat      string
}

// NewCommand returns posnet follow.
func NewCommand() *cobra.Command {
	o := &options{}
	cmd := &cobra.Command{
		Use:   "follow",
		Short: "Print each change of a balance, or post it as a webhook",
		Long: `Print each entry as it becomes final. An entry is one change of one account's balance of one asset.
Only entries of POS are printed, unless --asset names others. Anyone can send an asset of their own to any account.

With --post, send each entry of the assets in --asset to a URL instead, in order, as a signed Standard Webhook. A failed
request is repeated with growing delays, unless --skip names its entry. Redirects are not followed, and the status 410
stops the command. Without its cursor file, a sender needs --from. Keep that height fixed, so that a sender that has
lost the file repeats entries, and skips none.
After a crash, the entries of one transaction may arrive again, so the receiver must store each webhook-id together
with its effect. The files of --secret-file and --post-ca-file are read again when they change.

The command runs until it is stopped. It fails if no node has the blocks at its cursor, or if the chain has other
blocks than those that it has read, as after a restore from copies.

If a recovery has undone entries that the receiver may hold, the command fails and names the first lost height. Undo
them, and continue with --undone. With --on-loss notify, it sends the notice entries.undone instead, and continues.`,
		Example: `  posnet follow --accounts shop.pem
  posnet follow --accounts shop.pem --asset POS,EURB.812.3
  posnet follow --from 1 -o json
  posnet follow --accounts pos1… --asset POS --from 812 \
    --post https://erp.example/posnet --secret-file secret --cursor-file cursor`,
		Args:        cobra.NoArgs,
		Annotations: map[string]string{cli.TimeoutPerRequest: "true"},
		RunE: func(cmd *cobra.Command, _ []string) error {
			err := o.run(cmd)
			if ctx := cmd.Context(); ctx.Err() != nil && errors.Is(err, context.Cause(ctx)) {
				return nil // a signal is the normal end
			}
			return err
		},
	}

	o.remote = cli.AddRemoteFlags(cmd).AddAnswerFlags(cmd)
	cmd.Flag("timeout").Usage = "how long a node or the receiver may take before the request is repeated"

	f := cmd.Flags()
	f.StringSliceVar(&o.accounts, "accounts", nil, "`addresses` or key files, with commas (default: all accounts)")
	f.StringSliceVar(&o.assets, "asset", []string{api.AssetPOS}, "IDs of `assets`, with commas, or * for all")
	f.Uint64Var(&o.from, "from", 0, "begin at the block of this `height`, unless the cursor file exists (default without --post: now)")
	f.StringVar(&o.post, "post", "", "send each entry to this `URL`; needs --asset, --from, --secret-file and --cursor-file")
	cli.PathVar(f, &o.secretFile, "secret-file", "", "`file` with the secret that signs requests: whsec_ and base64")
	cli.PathVar(f, &o.cursorFile, "cursor-file", "", "`file` that keeps the position between runs; it is created")
	cli.PathVar(f, &o.caFile, "post-ca-file", "",
		"PEM `file` with the authorities of the receiver's certificate (default: those of the system)")
	f.StringSliceVar(&o.skips, "skip", nil, "`ids` of entries that are not delivered, with commas, such as 812-3-1-c1571854")
	f.StringVar(&o.onLoss, "on-loss", onLossStop, "`action` if a recovery has undone entries: stop, or notify the receiver and continue")
	f.Uint64Var(&o.undone, "undone", 0, "continue after the loss with this first lost `height`, whose entries the receiver has undone")
	f.StringVar(&o.metricsAddress, "metrics-address", "", health.AddressUsage)
	f.StringVar(&o.logFormat, "log-format", cli.PlainLog,
		"plain, json, text, or auto for text at a terminal and json elsewhere")
	return cli.LogsAs(logService, cmd)
}

func (o *options) run(cmd *cobra.Command) error {
	if err := o.check(cmd); err != nil {
		return err
	}
	if err := o.checkLossFlags(cmd); err != nil {
		return err
	}
	if err := o.checkAssets(); err != nil {
		return err
	}

	config, err := o.config(cmd)
	if err != nil {
		return err
	}
	return follower.Run(cmd.Context(), config)
}

// config turns the flags and the environment into the input of the follower.
func (o *options) config(cmd *cobra.Command) (*follower.Config, error) {
	accounts, err := o.addresses(cmd)
	if err != nil {
		return nil, err
	}
	skips, err := parseSkips(o.skips)
	if err != nil {
		return nil, err
	}
	log, err := newLogger(cmd, o.logFormat)
	if err != nil {
		return nil, err
	}

	dial := func() (*client.Client, error) {
		node, _, _, err := o.remote.Dial(cmd)
		return node, err
	}
	config := &follower.Config{
		Dial:           dial,
		Timeout:        o.remote.Timeout,
		Genesis:        o.remote.GenesisHash(),
		Accounts:       accounts,
		Assets:         o.assets,
		AssetsOmitted:  !cmd.Flags().Changed("asset"),
		Skips:          skips,
		From:           o.from,
		CursorFile:     o.cursorFile,
		Receiver:       follower.Receiver{URL: o.post, SecretFile: o.secretFile, CAFile: o.caFile},
		Printer:        newPrinter(cmd.OutOrStdout(), o.remote.Output),
		NotifyOfLoss:   o.onLoss == onLossNotify,
		Undone:         o.undone,
		Log:            log,
		MetricsAddress: o.metricsAddress,
	}

	if text := os.Getenv(reports.KnownLossesVariable); text != "" {
		mark, err := api.ParseLossMark(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", reports.KnownLossesVariable, err)
		}
		config.KnownLosses = &mark
	}
	return config, nil
}

// check refuses flags that contradict each other, and the empty values that an unset shell variable leaves.
func (o *options) check(cmd *cobra.Command) error {
	given := cmd.Flags().Changed
	switch {
	case given("accounts") && len(o.accounts) == 0:
		return errors.New("--accounts is empty: name addresses, or omit the flag to follow all accounts")
	case len(o.assets) == 0 || slices.Contains(o.assets, ""):
		return errors.New("--asset is empty: name assets such as POS, or * for all")
	case given("from") && o.from == 0:
		return errors.New("--from 0: the first block has height 1")
	case given("post") && o.post == "":
		return errors.New("--post is empty: give the URL of the receiver")
	case given("cursor-file") && o.cursorFile == "":
		return errors.New("--cursor-file is empty: give the name of a file")
	case o.post != "" && o.secretFile == "":
		return fmt.Errorf("--post needs --secret-file; %s", follower.SecretAdvice)
	case o.post != "" && o.cursorFile == "":
		return errors.New("--post needs --cursor-file, so that no entry is missed after a restart")
	case o.post == "" && given("secret-file"):
		return errors.New("--secret-file needs --post")
	case o.post == "" && given("post-ca-file"):
		return errors.New("--post-ca-file needs --post")
	case given("post-ca-file") && o.caFile == "":
		return errors.New("--post-ca-file is empty: give the name of a file, or omit the flag to trust the system's authorities")
	case o.remote.Timeout <= 0:
		return errors.New("--timeout must be above 0")
	}
	return nil
}

func (o *options) checkLossFlags(cmd *cobra.Command) error {
	switch {
	case o.onLoss != onLossStop && o.onLoss != onLossNotify:
		return fmt.Errorf("--on-loss %q: use stop or notify", o.onLoss)
	case cmd.Flags().Changed("undone") && o.undone == 0:
		return errors.New("--undone 0: give the first lost height that the command has named")
	}
	return nil
}

// checkAssets refuses a name that is not a full one: anyone can issue an asset with the same letters.
func (o *options) checkAssets() error {
	for _, asset := range o.assets {
		if asset == api.AllAssets {
			continue
		}
		if _, err := chain.ParseAssetName(asset); err != nil {
			return fmt.Errorf("--asset: %w", err)
		}
	}
	return nil
}

// addresses returns the accounts to follow. None stands for all.
func (o *options) addresses(cmd *cobra.Command) ([]chain.Address, error) {
	if slices.Equal(o.accounts, []string{"*"}) {
		return nil, nil
	}

	var addresses []chain.Address
	for i, account := range o.accounts {
		address, err := keyfile.ReadAddress(cmd, account)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", cli.NthValue("--accounts", i, len(o.accounts)), err)
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}

// parseSkips returns the ids of --skip.
func parseSkips(values []string) ([]string, error) {
	var ids []string
	for _, value := range values {
		id := strings.TrimSpace(value)
		if !reports.IsEntryID(id) {
			return nil, fmt.Errorf("--skip: %s is not the id of an entry, such as 812-3-1-c1571854", textfile.Quote(value))
		}
		ids = append(ids, id)
	}
	return ids, nil
}
