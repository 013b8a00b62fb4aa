package deskcmd

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/spf13/cobra"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/nodecmd"
	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/notify"
	"github.com/posnet/posnet/internal/desk/server"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/desk/web"
	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/pause"
	"github.com/posnet/posnet/pkg/server/accesslog"
	"github.com/posnet/posnet/pkg/telemetry"
)

// shutdownTimeout is how long requests may take to finish at the end. Those that are cut off were not acknowledged.
const shutdownTimeout = 5 * time.Second

// service is a desk that runs.
type service struct {
	*options
	log     *slog.Logger
	refused *accesslog.Log
	metrics *metrics
	nodes   *client.Client
	config  desk.Config // without its engine and its store, until a node has answered
	tokens  func() server.Tokens
	tls     *tls.Config    // nil: plain HTTP
	webhook *notify.Config // nil: none

	generatedTokens string      // the path of the token file, if the desk has made it
	hasLoggedOutage atomic.Bool // the log says that no node is reachable, and no round has succeeded since
	handler         atomic.Pointer[http.Handler]
}

func (o *options) run(cmd *cobra.Command) error {
	format, err := telemetry.ParseFormat(o.logFormat)
	if err != nil {
		return err
	}
	logging := telemetry.NewLogging(telemetry.LogOptions{Output: cmd.ErrOrStderr(), Format: format, Service: logService})
	s := &service{options: o, log: logging.Logger, metrics: newMetrics(health.NewMonitor(logging.Logger))}
	if err := s.load(cmd); err != nil {
		return err
	}
	if err := s.dial(cmd); err != nil {
		return err
	}
	defer s.nodes.Close()
	nodecmd.LimitMemory(cmd.Context(), s.log)

	if o.metricsAddress != "" {
		private, err := health.Serve(cmd.Context(), o.metricsAddress, health.Endpoints{
			Metrics: s.metrics.registry, Monitor: s.metrics.monitor, Status: s.metrics.status, Logging: logging,
		})
		if err != nil {
			return err
		}
		defer func() { _ = private.Close() }()
	}

	listener, err := new(net.ListenConfig).Listen(cmd.Context(), "tcp", o.listen)
	if err != nil {
		return fmt.Errorf("--listen: %w", err)
	}
	return s.serve(cmd.Context(), listener, cmd.OutOrStdout())
}

// load checks the flags, and reads the files that they name.
func (s *service) load(cmd *cobra.Command) (err error) {
	if err := s.check(); err != nil {
		return err
	}
	s.config = desk.Config{Timeout: s.remote.Timeout, Log: s.log, DemoKeyFile: s.demoKeyFile}
	if s.config.Accounts, err = s.readAccounts(cmd); err != nil {
		return err
	}
	if s.config.Book, err = loadBook(*s.addressBook, s.log); err != nil {
		return err
	}
	if s.webhook, err = s.loadWebhook(s.log); err != nil {
		return err
	}
	if s.certFile != "" {
		if s.tls, err = loadCertificate(s.certFile, s.keyFile, s.log); err != nil {
			return err
		}
	}

	if s.tokenFile == "" {
		if s.generatedTokens, err = ownTokenFile(s.dataDir); err != nil {
			return fmt.Errorf("generate a token in --data-dir: %w", err)
		}
	}
	s.tokens, err = loadTokens(cmp.Or(s.tokenFile, s.generatedTokens), s.log)
	return err
}

// dial prepares the client of the nodes. It connects to nothing yet.
func (s *service) dial(cmd *cobra.Command) error {
	genesis, err := s.expectedChain()
	if err != nil {
		return err
	}
	s.nodes, _, _, err = s.remote.Dial(cmd)
	if err != nil {
		return err
	}
	if !genesis.IsZero() {
		s.nodes.Expect(genesis)
	}

	s.nodes.Warn = func(text string) { s.log.Warn("problem with the configured nodes", "detail", text) }
	warnings := &rate.Sometimes{Interval: time.Minute}
	s.nodes.Retrying = func(err error) {
		warnings.Do(func() {
			s.hasLoggedOutage.Store(true)
			s.log.Warn("no node is reachable", "error", cli.Advise(err))
		})
	}
	return nil
}

