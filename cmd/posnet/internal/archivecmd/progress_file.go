package archivecmd

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// firstSuffix names the file beside the progress file that has [progress.Status].LowestFirstHeight. It is a file of its own
// because nodes accept only a mark in the other.
const firstSuffix = ".first"

// locationSuffix names the file beside the progress file that has a hash of the location which the other two describe.
const locationSuffix = ".location"

const maxProgressBytes = 1 << 10

// progressFile keeps the file of --progress-file.
type progressFile struct {
	path string
	log  *slog.Logger

	reported    progress.Mark // what the file had at the start
	lowestFirst uint64        // what the file with firstSuffix has; 0: it does not exist
}

// openProgressFile makes a new file say at once that nothing is stored, so that nodes stop pruning also while the bucket
// does not answer. It does the same unless the file is known to describe the archive at this location.
func openProgressFile(path, location string, log *slog.Logger) (*progressFile, error) {
	mark, err := readProgressFile(path)
	if err != nil {
		return nil, err
	}
	first, err := loadLowestFirst(path)
	if err != nil {
		return nil, err
	}
	described, err := textfile.Read(path+locationSuffix, maxProgressBytes)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	f := &progressFile{path: path, log: log, reported: mark, lowestFirst: first}
	id := chain.Sum([]byte(location)).String()
	switch strings.TrimSpace(string(described)) {
	case id:
		return f, replaceShared(path, mark.String()) // an unchanged value, to fail now if the file cannot be written
	case "":
		// An earlier release has written the mark, and before 0.11.0 it also covered blocks that were not stored.
		// It still reveals an archive that was emptied.
	default:
		f.reported, f.lowestFirst = progress.Mark{}, 0
		if err := os.Remove(path + firstSuffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}

	// The location comes last, so that no crash leaves it beside the mark of another.
	if err := replaceShared(path, progress.Mark{}.String()); err != nil {
		return nil, err
	}
	return f, replaceShared(path+locationSuffix, id)
}

// update writes the first height before the mark. A crash between them leaves the earlier mark, as one before them does.
func (f *progressFile) update(s progress.Status) {
	var firstErr error
	if s.LowestFirstHeight != f.lowestFirst {
		firstErr = replaceShared(f.path+firstSuffix, strconv.FormatUint(s.LowestFirstHeight, 10))
	}
	if firstErr == nil {
		f.lowestFirst = s.LowestFirstHeight
	}

	if err := errors.Join(firstErr, replaceShared(f.path, s.Archived())); err != nil {
		f.log.Error("failed to write the progress file", "error", err)
	}
}

func replaceShared(path, value string) error {
	share := func(name string) error { return os.Chmod(name, 0o644) } //nolint:gosec // the node may run as another user
	return durable.ReplaceVia(fmt.Sprintf("%s.%d.tmp", path, os.Getpid()), path, []byte(value+"\n"), share)
}

// loadLowestFirst returns the height beside a progress file, or 0. Removing the progress file resets the writer, so the
// height is then removed too.
func loadLowestFirst(progressPath string) (uint64, error) {
	path := progressPath + firstSuffix
	content, err := textfile.Read(path, maxProgressBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	height, err := strconv.ParseUint(strings.TrimSpace(string(content)), 10, 63)
	if err != nil {
		return 0, fmt.Errorf("%s has something else than the first height of an archive: remove it", path)
	}

	if _, err := os.Stat(progressPath); errors.Is(err, fs.ErrNotExist) {
		return 0, os.Remove(path)
	}
	return height, nil
}

// readProgressFile refuses a file that has something else than a writer's progress, so that it is not overwritten.
func readProgressFile(path string) (progress.Mark, error) {
	content, err := textfile.Read(path, maxProgressBytes)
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
