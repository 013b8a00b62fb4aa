package genesis

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
)

// FuzzFiles gives whatever a file holds to the readers of a genesis and of an identity.
func FuzzFiles(f *testing.F) {
	path := filepath.Join(f.TempDir(), "file")
	for _, s := range []string{`{"networkUID":"","ordinal":0}`, "{}", ""} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		if err := os.WriteFile(path, in, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(path); err == nil {
			_, notInvitation := invitation.Parse(in)
			if _, err := chain.ParseGenesis(in); err != nil && notInvitation != nil {
				t.Fatalf("a genesis file is read that is none: %v", err)
			}
		}
		if err := addValidator(&invitation.Invitation{Genesis: &chain.Genesis{}}, path); err == nil {
			t.Log("an identity with all its proofs")
		}
	})
}
