package node

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/pkg/files/textfile"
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

// OpenIdentity opens the keys of a data directory, and generates those of a new one. The directory is locked until
// [Identity.Close]. When keys are missing in a directory that has joined a network, it fails instead of generating
// others: the network would lose its validator unnoticed.
func OpenIdentity(c *Config, log *slog.Logger) (*Identity, error) {
	if err := datadir.Create(c.DataDir); err != nil {
		return nil, err
	}
	dir := filepath.Join(c.DataDir, datadir.ValidatorDir)
	if err := ensureValidatorKeys(c, dir, log); err != nil {
		return nil, err
	}

	account, err := loadAccountKey(c, log)
	if err != nil {
		return nil, err
	}
	peer, err := loadOrGenerate(c, datadir.NodeKeyFile, log)
	if err != nil {
		return nil, err
	}
	validator, err := signer.Open(vfs.Default, dir)
	if err != nil {
		return nil, fmt.Errorf("open the validator keys in %s: %w", dir, err)
	}

	id := &Identity{Account: account, Peer: peer, Signer: validator}
	id.Public = id.publicIdentity(c)
	return id, nil
}

// ensureValidatorKeys generates the validator's keys and sign-state in dir, unless dir exists.
func ensureValidatorKeys(c *Config, dir string, log *slog.Logger) error {
	_, err := os.Stat(dir)
	if !errors.Is(err, os.ErrNotExist) {
		return nil // opening the keys reports any other error
	}
	if c.HasJoined() {
		return fmt.Errorf("%s belongs to a running network and its validator keys are gone: "+
			"restore %s with its sign-state, or start with an empty data directory as a new validator", c.DataDir, dir)
	}

	// New keys are not registered yet, and refusing now leaves a directory that can still get its own account key.
	if refusal := c.registrationRefusal(); c.Register && refusal != "" {
		return errors.New(refusal)
	}

	if err := createSigner(c.DataDir, dir); err != nil {
		return err
	}
	if c.ExpectsKeys() {
		log.Warn("new keys generated, because the data directory had none: this node is not an existing validator", "dir", dir,
			"detail", "if it should be one, stop it, and mount its volume or correct --data-dir")
		return nil
	}
	log.Info("validator keys generated", "dir", dir)
	return nil
}

func loadAccountKey(c *Config, log *slog.Logger) (keys.PrivateKey, error) {
	if c.KeyFile != "" {
		key, err := c.givenKeys.load(c.KeyFile, log)
		if err != nil {
			return key, fmt.Errorf("%s: %w", c.AccountKeySource(), err)
		}
		return key, nil
	}
	return loadOrGenerate(c, datadir.AccountFile, log)
}

func newKey() keys.PrivateKey {
	k, _ := keys.Generate(nil) // crypto/rand never fails
	return k
}

func createSigner(dataDir, dir string) error {
	consensus, vrf := newKey(), newKey()

	// datadir.GeneratedKeyFile is written before the keys: a crash in between leaves only the name of a key that does not exist.
	name := fmt.Appendf(nil, "%x", consensus.Public())
	if err := os.WriteFile(filepath.Join(dataDir, datadir.GeneratedKeyFile), name, 0o600); err != nil {
		return fmt.Errorf("record the new keys: %w", err)
	}
	if err := signer.Create(vfs.Default, dir, consensus, vrf); err != nil {
		return fmt.Errorf("create the validator keys: %w", err)
	}
	return nil
}

// signStateMissing reports whether the validator's keys were imported without their sign-state, so that it is unknown
// what they have signed. Keys that were generated in this data directory have signed nothing if it is empty.
func (id *Identity) signStateMissing(dataDir string) bool {
	name, err := textfile.ReadBytes(filepath.Join(dataDir, datadir.GeneratedKeyFile), keys.MaxPEM)
	generatedHere := err == nil && string(name) == fmt.Sprintf("%x", id.Signer.ConsensusPublic())
	return !generatedHere && id.Signer.State() == (signer.Slot{})
}

// keyCache has the keys that a process has read, by path. A file may be a pipe, which can be read only once.
type keyCache map[string]keys.PrivateKey

// load reads a key that is not in the cache. A nil cache reads it every time.
func (c keyCache) load(path string, log *slog.Logger) (keys.PrivateKey, error) {
	if k, ok := c[path]; ok {
		return k, nil
	}

	k, err := loadKey(path, log)
	if err == nil && c != nil {
		c[path] = k
	}
	return k, err
}

func loadKey(path string, log *slog.Logger) (keys.PrivateKey, error) {
	k, warning, err := keys.LoadPrivateFile(path)
	if warning != "" {
		log.Warn("insecure key file", "path", path, "warning", warning)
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
		hint := ""
		if name == datadir.AccountFile {
			hint = ". If the node has run with --key-file or POSNET_KEY_FILE, name that key with --key-file"
		}
		return keys.PrivateKey{}, fmt.Errorf("%s belongs to a running network and its key %s is gone: "+
			"restore it, or start with an empty data directory as a new validator%s", c.DataDir, path, hint)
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
