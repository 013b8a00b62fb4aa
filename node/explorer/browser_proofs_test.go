package explorer_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// The proofs are those that every checker is held to; with -short the first three, one of which is refused.
func TestAVisitorChecksProofsOfFiles(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../clients/proofs.json")
	if err != nil {
		t.Fatal(err)
	}
	var vectors struct {
		Proofs []struct {
			Name, Content, GenesisHash, Refused string
			Proof                               json.RawMessage
			Fact                                struct{ Time string }
		}
	}
	if err := json.Unmarshal(text, &vectors); err != nil {
		t.Fatal(err)
	}
	if testing.Short() {
		vectors.Proofs = vectors.Proofs[:3]
	}
	s := open(t, newWorld(t, 40, 25, 25, 10))
	dir := t.TempDir()
	file, proof := filepath.Join(dir, "contract.txt"), filepath.Join(dir, "contract.txt.proof.json")
	for _, v := range vectors.Proofs {
		for path, content := range map[string][]byte{file: []byte(v.Content), proof: v.Proof} {
			if err := os.WriteFile(path, content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		s.visit("/proofs")
		s.do(chromedp.SetUploadFiles("#file", []string{file}), chromedp.SetUploadFiles("#evidence", []string{proof}))
		s.until(`document.querySelector("#hash").value.length === 64`)
		eval[string](s, fmt.Sprintf(`document.querySelector("#genesis").value = %q`, v.GenesisHash))
		s.do(chromedp.Click(chromedp.CSS(".drop button")), chromedp.WaitVisible(chromedp.CSS("h1:not(#proof)")))
		s.until(`document.readyState === "complete" && !document.querySelector("h1").textContent.startsWith("Did")`)
		existed := strings.NewReplacer("T", " ", "Z", " UTC").Replace(v.Fact.Time)
		want := "The file existed on " + existed + "\nIn exactly this form, to the last byte.\nBy another chain than that of this node."
		if v.Refused != "" {
			want = "Not proven\n" // and why
			s.Expect("400")
		}
		if says := eval[string](s, `document.querySelector("main").innerText.replace(/\n+/g, "\n")`); !strings.HasPrefix(says, want) || !strings.Contains(says, v.Refused) {
			t.Errorf("%s: the page says %q, want %q", v.Name, says, want)
		}
	}
}

func TestAMistypedHashKeepsTheFormOfAProof(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 25)
	s := open(t, w)
	proof := filepath.Join(t.TempDir(), "a.proof.json")
	if err := os.WriteFile(proof, []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}

	s.visit("/proofs")
	s.do(chromedp.SetUploadFiles("#evidence", []string{proof}), chromedp.SendKeys(chromedp.CSS("#hash"), "abc"))
	s.Follow(chromedp.Click(chromedp.CSS(".drop button")))
	s.Expect("400")
	got := eval[string](s, `document.querySelector(".problem") && ["#hash", "#genesis"].map(id => document.querySelector(id).value).join()`)
	if got != "abc,"+w.GenesisHash().String() {
		t.Errorf("the form has %q", got)
	}
}
