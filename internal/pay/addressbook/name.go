package addressbook

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// maxNameLength is in characters.
const maxNameLength = 100

// addressLike also matches an address that is mistyped or cut off.
var addressLike = regexp.MustCompile(`(?i)` + chain.AddressPrefix + `1[a-z0-9]{20}`)

func hasAddress(text string) bool { return addressLike.MatchString(text) }

// normalise encodes accented letters and no-break spaces as a keyboard does.
func normalise(name string) string { return strings.ReplaceAll(norm.NFC.String(name), "\u00a0", " ") }

// checkName refuses a name that a person could not read in full, or could take for an address.
func checkName(name string) error {
	_, notAddress := chain.ParseAddress(name) // it ignores white space
	hidden := strings.IndexFunc(name, isInvisible)

	switch {
	case name == "":
		return errors.New("the name is empty")
	case strings.Contains(name, "\n"):
		return errors.New("the name contains a line break: remove it, or check the quotes")
	case hidden >= 0:
		character, _ := utf8.DecodeRuneInString(name[hidden:])
		return fmt.Errorf("the name %s has the invisible character %U: type it again", textfile.Quote(name), character)
	case notAddress == nil || hasAddress(name):
		return fmt.Errorf("the name %s looks like an address: check the order of the columns", textfile.Quote(name))
	case utf8.RuneCountInString(name) > maxNameLength:
		return fmt.Errorf("the name %s has more than %d characters", textfile.Quote(name), maxNameLength)
	}
	return nil
}

// isInvisible reports whether a character has no shape, or changes the direction of writing. Spaces are visible.
func isInvisible(r rune) bool {
	const blankBraille = '\u2800'
	return !unicode.IsGraphic(r) || r == blankBraille ||
		unicode.In(r, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
}

// foldName returns one key for names that differ only in case, in white space or in the form of a letter, such as its width.
func foldName(name string) string {
	folded := strings.ToLower(strings.ToUpper(norm.NFKC.String(name)))
	return strings.Join(strings.Fields(folded), "")
}
