package node

import (
	"path/filepath"

	"github.com/posnet/posnet/internal/recovery"
	"github.com/posnet/posnet/node/chain"
)

// FindRecovery returns the fingerprint of the recovery with which the node would start, or zero. It reads the data
// directory and [Config.Recovery], changes nothing, and does not check the file against the node's blocks.
func (c *Config) FindRecovery() (chain.Hash, error) {
	adopted, err := recovery.ReadFile(filepath.Join(c.DataDir, adoptedRecoveryFile))
	if ignoreMissing(err) != nil {
		return chain.Hash{}, err
	}
	if c.Recovery == "" {
		return adopted.Fingerprint(), nil
	}

	given, err := recovery.ReadFile(c.Recovery)
	if err != nil {
		return chain.Hash{}, err
	}
	if adopted.Includes(given) {
		return adopted.Fingerprint(), nil
	}
	return given.Fingerprint(), nil
}
