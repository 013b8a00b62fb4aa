package plugin

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/archivecmd"
	"github.com/posnet/posnet/internal/saved"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// restoreFlags are the flags of the command restore.
type restoreFlags struct {
	saved.Options
	identityFiles, only           []string
	credentialsFile, recoveryFile string
	network                       string
	volumes, replace              bool
}

func newRestore(c *cluster) *cobra.Command {
	cmd := &cobra.Command{
		Use: "restore FILE", Short: "Restore a network from its saved file and its continuous backup",
		Long: `Put the objects of a saved network back, and fill new volumes from its continuous backup. The namespace is the
saved one unless you give -n, and is created if needed. The command waits until the ledger is restored, and prints the
recovery that continues it. Clients stay out until kubectl posnet open.
It refuses before any change if a network lives there, and is safe to repeat. See docs/backup.md#restore.

With --volumes, the network continues on the retained volumes that hold its newest ledger. Without a saved file,
--volumes --network NAME only reserves these volumes for its claims. See docs/backup.md#restore-a-namespace.`,
		Example: `  kubectl posnet restore web.age --identity backup.key
  kubectl posnet restore web.age --identity backup.key --rehearsal
  kubectl posnet restore web.age --identity backup.key --only web-treasury
  kubectl posnet restore --volumes --network web -n shop`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.Flag("network").Changed {
				return cobra.MaximumNArgs(1)(cmd, args)
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
	}
	o := addRestoreFlags(cmd)

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		for _, name := range []string{"network", "use-volume"} {
			if cmd.Flag(name).Changed && !o.volumes {
				return fmt.Errorf("--%s needs --volumes", name)
			}
		}
		if len(args) == 0 {
			return o.reserveVolumes(cmd, c)
		}
		if cmd.Flag("network").Changed {
			return errors.New("--network is for a return without a saved file: give only one of the two")
		}

		file, err := o.read(cmd, args[0])
		if err != nil {
			return err
		}
		o.Namespace, err = c.chooseNamespace(file.Namespace, o.Rehearsal)
		if err != nil {
			return err
		}
		if o.Rehearsal {
			cli.Warn(cmd, saved.RehearsalWarning)
		}

		var result *saved.Result
		switch target := c.forSaving(cmd); {
		case len(o.only) > 0:
			result, err = target.RestoreSingle(cmd.Context(), file, o.Namespace, o.only, o.replace)
		case o.volumes:
			result, err = target.RestoreVolumes(cmd.Context(), file, o.Options)
		default:
			result, err = target.Restore(cmd.Context(), file, o.Options)
		}
		if err != nil {
			return err
		}
		return cli.Render(cmd.OutOrStdout(), c.output, result, showResult)
	}
	return cmd
}

// reserveVolumes is the form without a file.
func (o *restoreFlags) reserveVolumes(cmd *cobra.Command, c *cluster) error {
	o.Namespace = c.flags.Lookup("namespace").Value.String()
	if o.Namespace == "" {
		return errors.New("--network needs --namespace, with the namespace in which the network has run")
	}
	result, err := c.forSaving(cmd).ReserveVolumes(cmd.Context(), o.network, o.Options)
	if err != nil {
		return err
	}
	return cli.Render(cmd.OutOrStdout(), c.output, result, showResult)
}

func addRestoreFlags(cmd *cobra.Command) *restoreFlags {
	o, f := new(restoreFlags), cmd.Flags()
	f.StringArrayVar(&o.identityFiles, "identity", nil,
		"`file` with private keys of age that decrypt FILE and the backup; repeat for several")
	cli.PathVar(f, &o.credentialsFile, "credentials", "",
		"`file` with lines such as AWS_ACCESS_KEY_ID=..., or \"saved\" (default: the variables AWS_*, else the saved ones)")
	cli.PathVar(f, &o.recoveryFile, "recovery", "", "`file` of a recovery that was adopted after the last save")
	f.BoolVar(&o.Rehearsal, "rehearsal", false,
		"restore a copy that reaches no outside system, by default into the namespace SAVED-rehearsal")
	f.StringVar(&o.Before, "before", "", "end with the last block before this `point`: a height, a date or a time")
	f.StringVar(&o.Since, "since", "", "begin at the newest snapshot before this `point`, or with \"latest\" at the newest one")
	f.StringVar(&o.TrustHash, "trust-hash", "", "`hash` of a block that must be restored; a snapshot without a proof needs one")
	f.BoolVar(&o.ObjectsOnly, "objects-only", false, "leave the PoSNetwork to GitOps, and print the fields to commit")
	f.BoolVar(&o.volumes, "volumes", false, "continue on the retained volumes of a deleted namespace, instead of the backup")
	f.StringVar(&o.network, "network", "", "with --volumes and no FILE: only reserve the volumes of the network with this `name`")
	f.StringSliceVar(&o.Volumes, "use-volume", nil,
		"with --volumes: of the candidates in doubt, take the PersistentVolumes with these `names`")
	f.StringSliceVar(&o.only, "only", nil, "put back only the Secrets and ConfigMaps with these `names`")
	f.BoolVar(&o.replace, "replace", false, "with --only: replace an object that has other content")
	f.StringSliceVar(&o.Except, "except", nil, "leave the objects with these `names` as the namespace has them")
	f.DurationVar(&o.Wait, "wait", time.Hour, "how long to wait for the operator; 0 does not wait")

	for _, backupOnly := range []string{"rehearsal", "before", "since", "trust-hash", "credentials"} {
		cmd.MarkFlagsMutuallyExclusive(backupOnly, "volumes", "only")
	}
	for _, whole := range []string{"objects-only", "except", "recovery"} {
		cmd.MarkFlagsMutuallyExclusive(whole, "only")
	}
	for _, ofFile := range []string{"identity", "objects-only", "recovery"} {
		cmd.MarkFlagsMutuallyExclusive(ofFile, "network")
	}
	cmd.MarkFlagsMutuallyExclusive("rehearsal", "objects-only")
	return o
}

