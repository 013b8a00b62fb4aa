package keyfile_test

import (
	"encoding/base64"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

func fileWith(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestAPublicKeyStandsForItsAddressInAFileOrAsTheArgument(t *testing.T) {
	t.Parallel()
	public := keys.FromSeed([keys.SeedSize]byte{1}).Public()
	block, _ := pem.Decode(keys.MarshalPublicPEM(public))
	aws := base64.StdEncoding.EncodeToString(block.Bytes)
	vault := keys.PublicPrefix + base64.StdEncoding.EncodeToString(public[:])

	for _, arg := range []string{fileWith(t, string(block.Bytes)), fileWith(t, aws), fileWith(t, vault), aws, vault} {
		clitest.Shows(t, clitest.Must(t, commands.New(), "keys", "show", arg), chain.Address(public).String())
		if got, err := keyfile.ReadAddress(&cobra.Command{}, arg); err != nil || got != public {
			t.Errorf("%s gives the address %s, %v", arg, got, err)
		}
	}
	clitest.Refused(t, commands.New(), "public key given where the private key is needed",
		"keys", "import", fileWith(t, string(block.Bytes)), "--out", filepath.Join(t.TempDir(), "key.pem"))
}

func TestWhatMayBeASeedGivesNoAddressAndIsNotShown(t *testing.T) {
	t.Parallel()
	seed := base64.StdEncoding.EncodeToString([]byte(strings.Repeat("seed", 8)))
	for _, arg := range []string{seed, fileWith(t, seed)} {
		_, shown := clitest.Run(t, commands.New(), "keys", "show", arg)
		_, read := keyfile.ReadAddress(&cobra.Command{}, arg)
		for _, err := range []error{shown, read} {
			if err == nil || !strings.Contains(err.Error(), "write public: before") || strings.Contains(err.Error(), seed) {
				t.Errorf("got %v, want advice without the value", err)
			}
		}
	}
}

func TestAnAddressThatIsCutOffIsNotTakenForAKey(t *testing.T) {
	t.Parallel()
	address := chain.Address(keys.FromSeed([keys.SeedSize]byte{1}).Public()).String()
	_, err := keyfile.ReadAddress(&cobra.Command{}, address[:43]) // as long as 32 bytes in base64
	if err == nil || strings.Contains(err.Error(), keys.PublicPrefix) {
		t.Errorf("got %v, want an error about the address", err)
	}
}
