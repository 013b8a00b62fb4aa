package plugin

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/archivecmd"
	"github.com/posnet/posnet/internal/saved"
	"github.com/posnet/posnet/pkg/program/terminal"
)

func newSave(c *cluster) *cobra.Command {
	cmd := &cobra.Command{
		Use: "save [NETWORK]", Short: "Save a network's manifest, genesis and Secrets in one encrypted file",
		Long: `Save the PoSNetwork, its genesis, recovery records, keys and tokens, and every Secret and ConfigMap that its spec
names. With that file, its key and the continuous backup, kubectl posnet restore brings the network back.
The file has the treasury's key, so it is always encrypted with age, and only for the keys that you name.`,
		Example: `  kubectl posnet save web --out web.age --identity backup.key
  kubectl posnet save web --out web.age --recipient age1...`,
		Args: cobra.MaximumNArgs(1),
	}
	var path string
	var identityFiles, publicKeys []string
	f := cmd.Flags()
	cli.PathVar(f, &path, "out", "", "`file` to write, or an earlier one of this network to replace (default: NETWORK.age)")
	f.StringArrayVar(&identityFiles, "identity", nil, "`file` with a private key of age, which is to decrypt it; repeat for several")
	f.StringArrayVar(&publicKeys, "recipient", nil, "public `key` of age whose owner may decrypt it; repeat for several")

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		identities, err := archivecmd.Identities(identityFiles)
		if err != nil {
			return err
		}
		recipients, err := archivecmd.Recipients(publicKeys)
		if err != nil {
			return err
		}
		recipients = append(recipients, saved.RecipientsOf(identities)...)
		switch {
		case len(recipients) == 0:
			return errors.New("the file has the treasury's key, so say who may read it: add --identity backup.key, " +
				"or --recipient with a public key; posnet archive keygen makes a key")
		case path == "-":
			return errors.New("--out must be a file, so that the file of another chain is never replaced")
		}

		n, err := c.findWhole(cmd.Context(), args)
		if err != nil {
			return err
		}
		file, notSaved, err := c.forSaving(cmd).Collect(cmd.Context(), n.Metadata.Name)
		if err != nil {
			return explainForbidden(err, "get and list secrets, configmaps and persistentvolumeclaims")
		}
		if path == "" {
			path = file.Name() + ".age"
		}
		if err := writeSaved(cmd, file, path, recipients); err != nil {
			return err
		}
		c.forSaving(cmd).RecordSave(cmd.Context(), file)
		return cli.Render(cmd.OutOrStdout(), c.output, c.describeSaved(path, file, notSaved, identityFiles), showSaved)
	}
	return cmd
}

func writeSaved(cmd *cobra.Command, file *saved.File, path string, recipients []age.Recipient) error {
	kept, err := file.SetAsideEarlierKey(path)
	if err != nil {
		return err
	}
	if kept != "" {
		cli.Warn(cmd, "the treasury has another key than at the last save, so the earlier file is kept as "+kept)
	}
	return file.Write(path, recipients)
}

// forSaving returns the namespace for package saved, which reports on standard error.
func (c *cluster) forSaving(cmd *cobra.Command) *saved.Cluster {
	return &saved.Cluster{
		Kubectl: c.kubectlWithInput,
		Command: c.kubectlCommand,
		Note:    cli.NewProgress(cmd.ErrOrStderr(), false).Note,
		Warn:    func(text string) { cli.Warn(cmd, text) },
	}
}

// kubectlWithInput is [cluster.kubectl] with a standard input, unless that is nil.
func (c *cluster) kubectlWithInput(ctx context.Context, input []byte, args ...string) ([]byte, error) {
	if input == nil {
		return c.kubectl(ctx, args...)
	}
	var out bytes.Buffer
	err := c.bounded(ctx, func(ctx context.Context) error {
		return c.feed(ctx, bytes.NewReader(input), &out, append(changed(&c.flags), args...))
	})
	return out.Bytes(), err
}

// savedNetwork is the output of the command save.
type savedNetwork struct {
	File        string      `json:"file"`
	Network     string      `json:"network"`
	Namespace   string      `json:"namespace"`
	GenesisHash string      `json:"genesisHash"`
	Saved       []saved.Ref `json:"saved"`
	NotSaved    []string    `json:"notSaved"`
	Next        []string    `json:"next"`

	backupClaim string // empty unless the archive is on a volume
}

func (c *cluster) describeSaved(path string, f *saved.File, notSaved, identityFiles []string) savedNetwork {
	s := savedNetwork{
		File: path, Network: f.Name(), Namespace: f.Namespace, GenesisHash: f.GenesisHash.String(),
		Saved: []saved.Ref{f.Network.Ref()}, NotSaved: notSaved,
	}
	for _, o := range f.Objects {
		s.Saved = append(s.Saved, o.Ref())
	}

	key := "KEY"
	if len(identityFiles) > 0 {
		key = terminal.Path(identityFiles[0])
	}
	if backup, ok := f.Network.Spec["backup"].(map[string]any); ok {
		s.backupClaim, _ = backup["claimName"].(string)

		// A rehearsal needs a namespace of its own.
		flags := slices.DeleteFunc(changed(&c.flags), func(flag string) bool { return strings.HasPrefix(flag, "--namespace=") })
		flags = append(flags, "--namespace="+c.namespace+saved.RehearsalSuffix)
		rehearse := append([]string{"kubectl", "posnet", "restore", terminal.Path(path), "--identity", key, "--rehearsal"}, flags...)
		s.Next = []string{terminal.Command(rehearse...)}
	}
	return s
}

func showSaved(w io.Writer, s savedNetwork) {
	cli.Row(w, "file", s.File)
	cli.Row(w, "network", s.Namespace+"/"+s.Network)
	cli.Row(w, "genesis", s.GenesisHash)
	label := "saved"
	for _, ref := range s.Saved {
		cli.Row(w, label, ref)
		label = ""
	}
	cli.Rows(w, "not saved", s.NotSaved...)
	cli.Row(w, "keep it", "outside the cluster, and apart from the bucket and from its key")
	cli.Row(w, "save again", "after a change of the spec or a Secret, a recovery, and a new or replaced validator")
	cli.Rows(w, "rehearse", s.Next...)
	if s.backupClaim != "" {
		cli.Row(w, "", "first copy the volume "+s.backupClaim+", as in docs/archive.md#copy-a-volume-for-a-rehearsal")
	}
}
