// Package statedir finds the directory in which commands keep a user's state.
package statedir

import (
	"os"
	"path/filepath"
)

// Path is posnet in XDG_STATE_HOME, or in ~/.local/state.
func Path() (string, error) {
	if state := os.Getenv("XDG_STATE_HOME"); state != "" {
		return filepath.Join(state, "posnet"), nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", err
	}
	return filepath.Join(home, ".local", "state", "posnet"), nil
}
