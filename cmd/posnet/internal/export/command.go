// Package export is 'posnet export': its flags and environment variables. Package exporter does the work.
package export

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/books/database"
	"github.com/posnet/posnet/internal/books/exporter"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/telemetry"
)

// logService names the program in its log.
const logService = "posnet-export"

const (
	// targetVariable names the database. It is not a flag, because other users can read a command line.
	targetVariable = "POSNET_EXPORT_TO"
	// targetFileVariable names a file with the value of targetVariable.
	targetFileVariable = "POSNET_EXPORT_TO_FILE"
)

// options are the flags of the command.
type options struct {
	remote         *cli.Remote
	genesisHash    string
	schema         string
	accounts       []string
	from           uint64
	checkEvery     time.Duration
	metricsAddress string
	logFormat      string
}

// NewCommand returns posnet export.
func NewCommand() *cobra.Command {
	o := &options{}
	cmd := &cobra.Command{ //nolint:gosec // the URL in the help is an example
		Use:   "export",
		Short: "Export entries and balances to PostgreSQL continuously",
		Long: `Export writes every change of a balance to PostgreSQL, exactly once, and follows the chain until it is stopped.
It creates its schema, resumes after any interruption, and compares the books with the chain's balances at each start
and every day.

POSNET_EXPORT_TO names the database, as in postgres://user:password@host/database. Or POSNET_EXPORT_TO_FILE names a file
with that URL, which is read again at each connection. It needs PostgreSQL 15 or newer, directly or through a pooler.
The exporter trusts its node, so use your own. A read-only token in POSNET_API_TOKEN suffices.`,
		Example: `  export POSNET_EXPORT_TO=postgres://user:password@db/books
  posnet export --genesis-hash "$(posnet query status -o json | jq -r .genesisHash)"
  posnet export --node http://web-archive:8050 --genesis-hash $HASH --schema web --accounts $SHOP,$TREASURY`,
		Args:        cobra.NoArgs,
		Annotations: map[string]string{cli.TimeoutPerRequest: "true"},
		RunE:        func(cmd *cobra.Command, _ []string) error { return o.run(cmd) },
	}

	o.remote = cli.AddRemoteFlags(cmd)
	cmd.PersistentFlags().Lookup("timeout").Usage = "how long to try one request or transaction before connecting again"
	cmd.PersistentFlags().Lookup("output").Usage = "table or json, for the error that ends the command"

	f := cmd.Flags()
	f.StringVar(&o.genesisHash, "genesis-hash", cli.DefaultGenesisHash(),
		"`hash` of the chain (required, unless POSNET_CONNECTION_DIR has it); nodes of other chains are ignored")
	f.StringVar(&o.schema, "schema", "posnet", "`name` of the schema that holds the books")
	f.StringSliceVar(&o.accounts, "accounts", nil, "`addresses` to export, with commas, at most 100 (default: all accounts)")
	f.Uint64Var(&o.from, "from", 0, "`height` of the first block of a new export (default: 1)")
	f.DurationVar(&o.checkEvery, "check-every", 24*time.Hour, "time between comparisons with the chain's balances")
	f.StringVar(&o.metricsAddress, "metrics-address", "", health.AddressUsage)
	f.StringVar(&o.logFormat, "log-format", "auto", "json, text, or auto for text at a terminal and json elsewhere")
	return cli.LogsAs(logService, cmd)
}

func (o *options) run(cmd *cobra.Command) error {
	scope, err := o.scope()
	if err != nil {
		return err
	}
	if o.checkEvery <= 0 || o.remote.Timeout <= 0 {
		return errors.New("--check-every and --timeout must be above 0")
	}
	format, err := telemetry.ParseFormat(o.logFormat)
	if err != nil {
		return err
	}
	target, err := o.target()
	if err != nil {
		return database.Unreachable(err)
	}

	logging := telemetry.NewLogging(telemetry.LogOptions{Output: cmd.ErrOrStderr(), Format: format, Service: logService})
	for variable, parameter := range database.IgnoredVariables() {
		logging.Logger.Warn("the exporter ignores a variable of libpq", "variable", variable,
			"advice", "if it is meant for this database, set the parameter "+parameter+" in the URL")
	}

	dial := func() (*client.Client, error) {
		node, _, _, err := o.remote.Dial(cmd) // the same client each time, because its token may have come from a pipe
		return node, err
	}
	return exporter.Run(cmd.Context(), &exporter.Config{
		Dial:           dial,
		Target:         target.WithTimeout(o.remote.Timeout),
		Scope:          scope,
		CheckEvery:     o.checkEvery,
		Log:            logging,
		MetricsAddress: o.metricsAddress,
	})
}

func (o *options) scope() (database.Scope, error) {
	scope := database.Scope{From: o.from}
	if o.genesisHash == "" {
		return scope, cli.NoGenesisHash(errors.New("--genesis-hash is required: 'posnet query status -o json' shows it as genesisHash"))
	}
	if err := scope.Genesis.UnmarshalText([]byte(o.genesisHash)); err != nil {
		return scope, fmt.Errorf("--genesis-hash: %w", err)
	}

	if o.accounts != nil && len(o.accounts) == 0 {
		return scope, errors.New("--accounts is empty: give addresses, or omit it to export all accounts")
	}
	if len(o.accounts) > api.MaxAccounts {
		return scope, fmt.Errorf("--accounts takes at most %d addresses: omit it to export all accounts", api.MaxAccounts)
	}
	for _, text := range o.accounts {
		account, err := chain.ParseAddress(text)
		if err != nil {
			return scope, fmt.Errorf("--accounts: %w", err)
		}
		scope.Accounts = append(scope.Accounts, account)
	}
	return scope, nil
}

func (o *options) target() (database.Target, error) {
	connection := strings.TrimSpace(os.Getenv(targetVariable))
	file := strings.TrimSpace(os.Getenv(targetFileVariable))
	switch {
	case connection != "" && file != "":
		return database.Target{}, fmt.Errorf("set only one of %s and %s", targetVariable, targetFileVariable)
	case connection != "":
		return database.NewTarget(connection, o.schema)
	case file != "":
		target, err := database.NewFileTarget(file, o.schema)
		if err != nil {
			return target, fmt.Errorf("%s: %w", targetFileVariable, err)
		}
		return target, nil
	}
	return database.Target{}, fmt.Errorf("set %s to the database, like postgres://user:password@host/database, or %s to a file with that",
		targetVariable, targetFileVariable)
}
