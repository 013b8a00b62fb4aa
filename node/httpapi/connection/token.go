package connection

import (
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// ErrInvalidToken means that a token cannot be sent. No error shows the token.
var ErrInvalidToken = errors.New("the token must be one line without control characters")

var errNoToken = errors.New("it has no token: write one a line, such as openssl rand -hex 32 makes")

// Token is the source of the token that a client sends. It is safe for concurrent use. The zero value has no token.
type Token struct {
	origin string // for errors

	file   *changingFile // nil: the token is fixed
	isPipe bool

	fixed    string
	fixedErr error
}

// Token returns the source of the token: POSNET_API_TOKEN, the file that POSNET_API_TOKEN_FILE names, or the directory.
func (s *Settings) Token() *Token {
	inDir := &Token{}
	if s.Dir != "" {
		inDir = tokenOfFile("the connection directory", s.path(tokenFile))
	}
	if !s.readsEnvironment || s.prefersDir && inDir.isSet() {
		return inDir
	}

	if text := variable("POSNET_API_TOKEN"); text != "" {
		return tokenOfVariable(text)
	}
	if path := variable("POSNET_API_TOKEN_FILE"); path != "" {
		return tokenOfFile("POSNET_API_TOKEN_FILE", absolute(path))
	}
	return inDir
}

func tokenOfVariable(text string) *Token {
	t := &Token{origin: "POSNET_API_TOKEN"}
	isWord := !strings.ContainsFunc(text, unicode.IsSpace)
	if isWord && strings.HasPrefix(text, "#") { // in a file it would be a comment
		t.fixed, t.fixedErr = checked(text)
	} else {
		t.fixed, t.fixedErr = firstToken(text)
	}
	return t
}

func tokenOfFile(origin, path string) *Token {
	file := newChangingFile(path, tokenfile.MaxBytes, firstToken)
	return &Token{origin: origin, file: file, isPipe: textfile.IsPipe(path)}
}

func firstToken(text string) (string, error) {
	token := tokenfile.First([]byte(text))
	if token == "" {
		return "", errNoToken
	}
	return checked(token)
}

// checked refuses what no header can have. Nodes accept only ASCII, but an open API or a proxy may take other tokens.
func checked(token string) (string, error) {
	if strings.ContainsFunc(token, func(r rune) bool { return r < ' ' || r == 0x7f }) {
		return "", ErrInvalidToken
	}
	return token, nil
}

// Current returns the token, or "" and the reason why its variable or file gives none. A file is read again every five
// seconds, and its last token outlasts a failure to do so.
func (t *Token) Current() (string, error) { return t.get(maxAge) }

// Reload is [Token.Current] after a refusal: it reads the file at once.
func (t *Token) Reload() (string, error) { return t.get(0) }

// MayChange reports whether the token comes from a file that can be read again.
func (t *Token) MayChange() bool { return t.file != nil && !t.isPipe }

// File is the path of the token's file, or "".
func (t *Token) File() string {
	if t.file == nil {
		return ""
	}
	return t.file.path
}

func (t *Token) isSet() bool {
	_, err := t.Current()
	return !isUnset(err)
}

func (t *Token) get(age time.Duration) (string, error) {
	token, err := t.fixed, t.fixedErr
	if t.file != nil {
		token, err = t.file.get(age)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", t.origin, terminal.HideSecret(err))
	}
	return token, nil
}
