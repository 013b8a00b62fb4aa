package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/terminal"
)

// PathVar adds a flag for a file or a directory. A ~ at its start is the home directory, also where no shell
// expands it: in a settings file, and in --data-dir=~/node.
func PathVar(f *pflag.FlagSet, into *string, name, value, usage string) {
	*into = value
	if home, err := ExpandHome(value); err == nil {
		*into = home
	}
	note := terminal.NoteFileName
	if strings.Contains(usage, "`directory`") {
		note = terminal.NoteDirectoryName
	}
	f.Var(&path{into, note}, name, usage)

	note(value)
	if terminal.MayBeSecret(value) {
		f.Lookup(name).DefValue = "" // which the help shows
	}
}

// PathsVar adds a flag that is repeated for each of several files.
func PathsVar(f *pflag.FlagSet, into *[]string, name, usage string) {
	f.StringArrayVar(into, name, nil, usage)
	flag := f.Lookup(name)
	flag.Value, flag.DefValue = paths{flag.Value, flag.Value.(pflag.SliceValue)}, ""
}

type paths struct {
	pflag.Value
	pflag.SliceValue
}

func (p paths) Set(s string) error {
	terminal.NoteFileName(s)
	return p.Value.Set(s)
}

type path struct {
	value *string
	note  func(name string) // keeps a secret in its place out of messages
}

func (p *path) String() string { return *p.value }
func (p *path) Type() string   { return "string" }
func (p *path) Set(s string) error {
	p.note(s)
	expanded, err := ExpandHome(s)
	*p.value = expanded
	return err
}

// ExpandHome puts the home directory in place of ~ at the start of a path. An existing file of that very name is used as it is:
// posnet 0.1.0 made directories called ~, which may hold keys.
func ExpandHome(s string) (string, error) {
	rest, found := strings.CutPrefix(s, "~")
	if !found || rest != "" && rest[0] != '/' {
		return s, nil
	}
	if _, err := os.Lstat(s); err == nil { //nolint:gosec // users name their own files
		return s, nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", errors.New("~ is the home directory, and HOME is not set: write the whole path")
	}
	return filepath.Join(home, rest), nil
}

// IPVar adds a flag for an address to listen on. It also takes the name localhost.
func IPVar(f *pflag.FlagSet, into *string, name, value, usage string) {
	*into = value
	f.Var((*listenIP)(into), name, usage)
}

type listenIP string

func (ip *listenIP) String() string { return string(*ip) }
func (ip *listenIP) Type() string   { return "string" }
func (ip *listenIP) Set(s string) error {
	if strings.EqualFold(s, "localhost") {
		s = "127.0.0.1"
	}
	*ip = listenIP(s)
	return nil
}

// MillisFlag is a flag with a duration that the chain keeps in milliseconds.
type MillisFlag uint64

func (m *MillisFlag) String() string { return chain.FormatMillis(uint64(*m)) }

// Type is what the help shows.
func (m *MillisFlag) Type() string { return "duration" }

// Set reads a duration with its unit.
func (m *MillisFlag) Set(s string) error {
	d, err := chain.ParseDuration(s)
	if err != nil {
		return errors.New("write a time such as 500ms, 10s or 7d")
	}
	*m = MillisFlag(d.Milliseconds())
	return nil
}

// AmountFlag is a flag in POS, kept in base units.
type AmountFlag uint64

func (a *AmountFlag) String() string { return chain.FormatPOS(uint64(*a)) }

// Type is what the help shows.
func (a *AmountFlag) Type() string { return "POS" }

// Set reads a number with at most six decimals.
func (a *AmountFlag) Set(s string) error {
	units, err := chain.ParsePOS(s)
	*a = AmountFlag(units)
	return err
}

// nodeList is the flag --node. It accepts every value, since the error of a flag would show the password in a URL.
type nodeList struct {
	nodes *[]string
	given bool
}

func (l *nodeList) String() string { return client.Redact(strings.Join(*l.nodes, ",")) }
func (l *nodeList) Type() string   { return "stringSlice" }

func (l *nodeList) Set(value string) error {
	if !l.given {
		*l.nodes = nil // the default
	}
	l.given = true
	if value != "" {
		*l.nodes = append(*l.nodes, strings.Split(value, ",")...)
	}
	return nil
}
