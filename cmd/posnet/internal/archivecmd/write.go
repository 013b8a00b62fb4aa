package archivecmd

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"runtime/debug"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/internal/archive/writer"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/pkg/program/flagvalue"
	"github.com/posnet/posnet/pkg/telemetry"
)

// logService names the program in its log.
const logService = "posnet-backup"

// writerHeapBytes is the default GOMEMLIMIT of a writer. The rest of its 128 MiB is for the program's own pages.
const writerHeapBytes = 64 << 20

// writeOptions are the flags of posnet archive write.
type writeOptions struct {
	location
	remote         *cli.Remote
	recipients     []string
	unencrypted    bool
	once           bool
	progressFile   string
	desksFile      string
	metricsAddress string
	logFormat      string
}

func newWriteCommand() *cobra.Command {
	o := &writeOptions{}
	cmd := &cobra.Command{
		Use:   "write URL",
		Short: "Back up blocks and snapshots to a bucket or a directory",
		Long: `Write follows the chain until it is stopped, and stores a payment about five seconds after it is final.
It continues where the archive ends, outlasts failures of nodes and bucket, and never deletes anything.
It also checks that the earlier objects still exist, stores again what a node has, and reports the rest as a gap.

Name each of your nodes with --node, and not a load balancer: a block counts as lost when all of them lack it.
A read-only token in POSNET_API_TOKEN suffices. A private chain, and an archive that is encrypted,
need --recipient, or else --unencrypted. So do the records of the approval desks in --desks-file.`,
		Example: `  posnet archive write /mnt/backup --genesis-hash $HASH
  posnet archive write s3://books/web --genesis-hash $HASH --node node-1:8050,node-2:8050 --recipient $RECIPIENT`,
		Args:        cobra.ExactArgs(1),
		Annotations: map[string]string{cli.TimeoutPerRequest: "true"},
		RunE:        func(cmd *cobra.Command, args []string) error { return o.run(cmd, args[0]) },
	}

	o.remote = cli.AddRemoteFlags(cmd)
	cmd.PersistentFlags().Lookup("timeout").Usage = "how long one request to a node may take"
	cmd.PersistentFlags().Lookup("output").Usage = "table or json, for the error that ends the command"

	o.addFlags(cmd)
	f := cmd.Flags()
	f.StringArrayVar(&o.recipients, "recipient", nil, "public `key` of age (age1...) for which to encrypt; repeat for several")
	f.BoolVar(&o.unencrypted, "unencrypted", false, "store a private chain, or continue an encrypted archive, without encryption")
	f.BoolVar(&o.once, "once", false, "end when the whole archive is checked and has every block, or at the first failure")
	cli.PathVar(f, &o.progressFile, "progress-file", "",
		"`file` that names the block up to which nodes may prune; as \"archived\" in a node's --live-dir, it delays pruning")
	flagvalue.RefuseEmpty(f.Lookup("progress-file"), "let nodes prune without waiting for the backup")
	cli.PathVar(f, &o.desksFile, "desks-file", "", "`file` with a line NAME URL TOKEN for each desk whose records are stored too; "+
		"a read-only token suffices (default: \"desks\" in POSNET_CONNECTION_DIR)")
	flagvalue.RefuseEmpty(f.Lookup("desks-file"), "store no records of desks")
	f.StringVar(&o.metricsAddress, "metrics-address", "", health.AddressUsage)
	f.StringVar(&o.logFormat, "log-format", "auto", "json, text, or auto for text at a terminal and json elsewhere")
	return cli.LogsAs(logService, cmd)
}

func (o *writeOptions) run(cmd *cobra.Command, url string) error {
	format, err := telemetry.ParseFormat(o.logFormat)
	if err != nil {
		return err
	}
	logging := telemetry.NewLogging(telemetry.LogOptions{Output: cmd.ErrOrStderr(), Format: format, Service: logService})

	cfg, err := o.writerConfig(url, logging.Logger)
	if err != nil {
		return err
	}
	monitor := health.NewMonitor(logging.Logger)
	cfg.Monitor = monitor
	w := writer.New(cfg)
	if o.metricsAddress != "" {
		server, err := health.Serve(cmd.Context(), o.metricsAddress, health.Endpoints{
			Metrics: newRegistry(w.Status, monitor, time.Now),
			Monitor: monitor,
			Status:  func() any { return w.Status() },
			Logging: logging,
		})
		if err != nil {
			return err
		}
		defer func() { _ = server.Close() }()
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		defer debug.SetMemoryLimit(debug.SetMemoryLimit(writerHeapBytes))
	}

	err = w.Run(cmd.Context())
	switch {
	case errors.Is(err, writer.ErrNoRecipients):
		return fmt.Errorf("%w: give --recipient, or accept with --unencrypted that every reader of the archive sees all payments", err)
	case errors.Is(err, writer.ErrEncrypted):
		return fmt.Errorf("%w: give --recipient, or accept with --unencrypted that later objects are stored in the clear", err)
	case err != nil:
		return advise(err)
	}

	status := w.Status()
	logging.Logger.Info("writer stopped", "first_height", status.FirstHeight, "height", status.Height)
	if !o.once || o.remote.Output == "json" {
		return nil
	}
	for _, line := range o.nextStep(&status) {
		if err := cli.Printf(cmd.OutOrStdout(), "%s", line); err != nil {
			return err
		}
	}
	return nil
}

func (o *writeOptions) writerConfig(url string, log *slog.Logger) (cfg writer.Config, err error) {
	if o.unencrypted && len(o.recipients) > 0 {
		return cfg, errors.New("--unencrypted and --recipient exclude each other")
	}
	recipients, err := parseRecipients(o.recipients)
	if err != nil {
		return cfg, err
	}
	nodes, err := dialNodes(o.remote)
	if err != nil {
		return cfg, err
	}

	settings, err := o.config(url, bucket.Options{Create: true}, log)
	if err != nil {
		return cfg, err
	}
	settings.Keys.Recipients = recipients
	a, err := archive.New(settings)
	if err != nil {
		return cfg, err
	}

	if _, err := o.readDesks(); err != nil && o.desksFile != "" {
		return cfg, err
	}

	cfg = writer.Config{Archive: a, URL: url, Nodes: nodes, Desks: o.readDesks, Unencrypted: o.unencrypted, Once: o.once, Log: log}
	if o.progressFile == "" {
		return cfg, nil
	}

	file, err := openProgressFile(o.progressFile, settings.Bucket.String(), log)
	if err != nil {
		return cfg, fmt.Errorf("--progress-file: %w", err)
	}
	cfg.OnProgress, cfg.Reported, cfg.LowestFirstHeight = file.update, file.reported, file.lowestFirst
	return cfg, nil
}
