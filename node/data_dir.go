package node

import (
	"cmp"
	"path/filepath"

	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/internal/pruning"
	"github.com/posnet/posnet/node/signer"
)

// KeyFiles returns the paths of the private keys: of the account, for peers, and the two of the validator.
func (c *Config) KeyFiles() (account, peer string, validator [2]string) {
	account = cmp.Or(c.KeyFile, filepath.Join(c.DataDir, datadir.AccountFile))
	peer = filepath.Join(c.DataDir, datadir.NodeKeyFile)
	dir := filepath.Join(c.DataDir, datadir.ValidatorDir)
	return account, peer, [2]string{filepath.Join(dir, "consensus.pem"), filepath.Join(dir, "vrf.pem")}
}

// OwnTokenFile returns the path of the tokens that a private node creates and uses, unless it is given others.
func (c *Config) OwnTokenFile() string { return filepath.Join(c.DataDir, datadir.APITokensFile) }

// HasJoined reports whether the data directory belongs to a network: missing keys were then lost, and must not be
// generated again.
func (c *Config) HasJoined() bool {
	return datadir.Has(c.DataDir, datadir.GenesisFile) || datadir.Has(c.DataDir, datadir.DatabaseDir)
}

// UsedBy is the id of the process that has the data directory open; 0: none, or unknown.
func (c *Config) UsedBy() int { return signer.UsedBy(filepath.Join(c.DataDir, datadir.ValidatorDir)) }

// DiskSpace returns the size of the files below a directory, the free space, and the size of the file system, in bytes.
func DiskSpace(dir string) (used, free, size uint64) { return pruning.DiskSpace(dir) }
