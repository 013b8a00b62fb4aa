package nodecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/telemetry"
)

func TestAnEmptyTokenFileSettingOpensTheAPIWithAWarning(t *testing.T) {
	t.Parallel()
	remembersPrivacy := t.TempDir()
	if err := os.WriteFile(filepath.Join(remembersPrivacy, "private"), nil, 0o600); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		configuration
		private bool
		dataDir string
		warns   bool
	}{
		{configuration: configuration{flag: "--api-token-file="}, warns: true},
		{configuration: configuration{variable: "POSNET_API_TOKEN_FILE= "}, warns: true},
		{configuration: configuration{file: "api-token-file: ''"}, warns: true},
		{configuration: configuration{file: "api-token-file: []"}, warns: true},
		{configuration: configuration{file: "api-token-file: ''"}, private: true},
		{configuration: configuration{file: "api-token-file: ''"}, dataDir: remembersPrivacy},
		{configuration: configuration{file: "api-token-file: tokens"}},
		{},
	} {
		flags, err := c.load(t)
		if err != nil {
			t.Errorf("%+v: %v", c, err)
			continue
		}

		var log strings.Builder
		warnOfEmptyTokenFile(flags, &node.Config{
			DataDir:      c.dataDir,
			PrivateChain: c.private,
			API:          node.APISettings{TokenFile: flags.Lookup("api-token-file").Value.String()},
			Log:          telemetry.NewLogging(telemetry.LogOptions{Output: &log}),
		})
		if warns := strings.Contains(log.String(), "the API is open"); warns != c.warns {
			t.Errorf("%+v: the log is %q", c, log.String())
		}
	}
}
