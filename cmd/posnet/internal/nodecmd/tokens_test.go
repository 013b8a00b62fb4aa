package nodecmd

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/node"
)

func TestAnEmptyTokenFileSettingIsRefused(t *testing.T) {
	t.Parallel()
	for _, c := range []configuration{
		{flag: "--api-token-file="}, {flag: "--api-token-file= "}, {file: "api-token-file: ''"}, {file: "api-token-file: []"},
	} {
		if _, err := c.load(t); err == nil || !strings.Contains(err.Error(), "it is empty") {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestTheTokenFileOfCommandsNeverBecomesThatOfTheNode(t *testing.T) {
	t.Parallel()
	const variable = "POSNET_API_TOKEN_FILE="
	dir := t.TempDir()
	own := filepath.Join(dir, "api-tokens")

	for name, c := range map[string]struct {
		configuration
		private bool
		want    string // the node's setting
		refused bool
	}{
		"a flag names the list":       {configuration: configuration{variable: variable + "b", flag: "--api-token-file=a"}, want: "a"},
		"the file names the list":     {configuration: configuration{variable: variable + "b", file: "api-token-file: a"}, want: "a"},
		"it is empty beside the file": {configuration: configuration{variable: variable, file: "api-token-file: a"}, want: "a"},
		"a private node's own list":   {configuration: configuration{variable: variable + dir + "/./api-tokens"}, private: true},
		"another list, if private":    {configuration: configuration{variable: variable + "b"}, private: true, refused: true},
		"any list, if open":           {configuration: configuration{variable: variable + own}, refused: true},
	} {
		flags, err := c.load(t)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		cfg := &node.Config{DataDir: dir, PrivateChain: c.private}
		cfg.API.TokenFile = flags.Lookup(tokenFileFlag).Value.String()
		if cfg.API.TokenFile != c.want {
			t.Errorf("%s: the node's tokens are in %q, want %q", name, cfg.API.TokenFile, c.want)
		}

		err = CheckTokenVariable(cfg, func(string) string { return strings.TrimPrefix(c.variable, variable) })
		hasRemedy := err != nil && strings.Contains(err.Error(), "unset it, or name this node's own list with --api-token-file")
		if (err != nil) != c.refused || hasRemedy != c.refused {
			t.Errorf("%s: got %v, want a refusal: %t", name, err, c.refused)
		}
	}
}
