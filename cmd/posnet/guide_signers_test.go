//go:build !race || full

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
)

func TestTheRecipesForKeyServicesWorkWithStandIns(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a devnet")
	}
	require.Programs(t, "openssl")

	services := map[string]string{"aws": "aws.pub", "gcloud": "google.pub", "vault": "vault.pub", "pkcs11-tool": "hsm.pub.pem"}
	standIn, err := filepath.Abs("testdata/key-service.sh")
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	for program := range services {
		if err := os.Symlink(standIn, filepath.Join(bin, program)); err != nil {
			t.Fatal(err)
		}
	}

	scripts, typed := codeBlocks(t, "approvals.md", "bash"), shellOnDevnet(t)
	recipeOf := func(program string) string {
		return scripts[slices.IndexFunc(scripts, func(s string) bool { return strings.Contains(s, "\n"+program+" ") })]
	}
	run := func(script string) (string, error) {
		out, err := typed("export PATH='" + bin + "':$PATH SHOP=net/faucet.pem MODULE=none\n" + script).CombinedOutput()
		return string(out), err
	}

	for program, key := range services {
		out, err := run(recipeOf(program) + "\nposnet query account " + key)
		if err != nil {
			t.Fatalf("the recipe for %s printed %s\n%v", program, out, err)
		}
		clitest.Shows(t, out, "signing a transfer of 7 POS", "92.999 POS")
	}

	recipe := recipeOf("vault")
	payment := strings.ReplaceAll(recipe[strings.Index(recipe, "posnet tx transfer"):], "invoice-", "rotated-invoice-")
	out, err := run("vault write -f transit/keys/payments/rotate\n" + strings.Replace(payment, " key_version=1", "", 1))
	if err == nil || !strings.Contains(out, "version 2 of the key in Vault has signed") {
		t.Errorf("without key_version, a payment after a rotation gives %v:\n%s", err, out)
	}
	if out, err := run(payment); err != nil {
		t.Errorf("with key_version, a payment after a rotation gives %v:\n%s", err, out)
	}
}
