package cli

import (
	"context"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/node/chain"
)

// keyPathsKey is the key of a map[chain.Address]string in the context of a command: the first file that had each key.
type keyPathsKey struct{}

// recordKeyFile remembers the file from which a command has read a key. The path of a stream says nothing about it.
func recordKeyFile(cmd *cobra.Command, address chain.Address, path string) {
	isStream := strings.HasPrefix(path, "/dev/") || strings.HasPrefix(path, "/proc/")
	if isStream || cmd.Context() == nil {
		return
	}

	paths, found := cmd.Context().Value(keyPathsKey{}).(map[chain.Address]string)
	if !found {
		paths = map[chain.Address]string{}
		cmd.SetContext(context.WithValue(cmd.Context(), keyPathsKey{}, paths))
	}
	if paths[address] == "" {
		paths[address] = path
	}
}

// KeyFileLabels returns the names of the key files that a command has read so far. Files of the same name keep their
// directories.
func KeyFileLabels(cmd *cobra.Command) map[chain.Address]string {
	paths, _ := cmd.Context().Value(keyPathsKey{}).(map[chain.Address]string)
	uses := map[string]int{}
	for _, path := range paths {
		uses[filepath.Base(path)]++
	}

	labels := map[chain.Address]string{}
	for address, path := range paths {
		labels[address] = path
		if name := filepath.Base(path); uses[name] == 1 {
			labels[address] = name
		}
	}
	return labels
}
