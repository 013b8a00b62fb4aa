package node

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/node/textfile"
	"github.com/posnet/posnet/node/tokenfile"
)

// addTokenFile reads the tokens of the API. Unlike the other files, theirs must exist and have an entry when the process
// starts. An invalid line only grants no access: a running node accepts it too, so it would otherwise stop each validator
// at its next restart.
func (l *liveSettings) addTokenFile(cfg *Config) (err error) {
	tokens := &liveFile{
		name: "api-token-file", path: cfg.API.TokenFile, limit: tokenfile.MaxBytes, secret: true,
		set: l.setAPITokens, revoke: func() { l.apiTokens.Set() },
	}
	if cfg.pipedTokens != nil || textfile.IsPipe(tokens.path) {
		err = l.setPipedTokens(cfg)
	} else {
		l.files = append(l.files, tokens)
		_, err = tokens.load()
	}

	_, invalidLine := errors.AsType[*tokenfile.LineError](err)
	switch {
	case err == nil:
	case invalidLine, cfg.restarted:
		l.warnOfAccess(tokens, err)
	default:
		return fmt.Errorf("--api-token-file: %w", err)
	}
	return nil
}

// setPipedTokens accepts the tokens of a pipe until the process ends. Reading it again would block, or revoke them.
func (l *liveSettings) setPipedTokens(cfg *Config) error {
	if cfg.pipedTokens == nil {
		text, err := textfile.Read(cfg.API.TokenFile, tokenfile.MaxBytes)
		if err != nil {
			return err
		}
		cfg.pipedTokens = text
	}
	return l.setAPITokens(string(cfg.pipedTokens))
}

// setAPITokens accepts the tokens in the text of the file and those derived from them, also if it returns an error: a
// mistake in one line must not keep a revoked token valid.
func (l *liveSettings) setAPITokens(text string) error {
	tokens, err := tokenfile.Parse([]byte(text))
	l.apiTokens.Set(tokenfile.WithDerived(tokens)...)
	return err
}

// useOwnAPITokens gives a node without a token file the one in its data directory, which it creates with one token if
// it is missing. After a crash the file is complete or missing.
func (c *Config) useOwnAPITokens() error {
	own := filepath.Join(c.DataDir, apiTokensFile)
	c.API.TokenFile = cmp.Or(c.API.TokenFile, own)
	if filepath.Clean(c.API.TokenFile) != own { // POSNET_API_TOKEN_FILE, set for commands, may name it too
		return nil
	}

	_, err := os.Lstat(c.API.TokenFile)
	if !errors.Is(err, os.ErrNotExist) {
		return nil // reading the file reports any other error
	}
	if err := os.MkdirAll(c.DataDir, directoryMode); err != nil {
		return fmt.Errorf("create the data directory: %w", err)
	}

	var secret [32]byte
	rand.Read(secret[:]) // it never fails
	if err := writeDurably(c.API.TokenFile, fmt.Appendf(nil, "%x\n", secret)); err != nil {
		return fmt.Errorf("create the API's token: %w", err)
	}
	c.Log.Logger.Info("API token generated", "file", c.API.TokenFile)
	return nil
}
