package archivecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestNoRecipientOfAListIsLeftOut(t *testing.T) {
	t.Parallel()
	_, first := newKeyFile(t)
	_, second := newKeyFile(t)

	for _, list := range []string{"%s,%s", "%s, %s", "%s\n%s", "# us, and the auditor\r\n%s\r\n  %s\r\n"} {
		cmd := newWriteCommand()
		if err := cmd.ParseFlags([]string{"--recipient", fmt.Sprintf(list, first[0], second[0])}); err != nil {
			t.Fatal(err)
		}
		values, _ := cmd.Flags().GetStringArray("recipient")
		if recipients, err := parseRecipients(values); err != nil || len(recipients) != 2 {
			t.Errorf("%q: got %d recipients, and %v", list, len(recipients), err)
		}
	}
}

func TestAnEmptyRecipientDoesNotTurnEncryptionOff(t *testing.T) {
	t.Parallel()
	clitest.Refused(t, NewCommand(), "--recipient is empty", "write", t.TempDir(), "--recipient", "")
}

func TestAPrivateKeyInPlaceOfItsFileIsNotRepeated(t *testing.T) {
	t.Parallel()
	path, _ := newKeyFile(t)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	_, err = parseRecipients([]string{string(text)})
	if err == nil || hasPrivateKey(err.Error()) || !strings.Contains(err.Error(), "private") {
		t.Errorf("got %v", err)
	}
}

func TestAnIdentityMayBeIndented(t *testing.T) {
	t.Parallel()
	path, _ := newKeyFile(t)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	replaceFile(t, path, strings.ReplaceAll(string(text), "\n", " \r\n  "))
	if identities, err := readIdentities([]string{path}); err != nil || len(identities) != 1 {
		t.Errorf("got %d identities, and %v", len(identities), err)
	}
}

func TestRecipientsThatAgeCannotCombineAreRefusedAtTheStart(t *testing.T) {
	t.Parallel()
	postQuantum, err := writeIdentity(filepath.Join(t.TempDir(), "backup.key"))
	if err != nil {
		t.Fatal(err)
	}
	classic := archivetest.Identity(t, "classic").Recipient().String()

	if _, err := parseRecipients([]string{postQuantum, postQuantum}); err != nil {
		t.Errorf("two post-quantum keys are refused: %v", err)
	}
	_, err = parseRecipients([]string{postQuantum, classic})
	if err == nil || !strings.Contains(err.Error(), "all keys or none") {
		t.Errorf("both kinds together give %v", err)
	}
}
