package integration

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi/api"
)

func TestOnlyANodeThatWasRestoredToContinueSaysThatItsValidatorsAreMissing(t *testing.T) {
	t.Parallel()
	for archive, warns := range map[string]bool{"s3://books/web": true, "": false} {
		r := newRestoring(t)
		restoration := r.restoration()
		restoration.Archive = func() string { return archive }
		_, err := r.cfg.Restore(restoration, quiet().Logger)
		r.must(err)

		status, err := r.start().client(0).Status(t.Context())
		r.must(err)
		isRestored := func(w api.Warning) bool { return w.Reason == api.WarningRestored }
		if slices.ContainsFunc(status.Warnings, isRestored) != warns {
			t.Errorf("with the archive %q, got the warnings %v", archive, status.Warnings)
		}
	}
}

func TestThePlanCommandOfARestoredDirectoryNamesItsArchiveNodeAndTokens(t *testing.T) {
	t.Parallel()
	r := &restoring{t: t, cfg: alone(t, t.TempDir())}
	r.cfg.IP, r.cfg.APIPort, r.cfg.PrivateChain = "0.0.0.0", 8051, true
	fixture, err := os.ReadFile("testdata/restored.json")
	r.must(err)
	r.must(os.WriteFile(r.path("restored.json"), fixture, 0o600))

	got := r.cfg.PlanCommand()
	for _, want := range []string{"--archive s3://books/web ", "--node http://127.0.0.1:8051 ", r.path("api-tokens")} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in: %s", want, got)
		}
	}
}
