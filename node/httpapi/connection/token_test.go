package connection_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/httpapi/connection"
)

func wantToken(t *testing.T, when string, get func() (string, error), want string) {
	t.Helper()
	if got, err := get(); got != want || err != nil {
		t.Errorf("%s: got %q and %v, want %q", when, got, err, want)
	}
}

func TestATokenFileIsReadAgainAfterFiveSecondsOrARefusal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		dir := directory(t, files{"token": "first"})
		token := load(t, dir).Token()

		write(t, dir, files{"token": "second"})
		wantToken(t, "at once", token.Current, "first")
		time.Sleep(5 * time.Second)
		wantToken(t, "after five seconds", token.Current, "second")

		write(t, dir, files{"token": "third"})
		wantToken(t, "after a refusal", token.Reload, "third")
	})
}

func TestTheLastTokenOutlastsAFileThatIsBeingReplaced(t *testing.T) {
	t.Parallel()
	dir := directory(t, files{"token": "first"})
	token := load(t, dir).Token()

	for _, text := range []string{"", "# a comment", "half\x01written"} {
		write(t, dir, files{"token": text})
		wantToken(t, fmt.Sprintf("with %q", text), token.Reload, "first")
	}
	must(t, os.Remove(filepath.Join(dir, "token")))
	wantToken(t, "without the file", token.Reload, "first")
}

func TestATokenThatAppearsLaterIsUsed(t *testing.T) {
	environment(t, nil)
	dir := directory(t, files{"url": "node"})
	token := load(t, dir).Token()
	if _, err := token.Current(); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("without the file: got %v", err)
	}

	write(t, dir, files{"token": "first"})
	wantToken(t, "with the file", token.Reload, "first")
}

func TestAPipeIsReadOnceForAllClients(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("a pipe has no path")
	}
	r, w, err := os.Pipe()
	must(t, err)
	defer r.Close()
	fmt.Fprintln(w, "of-the-pipe")
	must(t, w.Close())
	environment(t, map[string]string{"POSNET_API_TOKEN_FILE": fmt.Sprint("/dev/fd/", r.Fd())})

	for range 2 {
		token := load(t, "").Token()
		wantToken(t, "first", token.Current, "of-the-pipe")
		wantToken(t, "again", token.Reload, "of-the-pipe")
		if token.MayChange() {
			t.Error("the token of a pipe may change")
		}
	}
}

func TestTheVariableOfTheTokenIsReadLikeAFile(t *testing.T) {
	for text, want := range map[string]string{
		" short\n":                "short",
		"#word":                   "#word",
		"schlüssel":               "schlüssel",
		"secret-of-the-shop shop": "secret-of-the-shop",
		"secret-of-the-auditor auditor read-only\r\nsecret-of-the-shop\r\n": "secret-of-the-shop",
	} {
		environment(t, map[string]string{"POSNET_API_TOKEN": text})
		wantToken(t, text, load(t, "").Token().Current, want)
	}

	for _, text := range []string{"sesame\x01", "sesame\x7f"} {
		environment(t, map[string]string{"POSNET_API_TOKEN": text})
		_, err := load(t, "").Token().Current()
		if !errors.Is(err, connection.ErrInvalidToken) || strings.Contains(err.Error(), "sesame") {
			t.Errorf("%q: got %v", text, err)
		}
	}
}
