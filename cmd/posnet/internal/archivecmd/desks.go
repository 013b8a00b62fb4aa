package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/internal/archive/writer"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/httpapi/connection"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/tokenfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// readDesks returns the desks in the file of --desks-file, or else in that of the connection directory, which may be missing.
func (o *writeOptions) readDesks() ([]writer.Desk, error) {
	path, dir := o.desksFile, strings.TrimSpace(os.Getenv(connection.DirVariable))
	switch {
	case path == "" && dir == "":
		return nil, nil
	case path == "":
		path = filepath.Join(dir, progress.DesksFile)
	}

	text, err := textfile.Read(path, tokenfile.MaxBytes)
	switch {
	case errors.Is(err, fs.ErrNotExist) && o.desksFile == "":
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("--desks-file: %w", terminal.HideSecret(err))
	}

	var desks []writer.Desk
	for i, line := range strings.Split(string(text), "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		desk, err := parseDesk(words)
		if err == nil && slices.ContainsFunc(desks, func(other writer.Desk) bool { return other.Name == desk.Name }) {
			err = errors.New("an earlier line has the same name")
		}
		if err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", path, i+1, err)
		}
		desks = append(desks, desk)
	}
	return desks, nil
}

// parseDesk repeats no word in its error, since any may be the token.
func parseDesk(words []string) (writer.Desk, error) {
	if len(words) != 3 {
		return writer.Desk{}, errors.New("write NAME URL TOKEN")
	}
	if err := archive.CheckDeskName(words[0]); err != nil {
		return writer.Desk{}, err
	}
	client, err := deskapi.NewClient(words[1], words[2])
	if err != nil {
		return writer.Desk{}, err
	}

	client.WithoutProxy() // that of the bucket must see neither the token nor the records
	return writer.Desk{Name: words[0], Records: func(ctx context.Context, cursor string) (writer.RecordPage, error) {
		page, err := client.Records(ctx, cursor)
		if err != nil {
			return writer.RecordPage{}, err
		}
		return writer.RecordPage{
			Genesis: page.GenesisHash, Files: page.Files, Cursor: page.Cursor, More: page.More, Damaged: page.Damaged,
		}, nil
	}}, nil
}

// restoredRecords is the answer of restore with --desk.
type restoredRecords struct {
	Desk    string `json:"desk"`
	DataDir string `json:"dataDir"`
	// Added counts the records that the directory lacked.
	Added int `json:"added"`
}

// restoreDesk adds the records of a desk to its data directory. It can be repeated.
func (o *restoreOptions) restoreDesk(cmd *cobra.Command, url string) error {
	if err := archive.CheckDeskName(o.desk); err != nil {
		return fmt.Errorf("--desk: %w", err)
	}
	for _, name := range []string{"since", "until", "before", "min-height", "trust-hash", "key-file", "if-empty"} {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s is for the blocks, and --desk restores only the records of a desk", name)
		}
	}
	settings, err := o.config(url, bucket.Options{}, slog.New(newMeter(cmd)))
	if err != nil {
		return err
	}
	a, err := openToRead(settings, o.identities)
	if err != nil {
		return err
	}

	// A wrong location must not look like a desk without records.
	if err := a.CheckRootExists(cmd.Context(), false); err != nil {
		return err
	}
	desks, err := a.Desks(cmd.Context())
	if err != nil {
		return err
	}
	if !slices.Contains(desks, o.desk) {
		cli.Warn(cmd, fmt.Sprintf("the archive has no record of the desk %s; those that it has records of are %q", o.desk, desks))
	}

	directory, err := store.Open(vfs.Default, o.node.DataDir, a.GenesisHash())
	if err != nil {
		return err
	}
	answer := restoredRecords{Desk: o.desk, DataDir: o.node.DataDir}
	unread, err := a.ReadRecords(cmd.Context(), o.desk, func(file []byte) error {
		wasMissing, err := history.Import(directory, file)
		if wasMissing {
			answer.Added++
		}
		return err
	})
	if err != nil {
		return err
	}
	if len(unread) > 0 {
		return fmt.Errorf("%d records cannot be read, and the others are restored: %w", len(unread), adviseLost(unread[0]))
	}

	return cli.Render(cmd.OutOrStdout(), o.output, answer, func(w io.Writer, r restoredRecords) {
		cli.Row(w, "restored", r.DataDir)
		cli.Row(w, "desk", r.Desk)
		cli.Row(w, "records added", r.Added)
	})
}

// verifyRecords reads the records of all desks. With earlierKeysLack, it passes over those for other recipients: the
// present ones get every record again, but not its earlier versions.
func verifyRecords(ctx context.Context, a *archive.Archive, earlierKeysLack bool) error {
	desks, err := a.Desks(ctx)
	if err != nil {
		return err
	}
	for _, desk := range desks {
		unread, err := a.ReadRecords(ctx, desk, func([]byte) error { return nil })
		if earlierKeysLack {
			unread = slices.DeleteFunc(unread, func(err error) bool { return errors.Is(err, archive.ErrWrongIdentity) })
		}
		if err != nil {
			return err
		}
		if len(unread) > 0 {
			return unread[0]
		}
	}
	return nil
}
