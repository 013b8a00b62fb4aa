package termination

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/require"
)

func TestAMessageHasTheReasonAndTheErrorThatTheLastReleaseLooksFor(t *testing.T) {
	t.Parallel()
	// With this, the operator of release 0.11.0 finds the error.
	programError := regexp.MustCompile(`(?m)^(?:posnet|posnet-operator|panic|fatal error): .+(?:\n[ \t].+)*`)
	reason := Reason{Code: Loss, Cause: `stopped at "7"`, Height: 22}
	err := fmt.Errorf("follow: %w", With(fs.ErrClosed, reason))

	message := Message(err)
	if got := Parse(message); got != reason {
		t.Errorf("the reason is %+v, want %+v", got, reason)
	}
	if got := programError.FindString(message); got != "posnet: "+err.Error() || !errors.Is(err, fs.ErrClosed) {
		t.Errorf("the error of %q is %q", message, got)
	}
}

func TestALongErrorKeepsItsCodeWithinWhatKubernetesReads(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("é", 5000)
	message := Message(With(errors.New(long), Reason{Code: BlocksPruned, Cause: long}))
	if len(message) > 4096 || Parse(message).Code != BlocksPruned {
		t.Errorf("the message has %d bytes, and the code %q", len(message), Parse(message).Code)
	}
}

func TestAnErrorWithoutAReasonLeavesTheMessageToTheLog(t *testing.T) {
	t.Parallel()
	if message := Message(fs.ErrClosed); message != "" {
		t.Errorf("the message is %q", message)
	}
	for _, log := range []string{"", "posnet: closed\n", `{"level":"error","code":"loss"}`, `{"code":"loss","height":"x"}`} {
		if reason := Parse(log); reason != (Reason{}) {
			t.Errorf("%q has the reason %+v", log, reason)
		}
	}
}

func TestOnlyAFileThatExistsIsWritten(t *testing.T) {
	t.Parallel()
	name := filepath.Join(t.TempDir(), "termination-log")
	replace(name, "first")
	if _, err := os.Stat(name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the file was created: %v", err)
	}

	require.NoError(t, os.WriteFile(name, []byte("a longer text"), 0o600))
	replace(name, "second")
	if text, err := os.ReadFile(name); string(text) != "second" {
		t.Errorf("the file has %q (%v)", text, err)
	}
}

func FuzzMessage(f *testing.F) {
	f.Add(`{"code":"loss","cause":"stopped","height":22}` + "\nposnet: stopped\n")
	f.Fuzz(func(t *testing.T, text string) {
		Parse(text)
		if got := Parse(Message(With(errors.New(text), Reason{Code: Loss, Cause: text}))); got.Code != Loss {
			t.Errorf("an error with the text %q has the code %q", text, got.Code)
		}
	})
}
