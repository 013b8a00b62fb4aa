package require

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"golang.org/x/mod/semver"
)

// minimums are the oldest versions with which the tests work, by the name of the program.
var minimums = map[string]struct {
	version  string // major and minor
	argument string // makes the program print its version
	prefix   string // precedes the version in that output
}{
	"bash":    {"4.4", "--version", " "}, // the word before it depends on the locale
	"initdb":  {"14.0", "--version", "(PostgreSQL) "},
	"jq":      {"1.6", "--version", "jq-"},
	"node":    {"26.0", "--version", "v"},
	"openssl": {"3.0", "version", "OpenSSL "}, // not LibreSSL, which has other commands
}

// Programs ends the test as [Missing] does, unless all these programs are on PATH. One that is too old counts as missing.
// A name may also be a path.
func Programs(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		if reason := whyUnusable(t.Context(), name); reason != "" {
			Missing(t, reason)
		}
	}
}

// whyUnusable returns "" if the program is installed and new enough.
func whyUnusable(ctx context.Context, program string) string {
	name := filepath.Base(program)
	minimum, hasMinimum := minimums[name]
	if !hasMinimum {
		if _, err := exec.LookPath(program); err != nil {
			return "needs " + name + " on PATH"
		}
		return ""
	}

	printed, err := exec.CommandContext(ctx, program, minimum.argument).Output()
	found := regexp.MustCompile(regexp.QuoteMeta(minimum.prefix) + `(\d+(\.\d+)?)`).FindStringSubmatch(string(printed))
	if err != nil || found == nil || semver.Compare("v"+found[1], "v"+minimum.version) < 0 {
		return "needs " + name + " " + minimum.version + " or newer on PATH"
	}
	return ""
}

// Missing ends a test that needs something that is not installed. It skips the test, but fails it if CI is set, where
// nothing may be left out. The reason names what is missing.
func Missing(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv("CI") != "" {
		t.Fatal(reason)
	}
	Unavailable(t, reason)
}

// Unavailable skips a test that this machine cannot run, also in CI, for example without root. `make test` ends by
// listing these reasons, which it knows by their prefix.
func Unavailable(t testing.TB, reason string) {
	t.Helper()
	t.Skip("missing here: " + reason)
}
