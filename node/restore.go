package node

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// ErrHasChain means that a data directory is not restored, because it has blocks.
var ErrHasChain = datadir.ErrHasChain

// Restoration fills a data directory with a chain from elsewhere.
type Restoration struct {
	Genesis    chain.Hash
	Recoveries *recovery.List // that the new database has adopted, or nil
	// Check may refuse the restore while the directory is still as it was. It may be nil.
	Check func() error
	// Fill makes a durable database in dir, whose parent it may use for other files.
	Fill func(dir string) (g *chain.Genesis, private bool, err error)
	// Archive is called after Fill. It returns where the chain has come from, for the node's advice on how to continue
	// it, or "" if the directory is only for reading. It may be nil.
	Archive func() string
}

// Restored describes the keys of a restored data directory.
type Restored struct {
	Identity chain.Identity
	// SignerStopped means that the chain knows these validator keys. They may have signed blocks after the restored ones,
	// so the node only follows.
	SignerStopped bool
}

// Restore fills a data directory that has no blocks, and generates its keys if it has none. The error may be an
// [ErrHasChain].
func (c *Config) Restore(r Restoration, log *slog.Logger) (_ *Restored, err error) {
	identity, err := OpenIdentity(c, log)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, identity.Close()) }()

	restore := &datadir.Restore{DataDir: c.DataDir, Genesis: r.Genesis, Identity: identity.Public, Signer: identity.Signer}
	if err := restore.CheckEmpty(r.Recoveries); err != nil {
		return nil, err
	}
	if r.Check != nil {
		if err := r.Check(); err != nil {
			return nil, err
		}
	}
	if err := restore.Begin(); err != nil {
		return nil, fmt.Errorf("prepare %s: %w", c.DataDir, err)
	}

	g, private, err := r.Fill(restore.NewDatabase())
	if err != nil {
		restore.Abort()
		return nil, fmt.Errorf("%w; no node starts in %s until a restore has succeeded", err, c.DataDir)
	}
	var archive string
	if r.Archive != nil {
		archive = r.Archive()
	}
	stopped, err := restore.Adapt(private, archive)
	if err != nil {
		return nil, err
	}
	if err := restore.Install(g, private); err != nil {
		return nil, fmt.Errorf("finish %s: %w", c.DataDir, err)
	}
	return &Restored{Identity: identity.Public, SignerStopped: stopped}, nil
}

// CheckRestored returns an error if a restore of the data directory has begun and not finished. No node starts there.
func (c *Config) CheckRestored() error { return datadir.CheckRestored(c.DataDir) }

// PlanCommand is the command with which the validator of a restored directory takes the place of the lost ones, while
// its node runs with these settings.
func (c *Config) PlanCommand() string {
	args := []string{"posnet", "recovery", "plan", "--accept-loss", "--replace-all", terminal.Path(c.DataDir)}
	if archive := datadir.LoadOrigin(c.DataDir).Archive; archive != "" {
		args = append(args, "--archive", terminal.Path(archive))
	}
	if c.APIPort != 0 {
		args = append(args, "--node", c.localURL())
	}
	if c.IsPrivate() || c.API.TokenFile != "" {
		tokens := cmp.Or(c.API.TokenFile, c.OwnTokenFile())
		args = append(args, "--api-token-file", terminal.Path(tokens))
	}
	return terminal.Command(args...)
}

// localURL is where a program on the node's machine reaches its API.
func (c *Config) localURL() string {
	scheme, host := "http://", c.IP
	if c.API.TLSCert != "" {
		scheme = "https://"
	}
	if net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	return scheme + net.JoinHostPort(host, strconv.Itoa(c.APIPort))
}

// logNextStep tells the owner of a node that has not advanced since its restore how the chain continues. In a pod, the
// status of the network does that. The command names paths, so it is not among the warnings of the API.
func (p *process) logNextStep(v *replica.View) {
	restoredHeight := datadir.LoadOrigin(p.cfg.DataDir).Height
	isAsRestored := restoredHeight > 0 && v.Height == restoredHeight && v.Recovery == nil
	if isAsRestored && p.cfg.NetworkUID == "" {
		p.log.Info("restored from an archive: if all validators are permanently lost, plan a recovery",
			"height", restoredHeight, "next", p.cfg.PlanCommand())
	}
}
