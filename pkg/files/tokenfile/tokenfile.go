// Package tokenfile reads the list of an API's tokens, for the node that requires them and for the programs that send one.
//
// Each line is TOKEN [NAME [read-only]]. A # at the start of a line, or after white space, begins a comment.
//
// A list of clients has digests in place of the tokens, so it need not be kept secret: see [ParseClients].
package tokenfile

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// MaxBytes is the size limit of a list.
const MaxBytes = 64 << 10

// MinChars is the least length of a token.
const MinChars = 16

// readOnly is the last word of the line of a token that may not submit transactions.
const readOnly = "read-only"

var (
	// validName matches names, which are logged. They are shorter than generated tokens, so that a token in the wrong
	// column is refused.
	validName = regexp.MustCompile(`^[\w.@-]{1,30}$`)
	// likeReadOnly matches the misspellings of [readOnly]. As names, they would let a token submit transactions.
	likeReadOnly = regexp.MustCompile(`(?i)^read.?only$`)
)

var (
	errNoToken  = errors.New("the file has no token: write one a line, such as openssl rand -hex 32 makes")
	errNotToken = fmt.Errorf("is not a token: write one a line, at least %d characters without spaces, "+
		"such as openssl rand -hex 32 makes", MinChars)
	errNotLine = errors.New("is not TOKEN [NAME [read-only]]: write read-only exactly so, and last; " +
		"a name has up to 30 letters, digits and . _ - @")
)

// LineError is an invalid line of a list.
type LineError struct {
	Number int // from 1
	Err    error
}

func (e *LineError) Error() string { return fmt.Sprintf("line %d %v", e.Number, e.Err) }

// Unwrap returns what is wrong with the line.
func (e *LineError) Unwrap() error { return e.Err }

// Token is an entry of a list.
type Token struct {
	Secret   string // what a client sends
	Name     string // what logs show; may be empty
	ReadOnly bool   // it may not submit transactions
}

// Parse returns the tokens of a list, whatever editor saved it. A token on several lines is returned once, and is
// read-only if any of them says so.
//
// The error is the first [*LineError], or says that there is no token; the tokens of the other lines are returned
// with it. It never quotes the file.
func Parse(file []byte) (tokens []Token, err error) {
	text := string(textfile.Clean(file))
	if len(text) > MaxBytes {
		return nil, fmt.Errorf("%w: a list of tokens has at most %d bytes", textfile.ErrTooLarge, MaxBytes)
	}

	positions := map[string]int{} // in tokens, by secret
	number := 0
	for line := range strings.Lines(text) {
		number++
		words := wordsOf(line)
		if len(words) == 0 {
			continue
		}

		token, lineErr := parseLine(words)
		if lineErr != nil {
			err = cmp.Or(err, error(&LineError{Number: number, Err: lineErr}))
			continue
		}
		if i, repeated := positions[token.Secret]; repeated {
			tokens[i].ReadOnly = tokens[i].ReadOnly || token.ReadOnly
			continue
		}
		positions[token.Secret] = len(tokens)
		tokens = append(tokens, token)
	}

	if len(tokens) == 0 {
		return nil, cmp.Or(err, errNoToken)
	}
	return tokens, err
}

// First returns the token to send: the first with which a node with this list accepts transactions, or else the first
// read-only one. If there is none, it returns the first word that is not a comment, which a proxy may accept, or "".
func First(file []byte) string {
	if tokens, _ := Parse(file); len(tokens) > 0 {
		submitting := slices.IndexFunc(tokens, func(t Token) bool { return !t.ReadOnly })
		return tokens[max(submitting, 0)].Secret
	}
	for line := range strings.Lines(string(textfile.Clean(file))) {
		if words := wordsOf(line); len(words) > 0 {
			return words[0]
		}
	}
	return ""
}

// ReadFirst returns the [First] token of a file.
func ReadFirst(path string) (string, error) {
	text, err := textfile.Read(path, MaxBytes)
	if err != nil {
		return "", terminal.HideSecret(err)
	}

	token := First(text)
	if token == "" {
		return "", fmt.Errorf("%s: %w", path, errNoToken)
	}
	return token, nil
}

// wordsOf returns the words of a line, without its comment.
func wordsOf(line string) []string {
	words := strings.Fields(line)
	if comment := slices.IndexFunc(words, func(word string) bool { return word[0] == '#' }); comment >= 0 {
		return words[:comment]
	}
	return words
}

func parseLine(words []string) (Token, error) {
	token := Token{Secret: words[0]}
	if !isToken(token.Secret) {
		return Token{}, errNotToken
	}

	rest := words[1:]
	if len(rest) > 0 && rest[len(rest)-1] == readOnly { // also without a name
		token.ReadOnly = true
		rest = rest[:len(rest)-1]
	}
	if len(rest) == 0 {
		return token, nil
	}

	token.Name = rest[0]
	if len(rest) > 1 || !validName.MatchString(token.Name) || likeReadOnly.MatchString(token.Name) {
		return Token{}, errNotLine
	}
	return token, nil
}

func isToken(text string) bool {
	return len(text) >= MinChars && !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
}
