package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// LoadKey reads a private key from a file or a pipe, and prints the warning about it, if any.
func LoadKey(cmd *cobra.Command, path string) (keys.PrivateKey, error) {
	if !textfile.IsPipe(path) {
		key, warning, err := keys.LoadPrivateFile(path)
		Warn(cmd, warning)
		if err == nil {
			recordKeyFile(cmd, key.Public(), path)
		}
		return key, err
	}

	text, err := readKeyPipe(cmd, path)
	if err != nil {
		return keys.PrivateKey{}, fmt.Errorf("read the key from %s: %w", path, err)
	}
	key, err := keys.ParsePrivatePEM(text)
	if err != nil {
		return keys.PrivateKey{}, fmt.Errorf("key from %s: %w", path, err)
	}
	return key, nil
}

// LoadPublicKey is [LoadKey] for a file or a pipe with a private key, or with a public key of [keys.ParsePublic]. If no
// file has that name, it may be the public key itself.
func LoadPublicKey(cmd *cobra.Command, path string) ([keys.PublicSize]byte, error) {
	if _, missing := os.Stat(path); missing != nil {
		public, err := keys.ParsePublic([]byte(path))
		if err == nil {
			return public, nil
		}
		if !errors.Is(err, keys.ErrNotPEM) {
			return public, fmt.Errorf("%w; %w", terminal.HideSecret(missing), err)
		}
	}

	data, unreadable := readKeyFile(cmd, path)
	public, err := keys.ParsePublic(data)
	if err == nil {
		recordKeyFile(cmd, public, path)
		return public, nil
	}
	if unreadable == nil && !bytes.Contains(textfile.Clean(data), []byte("PRIVATE KEY-----")) {
		return public, fmt.Errorf("key file %s: %w", path, err)
	}

	key, err := LoadKey(cmd, path) // it also explains why a file cannot be read
	if err != nil {
		return public, err
	}
	return key.Public(), nil
}

func readKeyFile(cmd *cobra.Command, path string) ([]byte, error) {
	if textfile.IsPipe(path) {
		return readKeyPipe(cmd, path)
	}
	return textfile.ReadBytes(path, 2*keys.MaxPEM+4) // UTF-16 has two bytes for a letter, a mark and an end
}

// keyPipe is a pipe that a command has read.
type keyPipe struct {
	info os.FileInfo
	text []byte
}

// keyPipesKey is the key of the []keyPipe in the context of a command.
type keyPipesKey struct{}

// readKeyPipe reads a pipe once for each command, which may name it twice: as the validator and as the key that signs.
func readKeyPipe(cmd *cobra.Command, path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	read, _ := cmd.Context().Value(keyPipesKey{}).([]keyPipe)
	for _, pipe := range read {
		if os.SameFile(pipe.info, info) {
			return pipe.text, nil
		}
	}

	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, keys.MaxPEM+1)) // one byte more, to notice a larger file
	if err != nil {
		return nil, err
	}

	cmd.SetContext(context.WithValue(cmd.Context(), keyPipesKey{}, append(read, keyPipe{info, text})))
	return text, nil
}
