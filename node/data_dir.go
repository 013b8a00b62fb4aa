package node

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/node/durable"
	"github.com/posnet/posnet/node/signer"
)

// The names within a data directory.
const (
	accountFile       = "account.pem"
	nodeKeyFile       = "node.pem"
	genesisFile       = "genesis.json"
	validatorDir      = "validator"
	walDir            = "wal"
	databaseDir       = "db"
	generatedKeyFile  = "made-here"  // names the consensus key that was generated in this directory
	knownPeersFile    = "peers.json" // lists the peers that were connected, and may be deleted at any time
	apiTokensFile     = "api-tokens" // has the tokens of a private node without --api-token-file
	repairRequestFile = "repair"     // requests a repair by its presence
	privateFile       = "private"    // makes the node private by its presence
	restoreDir        = "restoring"  // has the files of a restore that has not finished
	asideDir          = "damaged"    // has what a repair has moved aside

	adoptedRecoveryFile = "adopted-recovery" // a copy of the recovery records in the database
	originFile          = "restored.json"    // says from where the directory was restored, and may be deleted at any time
)

const directoryMode = 0o700

// KeyFiles returns the paths of the private keys: of the account, for peers, and the two of the validator.
func (c *Config) KeyFiles() (account, peer string, validator [2]string) {
	account = cmp.Or(c.KeyFile, filepath.Join(c.DataDir, accountFile))
	peer = filepath.Join(c.DataDir, nodeKeyFile)
	dir := filepath.Join(c.DataDir, validatorDir)
	return account, peer, [2]string{filepath.Join(dir, "consensus.pem"), filepath.Join(dir, "vrf.pem")}
}

// HasJoined reports whether the data directory belongs to a network: missing keys were then lost, and must not be
// generated again.
func (c *Config) HasJoined() bool {
	return exists(filepath.Join(c.DataDir, genesisFile)) || exists(filepath.Join(c.DataDir, databaseDir))
}

// UsedBy is the id of the process that has the data directory open; 0: none, or unknown.
func (c *Config) UsedBy() int { return signer.UsedBy(filepath.Join(c.DataDir, validatorDir)) }

// exists reports whether a file is known to exist. It is false after any error.
func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func ignoreMissing(err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

// writeDurably replaces a file of the data directory, which has one writer.
func writeDurably(path string, b []byte) error { return durable.Replace(path, b) }
