package addressbook

import (
	"context"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
)

const flagName = "address-book"

// AddFlag adds --address-book, and returns the variable with its path. An empty path means no book.
func AddFlag(flags *pflag.FlagSet) *string {
	path := new(string)
	cli.PathVar(flags, path, flagName, os.Getenv("POSNET_ADDRESS_BOOK"),
		"CSV `file` with the columns name and address, for names of accounts; POSNET_ADDRESS_BOOK sets the default")
	return path
}

// bookKey is the key of the *Book in the context of a command.
type bookKey struct{}

// Of returns the book that a command's --address-book names, or nil. It reads the file once for each command.
func Of(cmd *cobra.Command) (*Book, error) {
	flag := cmd.Flag(flagName)
	if flag == nil || flag.Value.String() == "" {
		return nil, nil
	}
	if book, loaded := cmd.Context().Value(bookKey{}).(*Book); loaded {
		return book, nil
	}

	book, err := Load(flag.Value.String())
	if err != nil {
		return nil, err
	}
	cmd.SetContext(context.WithValue(cmd.Context(), bookKey{}, book))
	return book, nil
}
