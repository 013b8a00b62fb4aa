// Package connection has what a program needs to reach the nodes of a network: their URLs, the genesis hash, a token
// and certificate authorities. They come from the environment, and from a connection directory.
//
// A connection directory is usually a mounted Secret. Its token and its authorities change while programs run, so
// [Token] and [Transport] read their files again.
package connection

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// DirVariable is the environment variable that names a connection directory.
const DirVariable = "POSNET_CONNECTION_DIR"

// The files of a connection directory.
const (
	urlFile        = "url"
	tokenFile      = "token"
	genesisFile    = "genesis-hash"
	caFile         = "ca.crt"
	serverNameFile = "server-name"
)

// maxSettingBytes limits each file that is read only once.
const maxSettingBytes = 64 << 10

// Settings are the defaults of a client. The zero value has none.
type Settings struct {
	Dir     string     // the absolute path of the connection directory; "": there is none
	Nodes   []string   // URLs, which are not validated
	Genesis chain.Hash // zero: any chain

	serverName       string // for which certificates are verified; "": the host of each URL
	readsEnvironment bool
	prefersDir       bool // its files win over the environment
}

// Load returns the settings of the environment and of a connection directory. A dir that is not empty wins over the
// environment. Otherwise POSNET_CONNECTION_DIR names the directory, and the environment wins over it.
//
// It does not read the token, whose file may be a pipe.
func Load(dir string) (*Settings, error) {
	s := &Settings{readsEnvironment: true, prefersDir: dir != ""}
	origin := "connection directory"
	if dir == "" {
		dir = variable(DirVariable)
		origin = DirVariable
	}
	if dir != "" {
		if err := s.readDir(dir); err != nil {
			return nil, fmt.Errorf("%s: %w", origin, err)
		}
	}

	nodes := splitNodes(variable("POSNET_NODE"))
	keepsDirNodes := s.prefersDir && len(s.Nodes) > 0
	if len(nodes) > 0 && !keepsDirNodes {
		s.Nodes = nodes
	}
	return s, nil
}

func variable(name string) string { return strings.TrimSpace(os.Getenv(name)) }

func (s *Settings) path(name string) string { return filepath.Join(s.Dir, name) }

func (s *Settings) readDir(dir string) error {
	s.Dir = absolute(dir)
	if err := s.checkDir(); err != nil {
		return err
	}

	urls, urlErr := s.readSetting(urlFile)
	genesis, genesisErr := s.readSetting(genesisFile)
	serverName, nameErr := s.readSetting(serverNameFile)
	if err := cmp.Or(urlErr, genesisErr, nameErr); err != nil {
		return err
	}

	s.Nodes = splitNodes(urls)
	s.serverName = serverName
	if genesis == "" {
		return nil
	}
	if err := s.Genesis.UnmarshalText([]byte(genesis)); err != nil {
		// The cause could quote a token that was saved under the wrong name.
		return fmt.Errorf("%s is not a genesis hash, which has 64 hexadecimal digits", s.path(genesisFile))
	}
	return nil
}

func (s *Settings) checkDir() error {
	const advice = "name a directory with the files url, token, genesis-hash and ca.crt, such as the mounted Secret of a client"
	info, err := os.Stat(s.Dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: %s", terminal.HideSecret(err), advice)
	case err != nil:
		return terminal.HideSecret(err)
	case !info.IsDir():
		return fmt.Errorf("%s is not a directory: %s", s.Dir, advice)
	}

	exists := func(name string) bool {
		_, err := os.Stat(s.path(name))
		return !errors.Is(err, fs.ErrNotExist) // reading reports other errors
	}
	if !slices.ContainsFunc([]string{urlFile, tokenFile, genesisFile, caFile}, exists) {
		return fmt.Errorf("%s has no settings: %s", s.Dir, advice)
	}
	return nil
}

// readSetting returns the text of a file in the directory, or "" if it is missing.
func (s *Settings) readSetting(name string) (string, error) {
	text, err := readText(s.path(name), maxSettingBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(text), err
}

// splitNodes returns the URLs of a list that has commas or line ends between them.
func splitNodes(list string) []string {
	var nodes []string
	for part := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || r == '\n' }) {
		if node := strings.TrimSpace(part); node != "" {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// CheckNodes fails if a comma in a password has split a URL. The error for its first part would show the password.
func CheckNodes(nodes []string) error {
	for i, node := range nodes {
		isRestOfPassword := i > 0 && strings.Contains(node, "@") && !strings.Contains(node, "://")
		if isRestOfPassword {
			return errors.New("commas separate nodes, so percent-encode one in a password as %2C")
		}
	}
	return nil
}
