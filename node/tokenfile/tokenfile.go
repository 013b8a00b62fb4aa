// Package tokenfile reads the list of an API's tokens, for the node that requires them and for the programs that send one.
//
// The list has one token a line. A # at the start of a line, or after white space, begins a comment.
package tokenfile

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/posnet/posnet/node/textfile"
)

// MaxBytes is the size limit of a list.
const MaxBytes = 64 << 10

// minChars is the least length of a token.
const minChars = 16

var errNoToken = errors.New("the file has no token: write one a line, such as openssl rand -hex 32 makes")

// Parse returns the tokens of a list, whatever editor saved it. The error names the first line that is not a token, or
// says that there is no token; the tokens of the other lines are returned with it. It never quotes the file.
func Parse(file []byte) (tokens []string, err error) {
	text := string(textfile.Clean(file))
	if len(text) > MaxBytes {
		return nil, fmt.Errorf("%w: a list of tokens has at most %d bytes", textfile.ErrTooLarge, MaxBytes)
	}

	number := 0
	for line := range strings.Lines(text) {
		number++
		switch token := withoutComment(line); {
		case token == "":
		case isToken(token):
			tokens = append(tokens, token)
		case err == nil:
			err = fmt.Errorf("line %d is not a token: write one a line, at least %d characters without spaces, "+
				"such as openssl rand -hex 32 makes", number, minChars)
		}
	}

	if len(tokens) == 0 {
		return nil, cmp.Or(err, errNoToken)
	}
	return tokens, err
}

// First returns the token to send: the first that a node with this list accepts. If there is none, it returns the first
// line that is not a comment, which a proxy may accept, or "".
func First(file []byte) string {
	if tokens, _ := Parse(file); len(tokens) > 0 {
		return tokens[0]
	}
	for line := range strings.Lines(string(textfile.Clean(file))) {
		if text := withoutComment(line); text != "" {
			return text
		}
	}
	return ""
}

func withoutComment(line string) string {
	line = " " + strings.ReplaceAll(strings.TrimSpace(line), "\t", " ")
	line, _, _ = strings.Cut(line, " #")
	return strings.TrimSpace(line)
}

func isToken(text string) bool {
	return len(text) >= minChars && !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
}
