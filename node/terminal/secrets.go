package terminal

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// notShown replaces a secret that was given in place of its file.
const notShown = "[not shown: a file name was expected, and this may be the secret itself]"

// minSecret is the length of the shortest token.
const minSecret = 16

// The TypeScript and Python clients have the same rule, and clients/vectors.json has examples.
var (
	secretSyntax = regexp.MustCompile(`-----BEGIN |://|:\S*@|\n|(?i:password *=)`)
	hasExtension = regexp.MustCompile(`\.[A-Za-z][A-Za-z0-9]{0,5}$`)
	base64Word   = regexp.MustCompile(`^[\w+/=-]+$`)
	randomRun    = regexp.MustCompile(`[A-Za-z0-9+/]{16}`)
	fourCapitals = regexp.MustCompile(`([A-Z].*){4}`)
	documentName = regexp.MustCompile(`(?i)\.(csv|tsv|xlsx?|ods|txt|json|ya?ml|pem)$`)
	wordPart     = regexp.MustCompile(`[A-Za-z0-9+=]+`)
	writtenPart  = regexp.MustCompile(`^([a-z]*([A-Z][a-z]{2,})*|[A-Z]*)[0-9]{0,8}$`)
	properName   = regexp.MustCompile(`^[A-Z][a-z]+( |$)`)
	topDirectory = regexp.MustCompile(`^/*[^/]*`)
)

// MayBeSecret reports whether the name of a file may be what that file should hold: a key, a token, or a URL with a
// password. The name of an existing file is none, and neither is one that is short, or has an extension or a directory.
func MayBeSecret(name string) bool {
	trimmed := strings.TrimSpace(name)
	unquoted := strings.Trim(trimmed, `"'`)
	first, _, _ := strings.Cut(unquoted, " ") // a token may be followed by its name
	isDocument := documentName.MatchString(unquoted) && isWritten(first)
	return (secretSyntax.MatchString(trimmed) || (isLikeToken(first) && !isDocument)) && !exists(trimmed) && !exists(name)
}

// isWritten reports whether a text has only words and numbers, such as POSNET_KEY or Payments2027. A generated one mixes
// cases and digits. That alone proves nothing, because people also write tokens and passwords.
func isWritten(text string) bool {
	return !slices.ContainsFunc(wordPart.FindAllString(text, -1), func(part string) bool { return !writtenPart.MatchString(part) })
}

func isLikeToken(word string) bool {
	switch {
	case len(word) < minSecret || hasExtension.MatchString(word):
		return false
	case strings.ContainsAny(word, `/\`): // base64 has slashes too
		isLikeBase64 := base64Word.MatchString(word) && fourCapitals.MatchString(word)
		isPath := word[0] == '/' && isWritten(word) // a password may have slashes between its words
		return isLikeBase64 && !isPath && !exists(topDirectory.FindString(word))
	}
	return true
}

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

var longWord = regexp.MustCompile(`[\w+/=-]{16,}`)

// without removes the name of a file from a text, if it may be a secret.
func without(text, name string) string {
	if !MayBeSecret(name) {
		return text
	}

	name = strings.TrimSpace(name)
	for _, form := range []string{name, filepath.Clean(name), Line(name), strings.Trim(strconv.Quote(name), `"`)} {
		text = strings.ReplaceAll(text, form, notShown)
	}
	// A message may have only its beginning, or one of its lines.
	return longWord.ReplaceAllStringFunc(text, func(word string) string {
		if strings.Contains(name, word) {
			return "…"
		}
		return word
	})
}

// HideSecret returns the error of reading a file without that file's name, if the name may be a secret. It is for
// libraries, which do not know where their errors are shown. The result wraps only the cause of an [fs.PathError].
func HideSecret(err error, name string) error {
	if err == nil || !MayBeSecret(name) {
		return err
	}
	hidden := &hiddenError{text: without(err.Error(), name)}
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		hidden.cause = &fs.PathError{Op: file.Op, Path: notShown, Err: file.Err}
	}
	return hidden
}

type hiddenError struct {
	text  string
	cause error
}

func (e *hiddenError) Error() string { return e.text }
func (e *hiddenError) Unwrap() error { return e.cause }

// suspects are the names of files that this process was given, and that may be secrets. Nearly always there is none.
var suspects struct {
	sync.RWMutex
	names []string
}

// NoteFileName tells [WithoutSecrets] that the program was given a text as the name of a file. Nothing is refused, since
// a file that the program is to create may have any name.
func NoteFileName(name string) {
	if !MayBeSecret(name) {
		return
	}
	suspects.Lock()
	defer suspects.Unlock()
	if !slices.Contains(suspects.names, name) {
		suspects.names = append(suspects.names, name)
	}
}

// IsRandomSecret is [MayBeSecret] where a name of several words is likely, as for a directory or a payee.
func IsRandomSecret(name string) bool {
	return ((randomRun.MatchString(name) && !properName.MatchString(name)) || secretSyntax.MatchString(name)) && MayBeSecret(name)
}

// NoteDirectoryName is [NoteFileName] for a directory.
func NoteDirectoryName(name string) {
	if IsRandomSecret(name) {
		NoteFileName(name)
	}
}

// NoteFailedFile is [NoteFileName] for the file that an error names, which may come from any argument.
func NoteFailedFile(err error) {
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		NoteFileName(file.Path)
	}
}

var (
	// privateKey matches what is a secret wherever it stands. MC4CAQAw begins an Ed25519 key in base64, and 302e0201 in hexadecimal.
	privateKey = regexp.MustCompile(`(?s)(-----BEGIN [A-Z ]*PRIVATE|(?i:AGE-SECRET-KEY-)|whsec_|MC4CAQAw|302e020100300506).*`)
	// fileVariable matches the variables with a path that our programs or their libraries read.
	fileVariable = regexp.MustCompile(`(?s)^(?:POSNET|PG|AWS|SSL|KUBE)\w*?(PROFILE|FILE|DIR|KEY|CERT|BUNDLE|CONFIG)=(.*)`)
)

// NoteInvocation is [NoteFileName] for the variables that name files, and for arguments that can only be keys.
func NoteInvocation(args []string) {
	for _, arg := range args {
		NoteFileName(privateKey.FindString(arg))
	}
	for _, variable := range os.Environ() {
		switch found := fileVariable.FindStringSubmatch(variable); {
		case found == nil || found[1] == "PROFILE":
		case found[1] == "DIR":
			NoteDirectoryName(found[2])
		default:
			NoteFileName(found[2])
		}
	}
}

// WithoutSecrets removes from a text the secrets that this process was given in place of files. Errors, warnings and
// logs pass through it. The results of commands do not, because such a name may also be a memo or an ID.
func WithoutSecrets(text string) string {
	suspects.RLock()
	defer suspects.RUnlock()
	for _, name := range suspects.names {
		text = without(text, name)
	}
	return text
}
