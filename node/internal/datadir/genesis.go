package datadir

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// Genesis reads the copy of the genesis in a data directory. It returns nil if there is none.
func Genesis(dataDir string) (*chain.Genesis, error) {
	path := filepath.Join(dataDir, GenesisFile)
	g, _, _, err := invitation.ReadGenesis(path)
	if errors.Is(err, chain.ErrTooLarge) {
		return readExpandedGenesis(path)
	}
	if ignoreMissing(err) != nil {
		return nil, err
	}
	return g, nil
}

// readExpandedGenesis reads a copy that is too large even without its white space. Releases up to 0.3.0 stored one for a
// file that a node now refuses at its first start.
func readExpandedGenesis(path string) (*chain.Genesis, error) {
	file, err := textfile.Read(path, chain.MaxGenesisFileBytes)
	if err != nil {
		return nil, err
	}

	g := new(chain.Genesis)
	if _, err := textfile.JSON(file, g); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if err := g.Check(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return g, nil
}
