package addressbook

import "github.com/posnet/posnet/node/chain"

// OfNames returns a book that only shows names, such as those that addresses had earlier. It resolves none.
func OfNames(names map[chain.Address]string) *Book {
	b := &Book{byAddress: make(map[chain.Address]Entry, len(names))}
	for address, name := range names {
		b.byAddress[address] = Entry{Name: name, Address: address}
	}
	return b
}

// NameKey is the same for all names that one book cannot have together.
func NameKey(name string) string { return foldName(name) }
