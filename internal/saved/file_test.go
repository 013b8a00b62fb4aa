package saved

import (
	"bytes"
	"encoding/json"
	"flag"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
)

var newFixture = flag.String("new-fixture", "", "write a file of the present format to this new `file`")

const (
	sampleGenesis = "ca8a95ba3c1fa84b2dffa51c2343f25bf29cb0a3a60c485568f6a1c536788591"
	sampleNetwork = `{"apiVersion":"posnet.dev/v1alpha1","kind":"PoSNetwork","metadata":{"name":"web","namespace":"shop"},
		"spec":{"params":{"maxBytes":9007199254740993},"backup":{"url":"s3://books/web"}}}`
	sampleObjects = `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"web-treasury"},"data":{"account.pem":"bm8ga2V5"}},
		{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"web-genesis",
			"annotations":{"posnet.dev/genesis-hash":"` + sampleGenesis + `"}},"data":{"genesis.json":"{}"}},
		{"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":"data-web-0"},"spec":{"volumeName":"pv-1"}}`
	sampleFile = `{"kind":"posnet-saved-network","version":1,"savedAt":"2026-12-24T18:00:00Z","namespace":"shop","uid":"u-1",
		"genesisHash":"` + sampleGenesis + `","block":{"height":12,"hash":"` + sampleGenesis + `"},"image":"posnet:0.5.0",
		"validators":[{"ordinal":0,"address":"pos1"}],"network":` + sampleNetwork + `,"objects":[` + sampleObjects + `]}`
	sampleList = `{"apiVersion":"v1","kind":"List","items":[` + sampleObjects + `,` + sampleNetwork + `]}`
)

func sample(t *testing.T) *File {
	t.Helper()
	f, err := Parse([]byte(sampleFile))
	require.NoError(t, err)
	return f
}

func wantError(t *testing.T, err error, says string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), says) {
		t.Errorf("got the error %v, want one with %q", err, says)
	}
}

// Every later release must read the fixtures. Never change one: add one for a new format.
func TestFilesOfEveryFormatAreRead(t *testing.T) {
	t.Parallel()
	identities := []age.Identity{archivetest.Identity(t, "fixture")}
	if *newFixture != "" {
		require.NoError(t, sample(t).Write(*newFixture, RecipientsOf(identities)))
	}

	withTreasury := sample(t)
	withTreasury.Treasury = "pos1treasury"
	for fixture, want := range map[string]*File{"testdata/format-1.age": sample(t), "testdata/0.6.0.age": withTreasury} {
		f, err := ReadFile(fixture, identities)
		require.NoError(t, err)
		if !sameJSON(f, want) {
			t.Errorf("%s is read as %+v", fixture, f)
		}
		require.NoError(t, f.checkReplaces(fixture))
	}
}

func TestTheFileOfTheCronJobIsRead(t *testing.T) {
	t.Parallel()
	f, err := Parse([]byte(sampleList))
	require.NoError(t, err)
	want := sample(t)
	if f.Namespace != "shop" || f.GenesisHash != want.GenesisHash || !sameJSON(f.Objects, want.Objects) || !sameJSON(f.Network, want.Network) {
		t.Errorf("got %+v", f)
	}
}

