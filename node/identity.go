package node

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/signer"
)

// The names within a data directory.
const (
	accountFile      = "account.pem"
	nodeKeyFile      = "node.pem"
	genesisFile      = "genesis.json"
	validatorDir     = "validator"
	walDir           = "wal"
	databaseDir      = "db"
	generatedKeyFile = "made-here" // the consensus key that was generated in this directory
	directoryMode    = 0o700
)

// Identity has the keys of a node, and what is public of them.
type Identity struct {
	Account keys.PrivateKey
	Peer    keys.PrivateKey
	Signer  *signer.Signer
	Public  chain.Identity
}

// Close unlocks the sign-state.
func (id *Identity) Close() error { return id.Signer.Close() }

// OpenIdentity opens the keys of a data directory, and generates those of a new one. The directory is locked until [Identity.Close]. When keys
// are missing in a directory that has joined a network, it fails instead of generating others: the network would lose its validator
// unnoticed.
func OpenIdentity(c *Config, log *slog.Logger) (*Identity, error) {
	if err := os.MkdirAll(c.DataDir, directoryMode); err != nil {
		return nil, fmt.Errorf("create the data directory: %w", err)
	}
	dir := filepath.Join(c.DataDir, validatorDir)
	if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) {
		if c.HasJoined() {
			return nil, fmt.Errorf("%s belongs to a running network and its validator keys are gone: restore %s with its sign-state, or start with an empty data directory as a new validator", c.DataDir, dir)
		}
		if err := createSigner(c.DataDir, dir); err != nil {
			return nil, err
		}
		log.Info("validator keys generated", "dir", dir)
	}
	id := &Identity{}
	var err error
	if c.KeyFile != "" {
		id.Account, err = loadKey(c.KeyFile, log)
	} else {
		id.Account, err = loadOrGenerate(c, accountFile, log)
	}
	if err != nil {
		return nil, err
	}
	if id.Peer, err = loadOrGenerate(c, nodeKeyFile, log); err != nil {
		return nil, err
	}
	if id.Signer, err = signer.Open(vfs.Default, dir); err != nil {
		return nil, fmt.Errorf("open the validator keys in %s: %w", dir, err)
	}
	id.Public = id.publicIdentity(c)
	return id, nil
}

func newKey() keys.PrivateKey {
	k, _ := keys.Generate(nil) // crypto/rand never fails
	return k
}

func createSigner(dataDir, dir string) error {
	consensus, vrf := newKey(), newKey()
	// First: a crash in between leaves the name of a key that does not exist.
	if err := os.WriteFile(filepath.Join(dataDir, generatedKeyFile), fmt.Appendf(nil, "%x", consensus.Public()), 0o600); err != nil {
		return fmt.Errorf("record the new keys: %w", err)
	}
	if err := signer.Create(vfs.Default, dir, consensus, vrf); err != nil {
		return fmt.Errorf("create the validator keys: %w", err)
	}
	return nil
}

// generatedLocally reports whether the validator's keys were generated in this data directory, and not imported: then an empty sign-state
// means that they have signed nothing.
func (id *Identity) generatedLocally(dataDir string) bool {
	name, err := os.ReadFile(filepath.Join(dataDir, generatedKeyFile))
	return err == nil && string(name) == fmt.Sprintf("%x", id.Signer.ConsensusPublic())
}

func loadKey(path string, log *slog.Logger) (keys.PrivateKey, error) {
	k, warning, err := keys.LoadPrivateFile(path)
	if warning != "" {
		log.Warn("key file", "path", path, "warning", warning)
	}
	return k, err
}

func loadOrGenerate(c *Config, name string, log *slog.Logger) (keys.PrivateKey, error) {
	path := filepath.Join(c.DataDir, name)
	_, err := os.Stat(path)
	switch {
	case err == nil:
		return loadKey(path, log)
	case !errors.Is(err, os.ErrNotExist):
		return keys.PrivateKey{}, fmt.Errorf("look for key %s: %w", path, err)
	case c.HasJoined():
		return keys.PrivateKey{}, fmt.Errorf("%s belongs to a running network and its key %s is gone: restore it, or start with an empty data directory as a new validator", c.DataDir, path)
	}
	k := newKey()
	return k, keys.SavePrivateFile(path, k)
}

// publicIdentity returns the public identity. Each key signs it, as proof of possession.
func (id *Identity) publicIdentity(c *Config) chain.Identity {
	out := chain.Identity{
		NetworkUID: c.NetworkUID, Ordinal: c.Ordinal,
		Address: id.Account.Public(),
		Keys: chain.ValidatorKeys{
			Consensus: id.Signer.ConsensusPublic(), VRF: id.Signer.VRFPublic(), Peer: id.Peer.Public(),
		},
	}
	msg := chain.IdentityMessage(&out)
	out.AccountProof = id.Account.Sign(msg)
	out.ConsensusProof, out.VRFProof = id.Signer.Prove(msg)
	out.PeerProof = id.Peer.Sign(msg)
	return out
}

// Registration returns the payload of a register transaction of this node.
func (id *Identity) Registration(genesis chain.Hash) *chain.Registration {
	msg := chain.RegistrationMessage(genesis, id.Public.Address, &id.Public.Keys)
	r := &chain.Registration{Keys: id.Public.Keys, PeerProof: id.Peer.Sign(msg)}
	r.ConsensusProof, r.VRFProof = id.Signer.Prove(msg)
	return r
}

// KeyFiles returns the paths of the private keys: of the account, for peers, and the two of the validator.
func (c *Config) KeyFiles() (account, peer string, validator [2]string) {
	account = cmp.Or(c.KeyFile, filepath.Join(c.DataDir, accountFile))
	dir := filepath.Join(c.DataDir, validatorDir)
	return account, filepath.Join(c.DataDir, nodeKeyFile), [2]string{filepath.Join(dir, "consensus.pem"), filepath.Join(dir, "vrf.pem")}
}

// HasJoined reports whether the data directory belongs to a network: missing keys were then lost, and must not be generated again.
func (c *Config) HasJoined() bool {
	_, noGenesis := os.Stat(filepath.Join(c.DataDir, genesisFile))
	_, noDatabase := os.Stat(filepath.Join(c.DataDir, databaseDir))
	return noGenesis == nil || noDatabase == nil
}

// UsedBy is the id of the process that has the data directory open; 0: none, or unknown.
func (c *Config) UsedBy() int { return signer.UsedBy(filepath.Join(c.DataDir, validatorDir)) }
