package archivecmd

import (
	"fmt"
	"testing"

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
