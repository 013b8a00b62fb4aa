package cli

import (
	"context"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/internal/pay/addressbook"
)

const addressBookFlag = "address-book"

// AddAddressBookFlag adds --address-book, and returns the variable with its path. An empty path means no book.
func AddAddressBookFlag(flags *pflag.FlagSet) *string {
	path := new(string)
	PathVarFromEnv(flags, path, addressBookFlag, "POSNET_ADDRESS_BOOK",
		"CSV `file` with the columns name and address, for names of accounts; POSNET_ADDRESS_BOOK sets the default")
	return path
}

// addressBookKey is the key of the *addressbook.Book in the context of a command.
type addressBookKey struct{}

// AddressBook returns the book that a command's --address-book names, or nil. It reads the file once for each command.
func AddressBook(cmd *cobra.Command) (*addressbook.Book, error) {
	flag := cmd.Flag(addressBookFlag)
	if flag == nil || flag.Value.String() == "" {
		return nil, nil
	}
	if book, loaded := cmd.Context().Value(addressBookKey{}).(*addressbook.Book); loaded {
		return book, nil
	}

	book, err := addressbook.Load(flag.Value.String())
	if err != nil {
		return nil, err
	}
	cmd.SetContext(context.WithValue(cmd.Context(), addressBookKey{}, book))
	return book, nil
}
