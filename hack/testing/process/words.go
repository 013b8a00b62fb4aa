//go:build unix

package process

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// CommandIn returns the words of the command in an environment variable, or none if it is empty. The shell splits it,
// so a path with a space needs quotes: node '/My Projects/driver.js'.
func CommandIn(ctx context.Context, variable string) ([]string, error) {
	command := strings.TrimSpace(os.Getenv(variable))
	if command == "" {
		return nil, nil
	}

	words, err := exec.CommandContext(ctx, "sh", "-fc", `printf '%s\0' `+command).Output()
	if err != nil {
		return nil, fmt.Errorf("the shell cannot split %s=%q into words: %w", variable, command, err)
	}
	return strings.Split(strings.TrimSuffix(string(words), "\x00"), "\x00"), nil
}
