package terminal

import (
	"fmt"
	"strings"
)

// plainInShell are the characters that need no quotes in a shell.
const plainInShell = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-+=:,./@%"

// Command writes a command and its arguments as one line that can be pasted into a POSIX shell. Pass the names of files
// through [Path] first.
func Command(args ...string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = quote(arg)
	}
	return strings.Join(words, " ")
}

// Path returns the name of a file in a form that no command takes for a flag.
func Path(name string) string {
	if strings.HasPrefix(name, "-") {
		return "./" + name
	}
	return name
}

func quote(arg string) string {
	plain := arg != "" && strings.Trim(arg, plainInShell) == "" && arg[0] != '=' // zsh expands =name
	switch {
	case plain:
		return arg
	case Line(arg) == arg:
		return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
	}

	// Only $'…' has escapes for what cannot be shown.
	arg = strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(arg)
	return "$'" + escape(arg, "", octalEscape) + "'"
}

func octalEscape(character string) string {
	var out strings.Builder
	for _, b := range []byte(character) {
		fmt.Fprintf(&out, `\%03o`, b)
	}
	return out.String()
}
