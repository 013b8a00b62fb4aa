package keyfile_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/signer"
)

func TestKeysAreMadeShownAndNeverOverwrittenOrPrinted(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.pem")
	out := clitest.Must(t, commands.New(), "keys", "generate", "--out", file)
	key, _, err := keys.LoadPrivateFile(file)
	if err != nil {
		t.Fatal(err)
	}
	address := chain.Address(key.Public()).String()
	clitest.Shows(t, out, address)
	if got := strings.TrimSpace(clitest.Must(t, commands.New(), "keys", "show", file, "--address")); got != address {
		t.Errorf("show says %s, want %s", got, address)
	}
	seed := key.Seed()
	for _, text := range []string{out, clitest.Must(t, commands.New(), "keys", "show", file), clitest.Must(t, commands.New(), "keys", "show", file, "-o", "json")} {
		if strings.Contains(text, hex.EncodeToString(seed[:])) || strings.Contains(text, "PRIVATE") {
			t.Errorf("a private key was printed:\n%s", text)
		}
	}
	clitest.Refused(t, commands.New(), "exist", "keys", "generate", "--out", file)
	clitest.Refused(t, commands.New(), "--output", "keys", "show", file, "-o", "yaml")
	public := filepath.Join(t.TempDir(), "pub.pem")
	if err := os.WriteFile(public, keys.MarshalPublicPEM(key.Public()), 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.Shows(t, clitest.Must(t, commands.New(), "keys", "show", public), address)
}

func TestKeysMadeElsewhereAreImported(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	pub, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(private) // the bytes that openssl genpkey writes
	if err != nil {
		t.Fatal(err)
	}
	write := func(name string, b []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	want := chain.Address(pub).String()
	pemFile := write("in.pem", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
	clitest.Shows(t, clitest.Must(t, commands.New(), "keys", "import", pemFile, "--out", filepath.Join(dir, "1.pem")), want)
	seedFile := write("seed", []byte(hex.EncodeToString(private.Seed())+"\n"))
	clitest.Shows(t, clitest.Must(t, commands.New(), "keys", "import", seedFile, "--seed", "--out", filepath.Join(dir, "2.pem")), want)
	clitest.Refused(t, commands.New(), "hexadecimal", "keys", "import", write("x", []byte("12")), "--seed", "--out", filepath.Join(dir, "3.pem"))
	clitest.Refused(t, commands.New(), "PEM", "keys", "import", seedFile, "--out", filepath.Join(dir, "3.pem"))
}

// brought makes a directory of keys as a Secret has them.
func brought(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"account", "consensus", "vrf", "node"} {
		clitest.Must(t, commands.New(), "keys", "generate", "--out", filepath.Join(dir, name+".pem"))
	}
	return dir
}

func TestBroughtKeysAreInstalledOnceAndOnlyTheirs(t *testing.T) {
	t.Parallel()
	from, data := brought(t), filepath.Join(t.TempDir(), "node")
	install := []string{"keys", "install", "--from", from, "--data-dir", data}
	clitest.Must(t, commands.New(), install...)
	s, err := signer.Open(vfs.Default, filepath.Join(data, "validator"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Sign(signer.Request{}); err == nil {
		t.Error("an empty request was signed")
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	clitest.Must(t, commands.New(), install...) // as at every start of a pod
	clitest.Refused(t, commands.New(), "another", "keys", "install", "--from", brought(t), "--data-dir", data)
	if err := os.Remove(filepath.Join(from, "vrf.pem")); err != nil {
		t.Fatal(err)
	}
	clitest.Refused(t, commands.New(), "vrf.pem", install...)
}

func TestKeysMoveFromTheDataDirectoryOfAStoppedNode(t *testing.T) {
	t.Parallel()
	from, to := filepath.Join(t.TempDir(), "old"), filepath.Join(t.TempDir(), "new")
	clitest.Must(t, commands.New(), "init", "--data-dir", from)
	install := []string{"keys", "install", "--from", from, "--data-dir", to}
	running, err := signer.Open(vfs.Default, filepath.Join(from, "validator"))
	if err != nil {
		t.Fatal(err)
	}
	clitest.Refused(t, commands.New(), "only one process may sign", install...)
	if err := running.Close(); err != nil {
		t.Fatal(err)
	}
	clitest.Shows(t, clitest.Must(t, commands.New(), install...), "never start a node in "+from)
	clitest.Must(t, commands.New(), install...)
	for _, name := range []string{"account.pem", "node.pem", "validator/consensus.pem", "validator/vrf.pem", "validator/" + "sign-state"} {
		old, err := os.ReadFile(filepath.Join(from, name))
		if err != nil {
			t.Fatal(err)
		}
		if moved, err := os.ReadFile(filepath.Join(to, name)); err != nil || string(moved) != string(old) {
			t.Errorf("%s is not the one of the other directory (%v)", name, err)
		}
	}
	if err := os.Remove(filepath.Join(from, "validator", "sign-state")); err != nil {
		t.Fatal(err)
	}
	clitest.Refused(t, commands.New(), "sign-state", "keys", "install", "--from", from, "--data-dir", filepath.Join(t.TempDir(), "third"))
}

func TestSignStateComesAlongWithItsKeysOnly(t *testing.T) {
	t.Parallel()
	from, first := brought(t), filepath.Join(t.TempDir(), "first")
	clitest.Must(t, commands.New(), "keys", "install", "--from", from, "--data-dir", first)
	move := func(to string) {
		b, err := os.ReadFile(filepath.Join(first, "validator", "sign-state"))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(to, "sign-state"), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	move(from)
	second := filepath.Join(t.TempDir(), "second")
	clitest.Must(t, commands.New(), "keys", "install", "--from", from, "--data-dir", second)
	s, err := signer.Open(vfs.Default, filepath.Join(second, "validator"))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	other := brought(t)
	move(other)
	third := filepath.Join(t.TempDir(), "third")
	clitest.Refused(t, commands.New(), "belongs to other keys", "keys", "install", "--from", other, "--data-dir", third)
	if _, err := os.Stat(filepath.Join(third, "validator")); err == nil {
		t.Error("a refused installation left a validator directory")
	}
}
