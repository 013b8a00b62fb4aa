package invitation_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
)

// numbered repeats a format with the numbers from 0.
func numbered(format string, n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

func TestAWrongFileIsRefusedInLinearMemoryAndInFewWords(t *testing.T) { // measures memory: not in parallel
	const head = "kind: ConfigMap\ndata:\n"
	invitations := func(file []byte) error { _, err := invitation.Parse(file); return err }
	identities := func(file []byte) error { _, err := invitation.ParseIdentities(file); return err }
	genesis := func(file []byte) error { _, err := chain.ParseGenesis(file); return err }

	for name, c := range map[string]struct {
		read    func([]byte) error
		file    string
		perByte int
	}{
		"a repeated key":         {invitations, head + strings.Repeat("  note: a\n", 600), 200},
		"a repeated key on top":  {invitations, strings.Repeat("note: a\n", 600), 200},
		"many keys":              {invitations, head + numbered("  key%d: a\n", 5000), 200},
		"many documents":         {invitations, strings.Repeat("---\nkind: a\n", 2000), 400},
		"many comments":          {invitations, strings.Repeat("# note\n\n", 5000), 200},
		"many values":            {invitations, "[" + strings.Repeat("a,", 500_000) + "]", 4},
		"aliases of aliases":     {invitations, "a: &a [x]\n" + strings.Repeat("b: &a [*a, *a, *a]\n", 100), 400},
		"a long alias":           {invitations, "kind: *" + strings.Repeat("a", 100_000), 40},
		"a long tag, often used": {invitations, "%TAG ! " + strings.Repeat("a", 10_000) + "\n---\n" + strings.Repeat("- !a b\n", 1000), 4},
		"empty identities":       {identities, "[" + strings.Repeat("{},", 100_000) + "{}]", 4},
		"null identities":        {identities, "[" + strings.Repeat("null,", 100_000), 4},
		"padded identities":      {identities, "[" + strings.Repeat("{},"+strings.Repeat(" ", 64), 5000), 4},
		"too many identities":    {identities, strings.Repeat(" ", invitation.MaxBytes+1), 1},
		"an unfinished genesis":  {genesis, `{"validators":[` + strings.Repeat("{},", 100_000), 4},
	} {
		file := []byte(c.file)
		limit := uint64(c.perByte*len(file) + 64<<10)
		var err error
		if used := hostile.Allocated(t, func() { err = c.read(file) }, limit); used > limit {
			t.Errorf("%s: %d bytes take %d, want at most %d", name, len(file), used, limit)
		}
		if err == nil || len(err.Error()) > 500 {
			t.Errorf("%s: the error is %.600v", name, err)
		}
	}
}

func TestAnInvitationWithTheLargestGenesisIsReadAgain(t *testing.T) {
	t.Parallel()
	in, _ := sample(t)
	for i := range uint64(5800) {
		address := chain.Address(chain.Sum(chain.Uint64(i)))
		in.Genesis.Accounts = append(in.Genesis.Accounts, chain.GenesisAccount{Address: address, Balance: 1})
	}
	in.Genesis.Sort()
	file, err := in.Marshal()
	if err != nil {
		t.Fatal(err)
	}

	applied, _ := json.Marshal(string(file))
	printed := strings.Replace(string(file), "metadata:\n", "metadata:\n  annotations:\n    applied: "+string(applied)+"\n", 1)
	if got, err := invitation.Parse([]byte(printed)); err != nil || got.Fingerprint() != in.Fingerprint() {
		t.Errorf("as kubectl prints it: %v", err)
	}
}

func TestASecondInvitationInAFileIsRefused(t *testing.T) {
	t.Parallel()
	_, file := sample(t)
	if _, err := invitation.Parse([]byte(file + "---\n" + file)); err == nil || !strings.Contains(err.Error(), "one invitation") {
		t.Errorf("two invitations: %v", err)
	}
	if _, err := invitation.Parse([]byte(file + "---\nRegards: Ann: [Acme")); err != nil {
		t.Errorf("with the end of a mail: %v", err)
	}
}

// Each of these takes less than a second. Work that grows with the square of the size would take minutes.
func TestAWrongFileNearTheLimitIsRefusedWithLittleCPUTime(t *testing.T) { // measures CPU time: not in parallel
	if testing.Short() {
		t.Skip("parses files of megabytes")
	}
	const head, limit = "kind: ConfigMap\ndata:\n", 30 * time.Second
	for name, file := range map[string]string{
		"a repeated key":      head + strings.Repeat("  note: a\n", 79_000),
		"many keys":           head + numbered("  key%d: a\n", 79_000),
		"many documents":      strings.Repeat("---\nkind: a\n", 39_000),
		"many comments":       strings.Repeat("# note\n\n", 79_000),
		"deep nesting":        strings.Repeat("[", 79_000),
		"one long line":       "kind: " + strings.Repeat("a ", 1_000_000),
		"empty identities":    "[" + strings.Repeat("{},", 600_000) + "{}]",
		"repeated JSON keys":  "{" + strings.Repeat(`"time":1,`, 55_000) + `"time":1}`,
		"repeated validators": `{"validators":[` + strings.Repeat("{},", 170_000) + "{}]}",
	} {
		used := hostile.CPUTime(func() {
			_, asInvitation := invitation.Parse([]byte(file))
			_, asIdentities := invitation.ParseIdentities([]byte(file))
			_, asGenesis := chain.ParseGenesis([]byte(file))
			if asInvitation == nil || asIdentities == nil || asGenesis == nil {
				t.Errorf("%s is accepted", name)
			}
		})
		t.Logf("%s: %s", name, used)
		if used > limit {
			t.Errorf("%s: %d bytes take %s of CPU time, want at most %s", name, len(file), used, limit)
		}
	}
}
