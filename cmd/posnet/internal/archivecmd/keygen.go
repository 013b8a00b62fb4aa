package archivecmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/pkg/files/durable"
)

// generatedKey is the answer of keygen.
type generatedKey struct {
	File      string `json:"file"`
	Recipient string `json:"recipient"`
}

func newKeygenCommand() *cobra.Command {
	var path, output string
	cmd := &cobra.Command{
		Use:   "keygen",
		Short: "Generate a key pair that encrypts an archive",
		Long: `Keygen writes a new identity of age to a file, as 'age-keygen -pq' does, and prints its public key: the recipient.
The key is post-quantum, because an archive is kept for years. Its recipient has about 2,000 characters.
The writer needs only the recipient. Keep the file outside the cluster: without it, the archive cannot be read.`,
		Example: `  posnet archive keygen --out backup.key`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if path == "" {
				return errors.New("--out is required: name a new file for the private key")
			}
			recipient, err := writeIdentity(path)
			if err != nil {
				return err
			}
			answer := generatedKey{File: path, Recipient: recipient}
			return cli.Render(cmd.OutOrStdout(), output, answer, func(w io.Writer, k generatedKey) { cli.Row(w, k.Recipient) })
		},
	}
	cli.PathVar(cmd.Flags(), &path, "out", "", "new `file` for the private key (required)")
	cli.RefuseRepeats(cmd, "out")
	cli.AddOutputFlag(cmd, &output)
	return cmd
}

// writeIdentity returns the recipient only when the file is durable.
func writeIdentity(path string) (recipient string, err error) {
	identity, err := age.GenerateHybridIdentity()
	if err != nil {
		return "", err
	}
	recipient = identity.Recipient().String()
	text := fmt.Appendf(nil, "# created: %s\n# public key: %s\n%s\n", time.Now().Format(time.RFC3339), recipient, identity)

	err = cli.WriteNew(path, text, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return "", fmt.Errorf("%s exists, and a key is never overwritten: choose another name", path)
	}
	if err == nil {
		err = durable.SyncDir(filepath.Dir(path))
	}
	if err != nil {
		return "", fmt.Errorf("save the key: %w", err)
	}
	return recipient, nil
}