// read checks the flags, and reads the files that they and the argument name.
func (o *restoreFlags) read(cmd *cobra.Command, path string) (file *saved.File, err error) {
	for _, name := range []string{"before", "since", "trust-hash", "only"} {
		// A shell variable that is not set must not restore more than was meant.
		if f := cmd.Flag(name); f.Changed && strings.Trim(f.Value.String(), "[] ") == "" {
			return nil, fmt.Errorf("--%s is empty: give a value, or leave the flag out", name)
		}
	}
	if o.replace && len(o.only) == 0 {
		return nil, errors.New("--replace needs --only with the names of the objects to replace")
	}

	if o.Identities, err = archivecmd.Identities(o.identityFiles); err != nil {
		return nil, err
	}
	if o.Credentials, err = readCredentials(o.credentialsFile); err != nil {
		return nil, err
	}
	if o.recoveryFile != "" {
		if o.Recoveries, err = recovery.ReadFile(o.recoveryFile); err != nil {
			return nil, err
		}
	}
	return saved.ReadFile(path, o.Identities)
}

// maxCredentialsBytes caps the file of --credentials.
const maxCredentialsBytes = 64 << 10

// readCredentials takes the value of --credentials. A file may also be a shell script, or a profile of AWS.
func readCredentials(path string) (saved.Credentials, error) {
	if path == "saved" {
		return saved.Credentials{}, nil
	}
	names := []string{saved.AccessKeyID, saved.SecretAccessKey, saved.SessionToken}
	values := map[string]string{}
	if path == "" {
		if os.Getenv(saved.AccessKeyID) == "" {
			return saved.Credentials{}, nil
		}
		for _, name := range names {
			values[name] = os.Getenv(name)
		}
		return saved.Credentials{Values: values, Source: "your variables AWS_*", Ambient: true}, nil
	}

	text, err := textfile.Read(path, maxCredentialsBytes)
	if err != nil {
		return saved.Credentials{}, fmt.Errorf("--credentials: %w", terminal.HideSecret(err))
	}
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "export "), "=")
		name = strings.ToUpper(strings.TrimSpace(name))
		if !slices.Contains(names, name) {
			continue
		}
		if values[name] != "" {
			return saved.Credentials{}, fmt.Errorf("--credentials: %s has %s twice: keep only one profile", path, name)
		}
		values[name] = strings.Trim(value, " \t\"'")
	}
	if values[saved.AccessKeyID] == "" || values[saved.SecretAccessKey] == "" {
		return saved.Credentials{}, fmt.Errorf("--credentials: %s needs lines that set %s and %s", path, names[0], names[1])
	}
	return saved.Credentials{Values: values, Source: "the file " + path}, nil
}

// chooseNamespace returns that of -n. Without one, it sets -n as kubectl apply would for a manifest with a namespace.
func (c *cluster) chooseNamespace(savedIn string, rehearsal bool) (string, error) {
	if flag := c.flags.Lookup("namespace"); flag.Changed {
		if flag.Value.String() == "" {
			return "", errors.New("--namespace is empty: give a name, or leave the flag out")
		}
		return flag.Value.String(), nil
	}
	if rehearsal {
		savedIn += saved.RehearsalSuffix
	}
	return savedIn, c.flags.Set("namespace", savedIn)
}

func showResult(w io.Writer, r *saved.Result) {
	cli.Row(w, "network", r.Namespace+"/"+r.Network)
	cli.Row(w, "state", r.State)
	if r.Height > 0 {
		cli.Row(w, "height", r.Height)
	}
	if r.State == "Restored" {
		cli.Row(w, "last block", "made at "+withAge(r.BlockTime)+": any later payments are missing")
	}
	if !r.SavedAt.IsZero() {
		cli.Row(w, "file", "saved at "+withAge(r.SavedAt))
	}
	if len(r.Changed) > 0 {
		cli.Row(w, "out of date", strings.Join(r.Changed, ", "))
	}
	label := "add to spec"
	for _, field := range slices.Sorted(maps.Keys(r.Commit)) {
		value, _ := json.Marshal(r.Commit[field]) // it comes from JSON, which is also YAML
		cli.Row(w, label, field+": "+string(value))
		label = ""
	}
	cli.Rows(w, "next", r.Next...)
}
