package archivecmd

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// maxIdentityBytes caps a file with identities.
const maxIdentityBytes = 1 << 20

func hasPrivateKey(text string) bool {
	return strings.Contains(strings.ToUpper(text), "AGE-SECRET-KEY-")
}

// parseRecipients accepts several keys in a value, separated by commas or on lines of their own.
func parseRecipients(values []string) ([]age.Recipient, error) {
	var all []age.Recipient
	for _, value := range values {
		if hasPrivateKey(value) {
			return nil, errors.New("--recipient: this is a private identity: give its public key, which begins with age1")
		}
		if strings.TrimSpace(value) == "" {
			return nil, errors.New("--recipient is empty: give a public key of age, which begins with age1")
		}
		//nolint:staticcheck // owners may have keys that are not post-quantum
		recipients, err := age.ParseRecipients(strings.NewReader(oneKeyPerLine(value)))
		if err != nil {
			return nil, fmt.Errorf("--recipient %s is not a public key of age, which begins with age1", textfile.Quote(value))
		}
		all = append(all, recipients...)
	}
	return all, checkCompatible(all)
}

// checkCompatible refuses at the start what age would refuse for each object.
func checkCompatible(recipients []age.Recipient) error {
	if len(recipients) == 0 {
		return nil
	}
	if _, err := age.Encrypt(io.Discard, recipients...); err != nil {
		return fmt.Errorf("--recipient: either all keys or none must be post-quantum, which begin with age1pq: %w", err)
	}
	return nil
}

// oneKeyPerLine leaves out comments, and the blanks around keys.
func oneKeyPerLine(text string) string {
	var keys []string
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		keys = append(keys, strings.Fields(strings.ReplaceAll(line, ",", " "))...)
	}
	return strings.Join(keys, "\n")
}

func addIdentityFlag(cmd *cobra.Command, into *[]string) {
	cmd.Flags().StringArrayVar(into, "identity", nil,
		"`file` with private keys of age that decrypt the archive; repeat for several")
}

func readIdentities(paths []string) ([]age.Identity, error) {
	var all []age.Identity
	for i, arg := range paths {
		path, err := cli.ExpandHome(arg)
		if err != nil {
			return nil, err
		}
		text, err := textfile.Read(path, maxIdentityBytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", cli.NthValue("--identity", i, len(paths)), terminal.HideSecret(err))
		}
		identities, err := age.ParseIdentities(strings.NewReader(oneKeyPerLine(string(text))))
		if err != nil { // its text may quote a key
			return nil, fmt.Errorf("--identity: %s is not a file of age with lines that begin with AGE-SECRET-KEY-", path)
		}
		all = append(all, identities...)
	}
	return all, nil
}
