package withnode_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// source is the directory of package client. It is found before TestMain changes the working directory.
var source, _ = filepath.Abs("../..")

func TestTheExampleOfTheREADMEPaysOnceWhenItRunsTwiceAtOnce(t *testing.T) {
	t.Parallel()
	if testing.Short() || runtime.GOOS == "windows" {
		t.Skip("builds a program")
	}
	solo, net := connectEager(t)
	_, euros := solo.Issue(solo.Faucet, "EURB", 2, chain.ControlNone)
	dir := t.TempDir()
	if err := keys.SavePrivateFile(filepath.Join(dir, "customer.pem"), solo.Faucet); err != nil {
		t.Fatal(err)
	}

	readme, err := os.ReadFile(filepath.Join(source, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, code, _ := strings.Cut(string(readme), "```go\n")
	code, _, _ = strings.Cut(code, "```")
	url := net.Node().Address()
	code = strings.NewReplacer("http://127.0.0.1:8050", url, "http://127.0.0.1:8051", url, "EURB.812.3", euros).Replace(code)
	overlay, _ := json.Marshal(map[string]any{"Replace": map[string]string{filepath.Join(source, "readme", "main.go"): filepath.Join(dir, "main.go")}})
	for name, text := range map[string]string{"main.go": code, "overlay.json": string(overlay)} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	build := exec.Command("go", "build", "-overlay", filepath.Join(dir, "overlay.json"), "-o", filepath.Join(dir, "pay"), "./readme")
	build.Dir = source
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	want := regexp.MustCompile(`^paid in block \d+\nreceived 12\.5 for "order-5001"\n$`)
	var runs errgroup.Group
	for range 3 {
		runs.Go(func() error {
			pay := exec.Command("./pay")
			pay.Dir = dir
			out, err := pay.CombinedOutput()
			if !want.Match(out) {
				t.Errorf("it printed %s", out)
			}
			return err
		})
	}
	if err := runs.Wait(); err != nil {
		t.Error(err)
	}
}
