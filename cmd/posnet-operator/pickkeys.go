package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// neededKeys are the files of one validator in a Secret of brought keys, each prefixed with "<ordinal>.".
var neededKeys = []string{"account.pem", "consensus.pem", "vrf.pem", "node.pem"}

const (
	// signState is another file, which only a validator that has signed before brings.
	signState = "sign-state"
	// maxSignState is the largest that a Secret can bring: a Secret holds 1 MiB.
	maxSignState = 1 << 20
)

func pickKeysCommand() *cobra.Command {
	var from, to, pod string
	command := &cobra.Command{
		Use:   "pick-keys --from DIR --to DIR",
		Short: "Copy one validator's keys from a shared Secret",
		Long: "pick-keys copies N.account.pem, N.consensus.pem, N.vrf.pem, N.node.pem and, if it is there, N.sign-state from one\n" +
			"directory to another without the prefix; N is the ordinal in the name of the pod. It is the first init container\n" +
			"of a validator whose keys are brought (spec.validators.keysSecretRef).",
		Example: "  posnet-operator pick-keys --from=/etc/posnet/brought-keys --to=/run/posnet-keys --pod=demo-2",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			n, err := pickKeys(from, to, pod)
			if err != nil {
				return fmt.Errorf("pick keys: %w", err)
			}
			fmt.Fprintf(c.OutOrStdout(), "picked %d files for %s\n", n, pod)
			return nil
		},
	}
	command.Flags().StringVar(&from, "from", "", "directory with the keys of all validators")
	command.Flags().StringVar(&to, "to", "", "directory for the keys of this one; it must exist")
	command.Flags().StringVar(&pod, "pod", os.Getenv("POSNET_POD_NAME"),
		"name of the pod, which ends with its ordinal (default: POSNET_POD_NAME)")
	command.Flags().Lookup("pod").DefValue = "" // help never shows a variable's value

	cobra.CheckErr(errors.Join(command.MarkFlagRequired("from"), command.MarkFlagRequired("to"))) // both flags are defined above
	return command
}

// pickKeys copies the files of the pod's ordinal and returns how many. Running it again gives the same files.
func pickKeys(from, to, pod string) (picked int, err error) {
	ordinal, err := strconv.ParseUint(pod[strings.LastIndex(pod, "-")+1:], 10, 31)
	if err != nil {
		return 0, fmt.Errorf("pod %q has no ordinal at the end of its name; give --pod=<network>-<ordinal>", pod)
	}
	if _, err := os.Stat(from); err != nil {
		return 0, fmt.Errorf("--from: %w", terminal.HideSecret(err))
	}

	for _, name := range append(slices.Clone(neededKeys), signState) {
		source, limit := fmt.Sprintf("%d.%s", ordinal, name), int64(keys.MaxPEM)
		if name == signState {
			limit = maxSignState
		}
		content, err := readLimited(filepath.Join(from, source), limit)
		switch {
		case errors.Is(err, os.ErrNotExist) && name == signState:
			continue
		case errors.Is(err, os.ErrNotExist):
			return picked, fmt.Errorf("the Secret has no %q: bring the keys of every validator, %s each with the prefix %q",
				source, strings.Join(neededKeys, ", "), fmt.Sprintf("%d.", ordinal))
		case err != nil:
			return picked, err
		}
		if name != signState {
			key, err := keys.ParsePrivatePEM(content)
			if err != nil {
				return picked, fmt.Errorf("%s: %w", source, err)
			}
			content = keys.MarshalPrivatePEM(key)
		}
		if err := writePrivate(filepath.Join(to, name), content); err != nil {
			return picked, err
		}
		picked++
	}
	return picked, nil
}

func readLimited(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if int64(len(b)) > limit {
		return nil, fmt.Errorf("read %s: more than %d bytes", path, limit)
	}
	return b, nil
}

// writePrivate replaces the file at path by one that only its owner can read.
func writePrivate(path string, content []byte) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return os.WriteFile(path, content, 0o600)
}