// serve answers on a listener until the context ends, or the desk fails.
func (s *service) serve(ctx context.Context, listener net.Listener, out io.Writer) error {
	s.refused = accesslog.New(s.log)
	defer s.refused.Flush()
	s.setHandler(nil)
	current := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { (*s.handler.Load()).ServeHTTP(w, r) })
	public := telemetry.NewServer(promhttp.InstrumentHandlerCounter(s.metrics.answers, current), s.log)
	public.ReadTimeout = server.RequestTimeout
	public.WriteTimeout = server.RequestTimeout + time.Minute
	public.MaxHeaderBytes = 64 << 10 // a proxy that signs users in adds large cookies
	if s.tls != nil {
		listener = tls.NewListener(listener, s.tls)
	}

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	served := make(chan error, 1)
	go func() {
		served <- public.Serve(listener)
		stop()
	}()

	err := s.work(ctx, listener.Addr(), out)
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
	defer cancel()
	if public.Shutdown(last) != nil {
		_ = public.Close() // the listener is closed already
	}
	if stopped := <-served; !errors.Is(stopped, http.ErrServerClosed) {
		return fmt.Errorf("--listen: %w", stopped)
	}
	return err
}

// setHandler makes the server answer for a desk, or for none.
func (s *service) setHandler(d *desk.Desk) {
	config := server.Config{Desk: d, Tokens: s.tokens, Refuse: web.Refuse, Log: s.log, AccessLog: s.refused}
	if d != nil {
		config.Pages = web.New(d, s.log)
	}
	handler := server.New(config)
	s.handler.Store(&handler)
}

// work waits for a node, and then runs the desk.
func (s *service) work(ctx context.Context, address net.Addr, out io.Writer) (err error) {
	s.config.Engine = s.connect(ctx)
	if s.config.Engine == nil {
		return nil
	}
	s.config.Store, err = store.Open(vfs.Default, s.dataDir, s.config.Engine.Genesis())
	if err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	stopWebhook, err := s.startWebhook(ctx)
	if err != nil {
		return fmt.Errorf("--data-dir: %w", err)
	}
	defer stopWebhook()

	d := desk.New(s.config)
	s.setHandler(d)
	s.log.Info("desk started", "address", address.String(), "genesis", d.Genesis(), "data_dir", s.dataDir)
	if s.generatedTokens != "" {
		s.welcome(out, address)
	}

	return d.Run(ctx, func(round desk.Round) {
		_, isBookStale := d.Book()
		s.metrics.record(round, d.Faults(isBookStale))
		if errors.Is(round.Err, client.ErrTooOld) { // the client has not retried it, but the next round will
			s.nodes.Retrying(round.Err)
		}
		if round.Err == nil && s.hasLoggedOutage.Swap(false) {
			s.log.Info("a node is reachable again")
		}
		if s.metrics.monitor.State().Stuck {
			s.nodes.ForgetHeight() // the chain may have been restored from a backup
		}
	})
}

// connect returns the engine of the nodes' chain, or nil if the context ends first.
func (s *service) connect(ctx context.Context) *payer.Engine {
	config := payer.Config{Nodes: s.nodes, Outbox: payer.Outbox{None: true}, Timeout: s.remote.Timeout}
	for {
		engine, err := payer.Connect(ctx, config, payer.Subject{})
		if err == nil || ctx.Err() != nil {
			return engine
		}

		s.log.Warn("waiting for a reachable node", "error", cli.Advise(err))
		s.metrics.monitor.Failed(fmt.Errorf("no node answers: %w", err))
		pause.For(ctx, 2*time.Second)
	}
}

// welcome tells a newcomer how to log in. Only a desk on a loopback address generates its token.
func (s *service) welcome(out io.Writer, address net.Addr) {
	scheme := "http"
	if s.tls != nil {
		scheme = "https"
	}
	url := scheme + "://localhost:" + strconv.Itoa(address.(*net.TCPAddr).Port) // passkeys refuse an IP address

	// Output that no terminal shows ends up in a log, which more people can read than the file.
	if format, _ := telemetry.ParseFormat(s.logFormat); format == telemetry.FormatJSON || !telemetry.IsTerminal(out) {
		s.log.Info("log in with any user name, and the generated token as the password",
			"url", url, "token_file", s.generatedTokens)
		return
	}

	token, _ := tokenfile.ReadFirst(s.generatedTokens) // it was just loaded

	fmt.Fprintf(out, `Open %s, and log in with any user name and this token as the password:

  %s

At a terminal:

  export POSNET_DESKS=%[1]s POSNET_DESK_TOKEN=%[2]s

Ctrl-C stops the desk.
`, url, token)
}
