package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/pause"
)

// genesisPollInterval is how often a node that waits for its genesis checks whether the file exists.
const genesisPollInterval = 250 * time.Millisecond

// loadGenesis returns the genesis of a data directory: its own copy, which must equal the configured file if there is
// one. At the first start it copies the file, and waits for it with [Config.AwaitGenesis].
func loadGenesis(ctx context.Context, c *Config, log *slog.Logger) (*chain.Genesis, error) {
	g, fieldWarnings, err := awaitGenesis(ctx, c, log)
	if fieldWarnings != nil {
		log.Warn("the genesis file has doubtful fields: a missing field counts as 0, the last duplicate wins, "+
			"and numbers count as JSON reads them",
			"path", c.Genesis, "fields", fieldWarnings)
	}
	if err != nil {
		return nil, err
	}
	if g == nil {
		return nil, fmt.Errorf("%s has no genesis: give one with --genesis FILE or --invitation FILE", c.DataDir)
	}
	if !c.PrivateChain && !c.ForgetPrivacy && c.AsksForPrivacy(c.Genesis) {
		// Before the copy is stored, which has no mark.
		return nil, fmt.Errorf("%w: its genesis has arrived, and is that of a private chain", errBecomesPrivate)
	}

	if datadir.Has(c.DataDir, datadir.GenesisFile) {
		return g, nil
	}
	file, err := g.MarshalFileWithProtocol()
	if err != nil {
		return nil, err
	}
	if err := durable.Replace(filepath.Join(c.DataDir, datadir.GenesisFile), file); err != nil {
		return nil, fmt.Errorf("keep a copy of the genesis: %w", err)
	}
	log.Info("genesis stored", "chain_id", g.ChainID, "genesis", g.Hash().String())
	return g, nil
}

// awaitGenesis repeats [Config.FindGenesis] while the configured file has yet to appear. Without [Config.AwaitGenesis]
// it never waits, since a missing file is then an error.
func awaitGenesis(ctx context.Context, c *Config, log *slog.Logger) (*chain.Genesis, []string, error) {
	for attempt := 0; ; attempt++ {
		g, fieldWarnings, err := c.FindGenesis()
		if g != nil || err != nil || c.Genesis == "" {
			return g, fieldWarnings, err
		}

		if attempt == 0 {
			log.Info("waiting for the genesis", "path", c.Genesis)
		}
		if !pause.For(ctx, genesisPollInterval) {
			return nil, nil, ctx.Err()
		}
	}
}

// FindGenesis reads the genesis that the node uses: the copy in the data directory, which must equal c.Genesis, or else
// c.Genesis itself. It is nil where the node has none yet. fieldWarnings are the doubts of [chain.ReadGenesis] about
// c.Genesis. It writes nothing, and works while the node runs.
func (c *Config) FindGenesis() (g *chain.Genesis, fieldWarnings []string, err error) {
	stored, err := datadir.Genesis(c.DataDir)
	if err != nil {
		return nil, nil, err
	}
	if c.Genesis == "" {
		return stored, nil, nil
	}

	file := c.givenGenesis.load(c.Genesis)
	given, fieldWarnings, err := file.genesis, file.doubts, file.err
	if c.AwaitGenesis && errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	switch {
	case err != nil:
		return nil, nil, err
	case stored == nil && given != nil:
		if err := c.checkFirstGenesis(given); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", c.Genesis, err)
		}
		return given, fieldWarnings, nil
	case given != nil && given.Hash() != stored.Hash():
		return stored, fieldWarnings, fmt.Errorf("%s belongs to genesis %s and %s is %s: "+
			"one of them is of another network, and nothing was changed; "+
			"start with the right file, or with another --data-dir and new keys",
			c.DataDir, stored.Hash(), c.Genesis, given.Hash())
	case given != nil && given.Protocol > stored.Protocol:
		return given, fieldWarnings, nil
	}
	return stored, fieldWarnings, nil
}

// ReadGenesis reads a genesis or an invitation, which may be a pipe: the node uses the same result instead of reading
// the file again. The invitation is nil for a plain genesis.
func (c *Config) ReadGenesis(path string) (*chain.Genesis, *invitation.Invitation, error) {
	c.cacheFiles()
	file := c.givenGenesis.load(path)
	return file.genesis, file.from, file.err
}

// loadedGenesis is the result of [invitation.ReadGenesis].
type loadedGenesis struct {
	genesis *chain.Genesis
	doubts  []string
	from    *invitation.Invitation
	err     error
}

// genesisCache has the genesis files and invitations that a process has read, by path.
type genesisCache map[string]loadedGenesis

// load reads a file that is not in the cache. A nil cache reads it every time.
func (c genesisCache) load(path string) loadedGenesis {
	if file, ok := c[path]; ok {
		return file
	}

	var file loadedGenesis
	file.genesis, file.doubts, file.from, file.err = invitation.ReadGenesis(path)
	mayAppear := errors.Is(file.err, fs.ErrNotExist)
	if c != nil && !mayAppear {
		c[path] = file
	}
	return file
}

// checkFirstGenesis refuses a genesis before a data directory is bound to it.
func (c *Config) checkFirstGenesis(g *chain.Genesis) error {
	// A file may be shorter than what the node stores and serves: it may omit keys, or write 1e12.
	file, err := g.MarshalFileWithProtocol()
	if err != nil {
		return err
	}
	if len(file) > chain.MaxGenesisBytes {
		return fmt.Errorf("with all keys and digits written out, the genesis has %d bytes, at most %d are allowed: "+
			"list fewer accounts", len(file), chain.MaxGenesisBytes)
	}

	mayJoin := len(c.Peers) > 0 || c.PeerService != "" || c.TrustHeight > 0 || c.AwaitGenesis
	if err := g.CheckTime(); err != nil && !mayJoin {
		return fmt.Errorf("%w; if a chain already runs by this file, leave it as it is and name a node with --peers", err)
	}
	return nil
}
