package verifycmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestVerifyTrustsOnlyTheRecoveryOfItsFlag(t *testing.T) {
	t.Parallel()
	var vectors struct {
		Files  map[string]json.RawMessage
		Proofs []struct {
			Name, GenesisHash, Trusted, Refused string
			Fact                                struct{ Recovery string }
			Proof                               json.RawMessage
		}
	}
	text, err := os.ReadFile("../../../../clients/recovery_proofs.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &vectors); err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	write := func(name string, content []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for _, v := range vectors.Proofs {
		args := []string{write("file", []byte("What was agreed on.\n")), write("proof", v.Proof), "--genesis-hash", v.GenesisHash}
		if v.Trusted != "" {
			args = append(args, "--recovery", write("recovery", vectors.Files[v.Trusted]))
		}
		var out bytes.Buffer
		cmd := NewCommand()
		cmd.SetArgs(args)
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		err := cmd.ExecuteContext(t.Context())

		switch message := fmt.Sprint(err); {
		case v.Refused == "" && (err != nil || !strings.Contains(out.String(), v.Fact.Recovery)):
			t.Errorf("%s: %v\n%s", v.Name, err, &out)
		case v.Refused != "" && (err == nil || !strings.Contains(message, v.Refused)):
			t.Errorf("%s: got %v, want the refusal %q", v.Name, err, v.Refused)
		case v.Refused != "" && v.Trusted == "" && !strings.Contains(message, "--recovery"):
			t.Errorf("%s: %v does not name the flag", v.Name, err)
		}
	}
}
