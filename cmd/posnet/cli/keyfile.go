package cli

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/textfile"
)

// LoadKey reads a private key from a file or a pipe, and prints the warning about it, if any.
func LoadKey(cmd *cobra.Command, path string) (keys.PrivateKey, error) {
	if !textfile.IsPipe(path) {
		key, warning, err := keys.LoadPrivateFile(path)
		Warn(cmd, warning)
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

// LoadPublicKey is [LoadKey] for a file or a pipe with a private or a public key.
func LoadPublicKey(cmd *cobra.Command, path string) ([keys.PublicSize]byte, error) {
	var text []byte // LoadKey reports why it cannot be read
	if textfile.IsPipe(path) {
		text, _ = readKeyPipe(cmd, path)
	} else {
		text, _ = textfile.Read(path, keys.MaxPEM)
	}
	if public, err := keys.ParsePublicPEM(text); err == nil {
		return public, nil
	}

	key, err := LoadKey(cmd, path)
	if err != nil {
		return [keys.PublicSize]byte{}, err
	}
	return key.Public(), nil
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
