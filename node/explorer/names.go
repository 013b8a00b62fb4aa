package explorer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/posnet/posnet/node/chain"
)

const (
	// MaxNamesBytes is the size limit of a file of names.
	MaxNamesBytes = 512 << 10
	// maxNameLength is the length of the longest name, in characters.
	maxNameLength = 48
)

// Names are the names that the owner of a node gives to accounts. They never change: a new list replaces an old one.
// A nil pointer has none.
type Names struct {
	byAddress map[chain.Address]string
}

// ParseNames reads lines of "ADDRESS NAME", and skips those that are empty or begin with #. If an address is on
// several lines, the last one counts.
//
// The error names the first invalid line. The names of the other lines are returned with it.
func ParseNames(text string) (names *Names, firstErr error) {
	names = &Names{byAddress: map[chain.Address]string{}}
	number := 0
	for line := range strings.Lines(text) {
		number++
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}

		err := names.add(words[0], strings.Join(words[1:], " "))
		if err != nil && firstErr == nil {
			firstErr = fmt.Errorf("line %d: %w", number, err)
		}
	}
	return names, firstErr
}

func (n *Names) add(addressText, name string) error {
	address, err := chain.ParseAddress(addressText)
	if err != nil {
		return err
	}
	if err := checkName(name); err != nil {
		return err
	}
	n.byAddress[address] = name
	return nil
}

func checkName(name string) error {
	switch {
	case name == "":
		return errors.New("the name is missing: write ADDRESS NAME")
	case !utf8.ValidString(name):
		return errors.New("the name is not in UTF-8: save the file as UTF-8")
	case utf8.RuneCountInString(name) > maxNameLength:
		return fmt.Errorf("a name has at most %d characters", maxNameLength)
	case strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }):
		return errors.New("the name has an invisible character")
	}
	return nil
}

// Of returns the name of an account, or "".
func (n *Names) Of(address chain.Address) string {
	if n == nil {
		return ""
	}
	return n.byAddress[address]
}

// Overlay returns the names of both lists. Where both name an account, the name in top counts.
func (n *Names) Overlay(top *Names) *Names {
	if n == nil || top == nil {
		return cmp.Or(top, n)
	}
	both := &Names{byAddress: maps.Clone(n.byAddress)}
	maps.Copy(both.byAddress, top.byAddress)
	return both
}

// find returns the accounts that have a name, and those whose names contain it, each in the order of their names. Case
// and the form of an apostrophe do not count.
func (n *Names) find(text string) (whole, partly []chain.Address) {
	if n == nil || text == "" {
		return nil, nil
	}
	text = searchable(text)
	for address, name := range n.byAddress {
		switch name = searchable(name); {
		case name == text:
			whole = append(whole, address)
		case strings.Contains(name, text):
			partly = append(partly, address)
		}
	}

	byName := func(a, b chain.Address) int { return cmp.Or(strings.Compare(n.Of(a), n.Of(b)), a.Compare(b)) }
	slices.SortFunc(whole, byName)
	slices.SortFunc(partly, byName)
	return whole, partly
}

// searchable writes a name as it is compared. Phones type a curly apostrophe.
func searchable(name string) string { return strings.ToLower(strings.ReplaceAll(name, "’", "'")) }
