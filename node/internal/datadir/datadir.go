// Package datadir has the layout of a node's data directory, and the operations on it that need no running chain: the
// repair of damaged data, a restore, and the small files that record the genesis and the privacy of the chain.
//
// It takes no lock. A process that changes the directory holds the lock of the sign-state; only [RequestRepair] is
// meant for other processes.
package datadir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/node/recovery"
)

// The names within a data directory.
const (
	AccountFile       = "account.pem"
	NodeKeyFile       = "node.pem"
	GenesisFile       = "genesis.json"
	ValidatorDir      = "validator"
	WALDir            = "wal"
	DatabaseDir       = "db"
	GeneratedKeyFile  = "made-here"  // names the consensus key that was generated in this directory
	KnownPeersFile    = "peers.json" // lists the peers that were connected, and may be deleted at any time
	APITokensFile     = "api-tokens" // has the tokens of a private node without --api-token-file
	repairRequestFile = "repair"     // requests a repair by its presence
	privateFile       = "private"    // makes the node private by its presence
	restoreDir        = "restoring"  // has the files of a restore that has not finished
	asideDir          = "damaged"    // has what a repair has moved aside

	AdoptedRecoveryFile = "adopted-recovery" // a copy of the recovery records in the database
	originFile          = "restored.json"    // says from where the directory was restored, and may be deleted at any time
)

const directoryMode = 0o700

// Create creates a data directory, unless it exists.
func Create(dataDir string) error {
	if err := os.MkdirAll(dataDir, directoryMode); err != nil {
		return fmt.Errorf("create the data directory: %w", err)
	}
	return nil
}

// Has reports whether a directory is known to have a file. It is false after any error.
func Has(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}

// Recoveries returns the copy of the adopted recovery records, or nil if there is none.
func Recoveries(dataDir string) (*recovery.List, error) {
	list, err := recovery.ReadFile(filepath.Join(dataDir, AdoptedRecoveryFile))
	return list, ignoreMissing(err)
}

func ignoreMissing(err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}