func TestAFileIsPrivateAndAgeAloneDecryptsItToJSON(t *testing.T) {
	t.Parallel()
	postQuantum, err := age.GenerateHybridIdentity()
	require.NoError(t, err)
	second, err := age.GenerateHybridIdentity()
	require.NoError(t, err)

	for _, identities := range [][]age.Identity{{archivetest.Identity(t, "short")}, {postQuantum, second}} {
		path := filepath.Join(t.TempDir(), "web.age")
		require.NoError(t, sample(t).Write(path, RecipientsOf(identities)))
		if info, _ := os.Stat(path); runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
			t.Errorf("the file has the mode %s", info.Mode())
		}

		sealed, err := os.ReadFile(path)
		require.NoError(t, err)
		for _, identity := range identities {
			r, err := age.Decrypt(bytes.NewReader(sealed), identity)
			require.NoError(t, err)
			text, err := io.ReadAll(r)
			require.NoError(t, err)
			if !json.Valid(text) || !bytes.Contains(text, []byte(`"maxBytes": 9007199254740993`)) {
				t.Errorf("got %s", text)
			}
		}

		_, err = ReadFile(path, nil)
		wantError(t, err, "name the file of its key with --identity")
		_, err = ReadFile(path, []age.Identity{archivetest.Identity(t, "stranger")})
		wantError(t, err, "another key")
		require.NoError(t, os.WriteFile(path, sealed[:len(sealed)-1], 0o600))
		_, err = ReadFile(path, identities)
		wantError(t, err, "cut off or damaged")
	}

	mixed := RecipientsOf([]age.Identity{postQuantum, archivetest.Identity(t, "short")})
	wantError(t, sample(t).Write(filepath.Join(t.TempDir(), "web.age"), mixed), "encrypt")
}

func TestAFileReplacesOnlyOneOfTheSameChainAndTreasury(t *testing.T) {
	t.Parallel()
	recipients := RecipientsOf([]age.Identity{archivetest.Identity(t, "owner")})
	path := filepath.Join(t.TempDir(), "web.age")
	for range 2 {
		require.NoError(t, sample(t).Write(path, recipients))
	}
	before, _ := os.ReadFile(path)

	otherChain, otherOwner, noTreasury := sample(t), sample(t), sample(t)
	otherChain.GenesisHash = chain.Hash{1}
	otherOwner.Objects[0].Data[accountKey] = encoded("another")
	noTreasury.Objects = noTreasury.Objects[1:]
	wantError(t, otherChain.Write(path, recipients), "belongs to another chain")
	wantError(t, otherOwner.Write(path, recipients), "web-treasury is not as it was saved")
	wantError(t, noTreasury.Write(path, recipients), "web-treasury is not as it was saved")
	if after, _ := os.ReadFile(path); !bytes.Equal(before, after) {
		t.Error("the file has changed")
	}

	require.NoError(t, os.WriteFile(path, []byte("the key of the backup"), 0o600))
	wantError(t, sample(t).Write(path, recipients), "is no file of kubectl posnet save")
}

func TestParseRefusesWhatItMustNotPutIntoACluster(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ old, next, says string }{
		{`"version":1`, `"version":2`, "use a newer kubectl-posnet"},
		{`"posnet-saved-network"`, `"Pod"`, "neither a file"},
		{`"kind":"Secret"`, `"kind":"Pod"`, "object 1 is no Secret"},
		{`"objects":[`, `"objects":[null,`, "object 1 is no Secret"},
		{`"name":"web-treasury"`, `"name":"--all"`, "no valid name"},
		{`"namespace":"shop","uid"`, `"namespace":"","uid"`, "no valid name and namespace"},
		{`"objects":[`, `"objects":[` + sampleObjects + `,`, "Secret web-treasury twice"},
		{`"genesisHash"`, `"other"`, "no genesis hash"},
		{`"network"`, `"other"`, "no PoSNetwork"},
	} {
		_, err := Parse([]byte(strings.Replace(sampleFile, c.old, c.next, 1)))
		wantError(t, err, c.says)
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(sampleFile))
	f.Add([]byte(sampleList))
	f.Fuzz(func(t *testing.T, text []byte) {
		file, err := Parse(text)
		if err != nil {
			return
		}
		referencesOf(file.Network.Spec)
		isolate(file.Network.Spec.clone())

		written, err := json.Marshal(file)
		require.NoError(t, err)
		again, err := Parse(written)
		if err != nil || !sameJSON(file, again) {
			t.Errorf("the file is another after it is written and read: %v\n%s", err, written)
		}
	})
}
