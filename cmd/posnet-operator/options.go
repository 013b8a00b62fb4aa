package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/pkg/program/flagvalue"
	"github.com/posnet/posnet/pkg/telemetry"
)

// options are the flags of the operator.
type options struct {
	controllers.Config
	metricsAddress   string
	healthAddress    string
	leaderElect      bool
	watchNamespaces  []string
	nodeTimeout      time.Duration
	workers          int
	kubeAPIQPS       float32
	kubeAPIBurst     int
	logLevel         string
	logFormat        string
	gracefulShutdown time.Duration

	leaseDuration, leaseRenewal, leaseRetry time.Duration
}

// envPrefix of the variables that set flags.
const envPrefix = "POSNET_OPERATOR_"

func newCommand() *cobra.Command {
	var o options
	command := &cobra.Command{
		Use:   "posnet-operator",
		Short: "Run the proof-of-stake networks that PoSNetwork objects declare",
		Long: "posnet-operator runs the proof-of-stake networks that PoSNetwork objects declare.\n\n" +
			"Every flag can also be given as an environment variable: --poll-interval is " + envPrefix + "POLL_INTERVAL. A flag wins.",
		Example: "  posnet-operator --leader-elect --image=registry.example/posnet:v1.0.0\n" +
			"  KUBECONFIG=~/.kube/config posnet-operator --image=posnet:dev --watch-namespaces=team-a,team-b",
		Args:          cobra.NoArgs,
		Version:       telemetry.Build().Version,
		SilenceUsage:  true,
		SilenceErrors: true,
		PersistentPreRunE: func(c *cobra.Command, _ []string) error {
			return fromEnvironment(c.Flags(), os.LookupEnv)
		},
		RunE: func(c *cobra.Command, _ []string) error {
			if err := o.check(); err != nil {
				return err
			}
			return run(c.Context(), o)
		},
	}
	o.bind(command.Flags())
	command.AddCommand(pickKeysCommand(), backupCommand())
	return command
}

func (o *options) bind(f *pflag.FlagSet) {
	f.StringVar(&o.metricsAddress, "metrics-address", ":8080", "address of /metrics, host:port; 0 turns it off")
	f.StringVar(&o.healthAddress, "health-address", ":8081", "address of /healthz and /readyz, host:port; 0 turns them off")
	f.BoolVar(&o.leaderElect, "leader-elect", false, "elect one of several operators as the leader, with a Lease in --namespace")
	f.StringVar(&o.Namespace, "namespace", os.Getenv("POD_NAMESPACE"),
		"namespace of the operator; empty outside a cluster (default: POD_NAMESPACE)")
	f.Lookup("namespace").DefValue = "" // help never shows a variable's value
	f.StringSliceVar(&o.watchNamespaces, "watch-namespaces", nil, "namespaces with the networks to manage, comma-separated; empty: all")
	f.StringVar(&o.Image, "image", "", "default image of the nodes; usually the operator's own")
	f.StringVar(&o.ClusterDomain, "cluster-domain", "cluster.local", "DNS domain of the cluster")
	f.DurationVar(&o.PollInterval, "poll-interval", 15*time.Second, "how often the nodes of a Ready network are polled; at least 1s")
	f.DurationVar(&o.CanaryPeriod, "canary-period", 30*time.Second, "how long the first pod must run on a new template before the next one is replaced; at least 1s")
	f.DurationVar(&o.nodeTimeout, "node-timeout", 2*time.Second, "how long one request to a node may take")
	f.IntVar(&o.workers, "workers", 4, "how many networks are reconciled concurrently")
	f.Float32Var(&o.kubeAPIQPS, "kube-api-qps", 50, "requests a second to the Kubernetes API, on average")
	f.IntVar(&o.kubeAPIBurst, "kube-api-burst", 100, "burst of requests to the Kubernetes API")
	f.StringVar(&o.logLevel, "log-level", "info", "debug, info, warn or error")
	f.StringVar(&o.logFormat, "log-format", "json", "json, text, or auto: text at a terminal")
	f.DurationVar(&o.gracefulShutdown, "graceful-shutdown", 10*time.Second, "how long reconciles may take to finish after SIGTERM")
	f.DurationVar(&o.leaseDuration, "lease-duration", 15*time.Second, "how long the lease of a lost leader stays valid")
	f.DurationVar(&o.leaseRenewal, "lease-renewal", 10*time.Second, "how long a leader tries to renew its lease; below --lease-duration")
	f.DurationVar(&o.leaseRetry, "lease-retry", 2*time.Second, "how often an operator tries to get or renew the lease")
	flagvalue.Decimal(f)
}

// check refuses flags that cannot work, each with what to write instead.
func (o *options) check() error {
	for _, refused := range []struct {
		when bool
		why  string
	}{
		{o.Image == "", "--image is missing: name the image that nodes run, such as --image=registry.example/posnet:v1.0.0"},
		{o.PollInterval < time.Second, fmt.Sprintf("--poll-interval is %s: it must be at least 1s", o.PollInterval)},
		{o.CanaryPeriod < time.Second, fmt.Sprintf("--canary-period is %s: it must be at least 1s", o.CanaryPeriod)},
		{o.nodeTimeout <= 0 || o.nodeTimeout > time.Minute, fmt.Sprintf("--node-timeout is %s: it must be above 0 and at most 1m", o.nodeTimeout)},
		{o.workers < 1, fmt.Sprintf("--workers is %d: it must be at least 1", o.workers)},
		{o.leaderElect && o.Namespace == "", "--leader-elect needs --namespace: the namespace of the Lease"},
		{slices.Contains(o.watchNamespaces, ""), "--watch-namespaces has an empty name, which would stand for all namespaces: remove it"},
		{!(o.leaseDuration > o.leaseRenewal && o.leaseRenewal > o.leaseRetry && o.leaseRetry > 0), fmt.Sprintf(
			"--lease-duration %s, --lease-renewal %s and --lease-retry %s must be each longer than the next", o.leaseDuration, o.leaseRenewal, o.leaseRetry)},
	} {
		if refused.when {
			return errors.New(refused.why)
		}
	}
	for flag, address := range map[string]string{"--metrics-address": o.metricsAddress, "--health-address": o.healthAddress} {
		if _, _, err := net.SplitHostPort(address); err != nil && address != "0" {
			return fmt.Errorf("%s: %w; write host:port, or 0 to turn it off", flag, err)
		}
	}
	return nil
}

// fromEnvironment sets every flag that was not given from its environment variable, where there is one.
func fromEnvironment(f *pflag.FlagSet, lookup func(string) (string, bool)) error {
	var failed error
	f.VisitAll(func(flag *pflag.Flag) {
		name := envPrefix + strings.ToUpper(strings.ReplaceAll(flag.Name, "-", "_"))
		value, ok := lookup(name)
		if !ok || failed != nil {
			return
		}
		if flag.Changed {
			liftsLimit := flag.Name == "watch-namespaces" && flag.Value.String() == "[]" && value != ""
			if liftsLimit {
				failed = fmt.Errorf("--%s is empty, and would override %s: remove one of them", flag.Name, name)
			}
			return
		}
		if err := f.Set(flag.Name, value); err != nil {
			failed = fmt.Errorf("%s: %w", name, err)
		}
	})
	return failed
}
