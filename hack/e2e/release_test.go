package e2e

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"sigs.k8s.io/yaml"
)

// releaseRegistry is on the loopback interface of the embedded cluster's network namespace, where containerd pulls without TLS.
const releaseRegistry = "127.0.0.1:5000"

// TestRelease builds a release for this machine and follows its notes. It replaces the cluster's operator, so it runs alone.
func TestRelease(t *testing.T) {
	tools := os.Getenv("POSNET_E2E_RELEASE_TOOLS")
	if tools == "" {
		t.Skip("runs in make test-all, or alone with hack/scripts/gotest.sh release")
	}
	t.Setenv("PATH", filepath.Join(tools, "bin")+":"+os.Getenv("PATH"))
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	build := func(t *testing.T, settings string) terminal {
		t.Helper()
		dir := filepath.Join(t.TempDir(), "release")
		terminal{dir: repository}.run(t, fmt.Sprintf("unset REPOSITORY REGISTRY; %s PLATFORMS=linux/%s hack/scripts/release.sh %q", settings, runtime.GOARCH, dir))
		return terminal{dir: dir}
	}
	local := build(t, "REGISTRY="+releaseRegistry)

	t.Run("a second build has the same bytes", func(t *testing.T) {
		again := build(t, "umask 077; TZ=Asia/Tokyo REGISTRY="+releaseRegistry)
		local.run(t, fmt.Sprintf("sha256sum --check checksums.txt; diff -r --exclude '*.sbom.json' . %q", again.dir))
	})
	t.Run("files refer only to the given repository", func(t *testing.T) {
		const text = `cat *.md *.yaml; for f in *.tgz; do tar -xzOf "$f"; done; grep -rIh . image`
		local.lacks(t, text, `github\.com/posnet|ghcr\.io|npm (i|install) @posnet|@[A-Za-z]+@`)
		public := build(t, "REPOSITORY=Example/chain")
		public.lacks(t, text, `(github\.com|ghcr\.io)/posnet|localhost/posnet:|@[A-Za-z]+@|\]\(\.\./`)
		for command, want := range map[string]string{
			"cat notes.md":                       "https://github.com/Example/chain/releases/download/v",
			"cat posnet.yaml":                    "uri: https://github.com/Example/chain/releases/download/v",
			"cat install.yaml":                   "ghcr.io/example/posnet:v",
			"cat compose.yaml":                   "ghcr.io/example/posnet:v",
			"helm template posnet-[0-9]*.tgz":    "ghcr.io/example/posnet:v",
			"helm show readme posnet-[0-9]*.tgz": "oci://ghcr.io/example/charts/posnet",
			"tar -xzOf posnet-client-*.tgz":      "git+https://github.com/Example/chain.git",
			"grep -rIh . image":                  "https://github.com/Example/chain",
		} {
			public.prints(t, command, want)
		}
	})
	t.Run("the parts unpack and start", func(t *testing.T) {
		local.run(t, "tar -xzf posnet_Linux_*.tar.gz; source completions/posnet.bash; ./posnet sim --help")
		local.prints(t, "cat posnet.yaml", "version: "+local.run(t, "./posnet version -o json | jq -r .version"))
		local.prints(t, "cat posnet.yaml", "sha256: "+local.run(t, "sha256sum posnet_Linux_*.tar.gz | cut -c 1-64"))
		local.prints(t, "cat posnet_Linux_*.sbom.json", "github.com/spf13/cobra")
		local.prints(t, "cat image_*.sbom.json", "sigs.k8s.io/controller-runtime")
		local.run(t, "export npm_config_audit=false npm_config_update_notifier=false; echo {} >package.json\n"+local.notes(t, "TypeScript client")[0])
		local.run(t, `node --input-type=module -e 'import { connect } from "@posnet/client"'`)
	})
	t.Run("the notes work", func(t *testing.T) {
		localkube := os.Getenv("POSNET_E2E_LOCALKUBE")
		if localkube == "" {
			t.Skip("needs the network namespace of the embedded cluster, where the ports in the notes are free")
		}
		node := terminal{dir: local.dir, wrapper: []string{localkube, "exec", "--"}}
		t.Run("on a laptop", func(t *testing.T) {
			steps := node.notes(t, "Linux and macOS")
			node.start(t, steps[0], "ready in")
			node.prints(t, steps[1], "final")
		})
		t.Run("on a cluster", func(t *testing.T) { installRelease(t, node) })
	})
}

