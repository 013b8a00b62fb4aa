package e2e

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// One clock is three seconds ahead: transfers become final, and somebody is told which machine it is.
func TestClocksDiffer(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	needsLocalCluster(t)
	s := sample(t, "demo.yaml")
	s.Name = "web" // as in the manual
	s.Spec.Image.Repository, s.Spec.Image.Tag, s.Spec.Image.PullPolicy = "posnet.dev/posnet", "ahead", "Never"
	loadAhead(t, s.Spec.Image.Repository+":"+s.Spec.Image.Tag)
	n := e.apply(t, e.namespace(t), s)
	n.ready()
	p := e.prometheus(t, n.namespace)
	stop := n.traffic(0)
	defer stop()
	p.fires("PosnetClocksDiffer")
	n.runbook("PosnetClocksDiffer")
}

// threeSeconds is what a program with a wrong clock has that posnet has not. All processes of a machine have one clock, so the program is
// changed: in the pod of the last validator it adds three seconds wherever the time of the day counts.
const threeSeconds = `package telemetry

import (
	"os"
	"strings"
	"time"
)

func Ahead(t time.Time) time.Time {
	if name, _ := os.Hostname(); strings.HasSuffix(name, "-3") {
		return t.Add(3 * time.Second)
	}
	return t
}
`

// loadAhead gives the cluster an image with that program.
func loadAhead(t *testing.T, image string) {
	t.Helper()
	dir := t.TempDir()
	root, err := filepath.Abs(repository)
	must(t, err)
	replace := map[string]string{}
	put := func(file, text string) {
		at := filepath.Join(dir, strings.ReplaceAll(file, "/", "-"))
		must(t, os.WriteFile(at, []byte(text), 0o600))
		replace[filepath.Join(root, file)] = at
	}
	put("pkg/telemetry/ahead.go", threeSeconds)
	put("node/ahead.go", "package node\n\nimport \"github.com/posnet/posnet/pkg/telemetry\"\n\nvar ahead = telemetry.Ahead\n")
	for _, change := range []struct{ file, old, replacement string }{
		{"node/forger.go", "time.Now().UnixMilli())", "ahead(time.Now()).UnixMilli())"},
		{"pkg/telemetry/json.go", "a.Value.Time()", "Ahead(a.Value.Time())"},
	} {
		text, err := os.ReadFile(filepath.Join(root, change.file))
		must(t, err)
		if strings.Count(string(text), change.old) != 1 {
			t.Fatalf("%s has not one %q", change.file, change.old)
		}
		put(change.file, strings.Replace(string(text), change.old, change.replacement, 1))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "overlay.json"), overlay, 0o600))
	program := filepath.Join(dir, "posnet")
	build := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-buildvcs=false", "-overlay", filepath.Join(dir, "overlay.json"), "-o", program, "./cmd/posnet")
	build.Dir, build.Env = root, append(os.Environ(), "CGO_ENABLED=0") // as hack/scripts/build.sh, so that most is compiled already
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build a posnet whose clock is ahead: %v\n%s", err, out)
	}
	loadImage(t, image, "--user", "65532:65532", "--binary", program+"=/usr/local/bin/posnet",
		"--entrypoint", "/usr/local/bin/posnet", "--env", "PATH=/usr/local/bin")
}
