package keyfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/signer"
)

const (
	validatorDir = "validator"  // in a data directory
	signState    = "sign-state" // in a validator directory
)

func newKeysInstall() *cobra.Command {
	var from, dataDir string
	cmd := &cobra.Command{
		Use:   "install",
		Short: "Put keys that were made elsewhere into a node's data directory",
		Long: `Put keys that were made elsewhere into the data directory of a node that does not run. The directory --from holds
account.pem, consensus.pem, vrf.pem and node.pem, and, if these keys have ever signed, their sign-state: without it a key
could contradict what it signed before. The data directory of a node that never starts again works too.

Safe to repeat: keys that are installed already stay unchanged, with their sign-state; a different key is an error.`,
		Example: "  posnet keys install --from /etc/posnet/keys --data-dir /var/lib/posnet/node",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			another, err := install(from, dataDir)
			if err != nil {
				return fmt.Errorf("install keys: %w", err)
			}
			done := "keys are in place in " + dataDir
			if another {
				done += "; never start a node in " + from + " again: where two sign with the same keys, their stake is slashed"
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), done)
			return err
		},
	}
	cli.PathVar(cmd.Flags(), &from, "from", "", "`directory` with the keys")
	cli.PathVar(cmd.Flags(), &dataDir, "data-dir", "posnet-data", "data `directory` of the node")
	_ = cmd.MarkFlagRequired("from")
	return cmd
}

// install is safe to interrupt and to repeat: a node starts only with all files, and the validator directory, without which
// nothing is signed, is renamed into place last. It reports whether the keys came from the data directory of another node.
func install(from, dataDir string) (another bool, err error) {
	signing := from // the directory of the keys that sign blocks, and of their sign-state
	dir := filepath.Join(from, validatorDir)
	if info, err := os.Stat(dir); err == nil && info.IsDir() {
		signing = dir
		// While it is open, no node can sign there, so that the copy of its sign-state stays complete.
		s, err := signer.Open(vfs.Default, dir)
		if err != nil {
			return false, err
		}
		defer func() { _ = s.Close() }()
		another = filepath.Clean(from) != filepath.Clean(dataDir)
	}
	if err := os.MkdirAll(dataDir, 0o700); err != nil {
		return false, err
	}
	var consensus, vrf keys.PrivateKey
	for _, f := range []struct {
		dir, name string
		into      *keys.PrivateKey
	}{{from, "account.pem", nil}, {from, "node.pem", nil}, {signing, "consensus.pem", &consensus}, {signing, "vrf.pem", &vrf}} {
		key, _, err := keys.LoadPrivateFile(filepath.Join(f.dir, f.name)) // permissions are wide on a mounted Secret: no warning
		if errors.Is(err, fs.ErrNotExist) {
			return false, fmt.Errorf("%s has no %s: copy it from where the other keys were generated; a node with --key-file has its account.pem there", f.dir, f.name)
		}
		if err != nil {
			return false, err
		}
		if f.into != nil {
			*f.into = key
			continue
		}
		if err := installKey(filepath.Join(dataDir, f.name), key); err != nil {
			return false, err
		}
	}
	return another, installValidator(filepath.Join(dataDir, validatorDir), signing, consensus, vrf)
}

func installKey(path string, key keys.PrivateKey) error {
	err := keys.SavePrivateFile(path, key)
	if errors.Is(err, fs.ErrExist) {
		return checkInstalled(path, key)
	}
	return err
}

// checkInstalled refuses a file with another key.
func checkInstalled(path string, key keys.PrivateKey) error {
	there, _, err := keys.LoadPrivateFile(path)
	if err != nil {
		return err
	}
	if there.Public() != key.Public() {
		return fmt.Errorf("%s holds another key: this data directory belongs to another node", path)
	}
	return nil
}

func installValidator(dir, from string, consensus, vrf keys.PrivateKey) error {
	if _, err := os.Stat(dir); err == nil {
		return errors.Join(checkInstalled(filepath.Join(dir, "consensus.pem"), consensus), checkInstalled(filepath.Join(dir, "vrf.pem"), vrf))
	}
	state, err := os.ReadFile(filepath.Join(from, signState))
	if errors.Is(err, fs.ErrNotExist) {
		return signer.Create(vfs.Default, dir, consensus, vrf)
	}
	if err != nil {
		return err
	}
	tmp := dir + ".install"
	if err := os.RemoveAll(tmp); err != nil {
		return err
	}
	if err := os.Mkdir(tmp, 0o700); err != nil {
		return err
	}
	if err := errors.Join(
		cli.WriteNew(filepath.Join(tmp, signState), state, 0o600),
		keys.SavePrivateFile(filepath.Join(tmp, "consensus.pem"), consensus),
		keys.SavePrivateFile(filepath.Join(tmp, "vrf.pem"), vrf),
	); err != nil {
		return err
	}
	s, err := signer.Open(vfs.Default, tmp) // refuses the sign-state of other keys, and a damaged one
	if err != nil {
		return err
	}
	if err := s.Close(); err != nil {
		return err
	}
	return os.Rename(tmp, dir)
}

// resumeFlag is long on purpose, so that it is not set without reading it.
const resumeFlag = "yes-no-other-process-uses-this-key"

func newKeysResume() *cobra.Command {
	var dataDir string
	var sure bool
	cmd := &cobra.Command{
		Use:   "resume",
		Short: "Let a validator vote again after another process used its key",
		Long: `Let a validator vote again that was stopped for DoubleIdentity: it met a vote or block signed with its key that its
own sign-state does not know. So another process used the key, or this data directory is an older copy. The stop is kept in
the sign-state, and no restart lifts it: two processes that vote with one key contradict each other sooner or later, and a
contradiction costs stake (it is slashed) and the validator its place (it is jailed).

Before you lift it:
  1. find the other process and end it permanently: a second pod, a copy of the volume, an old machine that may come back;
  2. let this node follow the chain until it is past the height named in the reason (it follows while it is stopped), so
     that all that the other process signed belongs to heights that are decided;
  3. stop this node.

Nothing else changes: what this key has signed stays recorded, and nothing of what the other process signed is taken over.
If the node meets such a message again, it stops again.`,
		Example: "  posnet keys resume --data-dir /var/lib/posnet/node --" + resumeFlag,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			report, err := resume(dataDir, sure)
			if err != nil {
				return fmt.Errorf("resume signing: %w", err)
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), report)
			return err
		},
	}
	cli.PathVar(cmd.Flags(), &dataDir, "data-dir", "posnet-data", "data `directory` of the node, which must not run")
	cmd.Flags().BoolVar(&sure, resumeFlag, false, "you have made certain of it")
	return cmd
}

// resume lifts the stop of a validator and describes what it did.
func resume(dataDir string, sure bool) (report string, err error) {
	dir := filepath.Join(dataDir, validatorDir)
	s, err := signer.Open(vfs.Default, dir) // fails while a node holds the lock
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	stop, stopped := s.Stopped()
	if !stopped {
		return fmt.Sprintf("signing with the key in %s is not stopped; it has signed up to %v", dir, s.State()), nil
	}
	why := fmt.Sprintf("%s: a %v was signed with the key in %s by another process; this one has signed up to %v", stop.Reason, stop.Seen, dir, s.State())
	if !sure {
		return "", fmt.Errorf("%s. If that process comes back, both will contradict each other, and the stake is slashed. "+
			"End it, let this node follow past that height, and repeat the command with --%s; 'posnet keys resume --help' explains it", why, resumeFlag)
	}
	if err := s.Resume(); err != nil {
		return "", err
	}
	return "was stopped for " + why + "\nit signs again when its node is started", nil
}