func installRelease(t *testing.T, node terminal) {
	node.start(t, "crane registry serve --address "+releaseRegistry, "serving on port")
	node.run(t, node.notes(t, "Install")[0])

	// The notes use the namespace of the context, which is set in a copy of the kubeconfig.
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "kubeconfig"))
	const uninstall = "helm uninstall posnet --namespace posnet-system --ignore-not-found --wait"
	node.run(t, `cp "$POSNET_TEST_KUBECONFIG" "$KUBECONFIG"
		kubectl create namespace e2e-release
		kubectl config set-context --current --namespace e2e-release`)
	t.Cleanup(func() { node.run(t, "kubectl delete namespace e2e-release --timeout=5m; "+uninstall) })
	node.run(t, uninstall)

	steps := node.notes(t, "Kubernetes")
	node.start(t, steps[0], "Forwarding from")
	node.prints(t, steps[1], "final")

	// In place of Docker, a pod runs the command of the Compose file. It has no volume, so the image's directory must be writable.
	var compose struct {
		Services map[string]struct {
			Image   string
			Command []string
		}
	}
	must(t, yaml.Unmarshal([]byte(node.run(t, "cat compose.yaml")), &compose))
	service := compose.Services["posnet"]
	node.prints(t, "kubectl get pod demo-0 -o jsonpath={.spec.containers[0].image}", service.Image)
	node.run(t, fmt.Sprintf(`kubectl run devnet --image %s --image-pull-policy Always -- %s
		kubectl wait --for=condition=Ready pod/devnet --timeout=5m`, service.Image, strings.Join(service.Command, " ")))
	node.start(t, "kubectl logs --follow devnet", "ready in")
	node.run(t, "kubectl exec devnet -- posnet query status; kubectl exec devnet -- posnet sim --help")
	node.run(t, `ip="$(kubectl get pod devnet -o jsonpath={.status.podIP})"
		curl -fsS --noproxy "$ip" -d "to=$(./posnet keys show bob.pem --address)" "http://$ip:8050/faucet"`)

	// The manifests are an alternative to the chart. The CRD remains, with fields that Helm owns.
	node.run(t, "kubectl delete posnet demo --timeout=5m; "+uninstall)
	node.run(t, strings.TrimSpace(steps[2])+" --dry-run=server --force-conflicts")
}

// terminal runs shell commands in a directory.
type terminal struct {
	dir     string
	wrapper []string // the command that runs the shell, if any
}

func (s terminal) command(ctx context.Context, script string) *exec.Cmd {
	args := slices.Concat(s.wrapper, []string{"bash", "-euo", "pipefail", "-c", "cd \"$1\"\n" + script, "bash", s.dir})
	return exec.CommandContext(ctx, args[0], args[1:]...)
}

// run returns the output of a script, which must succeed. It also works during cleanup.
func (s terminal) run(t *testing.T, script string) string {
	t.Helper()
	out, err := s.command(context.Background(), script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

func (s terminal) prints(t *testing.T, script, want string) {
	t.Helper()
	if out := s.run(t, script); !strings.Contains(out, want) {
		t.Errorf("%s: want %q in:\n%.2000s", script, want, out)
	}
}

func (s terminal) lacks(t *testing.T, script, pattern string) {
	t.Helper()
	for _, line := range regexp.MustCompile(".*("+pattern+").*").FindAllString(s.run(t, script), -1) {
		t.Errorf("unexpected line: %.300s", line)
	}
}

// start waits until a script prints ready, and leaves it running until the test ends.
func (s terminal) start(t *testing.T, script, ready string) {
	t.Helper()
	command := s.command(t.Context(), script)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGTERM) }
	out, err := command.StdoutPipe()
	must(t, err)
	command.Stderr = command.Stdout
	must(t, command.Start())
	var drained sync.WaitGroup
	t.Cleanup(func() {
		drained.Wait()
		_ = command.Wait() // it was terminated
	})
	for lines := bufio.NewScanner(out); lines.Scan(); {
		t.Log(lines.Text())
		if strings.Contains(lines.Text(), ready) {
			drained.Go(func() { _, _ = io.Copy(io.Discard, out) })
			return
		}
	}
	t.Fatalf("%s: exited before printing %q", script, ready)
}

// notes returns the shell blocks below a heading of the release notes.
func (s terminal) notes(t *testing.T, heading string) (blocks []string) {
	t.Helper()
	_, section, _ := strings.Cut(s.run(t, "cat notes.md"), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	for _, match := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, match[1])
	}
	if len(blocks) == 0 {
		t.Fatalf("the notes have no commands below %q", heading)
	}
	return blocks
}
