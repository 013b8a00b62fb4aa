// Package follower is the engine of 'posnet follow': it posts each new entry to a receiver as a Standard Webhook, or
// passes it to a [Printer]. docs/webhooks.md describes it for users.
//
// Entries are delivered one at a time, in the order of the chain. The cursor file advances only past a transaction
// whose entries have all been delivered, so a crash repeats at most one transaction and never skips an entry.
//
// If a recovery has undone entries that the receiver may hold, no later entry leaves before the receiver has accepted a
// notice, or a person has acknowledged the loss.
//
// The tests of whole runs, with kills and losses, are those of the command, in cmd/posnet/internal/follow.
package follower

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/service/health"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/program/termination"
)

// Config says which entries are delivered, and where to. Messages name its fields by their flags.
type Config struct {
	// Dial returns the client of the nodes, which limits each request to Timeout. Run closes it.
	Dial    func() (*client.Client, error)
	Timeout time.Duration // of one request to a node or to the receiver; above 0
	Genesis chain.Hash    // of the chain to which the cursor file must belong; zero: any

	Accounts   []chain.Address // none: all
	Assets     []string        // IDs, or [api.AllAssets]
	Skips      []string        // ids of the entries that are not delivered
	From       uint64          // the first height, unless the cursor file exists; 0: the next block, only for a printer
	CursorFile string          // keeps the position between runs; empty: none

	// AssetsOmitted means that Assets is POS only by default. A sender then needs a cursor file that has followed POS.
	AssetsOmitted bool

	Receiver Receiver
	Printer  Printer // gets the entries if Receiver has no URL

	NotifyOfLoss bool          // after a loss, send a [Notice] instead of stopping
	Undone       uint64        // the first height of a loss that a person has acknowledged; 0: none
	KnownLosses  *api.LossMark // those from before the receiver's first entry; nil: unknown

	Log            *Logger
	MetricsAddress string // serves the metrics, the status and the probes; empty: none
}

// Receiver is the destination of webhooks. Its files are read again when they change.
type Receiver struct {
	URL        string
	SecretFile string // has the secrets that sign each request
	CAFile     string // has the CAs of the receiver's certificate; empty: those of the system
}

// Printer writes entries and notices in one output format. An error ends [Run].
type Printer interface {
	// Entry may call unit, which asks a node for the decimals of the entry's asset.
	Entry(entry *api.Entry, unit func() (assets.Unit, error)) error
	Notice(n *Notice) error
}

// Run delivers entries until a failure needs a person, or until ctx ends. In that case it returns the cause of ctx.
func Run(ctx context.Context, cfg *Config) (err error) {
	f := newFollower(cfg)
	if f.posts() {
		hook, err := openWebhook(cfg, f.progress)
		if err != nil {
			return err
		}
		defer hook.close()
		f.deliver, f.notify = hook.deliver, hook.notify
	} else {
		f.deliver, f.notify = f.printEntry, f.printNotice
	}

	f.cursor, err = openCursor(cfg.CursorFile)
	if err != nil {
		return err
	}
	defer f.cursor.close()
	if f.posts() && cfg.AssetsOmitted && !f.cursor.hasFollowedPOS() {
		err := errors.New("--post needs --asset, because the entries of other assets are never delivered: " +
			"name those that the receiver expects, such as POS or EURB.812.3")
		return termination.With(err, termination.Reason{Code: termination.NeedsAssets})
	}
	f.cursor.otherAssets = !slices.Equal(cfg.Assets, []string{api.AssetPOS})

	if cfg.MetricsAddress != "" {
		server, err := health.Serve(ctx, cfg.MetricsAddress, health.Endpoints{
			Metrics: f.progress.registry, Monitor: f.progress.monitor, Logging: f.log.Logging,
			Status: func() any { return f.progress.status() },
		})
		if err != nil {
			return err
		}
		defer func() { _ = server.Close() }()
	}

	node, err := cfg.Dial()
	if err != nil {
		return err
	}
	defer node.Close()
	node.FallsBack = false
	node.Warn = func(text string) { f.log.warn("problem with the configured nodes", text) }
	f.node = node
	f.catalog = assets.NewCatalog(node)

	start, err := f.findStart(ctx, cfg.Genesis, cfg.From)
	if err != nil {
		return err
	}
	if err := f.findAssets(ctx); err != nil {
		if client.Code(err) == api.CodeAssetNotFound {
			return cmp.Or(f.reportLoss(ctx, start), err)
		}
		return err
	}

	f.warnOfForeignSkips(start.GenesisHash)
	f.log.note("following the chain", "following from position "+start.Cursor)
	return f.run(ctx, start)
}

// newFollower returns a follower that has no node, cursor file or destination yet.
func newFollower(cfg *Config) *follower {
	f := &follower{
		cfg:         cfg,
		query:       api.EntryQuery{Accounts: cfg.Accounts, Assets: cfg.Assets, Limit: pageSize},
		longPoll:    min(client.FollowHold, cfg.Timeout/2),
		log:         cfg.Log,
		progress:    newProgress(health.NewMonitor(cfg.Log.Logger)),
		measuresLag: cfg.MetricsAddress != "",
	}
	if f.measuresLag {
		f.longPoll = min(f.longPoll, lagInterval)
	}
	return f
}

// posts reports whether the entries go to a receiver, and not to the printer.
func (f *follower) posts() bool { return f.cfg.Receiver.URL != "" }

func (f *follower) printEntry(ctx context.Context, entry *api.Entry) error {
	return f.cfg.Printer.Entry(entry, func() (assets.Unit, error) { return f.unitOf(ctx, entry.Asset) })
}

func (f *follower) printNotice(_ context.Context, n *Notice) error { return f.cfg.Printer.Notice(n) }

// openWebhook returns a sender that reports its failures to the log and to p.
func openWebhook(cfg *Config, p *progress) (*webhook, error) {
	log, to := cfg.Log, cfg.Receiver
	warn := func(text string) { log.warn("webhook delivery failed, retrying", text) }
	hook, err := newWebhook(to.URL, to.SecretFile, cfg.Timeout, warn)
	if err != nil {
		return nil, err
	}

	hook.refused = p.refused
	hook.reloaded = func(flag string, err error) {
		if err != nil {
			log.warn("file reload failed", fmt.Sprintf("%s: %v; its last valid content stays in use", flag, err))
			return
		}
		log.note("file reloaded", flag+" has changed, and its new content is in use")
	}

	if to.CAFile == "" {
		return hook, nil
	}
	return hook, hook.trust(to.CAFile)
}
