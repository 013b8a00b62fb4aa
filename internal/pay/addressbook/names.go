package addressbook

import (
	"strings"

	"github.com/posnet/posnet/node/chain"
)

const (
	// nameSeparator stands between the names of one address. No name has it, because [normalise] replaces no-break spaces.
	// Desks store it, so it must not change.
	nameSeparator = "\u00a0/ "
	// maxShownNames is how many names of one address [Book.Name] has.
	maxShownNames = 3
)

func joinNames(names []string) string { return strings.Join(names, nameSeparator) }

// SplitNames returns the names in a value of [Book.Names].
func SplitNames(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, nameSeparator)
}

// OfNames returns a book that only shows some [Book.Names], such as those that addresses had earlier. It resolves none.
func OfNames(names map[chain.Address]string) *Book {
	b := &Book{byAddress: make(map[chain.Address][]string, len(names))}
	for address, text := range names {
		b.byAddress[address] = SplitNames(text)
	}
	return b
}

// NameKey is the same for all names that one book cannot have together.
func NameKey(name string) string { return foldName(name) }
