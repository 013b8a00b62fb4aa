package payment

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/textfile"
	"github.com/posnet/posnet/node/wal"
)

// readFile reads a transaction with its approvals, and verifies them.
func readFile(path string) (*approval.File, error) {
	text, err := textfile.Read(path, approval.MaxFileBytes)
	if err != nil {
		return nil, fmt.Errorf("read the transaction: %w", err)
	}
	file, err := approval.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s is not a transaction that --out has written: %w", path, err)
	}
	return file, nil
}

// signersOf lists who has approved a file.
func signersOf(file *approval.File) []chain.Signer {
	return (&chain.SignedTx{Tx: file.Tx, Approvals: file.Approvals}).Signers()
}

// rewriteFile stores new approvals in a file, and keeps those that another command has added meanwhile if they count. A
// crash leaves the old file or the new one.
func rewriteFile(path string, file *approval.File, agreement chain.Agreement) error {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if err := mergeFile(path, file, agreement); err != nil {
		return err
	}

	temporary := path + "." + rand.Text()
	if err := cli.WriteNew(temporary, file.Marshal(), 0o600); err != nil {
		return err
	}
	defer func() { _ = os.Remove(temporary) }()
	if err := os.Chmod(temporary, info.Mode().Perm()); err != nil {
		return err
	}
	if err := os.Rename(temporary, path); err != nil {
		return err
	}
	return wal.SyncDir(vfs.Default, filepath.Dir(path))
}

// mergeFile adds the approvals at a path that file lacks and still needs.
func mergeFile(path string, file *approval.File, agreement chain.Agreement) error {
	current, err := readFile(path)
	if err != nil {
		return err
	}
	if current.Genesis != file.Genesis || current.Tx.ID() != file.Tx.ID() {
		return errors.New("it holds another transaction now")
	}

	for _, a := range current.Approvals {
		if isNeeded(agreement, file, a.Signer()) {
			file.Approvals = append(file.Approvals, a)
		}
	}
	chain.SortApprovals(file.Approvals)
	return nil
}

// isNeeded reports whether a signer's approval would bring a file closer to being complete.
func isNeeded(agreement chain.Agreement, file *approval.File, by chain.Signer) bool {
	for _, m := range file.Missing(agreement) {
		if m.Account == by.Account && slices.Contains(m.Keys, by.Key) {
			return true
		}
	}
	return false
}

// ticketOfFile reads the state of a file's ticket. named has the name and account under which the outbox knows it, if any.
func (s *sender) ticketOfFile(ctx context.Context, file *approval.File, path string, named outbox.Ticket) (*ticket, error) {
	if file.Genesis != s.hash {
		return nil, certain(fmt.Errorf("%s is for chain %s, and the node at %s belongs to chain %s: name another with --node",
			path, file.Genesis.Short(), s.client.Address(), s.hash.Short()))
	}

	named.From = file.Tx.From
	named.Nonce = file.Tx.Nonce
	t, err := s.openTicket(ctx, named, path)
	if err != nil {
		return nil, err
	}
	t.inFile = &file.Tx
	return t, nil
}
