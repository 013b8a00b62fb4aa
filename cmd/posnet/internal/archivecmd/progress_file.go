package archivecmd

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"

	"github.com/posnet/posnet/internal/archive/progress"
	"github.com/posnet/posnet/node/durable"
)

// openProgressFile returns the function that keeps the file of --progress-file. A new file says at once that nothing is
// stored, so that nodes stop pruning also while the bucket does not answer.
func openProgressFile(path string, log *slog.Logger) (func(progress.Status), error) {
	write := func(s progress.Status) error {
		share := func(name string) error { return os.Chmod(name, 0o644) } //nolint:gosec // the node may run as another user
		return durable.ReplaceVia(fmt.Sprintf("%s.%d.tmp", path, os.Getpid()), path, []byte(s.Archived()+"\n"), share)
	}

	_, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		err = write(progress.Status{})
	}
	if err != nil {
		return nil, fmt.Errorf("--progress-file: %w", err)
	}

	return func(s progress.Status) {
		if err := write(s); err != nil {
			log.Error("progress file not written", "error", err)
		}
	}, nil
}
