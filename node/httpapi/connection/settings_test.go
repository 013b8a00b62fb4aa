package connection_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	_ "github.com/posnet/posnet/hack/testing/cleanenv"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/connection"
)

type files map[string]string

var must = require.NoError

func write(t *testing.T, dir string, content files) {
	t.Helper()
	for name, text := range content {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
}

func directory(t *testing.T, content files) string {
	t.Helper()
	dir := t.TempDir()
	write(t, dir, content)
	return dir
}

// environment replaces all variables of a connection, so its test cannot be parallel.
func environment(t *testing.T, variables map[string]string) {
	all := map[string]string{"POSNET_CONNECTION_DIR": "", "POSNET_NODE": "", "POSNET_API_TOKEN": "", "POSNET_API_TOKEN_FILE": ""}
	maps.Copy(all, variables)
	for name, value := range all {
		t.Setenv(name, value)
	}
}

func load(t *testing.T, dir string) *connection.Settings {
	t.Helper()
	settings, err := connection.Load(dir)
	must(t, err)
	return settings
}

func TestTheFilesOfADirectoryAreReadWhateverSavedThem(t *testing.T) {
	environment(t, nil)
	genesis := chain.Hash{1, 2, 3}
	s := load(t, directory(t, files{
		"url":          "\ufeff https://a:8050, https://b:8050,\r\nhttps://c:8050\r\n",
		"genesis-hash": "\ufeff\n" + genesis.String() + " \r\n",
		"token":        "\ufeff# the shop's\r\nsecret-of-the-shop shop\r\n",
	}))

	token, err := s.Token().Current()
	must(t, err)
	wantNodes := []string{"https://a:8050", "https://b:8050", "https://c:8050"}
	if !slices.Equal(s.Nodes, wantNodes) || s.Genesis != genesis || token != "secret-of-the-shop" {
		t.Errorf("got %+v with the token %q", s, token)
	}
}

func TestEmptyFilesSetNothing(t *testing.T) {
	environment(t, nil)
	s := load(t, directory(t, files{"url": "\n", "genesis-hash": "", "token": "", "ca.crt": " "}))

	_, err := s.Transport(connection.DefaultTransport)
	must(t, err)
	if token, _ := s.Token().Current(); len(s.Nodes) > 0 || !s.Genesis.IsZero() || token != "" {
		t.Errorf("got %+v with the token %q", s, token)
	}
}

func TestAWrongDirectoryIsAnErrorThatNamesIt(t *testing.T) {
	const secret = "secret-of-the-shop"
	for says, dir := range map[string]string{
		"no such file":          filepath.Join(t.TempDir(), "missing"),
		"has no settings":       directory(t, files{"tls.crt": "text"}),
		"is not a directory":    filepath.Join(directory(t, files{"token": secret}), "token"),
		"is not a genesis hash": directory(t, files{"genesis-hash": secret}),
		"too large":             directory(t, files{"url": strings.Repeat("a", 1<<20)}),
	} {
		environment(t, map[string]string{"POSNET_CONNECTION_DIR": dir})
		_, err := connection.Load("")
		if err == nil || strings.Contains(err.Error(), secret) {
			t.Fatalf("a directory that %s: got %v", says, err)
		}
		for _, part := range []string{"POSNET_CONNECTION_DIR", strings.TrimSuffix(dir, "missing"), says} {
			if !strings.Contains(err.Error(), part) {
				t.Errorf("%q lacks %q", err, part)
			}
		}
	}
}

func TestADirectoryWinsOverTheEnvironmentOnlyAsAnOption(t *testing.T) {
	full := directory(t, files{"url": "of-dir", "token": "of-dir"})
	other := directory(t, files{"url": "of-other", "token": "of-other"})
	empty := directory(t, files{"url": "", "token": ""})
	file := filepath.Join(directory(t, files{"token": "of-file"}), "token")

	for name, c := range map[string]struct {
		option, dir, node, token, tokenFile string
		want                                string
	}{
		"only the directory":         {dir: full, want: "of-dir of-dir"},
		"a variable for the node":    {dir: full, node: "of-env", want: "of-env of-dir"},
		"a file for the token":       {dir: full, tokenFile: file, want: "of-dir of-file"},
		"a token and a file":         {dir: full, token: "of-env", tokenFile: file, want: "of-dir of-env"},
		"an option and all the rest": {option: full, dir: other, node: "of-env", token: "of-env", want: "of-dir of-dir"},
		"an option with empty files": {option: empty, dir: other, node: "of-env", token: "of-env", want: "of-env of-env"},
	} {
		environment(t, map[string]string{
			"POSNET_CONNECTION_DIR": c.dir, "POSNET_NODE": c.node, "POSNET_API_TOKEN": c.token, "POSNET_API_TOKEN_FILE": c.tokenFile,
		})
		s := load(t, c.option)
		token, _ := s.Token().Current()
		if got := strings.Join(s.Nodes, ",") + " " + token; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func FuzzDirectory(f *testing.F) {
	f.Add("https://a,https://b\n", "secret-of-the-shop shop\n", chain.Hash{1}.String())
	f.Add("\xff\xfea\x00", "a\x00b", "")
	f.Fuzz(func(t *testing.T, url, token, genesis string) {
		s, err := connection.Load(directory(t, files{"url": url, "token": token, "genesis-hash": genesis}))
		if err != nil {
			return
		}

		sent, _ := s.Token().Current()
		if slices.Contains(s.Nodes, "") || strings.ContainsAny(sent, " \r\n\x00") {
			t.Errorf("got the nodes %q and the token %q", s.Nodes, sent)
		}
	})
}
