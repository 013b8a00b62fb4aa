package keyfile

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/stopreason"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// resumeFlag is long on purpose, so that it is not set without reading it.
const resumeFlag = "yes-no-other-process-uses-this-key"

func newKeysResume() *cobra.Command {
	var dataDir string
	var sure bool
	cmd := &cobra.Command{
		Use:   "resume",
		Short: "Let a validator vote again after another process used its key",
		Long: `Let a validator vote again that was stopped for DoubleIdentity: it met a vote or block signed with its key that its
own sign-state does not know. So another process used the key, or this data directory is an older copy. The stop is kept in
the sign-state, and no restart lifts it: two processes that vote with one key contradict each other sooner or later, and a
contradiction costs stake (it is slashed) and the validator its place (it is jailed).

Before you lift it:
  1. find the other process and end it permanently: a second pod, a copy of the volume, an old machine that may come back;
  2. let this node follow the chain until it has reached the height named in the reason (it follows while it is stopped), so
     that all that the other process signed belongs to heights that are decided;
  3. stop this node.

Nothing else changes: what this key has signed stays recorded, and nothing of what the other process signed is taken over.
If the node meets such a message again, it stops again. So if the chain stays below that height although all other
validators run, keep this node off, and drop its validator in a recovery: see docs/recovery.md.`,
		Example: "  posnet keys resume --data-dir /var/lib/posnet/node --" + resumeFlag,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			report, err := resume(dataDir, sure)
			if err != nil {
				return fmt.Errorf("resume signing: %w", err)
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), terminal.Lines(report))
			return err
		},
	}
	cli.PathVar(cmd.Flags(), &dataDir, "data-dir", "posnet-data", "data `directory` of the node, which must not run")
	cmd.Flags().BoolVar(&sure, resumeFlag, false, "you have made certain of it")
	return cmd
}

// resume lifts the stop of a validator and describes what it did.
func resume(dataDir string, sure bool) (report string, err error) {
	dir := filepath.Join(dataDir, validatorDir)
	s, err := signer.Open(vfs.Default, dir)
	if errors.Is(err, signer.ErrInUse) {
		return "", fmt.Errorf("%w: stop the node that runs on %s, repeat this command, and start it again", signer.ErrInUse, dataDir)
	}
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, s.Close()) }()

	stop, stopped := s.Stopped()
	if !stopped {
		return fmt.Sprintf("signing with the key in %s is not stopped; it has signed up to %v", dir, s.State()), nil
	}
	why := fmt.Sprintf("%s: a %v was signed with the key in %s by another process; this one has signed up to %v",
		stop.Reason, stop.Seen, dir, s.State())
	if !sure {
		return "", fmt.Errorf("%s. If that process comes back, both will contradict each other, and the stake is slashed. "+
			"End it, let this node reach that height, and repeat the command with --%s; "+
			"'posnet keys resume --help' explains it. %s", why, resumeFlag, stopreason.IfHalted)
	}

	if err := s.Resume(); err != nil {
		return "", err
	}
	return fmt.Sprintf("was stopped for %s\nit signs again when its node is started, provided that block %d is final. "+
		"If it stops again, it has found a later signature, whose height then counts. %s",
		why, stop.Seen.Height, stopreason.IfHalted), nil
}
