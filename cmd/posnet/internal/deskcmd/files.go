package deskcmd

import (
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/internal/desk/server"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/files/livefile"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// ownTokenFile returns the token file in a data directory, which it creates with one token if it is missing. After a
// crash the file is complete or missing.
func ownTokenFile(dataDir string) (string, error) {
	path := filepath.Join(dataDir, "tokens")
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return path, err
	}
	if err := os.MkdirAll(dataDir, 0o700); err != nil {
		return "", err
	}
	return path, durable.Replace(path, []byte(rand.Text()+"\n"))
}

// loadTokens follows a token file as a node does. An invalid line grants nothing, and does not keep a removed token valid.
// While the file is unreadable or empty, no token is valid.
func loadTokens(path string, log *slog.Logger) (func() server.Tokens, error) {
	parse := func(contents [][]byte) (server.Tokens, error) {
		list, err := tokenfile.Parse(contents[0])
		if len(list) == 0 {
			return nil, err
		}
		if err != nil {
			log.Warn("a line of the token file is ignored", "file", path, "error", err)
		}
		return server.NewTokens(list...), nil
	}
	file, err := livefile.Load(parse, livefile.Bytes(path, 2*tokenfile.MaxBytes)) // UTF-16 doubles it
	if err != nil {
		return nil, fmt.Errorf("--token-file: %w", terminal.HideSecret(err))
	}

	return func() server.Tokens {
		if tokens, err := reload(file, "--token-file", log); err == nil {
			return tokens
		}
		return nil
	}, nil
}

// loadBook follows an address book. The path may be empty.
func loadBook(path string, log *slog.Logger) (func() (*addressbook.Book, error), error) {
	if path == "" {
		return func() (*addressbook.Book, error) { return nil, nil }, nil
	}

	parse := func(contents [][]byte) (*addressbook.Book, error) { return addressbook.Parse(contents[0]) }
	file, err := livefile.Load(parse, livefile.Bytes(path, addressbook.MaxBytes))
	if err != nil {
		return nil, fmt.Errorf("--address-book: %w", err)
	}
	return func() (*addressbook.Book, error) { return reload(file, "--address-book", log) }, nil
}

// loadCertificate follows a certificate. While its files are not a pair, as during a renewal, the previous one stays.
func loadCertificate(certFile, keyFile string, log *slog.Logger) (*tls.Config, error) {
	files, err := livefile.LoadCertificate(certFile, keyFile)
	if unread, ok := errors.AsType[*livefile.ReadError](err); ok {
		flags := []string{"--tls-cert-file", "--tls-key-file"}
		return nil, fmt.Errorf("%s: %w", flags[unread.Index], terminal.HideSecret(err))
	}
	if err != nil {
		return nil, fmt.Errorf("--tls-cert-file and --tls-key-file: %w", err)
	}

	current := func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		certificate, _ := reload(files, "--tls-cert-file", log) // it has logged the error
		return certificate, nil
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: current}, nil
}

// reload reads the files of a flag at each use, so that a change has its effect at once. It returns the last valid value,
// and an error if the files are unusable now. It logs each change once.
func reload[T any](files *livefile.Value[T], flag string, log *slog.Logger) (T, error) {
	result := files.Reload()
	switch {
	case result.Err != nil && result.ErrChanged:
		cause := result.Err
		if unread, ok := errors.AsType[*livefile.ReadError](cause); ok {
			cause = unread.Err // the log names the type of an error
		}
		log.Warn("file reload failed", "flag", flag, "error", cause)
	case result.Changed || result.ErrChanged:
		log.Info("file reloaded", "flag", flag)
	}
	return result.Value, result.Err
}
