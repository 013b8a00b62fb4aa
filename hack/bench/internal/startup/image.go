package startup

import (
	"cmp"
	"compress/gzip"
	"context"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// byteCounter counts what is written to it.
type byteCounter float64

func (c *byteCounter) Write(b []byte) (int, error) {
	*c += byteCounter(len(b))
	return len(b), nil
}

// compressedImage is the size of the newest image of 'make image' in bytes, if there is one: a file, or else Docker's.
func compressedImage(ctx context.Context, w *workspace.Workspace) (float64, error) {
	var size byteCounter
	compressor := gzip.NewWriter(&size)

	var err error
	if file := newest(filepath.Join(w.Root, "dist", "posnet-*.tar")); file != "" {
		err = copyFile(compressor, file)
	} else {
		image := cmp.Or(os.Getenv("IMAGE"), "localhost/posnet") + ":" + cmp.Or(os.Getenv("VERSION"), "dev")
		if !dockerHas(ctx, w, image) {
			return none, nil
		}
		_, err = proc.Command{Name: "docker", Exe: "docker", Args: []string{"save", image}, Stdout: compressor}.Run(ctx, w.Records)
	}
	if err != nil {
		return none, err
	}

	err = compressor.Close()
	return float64(size), err
}

func dockerHas(ctx context.Context, w *workspace.Workspace, image string) bool {
	_, err := proc.Output(ctx, w.Records, "docker", "docker", "image", "inspect", image)
	return err == nil
}

// newest returns the file of a pattern that was changed last, or "".
func newest(pattern string) (file string) {
	var changed time.Time
	matches, _ := filepath.Glob(pattern)
	for _, match := range matches {
		info, err := os.Stat(match)
		if err == nil && info.ModTime().After(changed) {
			file, changed = match, info.ModTime()
		}
	}
	return file
}

func copyFile(to io.Writer, name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(to, f)
	return err
}
