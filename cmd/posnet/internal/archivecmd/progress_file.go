package archivecmd

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"strings"

	"github.com/posnet/posnet/internal/archive/progress"
	"github.com/posnet/posnet/node/durable"
	"github.com/posnet/posnet/node/textfile"
)

// openProgressFile returns the function that keeps the file of --progress-file. A new file says at once that nothing is
// stored, so that nodes stop pruning also while the bucket does not answer. It also returns the mark that the file had.
func openProgressFile(path string, log *slog.Logger) (func(progress.Status), progress.Mark, error) {
	write := func(value string) error {
		share := func(name string) error { return os.Chmod(name, 0o644) } //nolint:gosec // the node may run as another user
		return durable.ReplaceVia(fmt.Sprintf("%s.%d.tmp", path, os.Getpid()), path, []byte(value+"\n"), share)
	}

	mark, err := readProgressFile(path)
	if err == nil {
		err = write(mark.String()) // also an unchanged value, to fail now if the file cannot be written
	}
	if err != nil {
		return nil, mark, fmt.Errorf("--progress-file: %w", err)
	}

	return func(s progress.Status) {
		if err := write(s.Archived()); err != nil {
			log.Error("progress file not written", "error", err)
		}
	}, mark, nil
}

// readProgressFile refuses a file that has something else than a writer's progress, so that it is not overwritten.
func readProgressFile(path string) (progress.Mark, error) {
	const maxBytes = 1 << 10
	content, err := textfile.Read(path, maxBytes)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return progress.Mark{}, err
	}
	text := strings.TrimSpace(string(content))
	if text == "" {
		return progress.Mark{}, nil
	}

	mark, err := progress.ParseMark(text)
	if err != nil {
		return mark, fmt.Errorf("%s has something else than the progress of a writer: remove it, or name another file", path)
	}
	return mark, nil
}
