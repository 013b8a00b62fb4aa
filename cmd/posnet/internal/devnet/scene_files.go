package devnet

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/files/durable"
)

// The files of a scene, besides its keys.
const (
	bookFile    = "book.csv"     // the address book, to which the visitor may add
	namesFile   = "names.txt"    // the names for the explorer
	invoiceFile = "invoice.json" // the payment that waits for Ben
	eurosFile   = "euros.txt"    // the asset's ID, which differs between chains, for the README's commands
)

func keyFile(name string) string { return strings.ToLower(name) + ".pem" }

// prepare writes the keys and the address book if they are missing, and the names for the explorer. A crash may leave
// an incomplete key, which the next call refuses.
func (s *scene) prepare() error {
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return err
	}
	faucet, err := addressOf(s.faucet)
	if err != nil {
		return err
	}

	book, names := []byte("name,address\n"), fmt.Appendf(nil, "%s Faucet\n", faucet)
	for _, name := range slices.Concat(companies, approvers) {
		address, err := s.address(name)
		if err != nil {
			return err
		}
		book = fmt.Appendf(book, "%s,%s\n", name, address)
		names = fmt.Appendf(names, "%s %s\n", address, name)
	}
	for i, file := range s.validators {
		address, err := addressOf(file)
		if err != nil {
			return err
		}
		names = fmt.Appendf(names, "%s %s's node\n", address, companies[i%len(companies)])
	}

	if err := writeIfMissing(filepath.Join(s.dir, bookFile), book); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(s.dir, namesFile), names, 0o600)
}

// address returns that of a company or a person, whose key it generates at the first call.
func (s *scene) address(name string) (chain.Address, error) {
	file := filepath.Join(s.dir, keyFile(name))
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		return addressOf(file)
	}

	key, err := keys.Generate(nil)
	if err != nil {
		return chain.Address{}, err
	}
	return key.Public(), keys.SavePrivateFile(file, key)
}

func addressOf(file string) (chain.Address, error) {
	key, _, err := keys.LoadPrivateFile(file)
	if err != nil {
		return chain.Address{}, err
	}
	return key.Public(), nil
}

func writeIfMissing(path string, content []byte) error {
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return durable.Replace(path, content)
}
