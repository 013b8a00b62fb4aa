package keyfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// FuzzKeys gives what is typed, or is in a file that is named, to every reader of keys and addresses.
func FuzzKeys(f *testing.F) {
	dir := f.TempDir()
	path := filepath.Join(dir, "file")
	key := keys.FromSeed([32]byte{1})
	for _, s := range []string{
		chain.Address(key.Public()).String(), "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60",
		string(keys.MarshalPrivatePEM(key)), string(keys.MarshalPublicPEM(key.Public())), "",
	} {
		f.Add([]byte(s))
	}
	cmd := &cobra.Command{}
	f.Fuzz(func(t *testing.T, in []byte) {
		for _, seed := range []bool{false, true} {
			if k, err := parseImported(in, seed); (err == nil) == k.IsZero() {
				t.Fatalf("%q: key %v, error %v", in, !k.IsZero(), err)
			}
		}
		if err := os.WriteFile(path, in, 0o600); err != nil {
			t.Fatal(err)
		}
		if pub, err := cli.LoadPublicKey(cmd, path); err == nil && keys.CheckPublicKey(pub) != nil {
			t.Fatalf("%q holds a key that cannot be used: %x", in, pub)
		}
		if len(in) < 200 { // a name that a person types
			_, _ = ReadAddress(cmd, filepath.Join(dir, "none", filepath.Base(string(in))))
		}
	})
}

// seedReader is the import of a key as a seed; PEM is held against lies in node/keys.
func seedReader() hostile.Reader {
	return hostile.Reader{
		Name: "seed", Spoil: hostile.SpoilBytes, Samples: [][]byte{[]byte("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60\n")},
		Read: func(b []byte) (any, error) { return parseImported(b, true) },
	}
}

func TestImportedSeedsHoldAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	r := seedReader()
	r.Check(t)
}
