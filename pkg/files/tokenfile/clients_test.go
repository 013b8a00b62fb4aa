package tokenfile_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// digestOfABC is the test vector of FIPS 180 for "abc".
const digestOfABC = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"

func TestAClientHasADigestAndANameAndMayBeReadOnly(t *testing.T) {
	t.Parallel()
	for rest, want := range map[string]tokenfile.Client{
		" shop":                   {Name: "shop"},
		"\taudit  read-only\r\n":  {Name: "audit", ReadOnly: true},
		" shop # read-only\n\n#x": {Name: "shop"},
		" readonly read-only":     {Name: "readonly", ReadOnly: true},
	} {
		want.Digest = tokenfile.DigestOf("abc")
		got, err := tokenfile.ParseClients(digestOfABC + rest)
		if err != nil || !slices.Equal(got, []tokenfile.Client{want}) {
			t.Errorf("%q: got %v, %v, want %v", rest, got, err, want)
		}
	}
}

func TestAnInvalidClientIsSkipped(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		digestOfABC, digestOfABC + " audit readonly", digestOfABC + " the shop read-only", digestOfABC + " sh\x1bop",
		digestOfABC[2:] + " shop", digestOfABC + "00 shop", "x" + digestOfABC[1:] + " shop", old + " shop",
	} {
		got, err := tokenfile.ParseClients(digestOfABC + " first\n" + line + "\n" + digestOfABC + " last")
		if len(got) != 2 || err == nil || !strings.HasPrefix(err.Error(), "line 2 ") || strings.Contains(err.Error(), old) {
			t.Errorf("%q: got %v, %v, want the other two and an error about line 2", line, got, err)
		}
	}
}

func TestTheHashOfClientsChangesWithWhatTheyMayDo(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for _, list := range [][]tokenfile.Client{
		nil, {{Name: "a"}}, {{Name: "b"}}, {{Name: "a", ReadOnly: true}}, {{Name: "a", Digest: tokenfile.Digest{1}}},
	} {
		hash := tokenfile.ClientsHash(list)
		if len(hash) != 16 || seen[hash] {
			t.Errorf("%v has the hash %q, want a new one of 16 digits", list, hash)
		}
		seen[hash] = true
	}
}

func FuzzClients(f *testing.F) {
	f.Add(digestOfABC + " shop # a note\n" + strings.ToUpper(digestOfABC) + " audit read-only\nshort")
	f.Fuzz(func(t *testing.T, text string) {
		clients, _ := tokenfile.ParseClients(text)
		again, err := tokenfile.ParseClients(tokenfile.FormatClients(clients))
		if err != nil || !slices.Equal(again, clients) {
			t.Fatalf("%v is read back as %v, %v", clients, again, err)
		}
	})
}
